package dev.faultline.raft.deviation;

import dev.faultline.raft.multipaxos.PaxosPolicy;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.util.List;

public enum PaxosDeviation implements PaxosPolicy, Deviation {
  FORGET_PROMISE(
      "Paxos Made Live, section 5.1",
      "Does not persist its promise, so after a restart it accepts lower ballots.") {
    @Override
    public long recoveredPromise(long durable) {
      return 0;
    }
  },
  COLLIDING_NUMBERS(
      "Paxos Made Simple, section 2.5", "Uses ballot numbers that other proposers also use.") {
    @Override
    public long nextNumber(long highest, int proposer, int proposers) {
      return highest + 1;
    }
  },
  PROPOSE_OWN_VALUE(
      "Paxos Made Simple, section 2.2",
      "Proposes its own value although an earlier one may already be chosen.") {
    @Override
    public <V> V valueToPropose(List<Proposal<V>> accepted, V preferredValue) {
      return preferredValue;
    }
  },
  READ_UNFINISHED(
      "CASSANDRA-12126",
      "Serves reads before completing the instances that an earlier proposer started.") {
    @Override
    public long readSlot(long learnedSlot, long recoveredSlot) {
      return learnedSlot;
    }
  },
  ACCEPT_BELOW_PROMISE(
      "Paxos Made Simple, section 2.2",
      "Accepts proposals with a lower ballot than it has promised.") {
    @Override
    public boolean accepts(long number, long promised) {
      return true;
    }
  };

  private final String reference;
  private final String summary;

  PaxosDeviation(String reference, String summary) {
    this.reference = reference;
    this.summary = summary;
  }

  @Override
  public String reference() {
    return reference;
  }

  @Override
  public String summary() {
    return summary;
  }
}
