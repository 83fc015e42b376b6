package dev.faultline.raft.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.faultline.raft.consensus.MemberChange;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request that may modify the state, as stored in the log: etcd's own encoding inside an
 * envelope.
 *
 * <p>The envelope consists of two bytes, the format version (1) and the request kind. The rest is
 * the request in Protocol Buffers, whose encoding is stable. A lease expiry, which is not a client
 * request, is instead encoded as two 8-byte integers. A log outlives the server that wrote it, so a
 * kind number must never be reused.
 */
public sealed interface Command<R extends Message> {

  byte FORMAT_VERSION = 1;

  byte PUT = 1;
  byte DELETE_RANGE = 2;
  byte TXN = 3;
  byte COMPACT = 4;
  byte LEASE_GRANT = 5;
  byte LEASE_REVOKE = 6;
  byte LEASE_KEEP_ALIVE = 7;
  byte LEASE_EXPIRY = 8;

  record Put(PutRequest request) implements Command<PutResponse> {}

  record DeleteRange(DeleteRangeRequest request) implements Command<DeleteRangeResponse> {}

  record Txn(TxnRequest request) implements Command<TxnResponse> {}

  record Compact(CompactionRequest request) implements Command<CompactionResponse> {}

  record LeaseGrant(LeaseGrantRequest request) implements Command<LeaseGrantResponse> {}

  record LeaseRevoke(LeaseRevokeRequest request) implements Command<LeaseRevokeResponse> {}

  record LeaseKeepAlive(LeaseKeepAliveRequest request) implements Command<LeaseKeepAliveResponse> {}

  /** Revokes an expired lease, unless it was renewed after the log entry {@code renewalIndex}. */
  record LeaseExpiry(long id, long renewalIndex) implements Command<LeaseRevokeResponse> {}

  /** A membership change. It has no envelope, because the consensus protocol also reads it. */
  record ChangeMembers(MemberChange change) implements Command<MemberListResponse> {}

  default byte[] encode() {
    return switch (this) {
      case ChangeMembers(var change) -> change.toBytes();
      case Put(var request) -> encode(PUT, request.toByteArray());
      case DeleteRange(var request) -> encode(DELETE_RANGE, request.toByteArray());
      case Txn(var request) -> encode(TXN, request.toByteArray());
      case Compact(var request) -> encode(COMPACT, request.toByteArray());
      case LeaseGrant(var request) -> encode(LEASE_GRANT, request.toByteArray());
      case LeaseRevoke(var request) -> encode(LEASE_REVOKE, request.toByteArray());
      case LeaseKeepAlive(var request) -> encode(LEASE_KEEP_ALIVE, request.toByteArray());
      case LeaseExpiry(long id, long renewalIndex) ->
          encode(
              LEASE_EXPIRY,
              ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(renewalIndex).array());
    };
  }

  private static byte[] encode(byte kind, byte[] body) {
    return ByteBuffer.allocate(2 + body.length).put(FORMAT_VERSION).put(kind).put(body).array();
  }

  static Command<?> decode(byte[] encoded) {
    if (MemberChange.isMemberChange(encoded)) {
      return new ChangeMembers(MemberChange.read(encoded));
    }
    ByteBuffer in = ByteBuffer.wrap(encoded);
    try {
      if (in.get() != FORMAT_VERSION) {
        throw new IllegalArgumentException("not a command of format " + FORMAT_VERSION);
      }
      byte kind = in.get();
      return switch (kind) {
        case PUT -> new Put(PutRequest.parseFrom(in));
        case DELETE_RANGE -> new DeleteRange(DeleteRangeRequest.parseFrom(in));
        case TXN -> new Txn(TxnRequest.parseFrom(in));
        case COMPACT -> new Compact(CompactionRequest.parseFrom(in));
        case LEASE_GRANT -> new LeaseGrant(LeaseGrantRequest.parseFrom(in));
        case LEASE_REVOKE -> new LeaseRevoke(LeaseRevokeRequest.parseFrom(in));
        case LEASE_KEEP_ALIVE -> new LeaseKeepAlive(LeaseKeepAliveRequest.parseFrom(in));
        case LEASE_EXPIRY -> new LeaseExpiry(in.getLong(), in.getLong());
        default -> throw new IllegalArgumentException("unknown kind of command: " + kind);
      };
    } catch (InvalidProtocolBufferException | BufferUnderflowException e) {
      throw new IllegalArgumentException("unreadable command of " + encoded.length + " bytes", e);
    }
  }

  /**
   * The result of a command: either a response whose header holds only the revision, or an error,
   * in which case nothing was changed.
   */
  record CommandResult(@Nullable Message response, @Nullable EtcdError error) {

    @SuppressWarnings("unchecked") // The command's type determines the response type.
    <R extends Message> R to(Command<R> command) {
      if (response == null) {
        throw Objects.requireNonNull(error).exception();
      }
      return (R) response;
    }
  }
}
