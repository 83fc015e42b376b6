package dev.faultline.harness.system.etcd;

import com.google.protobuf.Message;
import dev.faultline.harness.system.BlockingProbe;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.jetcd.JetcdClientFactory;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection to each node that speaks the etcd v3 API, for as long as every question over
 * it is answered. One that was open when a fault began may be stuck in TCP's back-off long after
 * the fault has gone, and would tell of that rather than of the node. ({@link ClientFactory}
 * clients are renewed for the same reason.) Safe for use by several threads; nothing blocks.
 */
final class EtcdChannels implements EtcdCalls {

  private final Map<String, InetSocketAddress> endpoints;
  private final @Nullable SslContext tls;
  private final Map<String, ManagedChannel> connections = new ConcurrentHashMap<>();

  EtcdChannels(Map<String, InetSocketAddress> endpoints, @Nullable SSLContext tls) {
    this.endpoints = new LinkedHashMap<>(endpoints);
    this.tls = tls == null ? null : JetcdClientFactory.http2(tls);
  }

  @Override
  public <Q extends Message, A> CompletionStage<A> call(
      String node, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    InetSocketAddress endpoint = endpoints.get(node);
    if (endpoint == null) {
      return CompletableFuture.failedFuture(new IllegalArgumentException("unknown node " + node));
    }
    ManagedChannel channel = connections.computeIfAbsent(node, unused -> connect(endpoint));
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(
            Math.max(1, timeout.toMillis()), TimeUnit.MILLISECONDS);
    return BlockingProbe.ask(() -> ClientCalls.blockingUnaryCall(channel, method, options, request))
        .whenComplete((unused, failure) -> {
          if (failure != null && connections.remove(node, channel)) {
            channel.shutdown(); // Others who ask over it may still be answered.
          }
        });
  }

  private ManagedChannel connect(InetSocketAddress endpoint) {
    NettyChannelBuilder builder = NettyChannelBuilder.forAddress(endpoint).directExecutor();
    return tls == null
        ? builder.usePlaintext().build()
        // Certificates name addresses; gRPC would look for the endpoint's host name.
        : builder.sslContext(tls).overrideAuthority(NodeAddresses.text(endpoint)).build();
  }

  @Override
  public void close() {
    connections.values().forEach(ManagedChannel::shutdownNow);
    connections.clear();
  }
}
