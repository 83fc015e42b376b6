package dev.faultline.raft.etcd;

import com.google.protobuf.UnknownFieldSet;
import dev.faultline.raft.lease.Lease;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import java.util.concurrent.CompletionStage;

public record LeaseService(NodeCalls calls, KvStateMachine machine) {

  /** etcd's minimum TTL with its default election timeout of one second. */
  private static final long MIN_TTL_SECONDS = 2;

  private static final int LEASES_FIELD_NUMBER = 2;
  private static final int ID_FIELD_NUMBER = 1;

  public CompletionStage<LeaseGrantResponse> grant(LeaseGrantRequest request) {
    LeaseGrantRequest withMinTtl =
        request.toBuilder().setTTL(Math.max(MIN_TTL_SECONDS, request.getTTL())).build();
    return calls.propose(new Command.LeaseGrant(withMinTtl));
  }

  public CompletionStage<LeaseRevokeResponse> revoke(LeaseRevokeRequest request) {
    return calls.propose(new Command.LeaseRevoke(request));
  }

  public CompletionStage<LeaseKeepAliveResponse> keepAlive(LeaseKeepAliveRequest request) {
    return calls.propose(new Command.LeaseKeepAlive(request));
  }

  /**
   * Returns the remaining TTL of a lease by this node's clock, or a TTL of -1 if the lease does not
   * exist.
   */
  public CompletionStage<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request) {
    return calls.read(
        false,
        snapshot -> {
          LeaseTimeToLiveResponse.Builder response =
              LeaseTimeToLiveResponse.newBuilder()
                  .setHeader(calls.header(snapshot.revision()))
                  .setID(request.getID());
          Lease lease = machine.leases.get(request.getID());
          if (lease == null) {
            return response.setTTL(-1).build();
          }
          if (request.getKeys()) {
            lease.keys().forEach(key -> response.addKeys(key));
          }
          return response
              .setTTL(machine.leases.remainingSeconds(lease))
              .setGrantedTTL(lease.ttlSeconds())
              .build();
        });
  }

  /**
   * Lists all leases. jetcd's stubs lack the response type, so this uses a revoke response, which
   * has the same header, and adds the lease IDs as unknown fields.
   */
  public CompletionStage<LeaseRevokeResponse> list() {
    return calls.read(
        false,
        snapshot -> {
          var leases = UnknownFieldSet.Field.newBuilder();
          for (Lease lease : machine.leases.all()) {
            var id = UnknownFieldSet.Field.newBuilder().addVarint(lease.id()).build();
            leases.addLengthDelimited(
                UnknownFieldSet.newBuilder().addField(ID_FIELD_NUMBER, id).build().toByteString());
          }
          return LeaseRevokeResponse.newBuilder()
              .setHeader(calls.header(snapshot.revision()))
              .setUnknownFields(
                  UnknownFieldSet.newBuilder()
                      .addField(LEASES_FIELD_NUMBER, leases.build())
                      .build())
              .build();
        });
  }
}
