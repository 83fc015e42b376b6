package dev.faultline.harness.explain;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.results.OperationText;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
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
   * Returns a test of whether a text contains the unique argument by which a rule identifies it.
   */
  Predicate<String> mention() {
    if (!isCertain()) {
      return text -> false;
    }
    return violation.finding().about().values().values().stream()
        .map(value -> value instanceof Json.Text(String text) ? text : JsonWriter.toString(value))
        .map(value ->
            Pattern.compile(
                    "(?:(?<![\\w.$-])|(?<=\\\\n))(?<!HTTP )"
                        + Pattern.quote(value)
                        + "(?![\\w-]|\\.\\d| rows?\\b| bytes?\\b)")
                .asPredicate())
        .reduce(text -> false, Predicate::or);
  }
}
