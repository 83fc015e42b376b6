package dev.faultline.harness.explain;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.results.OperationText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The operation from which an explanation of an application starts: the one that broke a rule, as
 * opposed to the query that noticed it.
 *
 * @param invocation the history index of its invocation
 */
record DamagedOperation(Violation violation, int invocation) {
  /**
   * Returns the operations that may have been damaged, the most suspicious first. If the violation
   * is not that of a rule, they are those of the evidence during which a call fault hit.
   */
  static List<DamagedOperation> candidates(Violation violation) {
    History history = violation.history();
    Stream<Integer> invocations = violation.invocations().stream();
    if (violation.finding().is(RulesChecker.RuleAnomaly.WRONG_ANSWER)) {
      invocations =
          Stream.concat(
                  RulesChecker.possibleCauses(
                      history, violation.impossibleInvocation().orElseThrow())
                      .stream(),
                  invocations)
              .distinct();
    }
    List<FaultWindow> faults = FaultedCall.faultsBefore(violation);
    boolean isRule = isRule(violation);
    return invocations
        .filter(each -> !history.f(each).equals(RulesChecker.EXPECT))
        .sorted(RulesChecker.mostSuspiciousFirst(history))
        .map(each -> new DamagedOperation(violation, each))
        .filter(each -> isRule || faults.stream().anyMatch(each::overlaps))
        .sorted(Comparator.comparing(each -> faults.stream().noneMatch(each::overlaps)))
        .toList();
  }

  private static boolean isRule(Violation violation) {
    return violation.invocations().stream()
        .map(violation.history()::f)
        .anyMatch(RulesChecker.EXPECT::equals);
  }

  /** Returns whether the checker has named this operation. Otherwise it is only a suspect. */
  boolean isCertain() {
    return isRule(violation) && !violation.finding().is(RulesChecker.RuleAnomaly.WRONG_ANSWER);
  }

  /** Returns the position of its invocation, by which users and messages refer to it. */
  int position() {
    return violation.history().place(invocation);
  }

  long startNanos() {
    return violation.history().timeNanos(invocation);
  }

  long endNanos() {
    int completion = violation.history().counterpart(invocation);
    return completion < 0 ? violation.nanos() : violation.history().timeNanos(completion);
  }

  boolean overlaps(FaultWindow fault) {
    return fault.startNanos() <= endNanos()
        && (!fault.isStopped() || startNanos() <= fault.stopNanos());
  }

  /** Returns the node that received it, if the history names one. */
  List<String> nodes() {
    String node = OperationText.finalNode(violation.history(), invocation);
    return node == null ? List.of() : List.of(node);
  }

  /**
   * Returns the identifiers among its arguments and captured values that no other operation was
   * given.
   */
  Identifiers identifiers() {
    History history = violation.history();
    List<String> values =
        new ArrayList<>(
            Identifiers.in(
                    JsonWriter.toString(
                        history.value(Math.max(invocation, history.counterpart(invocation)))))
                .values());
    for (int event = 0; event < history.size(); event++) {
      if (event != invocation && history.type(event) == EventType.INVOKE) {
        values.removeIf(JsonWriter.toString(history.value(event))::contains);
      }
    }
    return new Identifiers(values);
  }

  boolean hasArgument(String number) {
    return violation.history().value(invocation) instanceof Json.Obj(Map<String, Json> arguments)
        && arguments.values().stream().map(JsonWriter::toString).anyMatch(number::equals);
  }
}
