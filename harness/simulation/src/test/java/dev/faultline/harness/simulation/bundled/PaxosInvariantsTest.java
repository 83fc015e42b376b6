package dev.faultline.harness.simulation.bundled;

import static dev.faultline.harness.simulation.bundled.JudgedNode.entry;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.multipaxos.MultiPaxosMessage;
import dev.faultline.raft.multipaxos.PaxosState;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each promise, kept by the first lines of a test and broken by the last. */
class PaxosInvariantsTest {

  private static final Entry A = entry(1, 3, 'a');
  private static final Entry B = entry(1, 4, 'b');

  private final SharedMachines machines = new SharedMachines();
  private final Node n1 = new Node("n1");
  private final Node n2 = new Node("n2");
  private final Node n3 = new Node("n3");

  @Test
  void aNumberHasOneProposer() {
    n1.writes(3).sends(new MultiPaxosMessage.Prepare(3, 1));
    n2.writes(3);
    SharedMachines.assertBreaks(
        ServerInvariant.ONE_PROPOSER, () -> n2.sends(new MultiPaxosMessage.Prepare(3, 1)));
  }

  @Test
  void aPromiseIsOnTheDiskFirst() {
    n1.writes(3).sends(new MultiPaxosMessage.Promise(3, List.of()));
    SharedMachines.assertBreaks(
        ServerInvariant.STABLE_STORAGE,
        () -> n1.sends(new MultiPaxosMessage.Promise(4, List.of())));
  }

  @Test
  void acceptedValuesMustBeDurableBeforeTheReply() {
    n1.accepts(3, A).sends(new MultiPaxosMessage.Accepted(3, List.of(1L), 0));
    SharedMachines.assertBreaks(
        ServerInvariant.STABLE_STORAGE,
        () -> n1.sends(new MultiPaxosMessage.Accepted(3, List.of(1L, 2L), 0)));
  }

  @Test
  void aPromiseHoldsOverRestarts() {
    n1.writes(4).sends(new MultiPaxosMessage.Promise(4, List.of()));
    n1.begins(new PaxosState(4, 4, List.of()));
    n1.accepts(3, A);
    SharedMachines.assertBreaks(
        ServerInvariant.PROMISE_KEPT,
        () -> n1.sends(new MultiPaxosMessage.Accepted(3, List.of(1L), 0)));
  }

  @Test
  void aDiskForgetsNothing() {
    n1.accepts(4, B);
    n1.begins(new PaxosState(4, 4, List.of(new Proposal<>(4, B))));
    SharedMachines.assertBreaks(
        ServerInvariant.STABLE_STORAGE, () -> n1.begins(new PaxosState(4, 4, List.of())));
  }

  @Test
  void aSlotHasOneValue() {
    n1.accepts(3, A);
    n2.accepts(3, A);
    n3.accepts(4, B);
    SharedMachines.assertBreaks(ServerInvariant.ONE_VALUE, () -> n2.accepts(4, B));
  }

  /** Three acceptors accept different numbers: a majority accepted, and nothing is chosen. */
  @Test
  void onlyAMajorityUnderOneNumberChooses() {
    n1.accepts(3, A);
    n2.accepts(5, A);
    SharedMachines.assertBreaks(ServerInvariant.ONLY_CHOSEN_LEARNT, () -> n1.applies(A));
    n1.accepts(5, A).applies(A);
    SharedMachines.assertBreaks(ServerInvariant.ONLY_CHOSEN_LEARNT, () -> n3.applies(B));
  }

  @Test
  void aChosenValueMustBeProposedAgain() {
    n1.accepts(3, A);
    n2.accepts(3, A);
    n3.leads(5).sends(new MultiPaxosMessage.Accept(5, List.of(A), 0, 1));
    n3.leads(8);
    SharedMachines.assertBreaks(
        ServerInvariant.CHOSEN_VALUE_STAYS,
        () -> n3.sends(new MultiPaxosMessage.Accept(8, List.of(B), 0, 1)));
  }

  @Test
  void aMajorityPromisesFirst() {
    n1.writes(3).sends(new MultiPaxosMessage.Promise(3, List.of()));
    n3.writes(5).sends(new MultiPaxosMessage.Prepare(5, 1));
    SharedMachines.assertBreaks(
        ServerInvariant.PROMISES_FIRST,
        () -> n3.sends(new MultiPaxosMessage.Accept(5, List.of(A), 0, 1)));
  }

  @Test
  void aProposerLeavesNoGap() {
    Entry later = entry(3, 5, 'c');
    n3.leads(5).sends(new MultiPaxosMessage.Accept(5, List.of(A, entry(2, 5, 'b'), later), 0, 1));
    n3.leads(8);
    SharedMachines.assertBreaks(
        ServerInvariant.NO_OPEN_SLOT,
        () -> n3.sends(new MultiPaxosMessage.Accept(8, List.of(A, later), 0, 1)));
  }

  /** A node that does what a test says, right or wrong. */
  private final class Node {
    private final NodeId id;
    private PaxosInvariants promises;

    Node(String name) {
      id = new NodeId(name);
      promises = new PaxosInvariants(machines.machine(name));
      promises.onRecover(new BootState(PaxosState.INITIAL, null, List.of(), 1));
    }

    void begins(PaxosState found) {
      promises = new PaxosInvariants(machines.machine(id.name()));
      promises.onRecover(new BootState(found, null, List.of(), 2));
    }

    /** Has a promise on its disk, and nothing accepted. */
    Node writes(long promised) {
      return writes(new PaxosState(promised, promised, List.of()));
    }

    /** Has accepted {@code entry} on its disk, and promised no more than that. */
    Node accepts(long number, Entry entry) {
      return writes(new PaxosState(number, number, List.of(new Proposal<>(number, entry))));
    }

    private Node writes(PaxosState state) {
      step(new Effect.Persist(1, state, null, List.of()));
      promises.onFileSync();
      promises.whenDurable(() -> {});
      return this;
    }

    /** Has the promises of two nodes, itself one of them. */
    Node leads(long number) {
      n1.writes(number).sends(new MultiPaxosMessage.Promise(number, List.of()));
      return writes(number).sends(new MultiPaxosMessage.Prepare(number, 1));
    }

    Node sends(MultiPaxosMessage message) {
      promises.onSend(new NodeId("n2"), message);
      return this;
    }

    void applies(Entry entry) {
      step(new Effect.Apply(entry, false));
    }

    private void step(Effect effect) {
      var status =
          new ConsensusStatus(id, Role.FOLLOWER, 0, null, 0, 0, 0, 0, Configuration.UNKNOWN);
      promises.afterStep(
          new IncarnationObserver.Step(List.of(), List.of(effect), status, status, 0));
    }
  }
}
