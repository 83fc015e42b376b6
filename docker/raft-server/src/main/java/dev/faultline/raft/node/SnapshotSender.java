package dev.faultline.raft.node;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.node.Snapshots.SnapshotMessage;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends snapshots to nodes that need compacted entries, one part at a time (stop-and-wait). If an
 * acknowledgement is overdue when the protocol again reports that a snapshot is needed, the part
 * that the receiver last requested is sent. That may be an earlier part, because the receiver may
 * have lost its progress. A stale acknowledgement therefore costs one extra part, but never fails
 * the transfer. Confined to the node's thread.
 */
final class SnapshotSender {

  /**
   * The retransmission timeout for an empty part. On a lossy link, it determines how long a
   * transfer of many small parts takes.
   */
  private static final long RETRANSMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The initial addition to the timeout per byte, which assumes a link of at least 10 MB/s. */
  private static final long MIN_NANOS_PER_BYTE = 100;

  /**
   * The minimum size of a part from which the link speed is estimated, so that a slow link does not
   * carry every part twice. The timing of smaller parts is too noisy.
   */
  private static final int MIN_SAMPLE_BYTES = 64 << 10;

  /** The maximum retransmission timeout, however slow the link has been. */
  private static final long MAX_RETRANSMIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * How long after the last acknowledgement the log retains the entries that follow the snapshot,
   * which the receiver needs next. An unresponsive receiver must not block compaction forever.
   */
  private static final long LOG_RETENTION_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * How long a transfer may go unacknowledged before it is discarded, and restarted if still
   * needed.
   */
  private static final long TRANSFER_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The number of low bits of a transfer ID that count the transfers within one incarnation. */
  private static final int COUNTER_BITS = 32;

  private final Node.Io io;
  private final NodeMetrics metrics;
  private final Map<NodeId, Transfer> transfers = new TreeMap<>();
  private long lastTransferId;

  private static final class Transfer {

    private final long transferId;
    private final Snapshot snapshot;
    private Iterator<byte[]> blocks;
    private SnapshotMessage.Part part;
    private int requestedPart;

    /** The time at which the current part was first sent. */
    private long startedNanos;

    private long sentNanos;
    private long lastAckNanos;
    private long nanosPerByte = MIN_NANOS_PER_BYTE;
    private boolean done;

    Transfer(long transferId, Snapshot snapshot, long nowNanos) {
      this.transferId = transferId;
      this.startedNanos = nowNanos;
      this.lastAckNanos = nowNanos;
      this.snapshot = snapshot;
      this.blocks = snapshot.contents().iterator();
      this.part = part(0, snapshot.protocolState());
    }

    private SnapshotMessage.Part part(int index, byte[] bytes) {
      return new SnapshotMessage.Part(
          transferId, snapshot.index(), snapshot.term(), index, !blocks.hasNext(), bytes);
    }

    long retransmitTimeoutNanos() {
      return Math.min(RETRANSMIT_NANOS + part.bytes().length * nanosPerByte, MAX_RETRANSMIT_NANOS);
    }

    /**
     * Updates the link speed estimate from the time that the current part took, including
     * retransmissions, and starts timing the next part.
     */
    void arrived(long nowNanos) {
      int sizeBytes = part.bytes().length;
      if (sizeBytes >= MIN_SAMPLE_BYTES) {
        nanosPerByte = Math.max(MIN_NANOS_PER_BYTE, (nowNanos - startedNanos) / sizeBytes);
      }
      startedNanos = nowNanos;
    }

    /**
     * Makes the requested part current. Returns false if it is past the last part, which means that
     * the transfer is complete.
     */
    boolean seekToRequestedPart() {
      if (requestedPart < part.number()) {
        blocks = snapshot.contents().iterator();
        part = part(0, snapshot.protocolState());
      }
      while (part.number() < requestedPart && !part.last()) {
        part = part(part.number() + 1, blocks.next());
      }
      return part.number() == requestedPart;
    }
  }

  SnapshotSender(Node.Io io, long incarnation, NodeMetrics metrics) {
    this.io = io;
    this.metrics = metrics;
    this.lastTransferId = incarnation << COUNTER_BITS;
  }

  /** Starts a transfer, or retransmits the requested part of a running one if it has timed out. */
  void send(NodeId to, Supplier<Snapshot> snapshot, long nowNanos) {
    Transfer transfer = transfers.get(to);
    if (transfer == null || transfer.done) {
      transfer = new Transfer(++lastTransferId, snapshot.get(), nowNanos);
      transfers.put(to, transfer);
    } else if (nowNanos - transfer.sentNanos < transfer.retransmitTimeoutNanos()) {
      return;
    }
    sendRequestedPart(to, transfer, nowNanos);
  }

  private void sendRequestedPart(NodeId to, Transfer transfer, long nowNanos) {
    if (transfer.seekToRequestedPart()) {
      transfer.sentNanos = nowNanos;
      io.send(to, transfer.part);
    } else {
      transfer.done = true;
      metrics.snapshotSent(to);
    }
  }

  /**
   * Handles an acknowledgement from {@code from}. The requested part is sent immediately only if it
   * is a new one. Otherwise the acknowledgement may be stale or duplicated, and responding to it
   * would duplicate all later parts.
   */
  void onPartRequested(NodeId from, SnapshotMessage.Wanted wanted, long nowNanos) {
    Transfer transfer = transfers.get(from);
    if (transfer == null || transfer.done || transfer.transferId != wanted.transfer()) {
      return;
    }
    transfer.lastAckNanos = nowNanos;
    transfer.requestedPart = wanted.number();
    if (wanted.number() > transfer.part.number()) {
      transfer.arrived(nowNanos);
      sendRequestedPart(from, transfer, nowNanos);
    }
  }

  /**
   * Returns the highest index that can be compacted without discarding entries that a snapshot
   * receiver needs next.
   */
  long maxCompactableIndex(long nowNanos) {
    transfers
        .values()
        .removeIf(transfer -> nowNanos - transfer.lastAckNanos > TRANSFER_TIMEOUT_NANOS);
    return transfers.values().stream()
        .filter(
            transfer -> !transfer.done || nowNanos - transfer.lastAckNanos <= LOG_RETENTION_NANOS)
        .mapToLong(transfer -> transfer.snapshot.index())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  void stop() {
    transfers.clear();
  }
}
