package com.example.kv;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A driver that calls a gRPC service through its generated stub. This example uses etcd's KV
 * service.
 */
public final class GrpcDriver implements SystemDriver {

  /**
   * Status codes that guarantee that the request had no effect. After any other error, it may have
   * taken effect.
   */
  private static final Set<Status.Code> NOTHING_DONE =
      EnumSet.of(
          Status.Code.INVALID_ARGUMENT,
          Status.Code.PERMISSION_DENIED,
          Status.Code.UNAUTHENTICATED,
          Status.Code.UNIMPLEMENTED);

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    Map<String, ManagedChannel> channels = new LinkedHashMap<>();
    endpoints.forEach((node, address) ->
        channels.put(
            node, NettyChannelBuilder.forAddress(address).usePlaintext().disableRetry().build()));
    return new ClientFactory() {
      @Override
      public Set<Class<? extends Operation>> supports() {
        return Set.of(Operation.Read.class, Operation.Write.class);
      }

      @Override
      public CompletionStage<Client> open(String node) {
        return CompletableFuture.completedStage(new StubClient(channels.get(node), timeout));
      }

      @Override
      public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
      }
    };
  }

  private record StubClient(ManagedChannel channel, Duration timeout) implements Client {

    @Override
    public CompletionStage<Outcome> invoke(Operation operation) { // must not block
      KVGrpc.KVFutureStub stub =
          KVGrpc.newFutureStub(channel)
              .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return switch (operation) {
        case Operation.Read read ->
            outcome(
                operation,
                stub.range(RangeRequest.newBuilder().setKey(bytes(read.key())).build()),
                StubClient::value);
        case Operation.Write write ->
            outcome(
                operation,
                stub.put(
                    PutRequest.newBuilder()
                        .setKey(bytes(write.key()))
                        .setValue(bytes("" + write.newValue()))
                        .build()),
                answer -> operation.value());
        default -> throw new IllegalArgumentException("not supported");
      };
    }

    private static ByteString bytes(String text) {
      return ByteString.copyFromUtf8(text);
    }

    private static Json value(RangeResponse answer) {
      return answer.getKvsCount() == 0
          ? Json.NULL
          : Json.of(Long.parseLong(answer.getKvs(0).getValue().toStringUtf8()));
    }

    private static <A> CompletionStage<Outcome> outcome(
        Operation operation, ListenableFuture<A> answer, Function<A, Json> value) {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      Futures.addCallback(
          answer,
          new FutureCallback<A>() {
            @Override
            public void onSuccess(A response) {
              outcome.complete(new Outcome.Ok(value.apply(response), null));
            }

            @Override
            public void onFailure(Throwable failure) {
              Status status = Status.fromThrowable(failure);
              boolean nothingDone = NOTHING_DONE.contains(status.getCode());
              OperationError error =
                  new OperationError(
                      "" + status.getCode(), "" + status.getDescription(), nothingDone);
              // A failed read has no effect (Fail). A failed write may have been applied (Info).
              outcome.complete(
                  nothingDone || operation.isReadOnly()
                      ? new Outcome.Fail(error)
                      : new Outcome.Info(error));
            }
          },
          MoreExecutors.directExecutor());
      return outcome;
    }

    @Override
    public CompletionStage<Void> close() {
      return CompletableFuture.completedStage(null);
    }
  }
}
