package dev.faultline.raft.requests;

import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.requests.Participant.LeaderRoute;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * Tracks the linearizable reads of this node's clients until they can be served or are abandoned
 * (Raft thesis, section 6.4, including follower reads).
 *
 * <p>A read obtains a read index from the leader, and is ready once this node has applied the log
 * up to that index. On the wire it is identified by a token that is unique across all incarnations
 * of this node, so that a response that is in flight during a restart is not mistaken for the
 * response to a later read.
 */
public final class ReadTable extends RequestTable<Long> {

  /**
   * The number of low bits of a wire token that count reads. The higher bits hold the incarnation.
   */
  private static final int COUNTER_BITS = 40;

  private record IndexedRead(long index, long wireToken) {}

  private final PriorityQueue<IndexedRead> awaitingApply =
      new PriorityQueue<>(
          Comparator.comparingLong(IndexedRead::index).thenComparingLong(IndexedRead::wireToken));

  private long lastWireToken;

  ReadTable(Participant node, long incarnation) {
    super(node);
    lastWireToken = incarnation << COUNTER_BITS;
  }

  /** Registers a client's read, which {@code token} identifies in later effects. */
  public void read(long token) {
    add(++lastWireToken, token);
  }

  @Override
  void send(LeaderRoute route, NodeId leader, long wireToken, Long token) {
    route.requestReadIndex(leader, wireToken);
  }

  public void onReadIndex(long wireToken, long index) {
    if (acknowledge(wireToken)) {
      awaitingApply.add(new IndexedRead(index, wireToken));
    }
  }

  public void onApplied(long appliedIndex) {
    while (!awaitingApply.isEmpty() && awaitingApply.peek().index() <= appliedIndex) {
      Long token = remove(awaitingApply.remove().wireToken());
      if (token != null) {
        node.emit(new Effect.ReadReady(token, appliedIndex));
      }
    }
  }

  @Override
  void abandon(Long token) {
    node.emit(new Effect.ReadDropped(token));
  }
}
