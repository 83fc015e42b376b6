package dev.faultline.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.log.LogStorage.Compaction;
import dev.faultline.raft.metrics.Metrics;
import dev.faultline.raft.node.Snapshots.SnapshotMessage;
import dev.faultline.raft.node.Snapshots.SnapshotReceiver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A snapshot arrives, whatever became of its parts and the answers to them. The senders are told
 * again and again that the follower needs one, as protocols do.
 */
class SnapshotTransferTest {

  private static final NodeId FOLLOWER = new NodeId("n1");
  private static final long TRY_NANOS = Duration.ofMillis(600).toNanos();

  /** Most tries that a transfer takes once every message arrives: a few for what is still late. */
  private static final int ENOUGH_TRIES = 20;

  /** Most messages that one try leads to, beside what was under way before. */
  private static final int ENOUGH_MESSAGES = 100;

  private record Sent(NodeId from, NodeId to, SnapshotMessage message) {}

  /** Senders, the follower, and all messages that are on their way between them. */
  private static final class Group {

    private final List<Sent> underWay = new ArrayList<>();
    private final List<NodeId> leaders;
    private final List<SnapshotSender> senders = new ArrayList<>();
    private SnapshotReceiver receiver = receiver();
    private long lastIndex;
    private long incarnation;
    private long nowNanos;
    private int arrived;

    Group(int size) {
      leaders = IntStream.range(0, size).mapToObj(i -> new NodeId("n" + (i + 2))).toList();
      leaders.forEach(leader -> senders.add(sender(leader)));
    }

    private Node.Io world(NodeId self) {
      return new Node.Io() {
        @Override
        public void send(NodeId to, Message message) {
          underWay.add(new Sent(self, to, (SnapshotMessage) message));
        }

        @Override
        public void persist(Effect.Persist persist) {}

        @Override
        public void compact(Compaction compaction) {}
      };
    }

    private SnapshotReceiver receiver() {
      return new SnapshotReceiver(world(FOLLOWER));
    }

    private SnapshotSender sender(NodeId leader) {
      return new SnapshotSender(world(leader), ++incarnation, new NodeMetrics(new Metrics()));
    }

    void followerRestarts() {
      receiver = receiver();
    }

    void leaderRestarts(int leader) {
      senders.set(leader, sender(leaders.get(leader)));
    }

    /** Lets a leader hear that the follower needs a snapshot, of {@code blocks} if it is new. */
    void needed(int leader, int blocks) {
      senders.get(leader).send(FOLLOWER, () -> snapshot(++lastIndex, blocks), nowNanos);
    }

    private static Snapshot snapshot(long index, int blocks) {
      return new Snapshot(
          index,
          1,
          new byte[] {(byte) index, 0},
          IntStream.rangeClosed(1, blocks)
              .mapToObj(i -> new byte[] {(byte) index, (byte) i, (byte) blocks})
              .toList());
    }

    void deliver(Sent sent) {
      switch (sent.message()) {
        case SnapshotMessage.Part part -> {
          Snapshot whole = receiver.receive(sent.from(), part);
          if (whole != null) {
            arrived++;
            assertIsWhole(whole);
          }
        }
        case SnapshotMessage.Wanted wanted ->
            senders.get(leaders.indexOf(sent.to())).onPartRequested(sent.from(), wanted, nowNanos);
      }
    }

    private static void assertIsWhole(Snapshot whole) {
      List<byte[]> contents = new ArrayList<>();
      whole.contents().forEach(contents::add);
      Snapshot sent = snapshot(whole.index(), contents.size());
      assertThat(whole.protocolState()).isEqualTo(sent.protocolState());
      assertThat(contents).containsExactlyElementsOf(sent.contents());
    }

    /** Loses nothing more, and returns after how many tries a snapshot has arrived. */
    int triesUntilOneArrives() {
      int before = arrived;
      for (int tries = 1; tries <= ENOUGH_TRIES; tries++) {
        nowNanos += TRY_NANOS;
        for (int leader = 0; leader < leaders.size(); leader++) {
          needed(leader, 3);
        }
        for (int i = underWay.size() + ENOUGH_MESSAGES; i > 0 && !underWay.isEmpty(); i--) {
          deliver(underWay.removeFirst());
        }
        if (arrived > before) {
          return tries;
        }
      }
      return Integer.MAX_VALUE;
    }
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void arrivesAfterAnyOrderOfLateLostAndRepeatedMessages(int leaders) {
    for (long seed = 0; seed < 3_000; seed++) {
      var random = new SplittableRandom(seed);
      var group = new Group(leaders);
      for (int step = random.nextInt(60); step > 0; step--) {
        disturb(group, random);
      }

      assertThat(group.triesUntilOneArrives()).as("seed %d", seed).isLessThan(ENOUGH_TRIES);
    }
  }

  private static void disturb(Group group, SplittableRandom random) {
    int leader = random.nextInt(group.leaders.size());
    switch (random.nextInt(20)) {
      case 0 -> group.followerRestarts();
      case 1 -> group.leaderRestarts(leader);
      case 2, 3, 4 -> {
        group.nowNanos += TRY_NANOS;
        group.needed(leader, random.nextInt(5));
      }
      default -> {
        if (!group.underWay.isEmpty()) {
          int place = random.nextInt(group.underWay.size());
          Sent sent = group.underWay.get(place);
          if (random.nextInt(4) > 0) { // Else it comes again.
            group.underWay.remove(place);
          }
          if (random.nextInt(5) > 0) { // Else it is lost.
            group.deliver(sent);
          }
        }
      }
    }
  }

  @Test
  void twoLeadersThatSendAtTheSameTimeDoNotHinderEachOther() {
    var group = new Group(2);

    assertThat(group.triesUntilOneArrives()).isEqualTo(1);
  }
}
