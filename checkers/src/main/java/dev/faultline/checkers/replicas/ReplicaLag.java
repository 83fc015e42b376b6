package dev.faultline.checkers.replicas;

import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import java.util.Map;

/**
 * A node that had not caught up when the wait for it ended.
 *
 * @param position its last applied position
 * @param highest the highest applied position of any node
 * @param stuckNanos how long it stood still while others advanced, if that reached the recovery
 *     timeout; otherwise 0
 * @param inconclusiveReason why the system may not be to blame; empty if there is no such reason
 */
public record ReplicaLag(
    String node, long position, long highest, long stuckNanos, String inconclusiveReason) {

  /** The function name of the nemesis event that holds a lag. */
  public static final String FUNCTION = "replica-lag";

  /** Returns a copy with another {@link #inconclusiveReason}. */
  public ReplicaLag inconclusiveBecause(String reason) {
    return new ReplicaLag(node, position, highest, stuckNanos, reason);
  }

  /** Returns the form in which a history stores the lag. */
  public Json json() {
    return new Json.Obj(Map.of("node", Json.of(node)))
        .with("position", Json.of(position))
        .with("highest", Json.of(highest))
        .with("stuckNanos", Json.of(stuckNanos))
        .with("inconclusive", Json.of(inconclusiveReason));
  }

  static ReplicaLag of(Json stored) {
    return new ReplicaLag(
        Members.text(stored, "node"),
        Members.number(stored, "position"),
        Members.number(stored, "highest"),
        Members.number(stored, "stuckNanos"),
        Members.text(stored, "inconclusive"));
  }

  /** Checks this lag, which is the value of {@code event}. */
  CheckOutcome check(History history, int event) {
    if (stuckNanos == 0) {
      return new CheckOutcome(
          List.of(),
          "%s was still at position %d of %d, but is not known to be stuck"
              .formatted(node, position, highest),
          null);
    }
    String claim =
        "%s stayed at position %d for %s with no fault active, while other nodes advanced to %d"
            .formatted(node, position, Times.duration(stuckNanos), highest);
    if (!inconclusiveReason.isEmpty()) {
      return new CheckOutcome(
          List.of(), "", claim + "; this is inconclusive because " + inconclusiveReason);
    }
    Finding finding =
        new FindingFactory(history)
            .violation(ReplicaAnomaly.STUCK_REPLICA, "", () -> claim, event)
            .with(About.NOTHING.withNodes(node).withEntries(position))
            .withLines(
                List.of("If followers may defer applying entries, set 'skip-checks: [catch-up]'."));
    return new CheckOutcome(List.of(finding), "", null);
  }
}
