package dev.faultline.raft.deviation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftProtocol;
import dev.faultline.raft.core.RaftProtocol.HardState;
import dev.faultline.raft.requests.ProtocolConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Scenarios of nodes that go on from a snapshot. */
final class SnapshotWitnesses {

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final Configuration ALONE = new Configuration(List.of(N1));
  private static final Configuration THREE = new Configuration(List.of(N1, N2, N3));
  private static final Payload.Command ONCE =
      new Payload.Command(new ProposalId(N3, 1, 1, 1), new byte[] {7});

  static final List<Witness> ALL =
      List.of(
          new Witness(
              "take-older-snapshot", "n1 does not go back", SnapshotWitnesses::followerHasCaughtUp),
          new Witness(
              "forget-snapshot-term",
              "n2 lacks what n1 has committed",
              SnapshotWitnesses::candidateLacksTheSnapshot),
          new Witness(
              "snapshot-without-proposals",
              "the second copy is left out",
              SnapshotWitnesses::secondCopyIsCommittedAfterwards));

  private SnapshotWitnesses() {}

  /** A node that is stepped by hand, with a disk that is done at once. */
  private static final class Stepped {

    private final Consensus consensus;
    private final List<Effect> effects = new ArrayList<>();

    Stepped(Supplier<NodePolicy> policy, Configuration members, BootState boot) {
      consensus =
          new RaftProtocol(ProtocolConfig.defaults(), policy.get()).begin(N1, members, boot, 0, 0);
    }

    Stepped take(Input input) {
      step(input, 0);
      return this;
    }

    private void step(Input input, long nowNanos) {
      for (Effect effect : consensus.step(List.of(input), nowNanos, 0)) {
        effects.add(effect);
        if (effect instanceof Effect.Persist(long sequence, var _, var _, var _)) {
          step(new Input.Persisted(sequence), nowNanos);
        }
      }
    }

    /** Lets it elect itself and commit what it has. */
    Stepped lead() {
      step(new Input.Tick(), consensus.nextDeadlineNanos());
      return this;
    }

    Snapshot snapshot() {
      return Objects.requireNonNull(consensus.snapshot(List.of()));
    }
  }

  private static BootState boot(long term, Snapshot snapshot, Entry... log) {
    return new BootState(new HardState(term, null), snapshot, List.of(log), 2);
  }

  /** Returns a snapshot of one command of term 1, and what its leader adds in term 2. */
  private static Snapshot snapshot(Supplier<NodePolicy> policy) {
    BootState one = new BootState(new HardState(1, null), null, List.of(new Entry(1, 1, ONCE)), 1);
    return new Stepped(policy, ALONE, one).lead().snapshot();
  }

  /** n2 has proposed again what the snapshot stands for, since its answer was late. */
  private static void secondCopyIsCommittedAfterwards(Supplier<NodePolicy> policy) {
    Snapshot snapshot = snapshot(policy);
    Entry again = new Entry(snapshot.index() + 1, snapshot.term(), ONCE);
    Stepped node = new Stepped(policy, ALONE, boot(snapshot.term(), snapshot, again)).lead();
    assertThat(node.effects)
        .as("the second copy is left out")
        .contains(new Effect.Apply(again, true));
  }

  /** n2 has a longer log than n1, and all of it is older. */
  private static void candidateLacksTheSnapshot(Supplier<NodePolicy> policy) {
    Snapshot snapshot = snapshot(policy);
    Stepped voter =
        new Stepped(policy, THREE, boot(snapshot.term(), snapshot))
            .take(
                new Input.Receive(
                    N2,
                    new RaftMessage.VoteRequest(
                        snapshot.term() + 1, snapshot.index() + 9, snapshot.term() - 1, false)));
    assertThat(voter.effects)
        .as("n2 lacks what n1 has committed")
        .contains(
            new Effect.Send(N2, new RaftMessage.VoteResponse(snapshot.term() + 1, false, false)));
  }

  /** A snapshot up to entry 2 arrives when the entries have done so already, and one more. */
  private static void followerHasCaughtUp(Supplier<NodePolicy> policy) {
    Snapshot late = snapshot(policy);
    Snapshot newer = new Snapshot(3, late.term(), late.protocolState(), List.of());
    Stepped follower =
        new Stepped(policy, THREE, boot(late.term(), newer)).take(new Input.SnapshotReceived(late));
    assertThat(follower.consensus.status().appliedIndex())
        .as("n1 does not go back")
        .isEqualTo(newer.index());
  }
}
