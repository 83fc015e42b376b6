package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  /**
   * A placeholder for an initial value that may differ between keys and is inferred from each key's
   * reads.
   */
  public static final Json INFERRED = new Json.Obj(Map.of("found", Json.NULL));

  /**
   * Returns this model specialized to the key whose operations start at {@code invocations}. If the
   * initial value is {@code INFERRED}, it becomes the first value observed such that no write of
   * that value was invoked before the observation completed, and no write at all completed before
   * the observation was invoked. Otherwise it becomes null.
   */
  public Register in(History history, int[] invocations) {
    if (!initial.equals(INFERRED)) {
      return this;
    }
    KeyHistory recorded = new KeyHistory(history, this, invocations);
    Map<Json, Integer> written = new HashMap<>();
    List<TimedOperation> observations = new ArrayList<>();
    int firstWriteCompletion = Operations.NEVER;
    for (int invocation : invocations) {
      TimedOperation operation = recorded.operation(invocation);
      Call call = operation.call();
      if (operation.isFailed() || problem(call) != null) {
        continue;
      }
      RegisterAccess access = access(call);
      if (access.leaves() != null) {
        written.putIfAbsent(access.leaves(), invocation);
        firstWriteCompletion = Math.min(firstWriteCompletion, operation.completion());
      }
      if (access.needs() != null && call.answer() == Call.Answer.OK) {
        observations.add(operation);
      }
    }
    observations.sort(Comparator.comparingInt(TimedOperation::completion));
    for (TimedOperation observation : observations) {
      Json value = access(observation.call()).needs();
      if (value != null
          && observation.invocation() < firstWriteCompletion
          && written.getOrDefault(value, Operations.NEVER) > observation.completion()) {
        return new Register(name, withCas, value);
      }
    }
    return new Register(name, withCas, Json.NULL);
  }

  /**
   * Returns this model for a system that answers with the initial value, such as an empty string,
   * for a deleted key. Returns empty if that makes no difference to the given operations.
   */
  Optional<Register> withInitialAsAbsent(History history, int[] invocations) {
    return !initial.equals(deletedValue)
            && !initial.equals(INFERRED)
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
