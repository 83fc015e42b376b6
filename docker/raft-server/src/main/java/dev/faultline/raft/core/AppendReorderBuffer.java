package dev.faultline.raft.core;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Buffers append requests from one leader that arrived out of order, because an earlier request was
 * lost or delayed. Once the gap is filled, they are processed without being retransmitted. Without
 * this buffer, on a network that reorders messages, a lagging follower accepts only one or two of
 * many pipelined requests and may never catch up.
 */
final class AppendReorderBuffer {

  /** The buffered requests, keyed by {@code prevLogIndex}. */
  private final TreeMap<Long, RaftMessage.AppendRequest> requests = new TreeMap<>();

  private final int maxBytes;
  private long bytes;

  AppendReorderBuffer(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Buffers {@code request}, unless it has no entries, is a duplicate, or would exceed the size
   * limit.
   */
  void add(RaftMessage.AppendRequest request) {
    int sizeBytes = request.sizeBytes();
    if (!request.entries().isEmpty()
        && bytes + sizeBytes <= maxBytes
        && requests.putIfAbsent(request.prevLogIndex(), request) == null) {
      bytes += sizeBytes;
    }
  }

  /**
   * Removes and returns the earliest request if its previous index is at most {@code lastIndex}.
   * Otherwise returns null.
   */
  RaftMessage.@Nullable AppendRequest poll(long lastIndex) {
    Map.@Nullable Entry<Long, RaftMessage.AppendRequest> first = requests.firstEntry();
    if (first == null || first.getKey() > lastIndex) {
      return null;
    }
    requests.remove(first.getKey());
    bytes -= first.getValue().sizeBytes();
    return first.getValue();
  }

  void clear() {
    requests.clear();
    bytes = 0;
  }
}
