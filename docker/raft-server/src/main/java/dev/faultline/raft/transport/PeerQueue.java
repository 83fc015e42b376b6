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

  private static final int SMALL_BYTES = 4 << 10;

  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final long limitBytes;
  private final long maxAgeNanos;
  private final Runnable onDrop;
  private long bytes;

  private record Waiting(Message message, int sizeBytes, long sinceNanos) {}

  PeerQueue(long limitBytes, long maxAgeNanos, Runnable onDrop) {
    this.limitBytes = limitBytes;
    this.maxAgeNanos = maxAgeNanos;
    this.onDrop = onDrop;
  }

  void put(Message message, long nowNanos) {
    int sizeBytes = FrameCodec.sizeBytes(new PeerFrame.Carry(message));
    long limit = sizeBytes <= SMALL_BYTES ? limitBytes + limitBytes / 4 : limitBytes;
    dropOld(nowNanos);
    if (bytes + sizeBytes > limit || sizeBytes > FrameCodec.MAX_BODY_BYTES) {
      onDrop.run();
      return;
    }
    waiting.add(new Waiting(message, sizeBytes, nowNanos));
    bytes += sizeBytes;
  }

  /**
   * Moves up to {@code maxBytes} of messages to {@code out}, but at least one if any is queued.
   * Returns their size in bytes.
   */
  int take(List<? super Message> out, long maxBytes, long nowNanos) {
    dropOld(nowNanos);
    int taken = 0;
    while (!waiting.isEmpty() && (taken == 0 || taken + waiting.getFirst().sizeBytes <= maxBytes)) {
      Waiting next = waiting.removeFirst();
      taken += next.sizeBytes;
      out.add(next.message);
    }
    bytes -= taken;
    return taken;
  }

  private void dropOld(long nowNanos) {
    while (!waiting.isEmpty() && nowNanos - waiting.getFirst().sinceNanos > maxAgeNanos) {
      bytes -= waiting.removeFirst().sizeBytes;
      onDrop.run();
    }
  }

  long sizeBytes() {
    return bytes;
  }
}
