package dev.faultline.raft.lease;

import com.google.protobuf.ByteString;
import dev.faultline.raft.kv.KeyRange;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

public final class Lease {

  private final long id;
  final long ttlSeconds;
  final SortedSet<ByteString> keys = new TreeSet<>(KeyRange.ORDER);

  /** The index of the log entry that last granted or renewed this lease. */
  long renewalIndex;

  /** The local time at which that entry was applied. */
  long renewedNanos;

  /**
   * The earliest time at which the leader may propose the expiry again, if it has proposed it
   * before.
   */
  long retryNanos = Long.MIN_VALUE;

  Lease(long id, long ttlSeconds) {
    this.id = id;
    this.ttlSeconds = ttlSeconds;
  }

  public long id() {
    return id;
  }

  public long ttlSeconds() {
    return ttlSeconds;
  }

  public SortedSet<ByteString> keys() {
    return Collections.unmodifiableSortedSet(keys);
  }

  public long renewalIndex() {
    return renewalIndex;
  }

  void renew(long index, long nowNanos) {
    renewalIndex = index;
    renewedNanos = nowNanos;
    retryNanos = Long.MIN_VALUE;
  }
}
