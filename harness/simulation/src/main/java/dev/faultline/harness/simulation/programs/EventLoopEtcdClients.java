package dev.faultline.harness.simulation.programs;

import com.google.protobuf.Message;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.etcd.EtcdAdminTransport;
import dev.faultline.harness.system.etcd.EtcdDriver;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.etcd.EtcdClient;
import dev.faultline.workloads.grpc.ClientLoop;
import dev.faultline.workloads.grpc.GrpcTransport;
import io.grpc.MethodDescriptor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Creates clients for nodes that implement etcd's API. These clients run directly on the event loop
 * and need no threads.
 */
public record EventLoopEtcdClients(
    ClientLoop loop, Map<String, InetSocketAddress> nodes, Duration timeout)
    implements ClientFactory {

  @Override
  public Set<Class<? extends Operation>> supports() {
    return EtcdClient.supports();
  }

  @Override
  public CompletionStage<Client> open(String node) {
    InetSocketAddress address = Objects.requireNonNull(nodes.get(node), node);
    return CompletableFuture.completedFuture(
        new EtcdClient(new GrpcTransport(loop, address, timeout)));
  }

  @Override
  public void close() {}

  /** Returns {@code driver} if it is an etcd driver, or else empty. */
  public static Optional<EtcdDriver> etcd(SystemDriver driver) {
    return driver instanceof EtcdDriver etcd ? Optional.of(etcd) : Optional.empty();
  }

  /** Makes etcd RPCs to the nodes over one persistent connection per node. */
  public static final class Calls implements EtcdAdminTransport {

    private final Map<String, GrpcTransport> nodes = new LinkedHashMap<>();

    public Calls(ClientLoop loop, Map<String, InetSocketAddress> nodes) {
      nodes.forEach(
          (name, address) -> this.nodes.put(name, new GrpcTransport(loop, address, Duration.ZERO)));
    }

    @Override
    public <Q extends Message, A> CompletionStage<A> call(
        String node, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
      return Objects.requireNonNull(nodes.get(node), node).unaryCall(method, request, timeout);
    }

    @Override
    public void close() {
      nodes.values().forEach(GrpcTransport::close);
    }
  }
}
