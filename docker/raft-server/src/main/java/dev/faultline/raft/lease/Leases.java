package dev.faultline.raft.lease;

import com.google.protobuf.ByteString;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.kv.Change;
import dev.faultline.raft.kv.KeyRange;
import dev.faultline.raft.kv.KvSnapshot;
import io.etcd.jetcd.api.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The table of all leases. It is identical on every node, except for the local times at which
 * entries were applied. Confined to the thread that applies the log.
 */
public final class Leases {

  /** How long the leader waits for a proposed expiry to be applied before it retries. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SortedMap<Long, Lease> leases = new TreeMap<>();

  /** The start time of the node's current step. */
  private long nowNanos;

  private boolean hasStarted;

  /**
   * The last term in which a leader was known. The next field is the time at which that was first
   * noticed.
   */
  private long leaderTerm = -1;

  private long leaderSinceNanos = Long.MIN_VALUE;
  private long deadlineNanos = Long.MAX_VALUE;

  public @Nullable Lease get(long id) {
    return leases.get(id);
  }

  public Collection<Lease> all() {
    return Collections.unmodifiableCollection(leases.values());
  }

  public void grant(long id, long ttlSeconds, long index) {
    leases.put(id, new Lease(id, ttlSeconds));
    renew(id, index);
    deadlineNanos = Math.min(deadlineNanos, nowNanos + TimeUnit.SECONDS.toNanos(ttlSeconds));
  }

  public void renew(long id, long index) {
    Lease lease = leases.get(id);
    if (lease != null) {
      lease.renew(index, nowNanos);
    }
  }

  /** Removes a lease. Does not delete its keys. */
  public void revoke(long id) {
    leases.remove(id);
  }

  public void clear() {
    leases.clear();
  }

  /**
   * Attaches the keys of {@code store} to their leases, for leases that were restored without their
   * keys.
   */
  public void attachKeys(KvSnapshot store) {
    if (leases.isEmpty()) {
      return;
    }
    for (KeyValue key : store.in(KeyRange.ALL)) {
      Lease lease = leaseOf(key);
      if (lease != null) {
        lease.keys.add(key.getKey());
      }
    }
  }

  /** Updates the leases' key sets from the changes in the latest revision of {@code store}. */
  public void updateKeys(KvSnapshot store) {
    if (leases.isEmpty()) {
      return;
    }
    for (Change change : store.changesFrom(store.revision())) {
      ByteString key = change.now().getKey();
      Lease before = leaseOf(change.before());
      if (before != null) {
        before.keys.remove(key);
      }
      Lease after = leaseOf(store.get(key)); // The key may have changed more than once.
      if (after != null) {
        after.keys.add(key);
      }
    }
  }

  /** Returns the lease that a key was last put with, or null if there is none. */
  private @Nullable Lease leaseOf(@Nullable KeyValue key) {
    return key == null ? null : leases.get(key.getLease());
  }

  // ---- expiry

  public long nowNanos() {
    return nowNanos;
  }

  /**
   * Returns the time of the next expiry check. It may be earlier than any actual expiry, which is
   * harmless.
   */
  public long deadlineNanos() {
    return deadlineNanos;
  }

  public long remainingSeconds(Lease lease) {
    return TimeUnit.NANOSECONDS.toSeconds(expiryNanos(lease) - nowNanos);
  }

  private long expiryNanos(Lease lease) {
    return Math.max(lease.renewedNanos, leaderSinceNanos)
        + TimeUnit.SECONDS.toNanos(lease.ttlSeconds);
  }

  /**
   * Advances the time to {@code stepNanos} and returns the expired leases. Only the leader gets
   * any, unless an injected bug sets {@code expiresOnFollowers}.
   */
  public List<Lease> expired(
      long stepNanos, Supplier<ConsensusStatus> status, boolean expiresOnFollowers) {
    nowNanos = stepNanos;
    if (!hasStarted) {
      hasStarted = true;
      // Existing leases were restored from a snapshot before the time was known.
      leases.values().forEach(lease -> lease.renew(lease.renewalIndex, stepNanos));
      deadlineNanos = stepNanos;
    }
    if (leases.isEmpty()) {
      deadlineNanos = Long.MAX_VALUE;
      return List.of();
    }
    ConsensusStatus currentStatus = status.get();
    if (currentStatus.leader() != null && currentStatus.term() != leaderTerm) {
      leaderTerm = currentStatus.term();
      leaderSinceNanos = nowNanos;
      deadlineNanos = nowNanos;
    }
    if (nowNanos < deadlineNanos) {
      return List.of();
    }
    deadlineNanos = Long.MAX_VALUE;
    return currentStatus.role() == Role.LEADER || expiresOnFollowers ? expired() : List.of();
  }

  /**
   * Returns the leases whose expiry must be proposed now, and schedules their retry and the next
   * check.
   */
  private List<Lease> expired() {
    List<Lease> expired = new ArrayList<>();
    for (Lease lease : leases.values()) {
      long dueNanos = Math.max(expiryNanos(lease), lease.retryNanos);
      if (dueNanos <= nowNanos) {
        expired.add(lease);
        dueNanos = nowNanos + RETRY_NANOS;
        lease.retryNanos = dueNanos;
      }
      deadlineNanos = Math.min(deadlineNanos, dueNanos);
    }
    return expired;
  }
}
