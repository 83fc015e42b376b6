package dev.faultline.harness.simulation.bundled;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.harness.system.SimulatedNode;
import dev.faultline.raft.etcd.EtcdError.EtcdException;
import dev.faultline.raft.etcd.EtcdService;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.ChannelWatches;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdSchema;
import dev.faultline.workloads.etcd.EtcdTransport;
import dev.faultline.workloads.etcd.MessageClient;
import dev.faultline.workloads.etcd.WatchChannel;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An etcd transport to an in-process simulated node. It uses the same messages as gRPC, but passes
 * them as objects.
 */
final class SimulatedEtcdTransport implements EtcdTransport {

  /** Stands in for TCP's keep-alive: a long-lived watch stream breaks after this much silence. */
  private static final Duration MAX_WATCH_SILENCE = Duration.ofSeconds(30);

  private final SimulatedConnection connection;
  private final Duration timeout;
  private final Client client;

  SimulatedEtcdTransport(SimulatedConnection connection, Duration timeout) {
    this.connection = connection;
    this.timeout = timeout;
    this.client = new MessageClient(this::dispatch, new ChannelWatches(this::openWatchWithTimeout));
  }

  private WatchChannel openWatchWithTimeout(
      WatchRequest firstRequest, WatchChannel.Listener listener) {
    var channel = new SimulatedWatchChannel(connection, timeout, firstRequest, listener);
    connection.schedule(timeout, () -> channel.fail(new TimeoutException()));
    return channel;
  }

  @Override
  public WatchChannel openWatchChannel(WatchRequest firstRequest, WatchChannel.Listener listener) {
    return new SimulatedWatchChannel(connection, MAX_WATCH_SILENCE, firstRequest, listener);
  }

  @Override
  public <R> CompletionStage<R> call(Function<Client, CompletableFuture<R>> request) {
    return request
        .apply(client)
        .exceptionally(failure -> {
          throw toCallFailure(failure);
        });
  }

  @Override
  public CompletionStage<Message> send(Message request) {
    EtcdCall call = EtcdCall.of(request);
    return send(connection, toServerType(request), timeout)
        .thenApply(response -> EtcdSchema.convert(response, call.emptyResponse()))
        .exceptionally(failure -> {
          throw toCallFailure(failure);
        });
  }

  /** Converts a request of {@link EtcdSchema} to the class that the server takes. */
  static Message toServerType(Message request) {
    Message prototype =
        switch (EtcdCall.of(request)) {
          case RANGE -> RangeRequest.getDefaultInstance();
          case PUT -> PutRequest.getDefaultInstance();
          case DELETE_RANGE -> DeleteRangeRequest.getDefaultInstance();
          case TXN -> TxnRequest.getDefaultInstance();
          case COMPACT -> CompactionRequest.getDefaultInstance();
          case LEASE_GRANT -> LeaseGrantRequest.getDefaultInstance();
          case LEASE_REVOKE -> LeaseRevokeRequest.getDefaultInstance();
          case LEASE_KEEP_ALIVE -> LeaseKeepAliveRequest.getDefaultInstance();
          case LEASE_TIME_TO_LIVE -> LeaseTimeToLiveRequest.getDefaultInstance();
          case LEASE_LEASES, WATCH -> request;
        };
    return EtcdSchema.convert(request, prototype);
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    connection.schedule(delay, task);
  }

  private CompletableFuture<? extends Message> dispatch(Message request) {
    return switch (request) {
      case LockRequest lock ->
          callBlocking(etcd -> etcd.concurrency().lock(lock)).toCompletableFuture();
      case CampaignRequest campaign ->
          callBlocking(etcd -> etcd.concurrency().campaign(campaign)).toCompletableFuture();
      default -> send(connection, request, timeout).toCompletableFuture();
    };
  }

