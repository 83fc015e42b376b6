package dev.faultline.raft.transport;

import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.transport.FrameCodec.PeerFrame;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The outbound message queue for one peer, bounded by size and by message age. The package
 * documentation explains why a full queue drops the newest message. Confined to one thread.
 */
final class PeerQueue {

  /** Messages up to this size may exceed the queue's size limit by a quarter. */
  private static final int SMALL_MESSAGE_BYTES = 4 << 10;

  private final Deque<QueuedMessage> queue = new ArrayDeque<>();
  private final long limitBytes;
  private final long maxAgeNanos;
  private final Runnable onDrop;
  private long bytes;

  private record QueuedMessage(Message message, int sizeBytes, long enqueuedNanos) {}

  PeerQueue(long limitBytes, long maxAgeNanos, Runnable onDrop) {
    this.limitBytes = limitBytes;
    this.maxAgeNanos = maxAgeNanos;
    this.onDrop = onDrop;
  }

  void put(Message message, long nowNanos) {
    int sizeBytes = FrameCodec.sizeBytes(new PeerFrame.Data(message));
    long limit = sizeBytes <= SMALL_MESSAGE_BYTES ? limitBytes + limitBytes / 4 : limitBytes;
    dropExpired(nowNanos);
    if (bytes + sizeBytes > limit || sizeBytes > FrameCodec.MAX_BODY_BYTES) {
      onDrop.run();
      return;
    }
    queue.add(new QueuedMessage(message, sizeBytes, nowNanos));
    bytes += sizeBytes;
  }

  /**
   * Moves up to {@code maxBytes} of messages to {@code out}, but at least one if any is queued.
   * Returns their size in bytes.
   */
  int drainTo(List<? super Message> out, long maxBytes, long nowNanos) {
    dropExpired(nowNanos);
    int drainedBytes = 0;
    while (!queue.isEmpty()
        && (drainedBytes == 0 || drainedBytes + queue.getFirst().sizeBytes <= maxBytes)) {
      QueuedMessage next = queue.removeFirst();
      drainedBytes += next.sizeBytes;
      out.add(next.message);
    }
    bytes -= drainedBytes;
    return drainedBytes;
  }

  private void dropExpired(long nowNanos) {
    while (!queue.isEmpty() && nowNanos - queue.getFirst().enqueuedNanos > maxAgeNanos) {
      bytes -= queue.removeFirst().sizeBytes;
      onDrop.run();
    }
  }

  long sizeBytes() {
    return bytes;
  }
}
