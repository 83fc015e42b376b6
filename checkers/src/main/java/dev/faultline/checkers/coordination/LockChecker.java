package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Counted;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Judgement;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Witness;
import dev.faultline.checkers.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no two processes hold a lock at the same time, and that no lease expires early.
 *
 * <p>It assumes that the nodes' clocks run at most 10% faster than the clock that recorded the
 * history, and do not jump. See the package documentation.
 */
public final class LockChecker implements Checker {

  public static final String NAME = "locks";

  static final String NEVER_HELD = "no client ever acquired a lock";

  static final String NO_TIMES = "the history has no timestamps, which are needed to check leases";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    History history = recording.history();
    HoldReader read = new HoldReader(history, Vocabulary.LOCK);
    List<Finding> findings = violations(history, read, Vocabulary.LOCK);
    long held = read.holds.values().stream().mapToLong(List::size).sum();
    String claim =
        "%s held %s, never by two clients at once"
            .formatted(
                Counted.of(read.holds.size(), "lock was", "locks were"), Counted.of(held, "time"));
    return new Judgement(findings, claim, held == 0 ? NEVER_HELD : missing(history, read))
        .with("locks", read.holds.size())
        .with("holds", held)
        .by(NAME, startNanos);
  }

  private static @Nullable String missing(History history, HoldReader read) {
    if (!history.hasTimes()) {
      return NO_TIMES;
    }
    boolean isKnown =
        read.holds.values().stream()
            .flatMap(List::stream)
            .anyMatch(hold -> hold.renewal() != Hold.NONE || !hold.writes().isEmpty());
    return isKnown
        ? null
        : "no lock holder had a lease or wrote anything, so any lock may have expired";
  }

  /**
   * Returns the first mutual exclusion violation of each lock and the first early lease expiry, and
   * the {@link BlockedNodes}, in history order.
   */
  static List<Finding> violations(History history, HoldReader read, Vocabulary words) {
    LockExplainer explainer = new LockExplainer(new Witness(history), words);
    List<Finding> findings = new ArrayList<>();
    boolean isTimed = history.hasTimes();
    read.holds.forEach((key, holds) ->
        Overlap.earliest(history, isTimed ? holds : List.of())
            .map(overlap -> explainer.overlap(key, overlap))
            .or(() ->
                Overlap.atOneRevision(history, holds).map(twins -> explainer.twins(key, twins)))
            .ifPresent(findings::add));
    read.losses.stream().limit(isTimed ? 1 : 0).forEach(findings::add);
    findings.addAll(BlockedNodes.find(history, words));
    findings.sort(Comparator.comparing(finding -> finding.events().getLast()));
    return findings;
  }
}
