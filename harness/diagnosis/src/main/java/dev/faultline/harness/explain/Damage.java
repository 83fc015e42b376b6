package dev.faultline.harness.explain;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.vary.RunOutcome;
import java.math.BigDecimal;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The violation of a rule, as it is recognized in replays. If the finding names an operation, a
 * replay must damage the one with the same value. Otherwise any wrong result of the rule counts,
 * because a wrong sum can add up the effects of several faults.
 */
record Damage(Violation violation) {
  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");

  /** Returns empty if the violation is not that of a rule. */
  static Optional<Damage> of(Violation violation) {
    return Stream.of(RulesChecker.RuleAnomaly.values()).anyMatch(violation.finding()::is)
        ? Optional.of(new Damage(violation))
        : Optional.empty();
  }

  /** Returns this damage as {@code run} has it; empty if it does not show it. */
  Optional<Damage> in(RunOutcome run) {
    return sameKindIn(run)
        .filter(
            other -> other.finding().about().values().equals(violation.finding().about().values()))
        .findFirst()
        .map(Damage::new);
  }

  /**
   * Returns whether {@code run} would have shown this damage. A finding names only the earliest
   * damaged operation.
   */
  boolean isCheckedBy(RunOutcome run) {
    return run.results().stream()
            .anyMatch(each ->
                each.checker().equals(RulesChecker.NAME)
                    && !(each.verdict() instanceof Verdict.Unknown))
        && sameKindIn(run).noneMatch(other -> startNanos(other) < startNanos(violation));
  }

  private static long startNanos(Violation violation) {
    return violation.history().timeNanos(violation.invocations().getFirst());
  }

  private Stream<Violation> sameKindIn(RunOutcome run) {
    Finding original = violation.finding();
    return run.results().stream()
        .flatMap(result -> result.violations().stream())
        .filter(each -> Objects.equals(each.key(), original.key()))
        .filter(each ->
            Stream.of(RulesChecker.RuleAnomaly.values())
                .allMatch(kind -> each.is(kind) == original.is(kind)))
        .map(each -> new Violation(run.history(), violation.kind(), each));
  }

  /** Returns by how much a numeric result differs from the number in the rule's condition. */
  Optional<String> amount() {
    History history = violation.history();
    int query = violation.impossibleInvocation().orElseThrow();
    return numberIn(history.value(query))
        .flatMap(expected ->
            numberIn(history.value(history.counterpart(query)))
                .map(actual ->
                    actual.subtract(expected).abs().stripTrailingZeros().toPlainString()));
  }

  private static Optional<BigDecimal> numberIn(Json value) {
    return NUMBER
        .matcher(JsonWriter.toString(value))
        .results()
        .findFirst()
        .map(each -> new BigDecimal(each.group()));
  }
}
