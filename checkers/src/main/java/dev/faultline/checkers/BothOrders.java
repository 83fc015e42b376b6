package dev.faultline.checkers;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OtherOrder;
import java.time.Duration;
import java.util.List;

/** Checks a history in each of its possible orders. A verdict must hold in all of them. */
final class BothOrders {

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
    if (first.verdict().equals(second.verdict())) {
      return first;
    }
    String reason = other.describeDifference(first.verdict().word(), second.verdict().word());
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
