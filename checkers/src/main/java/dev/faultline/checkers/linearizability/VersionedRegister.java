package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A model of a register with a version that every write increments. It starts as null at version 0,
 * and supports {@code read}, {@code write v} and {@code cas [expected, new]}. Each result includes
 * the version after the operation, either as {@code meta.version} or as {@code [version, value]}.
 * An argument may contain a null placeholder for the version, as in jepsen.etcd: {@code [null, v]}
 * means {@code v}.
 *
 * <p>Versions reveal the order of writes, so this model (from jepsen.etcd) quickly decides
 * histories that would take long for a plain register. A result without a version is treated as a
 * plain register result.
 */
record VersionedRegister()
    implements ForwardingModel<VersionedRegister.State>,
        BuiltInModel<VersionedRegister.State>,
        ObjectAlgorithm {

  private static final String READ = "read";
  private static final String WRITE = "write";
  private static final String CAS = "cas";
  private static final String VERSION = "version";
  private static final Register REGISTER = new Register("versioned-register", true, Json.NULL);

  record State(long version, Json value) {}

  @Override
  public Register delegate() {
    return REGISTER;
  }

  @Override
  public State initial() {
    return new State(0, Json.NULL);
  }

  @Override
  public Call normalize(Call call, int process) {
    return call.argument() instanceof Json.Array(List<Json> pair)
            && pair.size() == 2
            && pair.getFirst() instanceof Json.Null
            && !(call.f().equals(CAS) && !(pair.get(1) instanceof Json.Array))
        ? new Call(call.f(), pair.get(1), call.result(), call.answer())
        : call;
  }

  @Override
  public boolean observesMeta() {
    return true;
  }

  @Override
  public Json observed(Json value, Json.@Nullable Obj meta) {
    Json version = meta == null ? null : meta.members().get(VERSION);
    return version == null ? value : Json.array(version, value);
  }

  @Override
  public @Nullable State step(State state, Call call) {
    State reported = reportedState(call);
    Json value =
        REGISTER.step(
            state.value(),
            new Call(call.f(), call.argument(), unversionedResult(call), call.answer()));
    State next = value == null || isReadOnly(call) ? state : new State(state.version() + 1, value);
    return value != null && (reported == null || reported.version() == next.version())
        ? next
        : null;
  }

  /** Returns the version and value in the result of {@code call}, or null if it has no version. */
  private static @Nullable State reportedState(Call call) {
    return call.answer() == Call.Answer.OK
            && call.result() instanceof Json.Array(List<Json> pair)
            && pair.size() == 2
            && pair.getFirst() instanceof Json.Int(long version)
            // For a compare-and-set, the first element is a version only if the second is a pair of
            // values.
            && !(call.f().equals(CAS) && !(pair.get(1) instanceof Json.Array))
        ? new State(version, pair.get(1))
        : null;
  }

  @Override
  public boolean observesRefusals(Call call) {
    return REGISTER.observesRefusals(call);
  }

  @Override
  public boolean isRefused(Call call) {
    return REGISTER.isRefused(call);
  }

  @Override
  public Conclusion decide(Operations operations) {
    return new ChangeOrder(VersionedRegister::position).decide(operations);
  }

  /**
   * Returns the position of {@code call} among the register's writes, or null if its result has no
   * version.
   */
  private static @Nullable ChangePosition position(Call call) {
    State reported = reportedState(call);
    if (reported == null) {
      return null;
    }
    return switch (call.f()) {
      case READ -> ChangePosition.after(reported.version(), Map.of(Json.NULL, reported.value()));
      case WRITE -> ChangePosition.change(reported.version(), Map.of(Json.NULL, call.argument()));
      default -> {
        Json written = ((Json.Array) call.argument()).values().get(1);
        yield ChangePosition.change(reported.version(), Map.of(Json.NULL, written));
      }
    };
  }

  /** Returns the result of {@code call} without its version, which may be null. */
  private static Json unversionedResult(Call call) {
    return call.result() instanceof Json.Array(List<Json> pair) && pair.size() == 2
        ? pair.get(1)
        : call.result();
  }

  @Override
  public boolean usesResult(Call call) {
    return REGISTER.usesResult(call) || call.result() instanceof Json.Array;
  }

  @Override
  public boolean usesArgument(Call call) {
    return REGISTER.usesArgument(call) || call.argument() instanceof Json.Array;
  }
}
