package dev.faultline.checkers.eventual;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every node of an eventually consistent set or counter converges to all additions.
 *
 * @param name the model: {@code g-set} or {@code broadcast}, which are checked identically; {@code
 *     g-counter}, which allows no negative additions; or {@code pn-counter}
 * @param convergenceTime the maximum time for an update to reach every node
 */
public record EventualChecker(String name, Duration convergenceTime) implements Checker {

  /** The name of the counter model that also allows decrements. */
  public static final String PN_COUNTER = "pn-counter";

  /** The default convergence time. */
  public static final Duration DEFAULT_CONVERGENCE_TIME = Duration.ofSeconds(5);

  /**
   * Returns a checker with a convergence time of {@code seconds}, or the default if that string is
   * empty. Returns empty if it is not a non-negative number.
   */
  public static Optional<Checker> of(String name, String seconds) {
    try {
      Duration convergenceTime =
          seconds.isEmpty()
              ? DEFAULT_CONVERGENCE_TIME
              : Duration.ofMillis(new BigDecimal(seconds).movePointRight(3).longValue());
      return convergenceTime.isNegative()
          ? Optional.empty()
          : Optional.of(new EventualChecker(name, convergenceTime));
    } catch (NumberFormatException notSeconds) {
      return Optional.empty();
    }
  }

  @Override
  public boolean needsReads() {
    return true;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    History history = recording.history();
    boolean isCounter = name.endsWith("counter");
    StateTracker tracker =
        isCounter ? new CounterTracker(this, history) : new SetTracker(this, history);
    String noun = isCounter ? "addition" : "element";
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) != Event.NEMESIS) {
        tracker.processEvent(i);
      }
    }
    int lastUpdateEvent = lastUpdateEvent(history);
    long convergedNanos = convergedNanos(history, lastUpdateEvent);
    Collection<Integer> reads = finalReads(tracker, lastUpdateEvent, convergedNanos);
    reads.forEach(tracker::checkFinalRead);
    String noFinalReadsReason = reads.isEmpty() ? noFinalReadsReason(convergedNanos) : null;
    String unknownReason =
        tracker.acknowledgedAdditionCount() == 0
            ? "no addition was ever acknowledged"
            : noFinalReadsReason != null ? noFinalReadsReason : tracker.undecidedReason;
    String claim =
        "each of %s %s %s"
            .formatted(
                Plurals.of(reads.size(), "final read"),
                isCounter ? "is the sum of" : "contains all",
                Plurals.of(tracker.acknowledgedAdditionCount(), noun));
    return new CheckOutcome(
            // Findings may stem from operations or results that the model misread.
            tracker.unsupportedReason == null ? tracker.findings : List.of(),
            claim,
            tracker.unsupportedReason == null ? unknownReason : tracker.unsupportedReason)
        .with(noun + "s", tracker.acknowledgedAdditionCount())
        .with("finalReads", reads.size())
        .withViolationCount(Json.of(tracker.missingElements))
        .toResult(name, startNanos)
        .dependingOnDurations(recording.history());
  }

  /**
   * Returns the time by which the store must have converged after the last update and the last
   * fault.
   */
  private long convergedNanos(History history, int lastUpdateEvent) {
    long deadline =
        lastUpdateEvent < 0 ? 0 : history.timeNanos(lastUpdateEvent) + convergenceTime.toNanos();
    if (!convergenceTime.isZero()) {
      for (FaultWindow fault : FaultWindows.of(history).windows()) {
        deadline =
            Math.max(
                deadline,
                fault.isStopped() ? fault.stopNanos() + convergenceTime.toNanos() : Long.MAX_VALUE);
      }
    }
    return deadline;
  }

  private static int lastUpdateEvent(History history) {
    int last = history.size() - 1;
    while (last >= 0
        && (history.process(last) == Event.NEMESIS || StateTracker.isRead(history.f(last)))) {
      last--;
    }
    return last;
  }

  private record KeyAndNode(String key, String node) {}

  /**
   * Returns the final reads: each node's last read of each key, if it began after the store must
   * have converged. In a history without timestamps, any read after the last update qualifies.
   */
  private static Collection<Integer> finalReads(
      StateTracker tracker, int lastUpdateEvent, long convergedNanos) {
    History history = tracker.history;
    Map<KeyAndNode, Integer> last = new LinkedHashMap<>();
    for (int i = lastUpdateEvent + 1; i < history.size(); i++) {
      int invocation = history.counterpart(i);
      if (history.process(i) != Event.NEMESIS
          && history.type(i) == EventType.OK
          && invocation > lastUpdateEvent
          && (!history.hasTimes() || history.timeNanos(invocation) >= convergedNanos)) {
        last.put(new KeyAndNode(tracker.findingFactory.key(i), tracker.node(i)), i);
      }
    }
    return last.values();
  }

  private String noFinalReadsReason(long convergedNanos) {
    String reason = "no node was read after the last change";
    if (convergedNanos == Long.MAX_VALUE) {
      reason = "a fault was never healed, so the nodes may not have converged";
    } else if (!convergenceTime.isZero()) {
      reason =
          "no node was read %d s or more after the last change and the last fault"
              .formatted(convergenceTime.toSeconds());
    }
    return reason
        + "; end the history with a read of each node"
        + (convergenceTime.isZero()
            ? ""
            : ", or give a shorter convergence time, as in --model %s=%d"
                .formatted(name, convergenceTime.toSeconds() / 2));
  }

  /** Accumulates the expected content of the store, event by event, and checks reads against it. */
  abstract static class StateTracker {

    final EventualChecker checker;
    final History history;
    final FindingFactory findingFactory;
    final List<Finding> findings = new ArrayList<>();

    long missingElements;
    @Nullable String unsupportedReason;

    /** Why a final read could not be checked. The findings still hold. */
    @Nullable String undecidedReason;

    StateTracker(EventualChecker checker, History history) {
      this.checker = checker;
      this.history = history;
      this.findingFactory = new FindingFactory(history);
    }

    abstract void processEvent(int event);

    /**
     * Checks a final read, which must reflect all updates. Call this after all events have been
     * processed.
     */
    abstract void checkFinalRead(int read);

    abstract long acknowledgedAdditionCount();

    static boolean isRead(String f) {
      return Synonyms.canonical(f).equals("read");
    }

    /**
     * Returns the name of the node that served the operation, or of the client if the node is
     * unknown.
     */
    final String node(int event) {
      String node = history.node(history.counterpart(event));
      return node == null ? findingFactory.client(event) : node;
    }
  }
}
