package dev.faultline.raft.node;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.EntryCodec;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.log.LogStorage.Compaction;
import dev.faultline.raft.node.Node.NodeEvent;
import dev.faultline.raft.node.NodeConfig.SnapshotConfig;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Manages a node's snapshots: those that compact its log, those that it sends, and those that it
 * receives. Snapshots are taken between steps, when the state machine has applied exactly the
 * entries that the protocol considers applied. Confined to the node's thread.
 */
public final class Snapshots {

  /**
   * The next snapshot is taken only after the log has grown by the size of the last one divided by
   * this number (Raft thesis, section 5.1.3). This bounds snapshot writes to a small multiple of
   * log writes.
   */
  private static final int GROWTH_DIVISOR = 4;

  /** The approximate size of a log entry, excluding its command. */
  private static final int ENTRY_BYTES = 64;

  /**
   * The maximum size of the log retained for lagging nodes, unless the last snapshot is larger, in
   * which case its size applies. A node that receives data faster than clients write it can then
   * catch up, because it has the snapshot before the log has grown by that much.
   */
  private static final long MAX_RETAINED_LOG_BYTES = 16 << 20;

  /** The distance in bytes between marks, which map log indexes to byte positions. */
  private static final long MARK_BYTES = 1 << 20;

  /** A log index, and the total size of all entries applied up to it. */
  private record Mark(long index, long appliedBytes) {}

  private final Consensus consensus;
  private final StateMachine<?> stateMachine;
  private final Node.Io io;
  private final SnapshotConfig config;
  private final SnapshotSender sender;
  private final SnapshotReceiver receiver;
  private final NodeMetrics metrics;
  private final Set<NodeId> pendingRecipients = new TreeSet<>();
  private long snapshotStartedNanos;
  private long lastIndex;
  private long lastSnapshotBytes;
  private long appliedIndex;
  private long appliedBytes;

  /** The value of {@code appliedBytes} when the last snapshot was taken. */
  private long lastAppliedBytes;

  /**
   * Marks in log order. The first is the earliest point from which the log is retained for lagging
   * nodes.
   */
  private final Deque<Mark> marks = new ArrayDeque<>(List.of(new Mark(0, 0)));

  private boolean isWritingSnapshot;

  Snapshots(
      Consensus consensus,
      StateMachine<?> stateMachine,
      Node.Io io,
      long incarnation,
      SnapshotConfig config,
      NodeMetrics metrics) {
    this.consensus = consensus;
    this.stateMachine = stateMachine;
    this.io = io;
    this.metrics = metrics;
    this.config = config;
    this.sender = new SnapshotSender(io, incarnation, metrics);
    this.receiver = new SnapshotReceiver(io);
  }

  void restore(Snapshot snapshot) {
    stateMachine.restore(snapshot.index(), snapshot.contents());
    lastIndex = snapshot.index();
    lastSnapshotBytes = 0;
    for (byte[] block : snapshot.contents()) {
      lastSnapshotBytes += block.length;
    }
    appliedIndex = lastIndex;
    lastAppliedBytes = appliedBytes;
    isWritingSnapshot = false;
  }

  void onApplied(Entry entry) {
    appliedIndex = entry.index();
    appliedBytes += ENTRY_BYTES;
    if (entry.payload() instanceof Payload.Command(var _, byte[] command)) {
      appliedBytes += command.length;
    }
    if (appliedBytes - marks.getLast().appliedBytes()
        >= Math.min(MARK_BYTES, config.maxHeldBytes() / 2)) {
      marks.addLast(new Mark(appliedIndex, appliedBytes));
    }
  }

  /** Returns the highest index that is too old to be retained for any follower. */
  private long retentionCutoff() {
    long maxBytes =
        Math.max(Math.min(MAX_RETAINED_LOG_BYTES, config.maxHeldBytes()), lastSnapshotBytes);
    while (appliedBytes - marks.getFirst().appliedBytes() > maxBytes) {
      marks.removeFirst();
    }
    return marks.getFirst().index();
  }

  void scheduleSendTo(NodeId follower) {
    pendingRecipients.add(follower);
  }

  /**
   * Handles a transfer message. Returns the protocol's input if it completes a snapshot, otherwise
   * null.
   */
  @Nullable Input receive(NodeId from, SnapshotMessage message, long nowNanos) {
    return switch (message) {
      case SnapshotMessage.Wanted wanted -> {
        sender.onPartRequested(from, wanted, nowNanos);
        yield null;
      }
      case SnapshotMessage.Part part -> {
        Snapshot snapshot = receiver.receive(from, part);
        if (snapshot == null) {
          yield null;
        }
        metrics.snapshotReceived(from);
        yield new Input.SnapshotReceived(snapshot);
      }
    };
  }

  Input written(NodeEvent.Compacted<?> done, long nowNanos) {
    metrics.snapshotSaveDurations.record(nowNanos - snapshotStartedNanos);
    if (done.snapshotIndex() == lastIndex) { // Otherwise a newer snapshot has replaced it.
      isWritingSnapshot = false;
      lastSnapshotBytes = done.sizeBytes();
    }
    // The entries that a snapshot receiver needs next are retained in memory only. After a leader
    // change it has to request a new snapshot anyway.
    long retentionCutoff = Math.min(retentionCutoff(), done.index());
    return new Input.Compact(
        Math.clamp(sender.maxCompactableIndex(nowNanos), retentionCutoff, done.index()),
        retentionCutoff);
  }

