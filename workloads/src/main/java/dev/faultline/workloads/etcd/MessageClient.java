package dev.faultline.workloads.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Cluster;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.Maintenance;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.ProclaimResponse;
import io.etcd.jetcd.election.ResignResponse;
import io.etcd.jetcd.kv.CompactResponse;
import io.etcd.jetcd.kv.DeleteResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseGrantResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lease.LeaseRevokeResponse;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.lock.UnlockResponse;
import io.etcd.jetcd.op.TxnImpl;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.TxnOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Requests;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A jetcd client for a node in the same JVM. It passes etcd's protobuf messages as objects, without
 * gRPC, sockets or threads. Only the calls that Faultline's operations need are implemented.
 *
 * @param handler handles an etcd request message and returns the corresponding response
 */
public record MessageClient(
    Function<Message, CompletableFuture<? extends Message>> handler, Watch watches)
    implements Client {

  private static final ByteSequence NO_NAMESPACE = ByteSequence.EMPTY;

  /** Sends {@code request} to the node, and converts the reply into jetcd's response type. */
  @SuppressWarnings("unchecked")
  private <R extends Message, J> CompletableFuture<J> call(
      Message request, Function<R, J> converter) {
    return handler.apply(request).thenApply(reply -> converter.apply((R) reply));
  }

  private static UnsupportedOperationException unsupported() {
    return new UnsupportedOperationException("this etcd call is not supported in simulation");
  }

  @Override
  public KV getKVClient() {
    return new Keys();
  }

  @Override
  public Lease getLeaseClient() {
    return new Leases();
  }

  @Override
  public Lock getLockClient() {
    return new Locks();
  }

  @Override
  public Election getElectionClient() {
    return new Elections();
  }

  @Override
  public Watch getWatchClient() {
    return watches;
  }

  @Override
  public Auth getAuthClient() {
    throw unsupported();
  }

  @Override
  public Cluster getClusterClient() {
    throw unsupported();
  }

  @Override
  public Maintenance getMaintenanceClient() {
    throw unsupported();
  }

  @Override
  public void close() {}

  private final class Keys implements KV {

    @Override
    public CompletableFuture<PutResponse> put(ByteSequence key, ByteSequence value) {
      return put(key, value, PutOption.DEFAULT);
    }

    @Override
    public CompletableFuture<PutResponse> put(
        ByteSequence key, ByteSequence value, PutOption option) {
      return call(
          Requests.mapPutRequest(key, value, option, NO_NAMESPACE),
          (io.etcd.jetcd.api.PutResponse reply) -> new PutResponse(reply, NO_NAMESPACE));
    }

    @Override
    public CompletableFuture<GetResponse> get(ByteSequence key) {
      return get(key, GetOption.DEFAULT);
    }

    @Override
    public CompletableFuture<GetResponse> get(ByteSequence key, GetOption option) {
      return call(
          Requests.mapRangeRequest(key, option, NO_NAMESPACE),
          (RangeResponse reply) -> new GetResponse(reply, NO_NAMESPACE));
    }

    @Override
    public CompletableFuture<DeleteResponse> delete(ByteSequence key) {
      return delete(key, DeleteOption.DEFAULT);
    }

    @Override
    public CompletableFuture<DeleteResponse> delete(ByteSequence key, DeleteOption option) {
      return call(
          Requests.mapDeleteRequest(key, option, NO_NAMESPACE),
          (DeleteRangeResponse reply) -> new DeleteResponse(reply, NO_NAMESPACE));
    }

    @Override
    public CompletableFuture<CompactResponse> compact(long revision) {
      return call(
          CompactionRequest.newBuilder().setRevision(revision).build(), CompactResponse::new);
    }

    @Override
    public CompletableFuture<CompactResponse> compact(long revision, CompactOption option) {
      throw unsupported();
    }

    @Override
    public Txn txn() {
      return TxnImpl.newTxn(
          request ->
              call(
                  request,
                  (io.etcd.jetcd.api.TxnResponse reply) -> new TxnResponse(reply, NO_NAMESPACE)),
          NO_NAMESPACE);
    }

    @Override
    public Txn txn(TxnOption option) {
      throw unsupported();
    }
  }

  private final class Leases implements Lease {

    @Override
    public CompletableFuture<LeaseGrantResponse> grant(long ttlSeconds) {
      return call(
          LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build(), LeaseGrantResponse::new);
    }

    @Override
    public CompletableFuture<LeaseGrantResponse> grant(
        long ttlSeconds, long timeout, TimeUnit unit) {
      throw unsupported();
    }

    @Override
    public CompletableFuture<LeaseRevokeResponse> revoke(long lease) {
      return call(LeaseRevokeRequest.newBuilder().setID(lease).build(), LeaseRevokeResponse::new);
    }

    /** As in jetcd, a response that reports a missing lease becomes an exception. */
    @Override
    public CompletableFuture<LeaseKeepAliveResponse> keepAliveOnce(long lease) {
      return call(
          LeaseKeepAliveRequest.newBuilder().setID(lease).build(),
          (io.etcd.jetcd.api.LeaseKeepAliveResponse reply) -> {
            if (reply.getTTL() <= 0) {
              throw EtcdExceptionFactory.newEtcdException(
                  ErrorCode.NOT_FOUND, "etcdserver: requested lease not found");
            }
            return new LeaseKeepAliveResponse(reply);
          });
    }

    @Override
    public CloseableClient keepAlive(long lease, StreamObserver<LeaseKeepAliveResponse> observer) {
      throw unsupported();
    }

    @Override
    public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long lease, LeaseOption option) {
      throw unsupported();
    }
  }

  private final class Locks implements Lock {

    @Override
    public CompletableFuture<LockResponse> lock(ByteSequence name, long lease) {
      return call(
          LockRequest.newBuilder().setName(toByteString(name)).setLease(lease).build(),
          (io.etcd.jetcd.api.lock.LockResponse reply) -> new LockResponse(reply, NO_NAMESPACE));
    }

    @Override
    public CompletableFuture<UnlockResponse> unlock(ByteSequence key) {
      return call(
          UnlockRequest.newBuilder().setKey(toByteString(key)).build(), UnlockResponse::new);
    }
  }

  private final class Elections implements Election {

    @Override
    public CompletableFuture<CampaignResponse> campaign(
        ByteSequence election, long lease, ByteSequence value) {
      return call(
          CampaignRequest.newBuilder()
              .setName(toByteString(election))
              .setLease(lease)
              .setValue(toByteString(value))
              .build(),
          CampaignResponse::new);
    }

    @Override
    public CompletableFuture<ProclaimResponse> proclaim(LeaderKey leader, ByteSequence value) {
      return call(
          ProclaimRequest.newBuilder()
              .setLeader(toProtoLeaderKey(leader))
              .setValue(toByteString(value))
              .build(),
          ProclaimResponse::new);
    }

    @Override
    public CompletableFuture<LeaderResponse> leader(ByteSequence election) {
      return call(
          LeaderRequest.newBuilder().setName(toByteString(election)).build(),
          (io.etcd.jetcd.api.LeaderResponse reply) -> new LeaderResponse(reply, NO_NAMESPACE));
    }

    @Override
    public void observe(ByteSequence election, Listener listener) {
      throw unsupported();
    }

    @Override
    public CompletableFuture<ResignResponse> resign(LeaderKey leader) {
      return call(
          ResignRequest.newBuilder().setLeader(toProtoLeaderKey(leader)).build(),
          ResignResponse::new);
    }

    private static io.etcd.jetcd.api.LeaderKey.Builder toProtoLeaderKey(LeaderKey leader) {
      return io.etcd.jetcd.api.LeaderKey.newBuilder()
          .setName(toByteString(leader.getName()))
          .setKey(toByteString(leader.getKey()))
          .setRev(leader.getRevision())
          .setLease(leader.getLease());
    }
  }

  private static ByteString toByteString(ByteSequence bytes) {
    return ByteString.copyFrom(bytes.getBytes());
  }
}