  static CompletionStage<? extends Message> dispatch(EtcdService etcd, Message request) {
    return switch (request) {
      case RangeRequest range -> etcd.range(range);
      case PutRequest put -> etcd.put(put);
      case DeleteRangeRequest delete -> etcd.deleteRange(delete);
      case TxnRequest txn -> etcd.txn(txn);
      case CompactionRequest compaction -> etcd.compact(compaction);
      case LeaseGrantRequest grant -> etcd.leases().grant(grant);
      case LeaseKeepAliveRequest renewal -> etcd.leases().keepAlive(renewal);
      case LeaseRevokeRequest revocation -> etcd.leases().revoke(revocation);
      case LeaseTimeToLiveRequest query -> etcd.leases().timeToLive(query);
      case DynamicMessage list when EtcdCall.of(list) == EtcdCall.LEASE_LEASES ->
          etcd.leases().list();
      case UnlockRequest unlock -> etcd.concurrency().unlock(unlock);
      case ProclaimRequest proclaim -> etcd.concurrency().proclaim(proclaim);
      case LeaderRequest leader -> etcd.concurrency().leader(leader);
      case ResignRequest resign -> etcd.concurrency().resign(resign);
      case MemberListRequest list -> etcd.membership().list(list);
      case MemberAddRequest add -> etcd.membership().add(add);
      case MemberPromoteRequest promotion -> etcd.membership().promote(promotion);
      case MemberRemoveRequest removal -> etcd.membership().remove(removal);
      default -> throw new IllegalArgumentException("no call takes a " + request.getClass());
    };
  }

  /** Makes a call whose response does not wait for other clients. */
  static CompletionStage<Message> send(
      SimulatedConnection connection, Message request, Duration timeout) {
    return connection.call(
        node -> dispatch(etcdServiceOf(node), request).thenApply(Message.class::cast), timeout);
  }

  /**
   * Makes a call that may block on the node, such as acquiring a lock. Cancels it on the node if
   * the client times out.
   */
  private <A> CompletionStage<A> callBlocking(Function<EtcdService, CompletableFuture<A>> request) {
    var blockingCall = new BlockingCall<>(request);
    return connection
        .call(blockingCall::start, timeout)
        .whenComplete((_, failure) -> {
          if (failure != null && StageFailure.cause(failure) instanceof TimeoutException) {
            var _ = connection.call(blockingCall::cancel, timeout);
          }
        });
  }

  static EtcdService etcdServiceOf(SimulatedNode node) {
    return ((SimulatedServer.Node) node).etcd();
  }

  static CallFailure toCallFailure(Throwable failure) {
    return switch (StageFailure.cause(failure)) {
      case CallFailure translated -> translated;
      case EtcdException refused ->
          new CallFailure(refused.error().code().name(), refused.error().text(), true);
      case SimulatedConnection.UnreachableException unreachable ->
          new CallFailure(
              "UNAVAILABLE", String.valueOf(unreachable.getMessage()), unreachable.sent());
      case io.etcd.jetcd.common.exception.EtcdException etcdError -> CallFailure.of(etcdError);
      case TimeoutException _ -> new CallFailure("DEADLINE_EXCEEDED", "", true);
      case Throwable defect -> new CallFailure("INTERNAL", "internal error: " + defect, true);
    };
  }

  /** A blocking call, which belongs to the incarnation of the node that received it. */
  private static final class BlockingCall<A> {

    private final Function<EtcdService, CompletableFuture<A>> request;
    private @Nullable SimulatedNode servingNode;
    private @Nullable CompletableFuture<A> response;

    BlockingCall(Function<EtcdService, CompletableFuture<A>> request) {
      this.request = request;
    }

    CompletionStage<A> start(SimulatedNode node) {
      CompletableFuture<A> started = request.apply(etcdServiceOf(node));
      servingNode = node;
      response = started;
      return started;
    }

    CompletionStage<Boolean> cancel(SimulatedNode node) {
      return CompletableFuture.completedFuture(
          node.equals(servingNode) && response != null && response.cancel(false));
    }
  }
}
