package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A model of a register with the operations {@code read}, {@code write v}, <code>delete</code> and,
 * if {@code withCas} is true, {@code cas [expected, new]}.
 *
 * @param initial the initial value
 * @param deletedValue the value after a deletion
 */
record Register(String name, boolean withCas, Json initial, Json deletedValue)
    implements BuiltInModel<Json> {

  private static final String READ = "read";
  private static final String WRITE = "write";
  private static final String CAS = "cas";
  private static final String DELETE = "delete";

  /** Creates a register in which {@code delete} writes null. */
  public Register(String name, boolean withCas, Json initial) {
    this(name, withCas, initial, Json.NULL);
  }

  @Override
  public Call normalize(Call call, int process) {
    return call.f().equals(DELETE)
        ? new Call(WRITE, deletedValue, call.result(), call.answer())
        : call;
  }

  /** The initial value of a key that may start with any value. No operation writes or reads it. */
  static final Json ANY = new Json.Obj(Map.of(FOUND, Json.NULL));

  @Override
  public String description() {
    return initial.equals(ANY) ? name + "=" + FOUND : BuiltInModel.super.description();
  }

  /**
   * Once a call has shown or replaced the initial value, later calls cannot choose it. So the
   * values to try are those that the calls until then require, and one that equals no other.
   */
  @Override
  public List<Register> possibleStarts(KeyHistory key, Limits limits) {
    if (!initial.equals(ANY)) {
      return List.of(this);
    }
    Set<Json> starts = new LinkedHashSet<>();
    int settled = Operations.NEVER;
    for (int i = 0; i < key.invocations().length && key.invocations()[i] < settled; i++) {
      TimedOperation operation = key.operation(key.invocations()[i]);
      if (!operation.isFailed() && problem(operation.call()) == null) {
        Optional.ofNullable(access(operation.call()).needs()).ifPresent(starts::add);
        if (operation.call().answer() == Call.Answer.OK) {
          settled = Math.min(settled, operation.completion());
        }
      }
    }
    starts.addAll(List.of(Json.NULL, ANY));
    return starts.stream().map(start -> new Register(name, withCas, start)).toList();
  }

  /**
   * Returns this model for a system that answers with the initial value, such as an empty string,
   * for a deleted key. Returns empty if that makes no difference to the given operations.
   */
  Optional<Register> withInitialAsAbsent(History history, int[] invocations) {
    return !initial.equals(deletedValue)
            && !initial.equals(ANY)
            && Arrays.stream(invocations)
                .anyMatch(invocation -> Synonyms.canonical(history.f(invocation)).equals(DELETE))
        ? Optional.of(new Register(name, withCas, initial, initial))
        : Optional.empty();
  }

  @Override
  public @Nullable Json step(Json state, Call call) {
    RegisterAccess access = access(call);
    if (access.needs() != null && !access.needs().equals(state)) {
      return null;
    }
    if (access.refutes() != null && access.refutes().equals(state)) {
      return null;
    }
    return access.leaves() == null ? state : access.leaves();
  }

  @Override
  public boolean readsAbsentKeyAsNull() {
    return true;
  }

  @Override
  public boolean observesRefusals(Call call) {
    return call.f().equals(CAS);
  }

  @Override
  public boolean isRefused(Call call) {
    return call.f().equals(CAS) && Json.of(false).equals(call.result());
  }

  @Override
  public boolean isReadOnly(Call call) {
    return access(call).leaves() == null;
  }

  @Override
  public RegisterAccess access(Call call) {
    return switch (call.f()) {
      case READ ->
          new RegisterAccess(call.answer() == Call.Answer.OK ? call.result() : null, null, null);
      case WRITE -> new RegisterAccess(null, null, call.argument());
      case CAS -> {
        List<Json> pair = ((Json.Array) call.argument()).values();
        yield call.answer() == Call.Answer.REFUSED
            ? new RegisterAccess(null, pair.get(0), null)
            : new RegisterAccess(pair.get(0), null, pair.get(1));
      }
      default -> throw new IllegalArgumentException("not a call of " + name + ": " + call);
    };
  }

  @Override
  public @Nullable String problem(Call call) {
    return switch (call.f()) {
      case READ, WRITE -> null;
      case CAS -> casValidationError(call);
      default -> UnsupportedCallException.unknownFunctionMessage(name, call);
    };
  }

  private @Nullable String casValidationError(Call call) {
    if (!withCas) {
      return UnsupportedCallException.unknownFunctionMessage(name, call);
    }
    return call.argument() instanceof Json.Array(List<Json> pair) && pair.size() == 2
        ? null
        : "the value of a cas must be [expected, new], not " + JsonWriter.toString(call.argument());
  }

  @Override
  public boolean usesResult(Call call) {
    return Synonyms.canonical(call.f()).equals(READ);
  }
}
