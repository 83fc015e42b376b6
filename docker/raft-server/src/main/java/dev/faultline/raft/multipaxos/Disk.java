package dev.faultline.raft.multipaxos;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how much of a Paxos node's state is durable, and holds the messages that wait for a write.
 * A message is sent once the state in which it was created, or a later one, is durable. To other
 * nodes, this is indistinguishable from a slow node that persisted every state.
 *
 * <p>Only one write is in flight at a time. Changes made meanwhile are batched into the next.
 */
final class Disk {

  /**
   * Learned entries are written with the next change of acceptor state, or once this many are
   * unwritten.
   */
  private static final int MAX_UNWRITTEN = 256;

  private record Held(long change, NodeId to, MultiPaxosMessage message) {}

  /** A write that covers the state changes up to {@code change} and the log up to {@code slot}. */
  private record Write(long sequence, long change, long slot) {}

  private final Deque<Held> held = new ArrayDeque<>();
  private long changes;
  private Write done;
  private @Nullable Write inFlight;

  /** A snapshot that replaces the log in the next write, or null. */
  private @Nullable Snapshot snapshot;

  Disk(long durableSlot) {
    done = new Write(0, 0, durableSlot);
  }

  long durableSlot() {
    return done.slot();
  }

  boolean isBusy() {
    return inFlight != null;
  }

  void restart(Snapshot newSnapshot) {
    snapshot = newSnapshot;
  }

  void stateChanged() {
    changes++;
  }

  /** Holds a message until everything that the node has promised and accepted so far is durable. */
  void hold(NodeId to, MultiPaxosMessage message) {
    held.addLast(new Held(changes, to, message));
  }

  void release(BiConsumer<NodeId, MultiPaxosMessage> sender) {
    while (!held.isEmpty() && held.getFirst().change() <= done.change()) {
      Held answer = held.removeFirst();
      sender.accept(answer.to(), answer.message());
    }
  }

  Effect.@Nullable Persist flush(Supplier<PaxosState> state, ChosenLog log) {
    boolean changed = changes > done.change();
    boolean waits = !changed && snapshot == null && log.lastIndex() - done.slot() < MAX_UNWRITTEN;
    if (isBusy() || waits) {
      return null;
    }
    var write = new Write(done.sequence() + 1, changes, log.lastIndex());
    long known = snapshot == null ? done.slot() : snapshot.index();
    var effect =
        new Effect.Persist(
            write.sequence(),
            changed ? state.get() : null,
            snapshot,
            log.slice(known + 1, write.slot()));
    inFlight = write;
    snapshot = null;
    return effect;
  }

  void persisted(long sequence) {
    if (inFlight == null || inFlight.sequence() != sequence) {
      throw new IllegalStateException("write " + sequence + " is done, but not " + inFlight);
    }
    done = inFlight;
    inFlight = null;
  }
}
