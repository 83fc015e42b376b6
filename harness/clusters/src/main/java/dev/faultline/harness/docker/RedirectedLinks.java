package dev.faultline.harness.docker;

import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.InternetProtocol;
import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.ClusterLinks;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.proxy.ConnectionProxies;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.nemeses.CallInjector;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.fault.Fault;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Links between containers that connect to each other's own addresses, as Compose services and
 * roles do. A NAT rule in each node's pod redirects its TCP connections to a proxy in the harness.
 * Unlike the packet filter, a proxy can delay data and reset connections on any kernel.
 *
 * <p>Only connections to the known ports of a node are redirected. The node sees them as coming
 * from the network's gateway.
 */
record RedirectedLinks(ConnectionProxies proxies, DockerInfrastructure infrastructure)
    implements ClusterLinks {

  /**
   * Starts the proxies and installs the rules.
   *
   * @throws EnvironmentException if the containers and this machine cannot reach each other
   */
  static RedirectedLinks create(
      ClusterLayout layout, DockerInfrastructure infrastructure, Consumer<String> warnings)
      throws IOException, EnvironmentException {
    ClusterNetwork network = infrastructure.pods.values().iterator().next().network();
    if (!network.isOnThisMachine()) {
      throw new EnvironmentException(
          "proxies between services require a container engine that runs directly on this machine",
          "Remove --links proxies and the faults that require it, such as slow and reset.");
    }
    RedirectedLinks links =
        new RedirectedLinks(
            ConnectionProxies.start(
                Fault.allLinks(layout.nodes()), network.gateway(), layout.linkSeed()),
            infrastructure);
    try {
      Map<String, Set<Integer>> ports =
          Maps.toMap(layout.nodes(), node -> links.portsOf(node, layout));
      for (Map.Entry<String, Set<Integer>> node : ports.entrySet()) {
        if (node.getValue().isEmpty()) {
          warnings.accept(
              node.getKey()
                  + " has no known port, so network faults miss connections to it; add 'expose' if it listens");
        }
        links.redirectOutgoingConnections(node.getKey(), ports);
      }
      return links;
    } catch (IOException | RuntimeException e) {
      links.close();
      throw e;
    }
  }

  /** Returns the TCP ports that the node's definition or its image declares. */
  private Set<Integer> portsOf(String node, ClusterLayout layout) {
    ContainerImage image = Objects.requireNonNull(infrastructure.services.get(node)).image();
    Set<Integer> ports = new TreeSet<>(List.of(image.clientPort(), image.peerPort()));
    ports.addAll(layout.system().roleOf(node).network().extraPorts().values());
    layout
        .system()
        .ability(ComposeProject.class)
        .ifPresent(project -> ports.addAll(project.groupOf(node).ports()));
    String pinned = infrastructure.engine.pinned(image.reference(), infrastructure.imageIds);
    Optional.ofNullable(infrastructure.engine.client().inspectImageCmd(pinned).exec().getConfig())
        .map(ContainerConfig::getExposedPorts)
        .stream()
        .flatMap(Arrays::stream)
        .filter(port -> port.getProtocol() == InternetProtocol.TCP)
        .forEach(port -> ports.add(port.getPort()));
    ports.remove(0);
    return ports;
  }

  private void redirectOutgoingConnections(String from, Map<String, Set<Integer>> portsByNode)
      throws IOException {
    List<String> commands = new ArrayList<>();
    commands.add("add table ip faultline");
    commands.add("add chain ip faultline links { type nat hook output priority -100 ; }");
    for (Map.Entry<String, Set<Integer>> to : portsByNode.entrySet()) {
      if (to.getKey().equals(from)) {
        continue;
      }
      Pod server = pod(to.getKey());
      for (int port : to.getValue()) {
        InetSocketAddress proxy =
            proxies.forward(new Link(from, to.getKey()), server.internalAddress(port));
        commands.add(
            "add rule ip faultline links ip daddr %s tcp dport %s dnat to %s"
                .formatted(server.address(), port, NodeAddresses.text(proxy)));
      }
    }
    try {
      new ContainerCommand(List.of("nft", String.join("; ", commands)))
          .run(infrastructure.engine.client(), pod(from).containerId());
    } catch (IOException e) {
      throw new IOException(
          "cannot redirect the connections of " + from + ": " + e.getMessage(), e);
    }
  }

  private Pod pod(String node) {
    return Objects.requireNonNull(infrastructure.pods.get(node), node);
  }

  @Override
  public Map<String, InetSocketAddress> peerAddressesFor(String node) {
    return Maps.transformValues(infrastructure.pods, Pod::probeAddress);
  }

  @Override
  public CompletionStage<Long> shape(Map<Link, LinkState> states) {
    if (!states.isEmpty()) {
      infrastructure.cleanExits.faultInjected();
    }
    return proxies.shape(states);
  }

  /** The proxies' probe does not reach a pod, so it would not notice that one is disconnected. */
  @Override
  public CompletionStage<Long> probe(Link link, int payloadBytes) {
    return infrastructure.disconnectedNodes.contains(link.from())
            || infrastructure.disconnectedNodes.contains(link.to())
        ? CompletableFuture.failedFuture(new IOException("an end of " + link + " is disconnected"))
        : proxies.probe(link, payloadBytes);
  }

  @Override
  public void intercept(CallInjector calls) {
    proxies.intercept(calls);
  }

  /** Stops the proxies. The rules disappear with the pods. */
  @Override
  public void close() {
    proxies.close();
  }
}
