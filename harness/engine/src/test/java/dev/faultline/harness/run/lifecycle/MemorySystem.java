package dev.faultline.harness.run.lifecycle;

import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The system that {@link MemoryCluster} runs: its clients call its nodes, and know no address. */
final class MemorySystem implements SystemUnderTest {

  @Override
  public ClientFactory clientsOf(Map<String, ClientEndpoint> endpoints, Duration timeout) {
    return new ClientFactory() {
      @Override
      public Set<Class<? extends Operation>> supports() {
        return Registers.OPERATIONS;
      }

      @Override
      public CompletionStage<Client> open(String node) {
        return endpoints.get(node) instanceof MemoryCluster.Endpoint endpoint
            ? CompletableFuture.completedFuture(endpoint.client())
            : CompletableFuture.failedFuture(new IllegalArgumentException("no node " + node));
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public String name() {
    return "memory";
  }

  @Override
  public String description() {
    return "registers in this JVM";
  }

  @Override
  public PeerRouting peerRouting() {
    return PeerRouting.DIRECT;
  }

  @Override
  public Optional<ContainerImage> image(SystemOptions options) {
    return Optional.empty();
  }

  @Override
  public Launch process(NodeAddresses node, SystemOptions options) {
    throw noProcess();
  }

  @Override
  public Launch container(NodeAddresses node, SystemOptions options) {
    throw noProcess();
  }

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    throw noProcess();
  }

  @Override
  public StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    throw noProcess();
  }

  @Override
  public CompletionStage<Long> probePeer(
      InetSocketAddress address, int payloadBytes, Duration timeout) {
    throw noProcess();
  }

  private static UnsupportedOperationException noProcess() {
    return new UnsupportedOperationException("its nodes are no processes");
  }
}
