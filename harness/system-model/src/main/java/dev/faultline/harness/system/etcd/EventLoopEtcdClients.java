package dev.faultline.harness.system.etcd;

import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.etcd.EtcdClient;
import dev.faultline.workloads.grpc.ClientLoop;
import dev.faultline.workloads.grpc.GrpcTransport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Creates clients for nodes that implement etcd's API. These clients run directly on the event loop
 * and need no threads.
 */
record EventLoopEtcdClients(ClientLoop loop, Map<String, InetSocketAddress> nodes, Duration timeout)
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
}
