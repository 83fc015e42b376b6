package dev.faultline.harness.docker;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterInfrastructure;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.ClusterLayout.NodeCertificates;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.cluster.ThreadedCluster;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.NodeAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/** Factory for clusters whose nodes run in Docker containers. */
public final class DockerCluster {

  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(60);

  private DockerCluster() {}

  /**
   * Creates a cluster. On return, the network, pods and links are up, and the nodes' containers
   * exist but have not been started.
   *
   * @param imageIds the images to use, by name, if the engine has them
   * @param random chooses the subnet; should differ between runs
   * @throws EnvironmentException if there is no engine, or an image is unavailable
   */
  public static ManagedCluster create(
      ClusterLayout layout,
      Map<String, String> imageIds,
      RunLedger ledger,
      RandomGenerator random,
      ClusterEvents events)
      throws IOException, EnvironmentException {
    DockerInfrastructure infrastructure =
        DockerInfrastructure.create(layout, imageIds, ledger, random, events);
    Map<String, Service> services = infrastructure.services;
    Map<String, Pod> pods = infrastructure.pods;
    ClusterLinks links = null;
    try {
      links = infrastructure.createLinks(layout, events);

      Map<String, Map<String, Integer>> extraPorts =
          NodeProvisioning.allocateExtraPorts(
              layout.system(),
              layout.nodes(),
              (port, node) ->
                  layout.system().roleOf(node).network().extraPorts().getOrDefault(port, 0));
      Map<String, NodeAddresses> nodeAddresses = new LinkedHashMap<>();
      Map<String, NodeContainer> containers = new LinkedHashMap<>();
      for (String node : services.keySet()) {
        NodeAddresses withoutTls = addresses(node, pods, services, links).withMorePorts(extraPorts);
        NodeCertificates certificates = layout.certificates().orElse(null);
        NodeAddresses addresses =
            certificates == null ? withoutTls : certificates.issueTo(withoutTls, "/" + node);
        nodeAddresses.put(node, addresses);
        containers.put(
            node,
            new NodeContainer(
                infrastructure,
                node,
                members -> layout.system().container(addresses.joining(members), layout.options()),
                certificates == null ? null : certificates.directoryOf(node),
                layout.logDirectory().resolve(node).resolve("node.log"),
                infrastructure.disks.add(layout, node)));
        layout
            .upgraded()
            .ifPresent(next ->
                Objects.requireNonNull(containers.get(node))
                    .prepareUpgrade(members ->
                        next.system().container(addresses.joining(members), next.options())));
      }
      return new ThreadedCluster(
          ClusterKind.DOCKER,
          layout,
          links,
          new ClusterInfrastructure(
              externalAddresses(layout, infrastructure, ContainerImage::clientPort),
              externalAddresses(layout, infrastructure, ContainerImage::metricsPort),
              SHUTDOWN_TIMEOUT,
              infrastructure),
          containers,
          nodeAddresses);
    } catch (IOException | EnvironmentException | RuntimeException e) {
      if (links != null) {
        links.close();
      }
      throw infrastructure.abortCreation("cannot create the cluster's containers", e);
    }
  }

  /**
   * Returns the address at which the harness reaches {@code port} of each node. Supporting services
   * are excluded.
   */
  private static Map<String, InetSocketAddress> externalAddresses(
      ClusterLayout layout,
      DockerInfrastructure infrastructure,
      ToIntFunction<ContainerImage> port) {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    for (String node : layout.nodes()) {
      int containerPort =
          port.applyAsInt(Objects.requireNonNull(infrastructure.services.get(node)).image());
      addresses.put(
          node,
          Objects.requireNonNull(infrastructure.pods.get(node)).externalAddress(containerPort));
    }
    return addresses;
  }

  /**
   * Returns the addresses of {@code node} from its own point of view. It listens on the wildcard
   * address, because a node that starts while disconnected from the network could not bind its
   * network address.
   */
  private static NodeAddresses addresses(
      String node, Map<String, Pod> pods, Map<String, Service> services, ClusterLinks links) {
    ContainerImage image = Objects.requireNonNull(services.get(node), node).image();
    Map<String, InetSocketAddress> clients =
        Maps.transformEntries(
            pods,
            (name, pod) ->
                pod.internalAddress(
                    Objects.requireNonNull(services.get(name), name).image().clientPort()));
    return new NodeAddresses(
        node,
        wildcardAddress(image.clientPort()),
        wildcardAddress(image.peerPort()),
        wildcardAddress(image.metricsPort()),
        Objects.requireNonNull(clients.get(node)),
        links.peerAddressesFor(node),
        links.socksProxyOf(node),
        image.dataDirectory(),
        clients);
  }

  private static InetSocketAddress wildcardAddress(int port) {
    return new InetSocketAddress(InetAddresses.forString("0.0.0.0"), port);
  }
}
