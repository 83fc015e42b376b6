package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one key, converted for a model either individually or to columnar form.
 *
 * @param invocations the indexes of the key's invocations in {@code history}
 * @param indeterminate the invocations whose outcome is unknown, whatever their completions say
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
public record KeyHistory(History history, Model<?> model, int[] invocations, BitSet indeterminate) {

  public KeyHistory(History history, Model<?> model, int[] invocations) {
    this(history, model, invocations, new BitSet());
  }

  /**
   * Groups the invocation indexes of {@code history} by key, with keys in order of first
   * appearance.
   */
  public static int[][] invocationsByKey(History history, Limits limits) {
    int[] counts = new int[history.keyCount()];
    int[] byAppearance = new int[counts.length]; // Possibly millions of keys.
    int keys = 0;
    for (int i = 0; i < history.size(); i++) {
      limits.checkPeriodically(i);
      if (history.type(i) == EventType.INVOKE && counts[history.keyNumber(i)]++ == 0) {
        byAppearance[keys++] = history.keyNumber(i);
      }
    }
    int[][] invocations = new int[counts.length][];
    Arrays.setAll(invocations, key -> new int[counts[key]]);
    for (int i = history.size() - 1; i >= 0; i--) {
      limits.checkPeriodically(i);
      if (history.type(i) == EventType.INVOKE) {
        invocations[history.keyNumber(i)][--counts[history.keyNumber(i)]] = i;
      }
    }
    return Arrays.stream(byAppearance, 0, keys)
        .mapToObj(key -> invocations[key])
        .toArray(int[][]::new);
  }

  /**
   * Encodes the operations in columnar form, omitting those that do not constrain a linearization.
   *
   * @throws UnsupportedCallException if the model does not support an operation, even a failed one
   */
  public Operations encode(Limits limits) {
    return OperationEncoder.encode(
        model, invocations.length, i -> validatedOperationIfConstraining(invocations[i]), limits);
  }

  private @Nullable TimedOperation validatedOperationIfConstraining(int invocation) {
    TimedOperation operation = operation(invocation);
    String problem = model.problem(operation.call());
    if (problem != null) {
      throw new UnsupportedCallException(history.place(invocation), problem);
    }
    return constrains(operation) ? operation : null;
  }

  /**
   * Returns whether {@code operation} must be linearized, or is indeterminate and could change the
   * state.
   */
  private boolean constrains(TimedOperation operation) {
    return !operation.isFailed()
        && !(operation.isIndeterminate() && model.isReadOnly(operation.call()));
  }

  /**
   * Returns all operations in invocation order, including those that {@linkplain
   * TimedOperation#isFailed failed}.
   */
  public List<TimedOperation> all(Limits limits) {
    List<TimedOperation> all = new ArrayList<>(invocations.length);
    for (int invocation : invocations) {
      limits.checkPeriodically(all.size());
      all.add(operation(invocation));
    }
    return all;
  }

  /**
   * Returns the operation invoked at index {@code invocation}, even if it {@linkplain
   * TimedOperation#isFailed failed}.
   */
  public TimedOperation operation(int invocation) {
    int completion = history.counterpart(invocation);
    EventType completionType =
        completion < 0 || indeterminate.get(invocation) ? EventType.INFO : history.type(completion);
    if (completionType == EventType.FAIL
        && hasError(completion, OperationError.KEY_ABSENT)
        && model instanceof BuiltInModel<?> builtIn
        && builtIn.readsAbsentKeyAsNull()) {
      Call read = new Call("read", Json.NULL, Json.NULL, Call.Answer.OK);
      return new TimedOperation(invocation, completion, model.normalize(read, 0));
    }
    Json value = completionType == EventType.OK ? history.value(completion) : Json.NULL;
    Call.Answer answer =
        switch (completionType) {
          case OK -> isRefused(invocation, value) ? Call.Answer.REFUSED : Call.Answer.OK;
          case FAIL -> isRefused(completion) ? Call.Answer.REFUSED : Call.Answer.UNKNOWN;
          case INFO, INVOKE -> Call.Answer.UNKNOWN;
        };
    Json observed =
        answer == Call.Answer.OK ? model.observed(value, history.meta(completion)) : Json.NULL;
    Call recorded = new Call(history.f(invocation), history.value(invocation), observed, answer);
    Call call = normalize(model, recorded, history.clientOf(history.process(invocation)));
    boolean isIgnored = answer == Call.Answer.REFUSED && !model.observesRefusals(call);
    return new TimedOperation(
        invocation,
        completionType == EventType.INFO ? Operations.NEVER : completion,
        isIgnored ? TimedOperation.asIndeterminate(call) : call);
  }

  /**
   * Returns whether the model treats the result {@code result} of an {@code ok} completion as a
   * refusal.
   */
  private boolean isRefused(int invocation, Json result) {
    String function = Synonyms.canonical(history.f(invocation));
    return model.isRefused(new Call(function, history.value(invocation), result, Call.Answer.OK));
  }

  private boolean isRefused(int failure) {
    return hasError(failure, OperationError.COMPARE_FAILED)
        || hasError(failure, OperationError.KEY_ABSENT);
  }

  private boolean hasError(int failure, String code) {
    OperationError error = history.error(failure);
    return error != null && error.code().equals(code);
  }

  /**
   * Normalizes a call by {@code process} for {@code model}. If the model does not support the call
   * as recorded, tries the function's {@linkplain Synonyms canonical name}.
   */
  public static Call normalize(Model<?> model, Call call, int process) {
    Call normalized = model.normalize(call, process);
    String canonical = Synonyms.canonical(call.f());
    if (canonical.equals(call.f()) || model.problem(normalized) == null) {
      return normalized;
    }
    Json argument = Synonyms.argument(call.f(), call.argument());
    Call other =
        model.normalize(new Call(canonical, argument, call.result(), call.answer()), process);
    // If only its values are wrong, the error should say so.
    return model.problem(other) == null
            || (lacksFunction(model, normalized) && !lacksFunction(model, other))
        ? other
        : normalized;
  }

  static boolean lacksFunction(Model<?> model, Call call) {
    String problem = model.problem(call);
    return problem != null && problem.contains(UnsupportedCallException.UNKNOWN_FUNCTION);
  }
}
