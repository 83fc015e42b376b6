package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Recording;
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
    LockHoldReader holdReader = new LockHoldReader(history, LockFunctions.LOCK);
    List<Finding> findings = violations(history, holdReader, LockFunctions.LOCK);
    long holdCount = holdReader.holdsByKey.values().stream().mapToLong(List::size).sum();
    String claim =
        "%s held %s, never by two clients at once"
            .formatted(
                Plurals.of(holdReader.holdsByKey.size(), "lock was", "locks were"),
                Plurals.of(holdCount, "time"));
    return new CheckOutcome(
            findings, claim, holdCount == 0 ? NEVER_HELD : unknownReason(history, holdReader))
        .with("locks", holdReader.holdsByKey.size())
        .with("holds", holdCount)
        .toResult(NAME, startNanos)
        .dependingOnDurations(recording.history());
  }

  private static @Nullable String unknownReason(History history, LockHoldReader holdReader) {
    if (!history.hasTimes()) {
      return NO_TIMES;
    }
    boolean isKnown =
        holdReader.holdsByKey.values().stream()
            .flatMap(List::stream)
            .anyMatch(hold -> hold.renewal() != LockHold.NONE || !hold.writes().isEmpty());
    return isKnown
        ? null
        : "no lock holder had a lease or wrote anything, so any lock may have expired";
  }

  /**
   * Returns the first mutual exclusion violation of each lock and the first early lease expiry, and
   * the {@link BlockedNodes}, in history order.
   */
  static List<Finding> violations(
      History history, LockHoldReader holdReader, LockFunctions functions) {
    LockExplainer explainer = new LockExplainer(new FindingFactory(history), functions);
    List<Finding> findings = new ArrayList<>();
    boolean isTimed = history.hasTimes();
    holdReader.holdsByKey.forEach((key, holds) ->
        Overlap.earliest(history, isTimed ? holds : List.of())
            .map(overlap -> explainer.overlapFinding(key, overlap))
            .or(() ->
                Overlap.atSameRevision(history, holds)
                    .map(pair -> explainer.sameRevisionFinding(key, pair)))
            .ifPresent(findings::add));
    holdReader.earlyExpiries.stream().limit(isTimed ? 1 : 0).forEach(findings::add);
    findings.addAll(BlockedNodes.find(history, functions));
    findings.sort(Comparator.comparing(finding -> finding.events().getLast()));
    return findings;
  }
}
