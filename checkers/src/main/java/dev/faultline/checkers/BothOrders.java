package dev.faultline.checkers;

import static java.util.stream.Collectors.toSet;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OtherOrder;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Checks a history in each of its possible orders. A verdict must hold in all of them. */
final class BothOrders {

  /**
   * The checkers for which making a client's operations concurrent only allows more. Others follow
   * each client's state, such as its lease, and may misread such a history.
   */
  private static final Set<String> ALLOW_OVERLAPPING_CALLS = Set.of("linearizable", "transactions");

  private BothOrders() {}

  /** Returns a result whose event indexes are those of {@code history}. */
  static CheckResult check(Checker checker, History history, Budget budget) {
    OtherOrder other = history.otherOrder().orElse(null);
    if (other == null) {
      return checker.check(new Recording(history, null), budget);
    }
    // The stricter order is faster to search, and what is valid in it is valid in both.
    CheckResult stricter = other.isStricter() ? check(checker, other.history(), budget) : null;
    if (stricter != null && stricter.verdict() instanceof Verdict.Valid && !namesEvents(stricter)) {
      return stricter;
    }
    Budget left = stricter == null ? budget : remainingAfter(stricter, budget);
    CheckResult first = checker.check(new Recording(history, null), left);
    if (first.verdict() instanceof Verdict.Unknown) {
      return first;
    }
    CheckResult second =
        stricter != null ? stricter : check(checker, other.history(), remainingAfter(first, left));
    if (!first.verdict().equals(second.verdict())) {
      return unknown(
          first, second, other.describeDifference(first.verdict().word(), second.verdict().word()));
    }
    return other.isStricter()
            && first.verdict() instanceof Verdict.Invalid
            && !ALLOW_OVERLAPPING_CALLS.contains(first.checker())
        ? withCommonViolations(first, second, other)
        : first;
  }

  private static CheckResult withCommonViolations(
      CheckResult first, CheckResult second, OtherOrder other) {
    Set<String> claims = second.violations().stream().map(Finding::claim).collect(toSet());
    List<Finding> common =
        first.violations().stream().filter(each -> claims.contains(each.claim())).toList();
    if (common.size() == first.violations().size()) {
      return first;
    }
    return common.isEmpty()
        ? unknown(first, second, "each violation depends on the order of events: " + other.where())
        : new CheckResult(
            first.checker(),
            first.verdict(),
            common.getFirst().claim(),
            common,
            first.details(),
            first.elapsedNanos() + second.elapsedNanos(),
            Math.max(first.peakBytes(), second.peakBytes()));
  }

  private static CheckResult unknown(CheckResult first, CheckResult second, String reason) {
    return new CheckResult(
        first.checker(),
        Verdict.unknown(reason),
        reason,
        List.of(),
        first.details(),
        first.elapsedNanos() + second.elapsedNanos(),
        Math.max(first.peakBytes(), second.peakBytes()));
  }

  private static boolean namesEvents(CheckResult result) {
    return !result.findings().isEmpty() || result.details().members().containsKey("orders");
  }

  static Budget remainingAfter(CheckResult result, Budget budget) {
    Duration left = budget.time().minusNanos(result.elapsedNanos());
    return new Budget(left.isNegative() ? Duration.ZERO : left, budget.memoryBytes());
  }
}
