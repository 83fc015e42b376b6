package dev.faultline.checkers.replicas;

import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.checkers.recovery.Judgment;
import dev.faultline.checkers.recovery.LivenessJudge;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node that had not caught up when the wait for it ended.
 *
 * @param position its last applied position
 * @param highest the highest applied position of any node
 * @param stuckNanos how long it stood still while others advanced, if that reached the recovery
 *     timeout; otherwise 0
 * @param excuse why the system may not be to blame; empty if there is no such reason
 */
public record ReplicaLag(
    String node, long position, long highest, long stuckNanos, Optional<Excuse> excuse) {

  /** The function name of the nemesis event that holds a lag. */
  public static final String FUNCTION = "replica-lag";

  /** Returns the lag of {@code node}, on which {@code judge} has passed {@code judgment}. */
  public static ReplicaLag judged(String node, LivenessJudge judge, Judgment judgment) {
    return new ReplicaLag(
        node,
        judge.position(node),
        judge.highestApplied(),
        judgment.state() == Judgment.State.STUCK ? judgment.waitedNanos() : 0,
        judgment.excuse());
  }

  /** Returns a copy with the excuse {@code other}, if this lag would count against the system. */
  public ReplicaLag excusedBy(Excuse other) {
    boolean counts =
        stuckNanos > 0 || excuse.filter(own -> own.kind() == Excuse.Kind.SILENT).isPresent();
    return counts ? new ReplicaLag(node, position, highest, stuckNanos, Optional.of(other)) : this;
  }

  /** Returns the form in which a history stores the lag. */
  public Json json() {
    Json.Obj stored =
        new Json.Obj(Map.of("node", Json.of(node)))
            .with("position", Json.of(position))
            .with("highest", Json.of(highest))
            .with("stuckNanos", Json.of(stuckNanos))
            .with("inconclusive", Json.of(""));
    return excuse.map(each -> each.addTo(stored, "inconclusive")).orElse(stored);
  }

  static ReplicaLag of(Json stored) {
    return new ReplicaLag(
        Members.text(stored, "node"),
        Members.number(stored, "position"),
        Members.number(stored, "highest"),
        Members.number(stored, "stuckNanos"),
        Excuse.read(stored, "inconclusive"));
  }

  private String claim() {
    return stuckNanos == 0
        ? "%s was still at position %d of %d, but is not known to be stuck"
            .formatted(node, position, highest)
        : "%s stayed at position %d for %s with no fault active, while other nodes advanced to %d"
            .formatted(node, position, Times.duration(stuckNanos), highest);
  }

  Property property() {
    String name = ReplicaChecker.CATCH_UP;
    return excuse
        // Earlier releases also stored an excuse for a node that needed none.
        .filter(each -> stuckNanos > 0 || each.kind() != Excuse.Kind.UNRECORDED)
        .map(each -> each.excusing(claim()).toProperty(name))
        .orElseGet(
            () -> stuckNanos == 0 ? Property.held(name, 1) : Property.violated(name, claim()));
  }

  /** Checks this lag, which is the value of {@code event}. */
  CheckOutcome check(History history, int event) {
    if (stuckNanos == 0 || excuse.isPresent()) {
      return new CheckOutcome(List.of(), claim(), null);
    }
    Finding finding =
        new FindingFactory(history)
            .violation(ReplicaAnomaly.STUCK_REPLICA, "", this::claim, event)
            .with(About.NOTHING.withNodes(node).withEntries(position))
            .withLines(
                List.of(
                    position == 0
                        ? "If this node holds no data, list it under 'witnesses' in the system file."
                        : "If followers may defer applying entries, set 'skip-checks: [catch-up]'."));
    return new CheckOutcome(List.of(finding), "", null);
  }
}
