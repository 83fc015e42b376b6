package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.JsonWriter;
import java.util.function.Supplier;

/**
 * Builds the findings for lock and election violations: their descriptions and the operations that
 * prove them.
 */
record LockExplainer(FindingFactory findingFactory, LockFunctions functions) {

  private boolean isElection() {
    return functions.equals(LockFunctions.ELECTION);
  }

  Finding overlapFinding(String key, Overlap overlap) {
    LockHold first = overlap.first();
    LockHold second = overlap.second();
    int lateWrite = firstLateWrite(overlap);
    Supplier<String> claim =
        () ->
            "%s %s at %s, %s"
                .formatted(
                    findingFactory.client(second.acquireCompletion()),
                    isElection() ? "was elected" : "acquired the lock",
                    findingFactory.timeOf(second.acquireCompletion()),
                    lateWrite < 0
                        ? describeCurrentHolder(first, second)
                        : describeLateWrite(first, lateWrite));
    return findingFactory.violation(
        CoordinationAnomaly.TWO_HOLDERS,
        key,
        claim,
        first.acquireInvocation(),
        first.renewal(),
        second.acquireInvocation(),
        lateWrite);
  }

  private String describeLateWrite(LockHold first, int writeInvocation) {
    return "but %s, which %s at %s, %s at %s as if it still %s%s"
        .formatted(
            findingFactory.client(writeInvocation),
            isElection() ? "was elected" : "acquired it",
            findingFactory.timeOf(first.acquireCompletion()),
            isElection() ? "proclaimed a value" : "wrote",
            findingFactory.timeOf(writeInvocation),
            isElection() ? "were the leader" : "held the lock",
            describeLease(first, "; its lease of %s was last renewed at %s"));
  }

  private String describeCurrentHolder(LockHold first, LockHold second) {
    String holder = findingFactory.client(first.acquireCompletion());
    if (holder.equals(findingFactory.client(second.acquireCompletion()))) {
      return "although it had not released what it acquired at %s%s"
          .formatted(
              findingFactory.timeOf(first.acquireCompletion()),
              describeLease(first, ", and had renewed its lease of %s at %s"));
    }
    return "while %s had %s since %s%s"
        .formatted(
            holder,
            isElection() ? "led" : "held it",
            findingFactory.timeOf(first.acquireCompletion()),
            describeLease(first, " and had renewed its lease of %s at %s"));
  }

  /**
   * Returns the first write that began after the writer's lease could have expired and another
   * process had acquired the lock, or -1 if there is none.
   */
  private int firstLateWrite(Overlap overlap) {
    History history = findingFactory.history();
    long lostLockNanos =
        Math.max(
            history.timeNanos(overlap.second().acquireCompletion()),
            overlap.first().leasedUntilNanos());
    return overlap.first().writes().stream()
        .filter(write -> history.timeNanos(write) > lostLockNanos)
        .findFirst()
        .orElse(-1);
  }

  Finding sameRevisionFinding(String key, Overlap overlap) {
    Supplier<String> claim =
        () ->
            "%s and %s both %s at revision %s"
                .formatted(
                    findingFactory.client(overlap.first().acquireCompletion()),
                    findingFactory.client(overlap.second().acquireCompletion()),
                    isElection() ? "led" : "held the lock",
                    JsonWriter.toString(
                        findingFactory.history().value(overlap.second().acquireCompletion())));
    return findingFactory.violation(
        CoordinationAnomaly.TWO_HOLDERS,
        key,
        claim,
        overlap.first().acquireInvocation(),
        overlap.second().acquireInvocation());
  }

  Finding missedLeaderFinding(String key, LockHold leader, int observationEvent) {
    Supplier<String> claim =
        () ->
            "%s saw no leader at %s, although %s was elected at %s%s"
                .formatted(
                    findingFactory.client(observationEvent),
                    findingFactory.timeOf(observationEvent),
                    findingFactory.client(leader.acquireCompletion()),
                    findingFactory.timeOf(leader.acquireCompletion()),
                    describeLease(leader, " and renewed its lease of %s at %s"));
    return findingFactory.violation(
        CoordinationAnomaly.MISSED_LEADER,
        key,
        claim,
        leader.acquireInvocation(),
        leader.renewal(),
        observationEvent);
  }

  private String describeLease(LockHold hold, String ttlAndRenewalTimeFormat) {
    return hold.renewal() == LockHold.NONE
        ? ""
        : ttlAndRenewalTimeFormat.formatted(
            Times.duration(hold.ttlNanos()), findingFactory.timeOf(hold.renewal()));
  }
}
