package dev.faultline.checkers.eventual;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Counted;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Judgement;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Witness;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.Synonyms;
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
 * @param settling the maximum time for an update to reach every node
 */
public record EventualChecker(String name, Duration settling) implements Checker {

  /** The name of the counter model that also allows decrements. */
  public static final String BOTH_WAYS = "pn-counter";

  /** The default convergence time. */
  public static final Duration USUAL_SETTLING = Duration.ofSeconds(5);

  /**
   * Returns a checker with a convergence time of {@code seconds}, or the default if that string is
   * empty. Returns empty if it is not a non-negative number.
   */
  public static Optional<Checker> of(String name, String seconds) {
    try {
      Duration settling =
          seconds.isEmpty()
              ? USUAL_SETTLING
              : Duration.ofMillis(new BigDecimal(seconds).movePointRight(3).longValue());
      return settling.isNegative()
          ? Optional.empty()
          : Optional.of(new EventualChecker(name, settling));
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
    boolean counts = name.endsWith("counter");
    Content content = counts ? new CounterContent(this, history) : new SetContent(this, history);
    String noun = counts ? "addition" : "element";
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) != Event.NEMESIS) {
        content.see(i);
      }
    }
    int lastChange = lastChange(history);
    long calmNanos = calmNanos(history, lastChange);
    Collection<Integer> reads = finalReads(content, lastChange, calmNanos);
    reads.forEach(content::mustBeAll);
    String missing = reads.isEmpty() ? missing(calmNanos) : null;
    String nothing = content.acknowledged() == 0 ? "no addition was ever acknowledged" : missing;
    String claim =
        "each of %s %s %s"
            .formatted(
                Counted.of(reads.size(), "final read"),
                counts ? "is the sum of" : "contains all",
                Counted.of(content.acknowledged(), noun));
    return new Judgement(
            // Findings may stem from operations or results that the model misread.
            content.unsuitable == null ? content.findings : List.of(),
            claim,
            content.unsuitable == null ? nothing : content.unsuitable)
        .with(noun + "s", content.acknowledged())
        .with("finalReads", reads.size())
        .by(name, startNanos);
  }

  /**
   * Returns the time by which the store must have converged after the last update and the last
   * fault.
   */
  private long calmNanos(History history, int lastChange) {
    long calm = lastChange < 0 ? 0 : history.timeNanos(lastChange) + settling.toNanos();
    if (!settling.isZero()) {
      for (FaultWindow fault : FaultWindows.of(history).windows()) {
        calm =
            Math.max(
                calm, fault.isStopped() ? fault.stopNanos() + settling.toNanos() : Long.MAX_VALUE);
      }
    }
    return calm;
  }

  private static int lastChange(History history) {
    int last = history.size() - 1;
    while (last >= 0
        && (history.process(last) == Event.NEMESIS || Content.isRead(history.f(last)))) {
      last--;
    }
    return last;
  }

  private record Reader(String key, String node) {}

  /**
   * Returns the final reads: each node's last read of each key, if it began after the store must
   * have converged. In a history without timestamps, any read after the last update qualifies.
   */
  private static Collection<Integer> finalReads(Content content, int lastChange, long calmNanos) {
    History history = content.history;
    Map<Reader, Integer> last = new LinkedHashMap<>();
    for (int i = lastChange + 1; i < history.size(); i++) {
      int invocation = history.counterpart(i);
      if (history.process(i) != Event.NEMESIS
          && history.type(i) == EventType.OK
          && invocation > lastChange
          && (!history.hasTimes() || history.timeNanos(invocation) >= calmNanos)) {
        last.put(new Reader(content.witness.key(i), content.node(i)), i);
      }
    }
    return last.values();
  }

  private String missing(long calmNanos) {
    String why = "no node was read after the last change";
    if (calmNanos == Long.MAX_VALUE) {
      why = "a fault was never healed, so the nodes may not have converged";
    } else if (!settling.isZero()) {
      why =
          "no node was read %d s or more after the last change and the last fault"
              .formatted(settling.toSeconds());
    }
    return "%s; end the history with a read of each node, or give the convergence time in seconds, as in --model %s=1"
        .formatted(why, name);
  }

  /** Accumulates the expected content of the store, event by event, and checks reads against it. */
  abstract static class Content {

    final EventualChecker checker;
    final History history;
    final Witness witness;
    final List<Finding> findings = new ArrayList<>();

    @Nullable String unsuitable;

    Content(EventualChecker checker, History history) {
      this.checker = checker;
      this.history = history;
      this.witness = new Witness(history);
    }

    abstract void see(int event);

    /**
     * Checks a final read, which must reflect all updates. Call this after all events have been
     * processed.
     */
    abstract void mustBeAll(int read);

    abstract long acknowledged();

    static boolean isRead(String f) {
      return Synonyms.usual(f).equals("read");
    }

    /**
     * Returns the name of the node that served the operation, or of the client if the node is
     * unknown.
     */
    final String node(int event) {
      String node = history.node(history.counterpart(event));
      return node == null ? witness.client(event) : node;
    }
  }
}
