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
 * Caches one gRPC channel per etcd v3 node, and discards it as soon as a call on it fails. A
 * connection that was open when a fault began may stay in TCP retransmission backoff long after the
 * fault is healed, and would make a healthy node look unreachable. ({@link ClientFactory} clients
 * are replaced for the same reason.) Thread-safe and non-blocking.
 */
final class EtcdChannels implements EtcdAdminTransport {

  private final Map<String, InetSocketAddress> endpoints;
  private final @Nullable SslContext tls;
  private final Map<String, ManagedChannel> connections = new ConcurrentHashMap<>();

  EtcdChannels(Map<String, InetSocketAddress> endpoints, @Nullable SSLContext tls) {
    this.endpoints = new LinkedHashMap<>(endpoints);
    this.tls = tls == null ? null : JetcdClientFactory.http2SslContext(tls);
  }

  @Override
  public <Q extends Message, A> CompletionStage<A> call(
      String node, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    InetSocketAddress endpoint = endpoints.get(node);
    if (endpoint == null) {
      return CompletableFuture.failedFuture(new IllegalArgumentException("unknown node " + node));
    }
    ManagedChannel channel = connections.computeIfAbsent(node, _ -> connect(endpoint));
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(
            Math.max(1, timeout.toMillis()), TimeUnit.MILLISECONDS);
    return BlockingProbe.ask(() -> ClientCalls.blockingUnaryCall(channel, method, options, request))
        .whenComplete((_, failure) -> {
          if (failure != null && connections.remove(node, channel)) {
            channel.shutdown(); // Other calls in flight on it may still complete.
          }
        });
  }

  private ManagedChannel connect(InetSocketAddress endpoint) {
    NettyChannelBuilder builder = NettyChannelBuilder.forAddress(endpoint).directExecutor();
    return tls == null
        ? builder.usePlaintext().build()
        // Certificates contain IP addresses, but gRPC would verify the endpoint's host name.
        : builder.sslContext(tls).overrideAuthority(NodeAddresses.text(endpoint)).build();
  }

  @Override
  public void close() {
    connections.values().forEach(ManagedChannel::shutdownNow);
    connections.clear();
  }
}
