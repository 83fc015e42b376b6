package dev.faultline.checkers.recovery;

import dev.faultline.checkers.faults.Fact;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A wait until each node of a healed cluster has reached the position that the others had when the
 * wait began. The {@link LivenessJudge} decides when to give up on a node.
 *
 * @param witnesses the nodes that are not awaited, because they have never applied anything
 * @param failedFault why a fault could not be injected or removed; empty if all could
 */
public record CatchUp(
    long timeoutNanos,
    List<Round> rounds,
    List<String> witnesses,
    String failedFault,
    long schedulingDelayNanos,
    long tasksPerProcessor)
    implements Fact {

  /** A node that has advanced in this many rounds is working, and is not waited for any longer. */
  private static final int ENOUGH_ADVANCES = 10;

  /** One poll of the nodes that hold data. */
  public record Round(long timeNanos, Positions positions) {}

  /**
   * Returns whether {@code rounds} leave a node that may still catch up or turn out to be stuck.
   */
  public static boolean isUndecided(List<Round> rounds, long timeoutNanos) {
    return !judge(rounds, timeoutNanos, new ArrayList<>()).isEmpty();
  }

  /** Returns the nodes that have not caught up, and puts the others into {@code caughtUp}. */
  List<ReplicaLag> lags(Set<String> caughtUp) {
    if (rounds.isEmpty()) {
      return List.of();
    }
    Positions initial = rounds.getFirst().positions;
    List<ReplicaLag> lags = new ArrayList<>();
    witnesses.forEach(
        node -> lags.add(new ReplicaLag(node, 0, initial.target(), 0, Optional.empty())));
    Set<String> undecided = judge(rounds, timeoutNanos, lags);
    caughtUp.addAll(initial.applied().keySet());
    caughtUp.removeAll(undecided);
    lags.forEach(lag -> caughtUp.remove(lag.node()));
    Excuse.ofFailedFault(failedFault)
        .or(() -> Excuse.ofMachine(schedulingDelayNanos, tasksPerProcessor))
        .ifPresent(excuse -> lags.replaceAll(lag -> lag.excusedBy(excuse)));
    return Collections.unmodifiableList(lags);
  }

  /**
   * Adds the nodes that were given up to {@code lags}, and returns those that are still awaited.
   */
  private static Set<String> judge(List<Round> rounds, long timeoutNanos, List<ReplicaLag> lags) {
    Round first = rounds.getFirst();
    long target = first.positions.target();
    LivenessJudge judge = new LivenessJudge(first.timeNanos, Duration.ofNanos(timeoutNanos));
    // The positions at which each awaited node has been seen.
    Map<String, Set<Long>> awaited = new LinkedHashMap<>();
    first.positions.behind(target).forEach(node -> awaited.put(node, new HashSet<>()));
    for (Round round : rounds) {
      round.positions.reportTo(judge, round.timeNanos);
      new LinkedHashMap<>(awaited)
          .forEach((node, seen) -> {
            seen.add(judge.position(node));
            Judgment judgment = judge.judgeReplica(node, round.timeNanos);
            if (judge.position(node) >= target) {
              awaited.remove(node);
            } else if (!judgment.isConverging() || seen.size() > ENOUGH_ADVANCES) {
              awaited.remove(node);
              lags.add(ReplicaLag.judged(node, judge, judgment));
            }
          });
    }
    return awaited.keySet();
  }
}
