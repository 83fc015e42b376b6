package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks that there is at most one leader at a time, and that observers see the latest value of the
 * latest leader. The verdict is UNKNOWN if a departed leader could not be replaced.
 *
 * <p>Leadership is checked as {@link LockChecker} checks locks, with the same clock assumptions.
 * The checks of proclaimed values need no clocks.
 */
public final class ElectionChecker implements Checker {

  public static final String NAME = "elections";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    History history = recording.history();
    LockHoldReader holdReader = new LockHoldReader(history, LockFunctions.ELECTION);
    ProclamationChecker proclamations = ProclamationChecker.check(history);
    List<Finding> findings =
        new ArrayList<>(LockChecker.violations(history, holdReader, LockFunctions.ELECTION));
    findings.addAll(proclamations.findings);
    findings.addAll(findMissedLeaders(history, holdReader));
    findings.sort(Comparator.comparing(finding -> finding.events().getLast()));
    long leaderCount = holdReader.holdsByKey.values().stream().mapToLong(List::size).sum();
    String unknownReason = history.hasTimes() ? takeoverProblem(history) : LockChecker.NO_TIMES;
    return new CheckOutcome(
            findings,
            "%s held office one at a time, and none of %s was stale"
                .formatted(
                    Plurals.of(leaderCount, "leader"),
                    Plurals.of(proclamations.observationCount, "observation")),
            leaderCount == 0 ? "no leader was ever elected" : unknownReason)
        .with("leaders", leaderCount)
        .with("observations", proclamations.observationCount)
        .toResult(NAME, startNanos)
        .dependingOnDurations(recording.history());
  }

  /** Finds observations that saw no leader although one held office throughout the operation. */
  private static List<Finding> findMissedLeaders(History history, LockHoldReader holdReader) {
    FindingFactory findingFactory = new FindingFactory(history);
    LockExplainer explainer = new LockExplainer(findingFactory, LockFunctions.ELECTION);
    // The terms of office in each election, keyed by the completion of the winning campaign.
    Map<String, NavigableMap<Integer, LockHold>> terms = new HashMap<>();
    holdReader.holdsByKey.forEach((key, all) ->
        all.forEach(hold ->
            terms.computeIfAbsent(key, _ -> new TreeMap<>()).put(hold.acquireCompletion(), hold)));
    List<Finding> findings = new ArrayList<>();
    for (int i = 0; i < history.size() && history.hasTimes(); i++) {
      if (history.type(i) == EventType.OK
          && history.f(i).equals(LockFunctions.OBSERVE)
          && history.value(i).equals(Json.NULL)) {
        Map.Entry<Integer, LockHold> last =
            terms
                .getOrDefault(findingFactory.key(i), new TreeMap<>())
                .lowerEntry(history.counterpart(i));
        if (last != null && isCertainlyHeldAt(history, last.getValue(), i)) {
          findings.add(explainer.missedLeaderFinding(findingFactory.key(i), last.getValue(), i));
        }
      }
    }
    return findings;
  }

  private static boolean isCertainlyHeldAt(History history, LockHold hold, int event) {
    return hold.leasedUntilNanos() > history.timeNanos(event)
        && (hold.releaseInvocation() == LockHold.NONE || hold.releaseInvocation() > event);
  }

  /**
   * Checks that another process could take over after all had stopped and the cluster was healed.
   * Returns an explanation if that took longer than the lease plus a grace period, and otherwise
   * null. etcd guarantees only a minimum lease duration, so a longer wait is inconclusive rather
   * than a violation.
   */
  private static @Nullable String takeoverProblem(History history) {
    FindingFactory findingFactory = new FindingFactory(history);
    Set<String> takenOver = new HashSet<>();
    // A candidate that gave up cleanly got a response, so the cluster was available. Its
    // availability before the first response is unknown.
    Map<String, List<Integer>> gaveUp = new LinkedHashMap<>();
    long longestLeaseNanos = 0;
    for (int i = 0; i < history.size(); i++) {
      if (history.type(i) == EventType.INVOKE || history.process(i) == Event.NEMESIS) {
        continue;
      }
      if (history.f(i).equals(LockFunctions.GRANT)
          && history.value(i) instanceof Json.Int(long seconds)) {
        longestLeaseNanos = Math.max(longestLeaseNanos, TimeUnit.SECONDS.toNanos(seconds));
      }
      if (history.f(i).equals(LockFunctions.TAKE_OVER)) {
        OperationError error = history.error(i);
        if (history.type(i) == EventType.OK) {
          takenOver.add(findingFactory.key(i));
        } else if (error != null && error.code().equals(LockFunctions.GAVE_UP)) {
          gaveUp.computeIfAbsent(findingFactory.key(i), _ -> new ArrayList<>()).add(i);
        }
      }
    }
    gaveUp.keySet().removeAll(takenOver);
    for (Map.Entry<String, List<Integer>> withdrawals : gaveUp.entrySet()) {
      long begin = history.timeNanos(withdrawals.getValue().getFirst());
      long nanos = history.timeNanos(withdrawals.getValue().getLast()) - begin;
      if (nanos > longestLeaseNanos + BlockedNodes.GRACE_NANOS) {
        return "%sno candidate could replace the last leader for %s after %s, although all faults were healed and its lease is %s; this is inconclusive because each new cluster leader restarts the lease"
            .formatted(
                withdrawals.getKey().isEmpty() ? "" : withdrawals.getKey() + ": ",
                Times.duration(nanos),
                Times.instant(begin),
                Times.duration(longestLeaseNanos));
      }
    }
    return null;
  }
}
