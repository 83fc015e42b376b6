package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A nondeterministic sequential specification: a call can lead to one of several states, and its
 * result does not reveal which.
 *
 * <p>{@link #asModel} converts it to a deterministic model whose state is the set of possible
 * states (the powerset construction), so that the search follows all of them at once.
 *
 * <p>A nondeterministic model treats refusals as definite failures that observe nothing, and it is
 * never treated as a register, whose state is a single value. It supports the other properties of a
 * {@link Model} that are declared below.
 *
 * @param <S> the type of the states, which must be immutable values with {@code equals} and {@code
 *     hashCode}
 */
public interface NondeterministicModel<S> {

  /** Returns the name by which users choose this model. */
  String name();

  /** Returns the states that are possible before any operation. */
  Set<S> initial();

  /**
   * Returns the states that {@code call} can lead to from {@code state}, or an empty set if the
   * call is illegal in that state.
   */
  Set<S> step(S state, Call call);

  /** Returns whether {@code call} leaves unchanged every state in which it is legal. */
  boolean isReadOnly(Call call);

  /**
   * Returns an error message if this model does not support {@code call}, or null if the call is
   * valid.
   */
  @Nullable String problem(Call call);

  /**
   * Returns whether {@code call} is legal in every state with any result, and the result does not
   * affect its successor states; see {@link Model#isBlind}.
   *
   * <p>The deterministic model inherits this property: a call that is legal in every state is legal
   * in every set of states.
   */
  default boolean isBlind(Call call) {
    return false;
  }

  /**
   * Returns whether {@code call} is {@linkplain #isBlind blind} and has the same set of successors
   * in every state; see {@link Model#overwrites}.
   *
   * <p>The deterministic model inherits this property: if every state has the same successors, so
   * does every set of states.
   */
  default boolean overwrites(Call call) {
    return false;
  }

  /**
   * Returns the partition that {@code call} accesses, if the object consists of partitions whose
   * states and nondeterministic choices are independent; see {@link Model#part}.
   *
   * <p>The deterministic model inherits this property: the set of possible states is the product of
   * those of the partitions, so a call is legal in some possible state if and only if it is legal
   * in some possible state of its partition.
   */
  default @Nullable Object part(Call call) {
    return null;
  }

  /**
   * Normalizes {@code call}; see {@link Model#normalize}.
   *
   * <p>The deterministic model delegates to this method, because normalization does not depend on
   * the state.
   */
  default Call normalize(Call call, int process) {
    return call;
  }

  /** Returns whether the result of {@link #normalize} depends on the calling process. */
  default boolean dependsOnProcess() {
    return false;
  }

  /**
   * Computes {@link Call#result} from a completion; see {@link Model#observed}.
   *
   * <p>The deterministic model delegates to this method, because it does not depend on the state.
   */
  default Json observed(Json value, Json.@Nullable Obj meta) {
    return value;
  }

  /** Returns whether {@link #observed} uses the completion's metadata. */
  default boolean observesMeta() {
    return false;
  }

  /** Returns an equivalent deterministic model whose states are sets of possible states. */
  default Model<Set<S>> asModel() {
    return new Determinized<>(this);
  }

  /** The powerset construction that {@link #asModel} returns. */
  record Determinized<S>(NondeterministicModel<S> object) implements Model<Set<S>> {

    @Override
    public String name() {
      return object.name();
    }

    @Override
    public Set<S> initial() {
      return object.initial();
    }

    @Override
    public @Nullable Set<S> step(Set<S> possible, Call call) {
      if (isReadOnly(call)) {
        return possible;
      }
      Set<S> next = new LinkedHashSet<>();
      for (S state : possible) {
        next.addAll(object.step(state, call));
      }
      return next.isEmpty() ? null : Collections.unmodifiableSet(next);
    }

    /**
     * Returns whether {@code call} leaves the set of possible states unchanged. A read-only call
     * still eliminates the states in which it is illegal. It eliminates none if it is legal in all
     * states, or if it is indeterminate and so may not have taken effect.
     */
    @Override
    public boolean isReadOnly(Call call) {
      return object.isReadOnly(call)
          && (call.answer() == Call.Answer.UNKNOWN || object.isBlind(call));
    }

    @Override
    public boolean isBlind(Call call) {
      return object.isBlind(call);
    }

    @Override
    public boolean overwrites(Call call) {
      return object.overwrites(call);
    }

    @Override
    public @Nullable Object part(Call call) {
      return object.part(call);
    }

    @Override
    public Call normalize(Call call, int process) {
      return object.normalize(call, process);
    }

    @Override
    public boolean dependsOnProcess() {
      return object.dependsOnProcess();
    }

    @Override
    public Json observed(Json value, Json.@Nullable Obj meta) {
      return object.observed(value, meta);
    }

    @Override
    public boolean observesMeta() {
      return object.observesMeta();
    }

    @Override
    public @Nullable String problem(Call call) {
      return object.problem(call);
    }
  }
}