  /** Starts a compaction if one is due, and sends snapshots to the nodes that need one. */
  void finishStep(long nowNanos) {
    if (!isWritingSnapshot
        && appliedIndex - lastIndex >= config.count()
        && appliedBytes - lastAppliedBytes >= lastSnapshotBytes / GROWTH_DIVISOR) {
      isWritingSnapshot = true;
      Snapshot snapshot = consensus.snapshot(stateMachine.contents());
      if (snapshot != null) { // Null means no snapshot support; do not ask again.
        snapshotStartedNanos = nowNanos;
        lastIndex = snapshot.index();
        lastAppliedBytes = appliedBytes;
        io.compact(
            new Compaction(
                snapshot, Math.max(lastIndex - config.catchUpEntries(), retentionCutoff())));
      }
    }
    if (!pendingRecipients.isEmpty()) {
      pendingRecipients.forEach(follower -> sender.send(follower, this::currentSnapshot, nowNanos));
      pendingRecipients.clear();
    }
  }

  private Snapshot currentSnapshot() {
    Snapshot snapshot = consensus.snapshot(stateMachine.contents());
    if (snapshot == null) {
      throw new IllegalStateException("a protocol that makes no snapshots wants one sent");
    }
    return snapshot;
  }

  void onRoleChanged(Role role) {
    if (role != Role.LEADER) {
      sender.stop();
    }
  }

  /**
   * Reassembles snapshots from other nodes. Several may send at once, such as Paxos acceptors that
   * have compacted what a proposer asks for. Parts are kept per sender, so that transfers do not
   * restart each other. Confined to the node's thread.
   */
  static final class SnapshotReceiver {

    private final Node.Io io;
    private final Map<NodeId, Transfer> transfers = new TreeMap<>();

    private static final class Transfer {

      private final long id;
      private int arrived;
      private List<byte[]> parts = new ArrayList<>();

      Transfer(long id) {
        this.id = id;
      }
    }

    SnapshotReceiver(Node.Io io) {
      this.io = io;
    }

    /** Acknowledges a part. Returns the snapshot if this part completes it, otherwise null. */
    @Nullable Snapshot receive(NodeId from, SnapshotMessage.Part part) {
      Transfer transfer = transfers.get(from);
      if (transfer == null || transfer.id != part.transfer()) {
        transfer = new Transfer(part.transfer());
        if (part.number() == 0) {
          transfers.put(from, transfer);
        }
      }
      boolean isNext = part.number() == transfer.arrived;
      if (isNext) {
        transfer.parts.add(part.bytes());
        transfer.arrived++;
      }
      io.send(from, new SnapshotMessage.Wanted(part.transfer(), transfer.arrived));
      if (!isNext || !part.last()) {
        return null;
      }
      byte[] protocolState = transfer.parts.getFirst();
      List<byte[]> contents = List.copyOf(transfer.parts.subList(1, transfer.parts.size()));
      // Duplicate parts are still acknowledged, but not stored. Other transfers are dropped, and
      // restart only if a snapshot is still needed.
      transfer.parts = List.of();
      transfers.keySet().removeIf(node -> !node.equals(from));
      return new Snapshot(part.index(), part.term(), protocolState, contents);
    }
  }

  public sealed interface SnapshotMessage extends Message {

    byte PART = 120;
    byte WANTED = 121;

    /**
     * One part of a snapshot. Part 0 is the protocol's metadata, and the others are blocks of the
     * contents.
     */
    @SuppressWarnings("ArrayRecordComponent") // Opaque bytes; messages are never compared.
    record Part(long transfer, long index, long term, int number, boolean last, byte[] bytes)
        implements SnapshotMessage {}

    /** Requests part {@code number} of a transfer, and thereby acknowledges all earlier parts. */
    record Wanted(long transfer, int number) implements SnapshotMessage {}

    @Override
    default int sizeBytes() {
      return Byte.BYTES
          + switch (this) {
            case Part part -> 3 * Long.BYTES + 2 * Integer.BYTES + Byte.BYTES + part.bytes().length;
            case Wanted _ -> Long.BYTES + Integer.BYTES;
          };
    }

    @Override
    default void write(ByteBuffer out) {
      switch (this) {
        case Part part -> {
          out.put(PART).putLong(part.transfer()).putLong(part.index()).putLong(part.term());
          out.putInt(part.number()).put((byte) (part.last() ? 1 : 0));
          out.putInt(part.bytes().length).put(part.bytes());
        }
        case Wanted wanted -> out.put(WANTED).putLong(wanted.transfer()).putInt(wanted.number());
      }
    }

    static Function<ByteBuffer, Message> decoderWithFallback(
        Function<ByteBuffer, Message> protocolDecoder) {
      return in ->
          switch (in.get(in.position())) {
            case PART -> readPart(in);
            case WANTED -> new Wanted(in.position(in.position() + 1).getLong(), in.getInt());
            default -> protocolDecoder.apply(in);
          };
    }

    private static Part readPart(ByteBuffer in) {
      in.get();
      long transfer = in.getLong();
      long index = in.getLong();
      long term = in.getLong();
      int number = in.getInt();
      boolean last = in.get() != 0;
      return new Part(transfer, index, term, number, last, EntryCodec.readBytes(in));
    }
  }
}
