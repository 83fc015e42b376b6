package dev.faultline.harness.run.load;

import static java.util.stream.Collectors.joining;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.stats.OperationProperties;
import dev.faultline.harness.run.load.HangTracker.Hang;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Tests the suspicion that healthy nodes leave requests unanswered, on the operations that follow
 * its creation. Only requests with the long timeout can confirm it. Not thread-safe.
 */
final class HangCheck {
  static final int MIN_SUSPECTS = 2;
  private static final int MIN_HANGS = 3;

  /** If some answers are very late, others may be later than any timeout. */
  private static final int HANGS_EXCUSED_BY_LATE_ANSWER = 2;

  /** The check lasts for at least this many of the mean intervals between the suspects. */
  private static final int MIN_INTERVALS = 8;

  private final HangTracker tracker;
  private final long startNanos;
  private final long limitNanos;

  /** The time without a hang that refutes the suspicion; 0 if there is no suspicion. */
  private final long quietNanos;

  /** Creates a check of a workload whose {@code clients} have run for {@code workloadNanos}. */
  HangCheck(
      HangTracker tracker,
      int clients,
      long workloadNanos,
      long startNanos,
      Duration recoveryTimeout) {
    this.tracker = tracker;
    this.startNanos = startNanos;
    this.limitNanos =
        Math.max(recoveryTimeout.toNanos(), (MIN_HANGS + 1) * tracker.longTimeout().toNanos());
    List<Hang> suspects = tracker.beginCheck();
    // Clients that start together may also hang together, after one interval for each of them.
    int intervals = Math.max(MIN_INTERVALS, 2 * clients);
    this.quietNanos =
        suspects.size() < MIN_SUSPECTS
            ? 0
            : Math.min(workloadNanos * 3 / 2, workloadNanos / suspects.size() * intervals);
  }

  /** Returns whether the suspicion is neither confirmed nor refuted, and time remains. */
  boolean needsWorkload(long nowNanos) {
    if (quietNanos == 0 || isConfirmed()) {
      return false;
    }
    // Hangs in the first half alone may have had a cause that expired, or may come in bursts.
    long deadlineNanos = startNanos + limitNanos * (haveRecurred() ? 2 : 1);
    if (nowNanos >= deadlineNanos) {
      // The requests that are still unanswered may be the ones that confirm the suspicion.
      return countUnexcused(tracker.hangs()) > 0
          && tracker.isUndecided(deadlineNanos)
          && nowNanos < deadlineNanos + 2 * tracker.longTimeout().toNanos();
    }
    // An excused timeout neither confirms nor refutes the suspicion.
    long endNanos = Math.max(startNanos, tracker.lastExcusedNanos()) + quietNanos;
    return nowNanos < endNanos
        || tracker.isUndecided(endNanos)
        || countUnexcused(tracker.hangs()) > 0;
  }

  /** Returns the property that was not shown, if the suspicion is confirmed. */
  Optional<Property> judge() {
    if (!isConfirmed()) {
      return Optional.empty();
    }
    List<Hang> hangs = longHangs();
    return Optional.of(
        Property.notShown(
            OperationProperties.afterHealing(hangs.getLast().kind()),
            Cause.UNAVAILABLE,
            "requests to %s kept hanging with no fault active; %s got no answer within %s while later ones were served"
                .formatted(
                    hangs.stream().map(Hang::node).distinct().sorted().collect(joining(", ")),
                    Plurals.of(hangs.size(), "request"),
                    Times.duration(tracker.longTimeout().toNanos()))));
  }

  /**
   * The hangs must recur, because one incident can cost several requests. They must also persist,
   * because a fault can leave something behind that expires, such as a row lock.
   */
  private boolean isConfirmed() {
    return haveRecurred() && longHangs().getLast().invokedNanos() > startNanos + limitNanos / 2;
  }

  private boolean haveRecurred() {
    List<Hang> hangs = longHangs();
    return countUnexcused(hangs) >= MIN_HANGS
        && hangs.getLast().invokedNanos() > hangs.getFirst().endNanos();
  }

  private List<Hang> longHangs() {
    return tracker.hangs().stream().filter(hang -> hang.lasted(tracker.longTimeout())).toList();
  }

  private int countUnexcused(List<Hang> hangs) {
    return hangs.size() - HANGS_EXCUSED_BY_LATE_ANSWER * tracker.lateAnswers();
  }
}
