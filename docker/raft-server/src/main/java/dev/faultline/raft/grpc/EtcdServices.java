package dev.faultline.raft.grpc;

import dev.faultline.raft.etcd.ConcurrencyService;
import dev.faultline.raft.etcd.EtcdError.EtcdException;
import dev.faultline.raft.etcd.EtcdService;
import dev.faultline.raft.etcd.LeaseService;
import dev.faultline.raft.etcd.MembershipService;
import dev.faultline.raft.etcd.WatchStream;
import dev.faultline.raft.etcd.WatchStream.WatchClient;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps the methods of etcd's gRPC services to their handlers. All other methods return
 * UNIMPLEMENTED.
 */
final class EtcdServices {

  private static final Logger LOG = LoggerFactory.getLogger(EtcdServices.class);

  /** The method {@code LeaseLeases}, which jetcd's stubs lack. Its request is empty. */
  private static final MethodDescriptor<LeaseRevokeRequest, LeaseRevokeResponse> LIST_LEASES =
      MethodDescriptor.<LeaseRevokeRequest, LeaseRevokeResponse>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(
              MethodDescriptor.generateFullMethodName(LeaseGrpc.SERVICE_NAME, "LeaseLeases"))
          .setRequestMarshaller(ProtoUtils.marshaller(LeaseRevokeRequest.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(LeaseRevokeResponse.getDefaultInstance()))
          .build();

  private EtcdServices() {}

  static List<ServerServiceDefinition> of(EtcdService etcd) {
    LeaseService leases = etcd.leases();
    ConcurrencyService concurrency = etcd.concurrency();
    MembershipService members = etcd.membership();
    return services(
        unary(KVGrpc.getRangeMethod(), etcd::range),
        unary(KVGrpc.getPutMethod(), etcd::put),
        unary(KVGrpc.getDeleteRangeMethod(), etcd::deleteRange),
        unary(KVGrpc.getTxnMethod(), etcd::txn),
        unary(KVGrpc.getCompactMethod(), etcd::compact),
        streaming(WatchGrpc.getWatchMethod(), client -> watch(etcd, client)),
        unary(LeaseGrpc.getLeaseGrantMethod(), leases::grant),
        unary(LeaseGrpc.getLeaseRevokeMethod(), leases::revoke),
        unary(LeaseGrpc.getLeaseTimeToLiveMethod(), leases::timeToLive),
        unary(LIST_LEASES, _ -> leases.list()),
        streaming(
            LeaseGrpc.getLeaseKeepAliveMethod(),
            client -> new RequestResponseStream<>(client, leases::keepAlive)),
        unary(LockGrpc.getLockMethod(), request -> cancelledWithCall(concurrency.lock(request))),
        unary(LockGrpc.getUnlockMethod(), concurrency::unlock),
        unary(
            ElectionGrpc.getCampaignMethod(),
            request -> cancelledWithCall(concurrency.campaign(request))),
        unary(ElectionGrpc.getProclaimMethod(), concurrency::proclaim),
        unary(ElectionGrpc.getResignMethod(), concurrency::resign),
        unary(ElectionGrpc.getLeaderMethod(), concurrency::leader),
        ServerMethodDefinition.create(
            ElectionGrpc.getObserveMethod(),
            ServerCalls.asyncServerStreamingCall(
                (request, client) -> observe(concurrency, request, client))),
        unary(MaintenanceGrpc.getStatusMethod(), etcd::status),
        unary(MaintenanceGrpc.getAlarmMethod(), etcd::alarm),
        unary(MaintenanceGrpc.getMoveLeaderMethod(), members::moveLeader),
        unary(ClusterGrpc.getMemberListMethod(), members::list),
        unary(ClusterGrpc.getMemberAddMethod(), members::add),
        unary(ClusterGrpc.getMemberRemoveMethod(), members::remove),
        unary(ClusterGrpc.getMemberUpdateMethod(), members::update),
        unary(ClusterGrpc.getMemberPromoteMethod(), members::promote));
  }

  /** Groups methods into service definitions by their service name. */
  private static List<ServerServiceDefinition> services(ServerMethodDefinition<?, ?>... methods) {
    Map<String, ServerServiceDefinition.Builder> services = new LinkedHashMap<>();
    for (ServerMethodDefinition<?, ?> method : methods) {
      String name = method.getMethodDescriptor().getServiceName();
      services.computeIfAbsent(name, ServerServiceDefinition::builder).addMethod(method);
    }
    return services.values().stream().map(ServerServiceDefinition.Builder::build).toList();
  }

  private static <Q, A> ServerMethodDefinition<Q, A> unary(
      MethodDescriptor<Q, A> method, Function<Q, CompletionStage<A>> service) {
    return ServerMethodDefinition.create(
        method,
        ServerCalls.asyncUnaryCall((request, client) -> handleUnary(request, client, service)));
  }

  private static <Q, A> void handleUnary(
      Q request, StreamObserver<A> client, Function<Q, CompletionStage<A>> service) {
    // With a cancel handler set, responding to a cancelled call does not throw.
    ((ServerCallStreamObserver<A>) client).setOnCancelHandler(() -> {});
    Deadline deadline = Context.current().getDeadline();
    if (deadline != null && deadline.isExpired()) {
      client.onError(
          Status.DEADLINE_EXCEEDED
              .withDescription("context deadline exceeded")
              .asRuntimeException());
      return;
    }
    service
        .apply(request)
        .whenComplete((response, failure) -> {
          if (failure == null) {
            client.onNext(response);
            client.onCompleted();
          } else {
            client.onError(status(failure).asRuntimeException());
          }
        });
  }

  static Status status(Throwable failure) {
    Throwable inner = failure.getCause();
    Throwable cause = failure instanceof CompletionException && inner != null ? inner : failure;
    if (cause instanceof EtcdException etcdException) {
      return etcdException.error().code().toStatus().withDescription(etcdException.error().text());
    }
    if (cause instanceof CancellationException) {
      return Status.CANCELLED;
    }
    LOG.error("a request failed for a reason that is no answer", failure);
    return Status.INTERNAL.withDescription("internal error: " + cause);
  }

  private static <Q, A> ServerMethodDefinition<Q, A> streaming(
      MethodDescriptor<Q, A> method,
      Function<ServerCallStreamObserver<A>, StreamObserver<Q>> service) {
    return ServerMethodDefinition.create(
        method,
        ServerCalls.asyncBidiStreamingCall(
            client -> service.apply((ServerCallStreamObserver<A>) client)));
  }

  /** Cancels {@code response} when the client cancels the current call. */
  private static <A> CompletableFuture<A> cancelledWithCall(CompletableFuture<A> response) {
    Context.current().addListener(_ -> response.cancel(false), Runnable::run);
    return response;
  }

  private static void observe(
      ConcurrencyService elections, LeaderRequest request, StreamObserver<LeaderResponse> client) {
    ((ServerCallStreamObserver<LeaderResponse>) client).setOnCancelHandler(() -> {});
    Runnable unsubscribe = elections.observe(request, client::onNext);
    Context.current().addListener(_ -> unsubscribe.run(), Runnable::run);
  }

  private static StreamObserver<WatchRequest> watch(
      EtcdService etcd, ServerCallStreamObserver<WatchResponse> call) {
    WatchStream stream =
        etcd.watch(
            new WatchClient() {
              @Override
              public boolean isReady() {
                return call.isReady();
              }

              @Override
              public void send(WatchResponse response) {
                call.onNext(response);
              }
            });
    call.setOnReadyHandler(stream::advance);
    call.setOnCancelHandler(stream::close);
    call.setOnCloseHandler(stream::close);
    return new StreamObserver<>() {
      @Override
      public void onNext(WatchRequest request) {
        stream.request(request);
      }

      @Override
      public void onError(Throwable failure) {
        stream.close();
      }

      @Override
      public void onCompleted() {
        // As in etcd, a half-closed stream keeps receiving events until the client cancels it.
      }
    };
  }

  /**
   * A bidirectional stream that sends one response per request. The first failure ends the stream.
   */
  private static final class RequestResponseStream<Q, A> implements StreamObserver<Q> {

    private final StreamObserver<A> client;
    private final Function<Q, CompletionStage<A>> service;
    private int pendingRequests;
    private boolean clientIsDone;
    private boolean ended;

    RequestResponseStream(
        ServerCallStreamObserver<A> client, Function<Q, CompletionStage<A>> service) {
      this.client = client;
      this.service = service;
      client.setOnCancelHandler(() -> ended = true);
    }

    @Override
    public void onNext(Q request) {
      pendingRequests++;
      service
          .apply(request)
          .whenComplete((response, failure) -> {
            pendingRequests--;
            if (ended) {
              return;
            }
            if (failure != null) {
              ended = true;
              client.onError(status(failure).asRuntimeException());
              return;
            }
            client.onNext(response);
            endIfDone();
          });
    }

    @Override
    public void onError(Throwable failure) {
      ended = true;
    }

    @Override
    public void onCompleted() {
      clientIsDone = true;
      endIfDone();
    }

    private void endIfDone() {
      if (clientIsDone && pendingRequests == 0 && !ended) {
        ended = true;
        client.onCompleted();
      }
    }
  }
}
