package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object, against which a concurrent history is checked.
 *
 * <p>Implementations must be pure, immutable and thread-safe. A state must be an immutable value
 * with {@code equals} and {@code hashCode}. The search interns states and caches transitions, so
 * {@link #step} is called once for each distinct pair of state and call, and need not be fast.
 *
 * <p>For example, a counter:
 *
 * <pre>{@code
 * record Counter() implements Model<Long> {
 *   public String name() { return "counter"; }
 *   public Long initial() { return 0L; }
 *   public boolean isReadOnly(Call call) { return call.f().equals("read"); }
 *   public @Nullable String problem(Call call) { return null; }
 *   public @Nullable Long step(Long state, Call call) {
 *     return isReadOnly(call)
 *         ? (Json.of(state).equals(call.result()) ? state : null)
 *         : (Long) (state + 1);
 *   }
 * }
 * }</pre>
 *
 * @param <S> the type of the states
 */
public interface Model<S> {

  /** Returns the name by which users choose this model, such as {@code cas-register}. */
  String name();

  /** Returns the state before any operation. */
  S initial();

  /**
   * Returns the state after applying {@code call} to {@code state}, or null if the call and its
   * result are illegal in that state. For an {@code UNKNOWN} call, returns the state that results
   * if the call takes effect; the search handles the possibility that it never does.
   */
  @Nullable S step(S state, Call call);

  /**
   * Returns whether a {@code compare-failed} error for {@code call} is an observation of the state,
   * namely that the call's condition was false.
   *
   * <p>If so, {@link #step} receives the call as {@link Call.Answer#REFUSED}. It must return the
   * state unchanged if the condition is false in that state, and null if it is true. Otherwise the
   * operation is ignored, like any other definite failure.
   */
  default boolean observesRefusals(Call call) {
    return false;
  }

  /**
   * Returns whether {@code call} completed {@code ok} but with a negative result, such as a
   * compare-and-set that returned false. Such a call is treated as if it had failed with {@code
   * compare-failed}. The call is passed as recorded in the history, before it is {@linkplain
   * #normalize normalized}.
   */
  default boolean isRefused(Call call) {
    return false;
  }

  /**
   * Returns whether {@code call} leaves every state unchanged. A refused call is always treated as
   * read-only.
   */
  boolean isReadOnly(Call call);

  /**
   * Validates {@code call}. Returns an error message if this model does not support it, for example
   * because of an unknown function or a malformed argument, or null if it is valid. Only valid
   * calls are passed to the other methods.
   */
  @Nullable String problem(Call call);

  /**
   * Returns the partition that {@code call} accesses, if the object consists of independent
   * partitions such as the elements of a set. Returns null if the call accesses more than one.
   *
   * <p>If every call in a history accesses a single partition, the partitions are checked
   * separately, which is much faster. Each partition must then behave as an instance of this model
   * that starts in the model's initial state.
   */
  default @Nullable Object part(Call call) {
    return null;
  }

  /**
   * Normalizes {@code call} to the form that the other methods expect. A model overrides this to
   * accept alternative function names or argument formats, or to include the calling process in the
   * call.
   *
   * @param call the function, argument and result as recorded in the history
   * @param process the process that invoked the call
   */
  default Call normalize(Call call, int process) {
    return call;
  }

  /** Returns whether the result of {@link #normalize} depends on the calling process. */
  default boolean dependsOnProcess() {
    return false;
  }

  /**
   * Computes {@link Call#result} for an operation that completed {@code ok}.
   *
   * @param value the value of the completion
   * @param meta the metadata that the system returned with the value, such as {@code revision};
   *     null if there is none
   */
  default Json observed(Json value, Json.@Nullable Obj meta) {
    return value;
  }

  /** Returns whether {@link #observed} uses the completion's metadata. */
  default boolean observesMeta() {
    return false;
  }

  /**
   * Returns whether {@code call} is blind: legal in every state, so that its result reveals nothing
   * about the state. A write is an example. The search may linearize a blind call at a point where
   * no operation observes its effect.
   */
  default boolean isBlind(Call call) {
    return false;
  }

  /**
   * Returns whether {@code call} is {@linkplain #isBlind blind} and takes every state to the same
   * state, so that no operation can observe the effect of the operation directly before it.
   */
  default boolean overwrites(Call call) {
    return false;
  }

  /**
   * Describes {@code call} as a register access, or returns null if it is not one. The object is
   * treated as a register only if every call in the history is a register access and the states are
   * {@link Json} values.
   *
   * <p>Implementing this method makes the search faster and counterexamples smaller, and lets
   * findings name the anomaly. The result must be consistent with {@link #step}.
   */
  default @Nullable RegisterAccess access(Call call) {
    return null;
  }

  /**
   * Returns a model specialized to a history of {@code calls}. It must accept exactly the same
   * sequences of those calls as this model, but may have fewer states.
   *
   * <p>Two states may be merged if no sequence of the given calls distinguishes them, such as two
   * strings that are not a prefix of anything that a read returned. This speeds up the search,
   * which explores the merged state only once.
   */
  default Model<?> specializeTo(List<Call> calls) {
    return this;
  }
}
