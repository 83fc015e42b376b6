package dev.faultline.raft.etcd;

import com.google.protobuf.ByteString;
import dev.faultline.raft.kv.KeyRange;
import dev.faultline.raft.kv.KvTransaction;
import dev.faultline.raft.lease.Lease;
import dev.faultline.raft.lease.Leases;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import org.jspecify.annotations.Nullable;

record LeaseExecutor(KvTransaction transaction, Leases leases) {

  /** etcd's limit, about 285 years. */
  private static final long MAX_TTL_SECONDS = 9_000_000_000L;

  /** The base of server-assigned lease IDs, far from the IDs that users tend to choose. */
  private static final long GENERATED_ID_BASE = 1L << 62;

  /**
   * Validates a grant and builds its response. If the request has no ID, one is derived from the
   * log index.
   */
  LeaseGrantResponse grant(LeaseGrantRequest request, long index) {
    if (request.getTTL() > MAX_TTL_SECONDS) {
      throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
    }
    long id = request.getID();
    if (id == 0) {
      id = GENERATED_ID_BASE + index;
      while (leases.get(id) != null) {
        id++;
      }
    }
    if (leases.get(id) != null) {
      throw EtcdError.LEASE_EXISTS.exception();
    }
    return LeaseGrantResponse.newBuilder()
        .setHeader(header())
        .setID(id)
        .setTTL(request.getTTL())
        .build();
  }

  /**
   * Builds the response to a keep-alive. As in etcd, an unknown lease is reported with a TTL of 0.
   */
  LeaseKeepAliveResponse keepAlive(LeaseKeepAliveRequest request) {
    Lease lease = leases.get(request.getID());
    return LeaseKeepAliveResponse.newBuilder()
        .setHeader(header())
        .setID(request.getID())
        .setTTL(lease == null ? 0 : lease.ttlSeconds())
        .build();
  }

  LeaseRevokeResponse revoke(LeaseRevokeRequest request) {
    return revoke(leases.get(request.getID()));
  }

  LeaseRevokeResponse expire(Command.LeaseExpiry expiry) {
    Lease lease = leases.get(expiry.id());
    return revoke(lease == null || lease.renewalIndex() != expiry.renewalIndex() ? null : lease);
  }

  private LeaseRevokeResponse revoke(@Nullable Lease lease) {
    if (lease == null) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    for (ByteString key : lease.keys()) {
      transaction.deleteRange(KeyRange.of(key));
    }
    return LeaseRevokeResponse.newBuilder().setHeader(header()).build();
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(transaction.revision()).build();
  }
}
