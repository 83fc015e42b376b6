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
final class WriteTracker {

  /**
   * Learned entries are written with the next change of acceptor state, or once this many are
   * unwritten.
   */
  private static final int MAX_UNWRITTEN = 256;

  private record PendingMessage(long stateVersion, NodeId to, MultiPaxosMessage message) {}

  /**
   * A write that covers the state changes up to {@code stateVersion} and the log up to {@code
   * slot}.
   */
  private record Write(long sequence, long stateVersion, long slot) {}

  private final Deque<PendingMessage> pendingMessages = new ArrayDeque<>();
  private long stateVersion;
  private Write lastDurable;
  private @Nullable Write inFlight;

  /** A snapshot that replaces the log in the next write, or null. */
  private @Nullable Snapshot snapshot;

  WriteTracker(long durableSlot) {
    lastDurable = new Write(0, 0, durableSlot);
  }

  long durableSlot() {
    return lastDurable.slot();
  }

  boolean isBusy() {
    return inFlight != null;
  }

  /** Makes the next write replace the log with {@code newSnapshot}. */
  void restart(Snapshot newSnapshot) {
    snapshot = newSnapshot;
  }

  void stateChanged() {
    stateVersion++;
  }

  /** Holds a message until everything that the node has promised and accepted so far is durable. */
  void sendWhenDurable(NodeId to, MultiPaxosMessage message) {
    pendingMessages.addLast(new PendingMessage(stateVersion, to, message));
  }

  void sendReadyMessages(BiConsumer<NodeId, MultiPaxosMessage> sender) {
    while (!pendingMessages.isEmpty()
        && pendingMessages.getFirst().stateVersion() <= lastDurable.stateVersion()) {
      PendingMessage pending = pendingMessages.removeFirst();
      sender.accept(pending.to(), pending.message());
    }
  }

  /** Returns the next write, or null if one is in flight or nothing needs to be written yet. */
  Effect.@Nullable Persist flush(Supplier<PaxosState> state, ChosenLog log) {
    boolean changed = stateVersion > lastDurable.stateVersion();
    boolean canDefer =
        !changed && snapshot == null && log.lastIndex() - lastDurable.slot() < MAX_UNWRITTEN;
    if (isBusy() || canDefer) {
      return null;
    }
    var write = new Write(lastDurable.sequence() + 1, stateVersion, log.lastIndex());
    long baseSlot = snapshot == null ? lastDurable.slot() : snapshot.index();
    var effect =
        new Effect.Persist(
            write.sequence(),
            changed ? state.get() : null,
            snapshot,
            log.slice(baseSlot + 1, write.slot()));
    inFlight = write;
    snapshot = null;
    return effect;
  }

  void onPersisted(long sequence) {
    if (inFlight == null || inFlight.sequence() != sequence) {
      throw new IllegalStateException("write " + sequence + " is done, but not " + inFlight);
    }
    lastDurable = inFlight;
    inFlight = null;
  }
}
