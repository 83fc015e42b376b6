package dev.faultline.raft.multipaxos;

import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.paxos.PaxosRules;

public interface PaxosPolicy extends NodePolicy, PaxosRules {

  /** The policy of a correct node, with no injected bug. */
  PaxosPolicy SOUND = new PaxosPolicy() {};

  /**
   * Returns the slot that a read must wait for. It covers the slots that the leader has learned and
   * those that it recovered from earlier proposers. The latter may or may not be chosen, and are
   * settled by proposing them again.
   */
  default long readSlot(long learnedSlot, long recoveredSlot) {
    return Math.max(learnedSlot, recoveredSlot);
  }
}
