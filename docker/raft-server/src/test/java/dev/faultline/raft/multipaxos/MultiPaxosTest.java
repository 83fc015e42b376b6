package dev.faultline.raft.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.Accept;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.Accepted;
import dev.faultline.raft.multipaxos.MultiPaxosMessage.Prepare;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.requests.Remembered;
import dev.faultline.raft.requests.SessionTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the papers say of a log of many decisions. */
class MultiPaxosTest {

  private final PaxosGroup group = new PaxosGroup(3, PaxosPolicy.SOUND);

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5, 7})
  void aCommandIsAppliedEverywhere(int size) {
    var nodes = new PaxosGroup(size, PaxosPolicy.SOUND);
    nodes.pass(1_500);
    nodes.node(size).propose("x");
    nodes.pass(100);
    assertThat(nodes.applied()).containsExactly("-", "x");
    for (int i = 1; i <= size; i++) {
      assertThat(nodes.node(i).appliedSlots()).isEqualTo(2);
    }
  }

  /** Paxos Made Simple, section 3: phase 1 once, then phase 2 alone for each command. */
  @Test
  void aDistinguishedProposerAsksForPromisesOnce() {
    group.pass(1_500);
    assertThat(group.node(1).leads()).isTrue();
    group.lose(letter -> letter.message() instanceof Prepare);
    group.node(1).propose("x");
    group.node(1).propose("y");
    group.deliver();
    assertThat(group.applied()).containsExactly("-", "x", "y");
  }

  /** Paxos Made Simple, section 3: a gap is filled with a command that does nothing. */
  @Test
  void aGapIsFilledWithNothing() {
    group.pass(1_500);
    group.lose(letter -> letter.message() instanceof Accept);
    group.node(1).propose("lost");
    group.deliver();
    group.lose(letter -> letter.message() instanceof Accepted);
    group.node(1).propose("kept");
    group.deliver();
    assertThat(group.applied()).containsExactly("-");

    group.isolate(group.node(1));
    group.pass(3_000);
    assertThat(group.applied()).containsExactly("-", "-", "kept");

    group.heal();
    group.pass(3_000);
    assertThat(group.applied()).containsExactly("-", "-", "kept", "lost", "kept again");
  }

  /** A node that was cut off has a higher number; who leads takes it along and goes on. */
  @Test
  void aReturningNodeDoesNotDeposeTheLeader() {
    group.pass(1_500);
    group.isolate(group.node(3));
    group.pass(5_000);
    group.node(1).propose("x");
    group.heal();
    group.pass(400);
    assertThat(group.node(1).leads()).isTrue();
    assertThat(group.node(3).appliedSlots()).isEqualTo(2);
  }

  /** While it takes a higher number, the others listen to nobody else. */
  @Test
  void theLeaderKeepsItsLeaseWhileItPreparesANewNumber() {
    group.pass(1_500);
    group.isolate(group.node(3));
    group.pass(5_000);
    group.heal();
    group.lose(
        letter -> letter.from().equals(group.node(1).name()) && letter.message() instanceof Accept);
    group.pass(800);
    assertThat(group.node(3).leads()).isFalse();
  }

  @Test
  void aLeaderWithoutAQuorumStepsDown() {
    group.pass(1_500);
    group.isolate(group.node(1));
    group.pass(1_500);
    assertThat(group.node(1).leads()).isFalse();
  }

  /** While its number is on its way to the disk, a proposer gets a snapshot from somebody else. */
  @Test
  void aProposerThatHasLearntMeanwhileAsksForWhatIsStillOpen() {
    NodeId n1 = new NodeId("n1");
    NodeId n2 = new NodeId("n2");
    Consensus node =
        new PaxosProtocol(ProtocolConfig.defaults(), PaxosPolicy.SOUND)
            .begin(
                n1,
                new Configuration(Set.of(n1, n2, new NodeId("n3"))),
                new BootState(PaxosState.INITIAL, null, List.of(), 1),
                0,
                0);
    node.step(List.of(new Input.Tick()), node.nextDeadlineNanos(), 0);
    byte[] sessions = new Remembered(0, new SessionTable(), Configuration.UNKNOWN).toBytes(false);
    node.step(List.of(new Input.SnapshotReceived(new Snapshot(5, 3, sessions, List.of()))), 0, 0);
    List<Effect> effects = new ArrayList<>();
    for (long write = 1; write <= 2; write++) {
      effects.addAll(node.step(List.of(new Input.Persisted(write)), 0, 0));
    }

    assertThat(effects).noneMatch(effect -> effect instanceof Effect.SendSnapshot);
    node.step(List.of(new Input.Tick()), node.nextDeadlineNanos(), 0).stream()
        .filter(effect -> effect instanceof Effect.Send)
        .forEach(effects::add);
    assertThat(effects)
        .anyMatch(effect ->
            effect instanceof Effect.Send(NodeId to, Prepare prepare)
                && to.equals(n2)
                && prepare.firstSlot() == 6);
  }

  /** A proposer that was outbid while it was cut off must not answer from what it knows. */
  @Test
  void aReadWaitsForAMajority() {
    group.pass(1_500);
    group.isolate(group.node(1));
    group.node(1).read(1);
    group.pass(3_000);
    group.node(2).propose("x");
    group.pass(100);
    assertThat(group.node(1).answered(1)).isEmpty();

    group.heal();
    group.pass(2_000);
    assertThat(group.node(1).answered(1)).hasValueSatisfying(slot -> assertThat(slot).isEqualTo(2));
  }

  /** Duplicates would delay other proposals, which would then be retransmitted too. */
  @Test
  void aRetransmittedProposalTakesNoSecondSlot() {
    group.pass(1_500);
    group.lose(letter -> letter.message() instanceof Accept accept && !accept.entries().isEmpty());
    group.node(2).propose("x");
    group.pass(3_500);

    group.heal();
    group.pass(400);

    assertThat(group.applied()).containsExactly("-", "x");
  }
}
