package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.util.List;
import java.util.function.Function;

/** The operations of the first key of a history, as the algorithms see them. */
public final class OneKey {

  private OneKey() {}

  /** Returns the operations of {@code history} as {@code model} is told of them. */
  public static List<TimedOperation> operations(Model<?> model, History history) {
    return first(model, history).all(Limits.NONE).stream()
        .filter(operation -> !operation.isFailed())
        .filter(operation -> !operation.isIndeterminate() || !model.isReadOnly(operation.call()))
        .toList();
  }

  /** Returns the first key of {@code history}. */
  public static KeyHistory first(Model<?> model, History history) {
    int[][] keys = KeyHistory.invocationsByKey(history, Limits.NONE);
    return new KeyHistory(history, model, keys[0]);
  }

  public static List<TimedOperation> operations(Script script) {
    return operations("cas-register", script);
  }

  public static List<TimedOperation> operations(String model, Script script) {
    return operations(model(model), script.history());
  }

  /** Returns the operations of {@code history}, which is of a register. */
  public static Operations encoded(History history) {
    return encoded("cas-register", history);
  }

  public static Operations encoded(Script script) {
    return encoded(script.history());
  }

  public static Operations encoded(String model, Script script) {
    return encoded(model, script.history());
  }

  private static Operations encoded(String name, History history) {
    Model<?> model = model(name);
    return OperationEncoder.encode(model, operations(model, history));
  }

  /**
   * Returns what the object's own algorithm concludes: {@code ordered}, {@code undecided}, or the
   * invocations of the operations that contradict each other.
   */
  public static String conclusion(Model<?> model, Script script) {
    return conclusion(model, operations(model, script.history()));
  }

  /** Returns the same of {@code operations}, by invocation. */
  public static String conclusion(Model<?> model, List<TimedOperation> operations) {
    return conclusion(Linearization::decideWithoutSearch, model, operations);
  }

  /** Returns whether {@code operations}, by invocation, are {@code ordered} or have no order. */
  public static String decided(Model<?> model, List<TimedOperation> operations) {
    return switch (Linearization.decide(OperationEncoder.encode(model, operations), Limits.NONE)) {
      case SearchResult.Linearizable _ -> "ordered";
      case SearchResult.NotLinearizable _ -> "no order";
      case SearchResult.BudgetExceeded gaveUp -> throw new AssertionError(gaveUp);
    };
  }

  /** Returns what {@code algorithm} concludes. */
  public static String conclusion(
      Function<Operations, Conclusion> algorithm, Model<?> model, List<TimedOperation> operations) {
    return switch (algorithm.apply(OperationEncoder.encode(model, operations))) {
      case ObjectAlgorithm.Ordered _ -> "ordered";
      case ObjectAlgorithm.Undecided _ -> "undecided";
      case ObjectAlgorithm.Contradiction(List<Integer> witness, var _) ->
          witness.stream().map(i -> operations.get(i).invocation()).sorted().toList().toString();
    };
  }

  public static Model<?> model(String name) {
    return Models.named(name).orElseThrow();
  }
}
