package dev.faultline.harness.nemesis;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.nemeses.fault.Fault;
import java.util.List;

/**
 * A snapshot of a fault's state, as it is shown to users and recorded in the history.
 *
 * @param id the id of the plan's step
 * @param targets the affected nodes, with the leader resolved to a node; empty if they were never
 *     resolved
 * @param detail the reason for the outcome, or what was observed
 */
public record FaultRecord(
    String id, Fault fault, List<String> targets, Effect effect, String detail) {

  public FaultRecord {
    targets = List.copyOf(targets);
  }

  /** Returns a copy with an updated effect and detail. */
  public FaultRecord with(Effect newEffect, String newDetail) {
    return new FaultRecord(id, fault, targets, newEffect, newDetail);
  }
}
