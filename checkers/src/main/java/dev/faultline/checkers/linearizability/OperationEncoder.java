package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.RegisterSpace;
import dev.faultline.checkers.linearizability.operations.StateSpace;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Encodes the operations of one key as integers, in a state space of their model. */
public final class OperationEncoder {

  /** The number of a call that is not a register access. */
  private static final int NO_ACCESS = -1;

  private OperationEncoder() {}

  /** Encodes {@code operations}, which must be sorted by invocation. */
  public static Operations encode(Model<?> model, List<TimedOperation> operations) {
    return encode(model, operations.size(), operations::get, Limits.NONE);
  }

  /**
   * Encodes up to {@code count} operations, which must be sorted by invocation, skipping nulls. It
   * tries the register encoding first, and requests the operations a second time if one of them is
   * not a register access.
   */
  static Operations encode(
      Model<?> model, int count, IntFunction<@Nullable TimedOperation> operations, Limits limits) {
    if (model.initial() instanceof Json initial) {
      RegisterSpace space = new RegisterSpace(initial);
      Operations register =
          encodeIn(space, call -> number(space, model, call), count, operations, limits);
      if (register != null) {
        return register;
      }
    }
    ModelSpace<?> space = new ModelSpace<>(model);
    return Objects.requireNonNull(encodeIn(space, space::number, count, operations, limits));
  }

  /**
   * Returns the number of {@code call} in {@code space}, or a negative number if it is not a
   * register access.
   */
  public static int number(RegisterSpace space, Model<?> model, Call call) {
    RegisterAccess access = model.access(call);
    return access == null
        ? NO_ACCESS
        : space.number(access.needs(), access.refutes(), access.leaves());
  }

  /**
   * Encodes the non-null operations in {@code space}. Returns null if a call is numbered {@code
   * NO_ACCESS}.
   */
  private static @Nullable Operations encodeIn(
      StateSpace space,
      ToIntFunction<Call> callToNumber,
      int count,
      IntFunction<@Nullable TimedOperation> operations,
      Limits limits) {
    int size = 0;
    int[] invocations = new int[count];
    int[] completions = new int[count];
    int[] calls = new int[count];
    for (int i = 0; i < count; i++) {
      limits.checkPeriodically(i);
      TimedOperation operation = operations.apply(i);
      if (operation != null) {
        invocations[size] = operation.invocation();
        completions[size] = operation.completion();
        calls[size] = callToNumber.applyAsInt(operation.call());
        if (calls[size++] == NO_ACCESS) {
          return null;
        }
      }
    }
    return new Operations(
        space,
        Arrays.copyOf(invocations, size),
        Arrays.copyOf(completions, size),
        Arrays.copyOf(calls, size),
        limits);
  }
}
