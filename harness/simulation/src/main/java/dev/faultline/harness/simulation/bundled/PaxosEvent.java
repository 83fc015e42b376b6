package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.system.NodeEvent;
import java.util.List;

/**
 * A trace event of the Paxos protocol on a simulated node. A retransmitted message produces the
 * event again.
 */
public sealed interface PaxosEvent extends NodeEvent {

  /**
   * An accepted proposal.
   *
   * @param number the proposal number
   */
  record Proposal(long number, LogEntry entry) {}

  /**
   * The node sent a prepare request (phase 1a) for {@code number}, covering the slots from {@code
   * firstSlot} on.
   */
  record SentPrepare(long nanos, String node, long number, long firstSlot) implements PaxosEvent {}

  /**
   * The node promised a proposer to accept nothing below {@code number} (phase 1b).
   *
   * @param accepted the previously accepted proposals that it reported
   */
  record Promised(long nanos, String node, long number, String proposer, List<Proposal> accepted)
      implements PaxosEvent {}

  /** The node sent an accept request for an entry (phase 2a). */
  record Proposed(long nanos, String node, long number, LogEntry entry) implements PaxosEvent {}

  /** The node reported that it accepted the proposal for a slot under {@code number} (phase 2b). */
  record Accepted(long nanos, String node, long number, long slot) implements PaxosEvent {}

  /**
   * The node, as the distinguished proposer, allowed another node to serve a read.
   *
   * @param slot the slot up to which the reader must apply the log first
   */
  record AllowedRead(long nanos, String node, String reader, long slot) implements PaxosEvent {}
}
