package dev.faultline.checkers;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.Spellings;
import java.util.List;

/**
 * Checks whether a recorded run satisfies one guarantee, such as linearizability.
 *
 * <p>Implementations are immutable and thread-safe. A checker never throws because of the content
 * of a history: it returns UNKNOWN if it cannot decide. It must check the budget in its innermost
 * loop.
 */
public interface Checker {

  /** Returns the name by which users select this checker, such as {@code linearizable}. */
  String name();

  /**
   * Returns whether this checker relies on the {@linkplain History#hasRealTimeOrder real-time
   * order} of operations. If so, its result is UNKNOWN for a history without that order.
   */
  default boolean needsRealTimeOrder() {
    return true;
  }

  /**
   * Returns whether this checker detects violations in the results of reads. If so, a VALID verdict
   * also requires {@linkplain Observations enough successful reads}.
   */
  default boolean needsReads() {
    return false;
  }

  /**
   * Searches {@code recording} for violations within {@code budget}. To obtain a verdict for users,
   * call {@link #checkWithEvidence} or {@link #check(History, Budget)}.
   */
  CheckResult check(Recording recording, Budget budget);

  /**
   * Returns {@code finding} with a {@linkplain Finding#withSymptom symptom} if {@code history}
   * points to a known cause, and otherwise unchanged. A run passes the violations of its workload's
   * checker and of the replica comparison through this method of the workload's checker.
   */
  default Finding classify(Finding finding, History history) {
    return finding;
  }

  /**
   * Checks {@code recording}, and returns UNKNOWN instead of VALID if the clients {@linkplain
   * Observations observed too little} for a violation to be visible.
   */
  default CheckResult checkWithEvidence(Recording recording, Budget budget) {
    CheckResult result = check(recording, budget);
    return needsReads() ? Observations.require(recording.history(), result) : result;
  }

  /**
   * Checks {@code history}, without node logs, within {@code budget}.
   *
   * <p>If the timestamps imply {@linkplain History#otherOrder a different order} than the file,
   * both orders are checked, and the result is UNKNOWN if their verdicts differ. The result is also
   * UNKNOWN if the verdict may depend on {@linkplain History#doubt information that the history
   * lacks}, or if the {@linkplain #checkWithEvidence evidence for VALID} is missing.
   */
  default CheckResult check(History history, Budget budget) {
    if (!history.hasRealTimeOrder() && needsRealTimeOrder()) {
      String reason =
          "the history has no real-time order, only the order within each session; choose a model"
              + " that needs none, such as --consistency-model strong-session-serializable";
      return new CheckOutcome(List.of(), "", reason).toResult(name(), System.nanoTime());
    }
    CheckResult checked = BothOrders.check(this, history, budget);
    if (checked.verdict() instanceof Verdict.Invalid) {
      checked = Spellings.doubt(history).map(checked::doubted).orElse(checked);
    }
    return (needsReads() ? Observations.require(history, checked) : checked).qualifiedBy(history);
  }
}
