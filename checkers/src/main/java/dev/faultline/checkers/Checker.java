package dev.faultline.checkers;

import dev.faultline.checkers.history.Doubt;
import dev.faultline.checkers.history.EventOrder;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OtherOrder;
import java.time.Duration;
import java.util.List;

/**
 * Proves or refutes one promise from a recording.
 *
 * <p>Implementations are immutable and may be used by several threads at once. A checker never
 * throws for what a history contains: what it cannot judge is UNKNOWN. It honours the budget inside
 * its innermost loop.
 */
public interface Checker {

  /** Returns the name by which users choose this checker, such as {@code linearizable}. */
  String name();

  /** Checks {@code recording} within {@code budget}. */
  CheckResult check(Recording recording, Budget budget);

  /**
   * Checks {@code history}, of which there are no logs, within {@code budget}. If its times tell
   * {@linkplain History#otherOrder another order} than its file, both are checked, and UNKNOWN says
   * so where they disagree. So it does where {@linkplain History#doubt something is not told} on
   * which the verdict depends.
   */
  default CheckResult check(History history, Budget budget) {
    CheckResult result = checkOrders(history, budget);
    Doubt doubt = history.doubt().orElse(null);
    return doubt == null ? result : result.doubted(doubt);
  }

  private CheckResult checkOrders(History history, Budget budget) {
    CheckResult byFile = check(new Recording(history, null), budget);
    OtherOrder other = history.otherOrder().orElse(null);
    if (other == null || byFile.verdict() instanceof Verdict.Unknown) {
      return byFile;
    }
    Duration left = budget.time().minusNanos(byFile.elapsedNanos());
    CheckResult byTime =
        check(
            new Recording(other.history(), null),
            new Budget(left.isNegative() ? Duration.ZERO : left, budget.memoryBytes()));
    if (byFile.verdict().equals(byTime.verdict())) {
      return byFile;
    }
    String reason =
        "%s; the history is %s in file order and %s in timestamp order; choose with --ordered-by %s or --ordered-by %s"
            .formatted(
                other.where(),
                byFile.verdict().word(),
                byTime.verdict().word(),
                EventOrder.FILE.word(),
                EventOrder.TIME.word());
    return new CheckResult(
        byFile.checker(),
        Verdict.unknown(reason),
        reason,
        List.of(),
        byFile.details(),
        byFile.elapsedNanos() + byTime.elapsedNanos(),
        Math.max(byFile.peakBytes(), byTime.peakBytes()));
  }
}
