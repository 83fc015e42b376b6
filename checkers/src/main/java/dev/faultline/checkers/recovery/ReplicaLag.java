package dev.faultline.checkers.recovery;

import dev.faultline.checkers.Property;
import dev.faultline.checkers.Times;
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

  /** Returns the lag of {@code node}, given the {@code judgment} of its progress. */
  static ReplicaLag judged(String node, LivenessJudge judge, Judgment judgment) {
    return new ReplicaLag(
        node,
        judge.position(node),
        judge.highestApplied(),
        judgment.state() == Judgment.State.STUCK ? judgment.waitedNanos() : 0,
        judgment.excuse());
  }

  /** Returns a copy with the excuse {@code other}, if this lag would count against the system. */
  ReplicaLag excusedBy(Excuse other) {
    boolean counts =
        stuckNanos > 0 || excuse.filter(own -> own.kind() == Excuse.Kind.SILENT).isPresent();
    return counts ? new ReplicaLag(node, position, highest, stuckNanos, Optional.of(other)) : this;
  }

  public String claim() {
    return stuckNanos == 0
        ? "%s was still at position %d of %d, but is not known to be stuck"
            .formatted(node, position, highest)
        : "%s stayed at position %d for %s with no fault active, while other nodes advanced to %d"
            .formatted(node, position, Times.duration(stuckNanos), highest);
  }

  /** Returns the property {@code name}, as far as this node shows it. */
  public Property property(String name) {
    return excuse
        .map(each -> each.excusing(claim()).toProperty(name))
        .orElseGet(
            () -> stuckNanos == 0 ? Property.held(name, 1) : Property.violated(name, claim()));
  }
}
