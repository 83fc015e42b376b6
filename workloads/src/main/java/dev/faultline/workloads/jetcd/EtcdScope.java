package dev.faultline.workloads.jetcd;

import com.google.common.collect.ImmutableSet;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of a shared etcd cluster that belongs to one run: the keys with its prefix, and the
 * leases that it was granted. Thread-safe.
 *
 * <p>etcd lets a client choose the ID of a new lease. The upper 39 bits of a run's lease IDs are a
 * hash of its prefix, so the prefix is enough to find its leases after Faultline has crashed.
 */
public final class EtcdScope {

  /** The number of low bits of a lease ID that count the run's leases. */
  private static final int COUNTER_BITS = 24;

  /** As a range end, this means "all keys from the first one on". */
  private static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[] {0});

  private final ByteString prefix;
  private final ByteString end;

  /** The upper bits that all lease IDs of this run share, derived from the prefix. */
  private final long leaseTag;

  private final AtomicLong leaseCounter = new AtomicLong();
  private final Set<Long> openLeaseIds = ConcurrentHashMap.newKeySet();

  /** IDs that the server chose itself. A server that only imitates etcd may ignore ours. */
  private final Set<Long> serverAssignedLeaseIds = ConcurrentHashMap.newKeySet();

  /**
   * Creates the scope of the keys that start with {@code prefix}.
   *
   * @throws IllegalArgumentException if {@code prefix} is empty
   */
  public EtcdScope(String prefix) {
    if (prefix.isEmpty()) {
      throw new IllegalArgumentException("prefix must not be empty");
    }
    this.prefix = ByteString.copyFromUtf8(prefix);
    byte[] next = this.prefix.toByteArray();
    next[next.length - 1]++; // UTF-8 never contains 0xff, so this cannot overflow.
    this.end = ByteString.copyFrom(next);
    long hash = Hashing.sha256().hashString(prefix, StandardCharsets.UTF_8).asLong();
    // Bit 62 keeps the IDs away from servers that number their leases 1, 2, 3.
    this.leaseTag = ((hash >>> 1) | (1L << 62)) >>> COUNTER_BITS;
  }

  /** Returns the prefix of all keys in this scope. */
  public ByteString prefix() {
    return prefix;
  }

  /** Returns the first key after this scope. */
  public ByteString end() {
    return end;
  }

  /** Reports whether the lease with this ID belongs to the run. */
  public boolean ownsLease(long id) {
    return id >>> COUNTER_BITS == leaseTag || serverAssignedLeaseIds.contains(id);
  }

  /** Returns the leases that this process has requested and not seen revoked. */
  public Set<Long> openLeases() {
    return ImmutableSet.copyOf(openLeaseIds);
  }

  /** Returns {@code request} with the run's next lease ID. */
  LeaseGrantRequest withLeaseId(LeaseGrantRequest request) {
    long id = (leaseTag << COUNTER_BITS) | (leaseCounter.getAndIncrement() % (1L << COUNTER_BITS));
    openLeaseIds.add(id);
    return request.toBuilder().setID(id).build();
  }

  void recordLeaseGranted(long id) {
    if (!ownsLease(id)) {
      serverAssignedLeaseIds.add(id);
      openLeaseIds.add(id);
    }
  }

  void recordLeaseRevoked(long id) {
    openLeaseIds.remove(id);
  }

  /** Reports whether {@code request} stays inside this scope. An unknown request never does. */
  boolean permits(Object request) {
    return switch (request) {
      case RangeRequest range -> contains(range.getKey(), range.getRangeEnd());
      case DeleteRangeRequest range -> contains(range.getKey(), range.getRangeEnd());
      case PutRequest put ->
          contains(put.getKey()) && (put.getLease() == 0 || ownsLease(put.getLease()));
      case TxnRequest txn ->
          txn.getCompareList().stream().allMatch(c -> contains(c.getKey(), c.getRangeEnd()))
              && txn.getSuccessList().stream().allMatch(this::permitsTxnOperation)
              && txn.getFailureList().stream().allMatch(this::permitsTxnOperation);
      case WatchRequest watch ->
          watch.hasCreateRequest()
              ? contains(watch.getCreateRequest().getKey(), watch.getCreateRequest().getRangeEnd())
              : watch.hasCancelRequest() || watch.hasProgressRequest();
      case LeaseGrantRequest grant -> grant.getID() == 0;
      case LeaseKeepAliveRequest lease -> ownsLease(lease.getID());
      case LeaseRevokeRequest lease -> ownsLease(lease.getID());
      case LeaseTimeToLiveRequest lease -> ownsLease(lease.getID());
      // Without a lease, a lock or a campaign makes the server grant one that we cannot identify.
      case LockRequest lock -> contains(lock.getName()) && ownsLease(lock.getLease());
      case CampaignRequest campaign ->
          contains(campaign.getName()) && ownsLease(campaign.getLease());
      case UnlockRequest unlock -> contains(unlock.getKey());
      case LeaderRequest leader -> contains(leader.getName());
      case ProclaimRequest proclaim -> permitsLeader(proclaim.getLeader());
      case ResignRequest resign -> permitsLeader(resign.getLeader());
      default -> false;
    };
  }

  private boolean permitsTxnOperation(RequestOp step) {
    return switch (step.getRequestCase()) {
      case REQUEST_RANGE -> permits(step.getRequestRange());
      case REQUEST_PUT -> permits(step.getRequestPut());
      case REQUEST_DELETE_RANGE -> permits(step.getRequestDeleteRange());
      case REQUEST_TXN -> permits(step.getRequestTxn());
      case REQUEST_NOT_SET -> false;
    };
  }

  /** Proclaim and Resign use only the leader's key and lease, not the election's name. */
  private boolean permitsLeader(LeaderKey leader) {
    return contains(leader.getKey()) && ownsLease(leader.getLease());
  }

  private boolean contains(ByteString key) {
    return key.startsWith(prefix);
  }

  private boolean contains(ByteString key, ByteString rangeEnd) {
    return contains(key)
        && !rangeEnd.equals(UNBOUNDED)
        && ByteString.unsignedLexicographicalComparator().compare(rangeEnd, end) <= 0;
  }
}
