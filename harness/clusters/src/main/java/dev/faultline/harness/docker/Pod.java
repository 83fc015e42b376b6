package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.PortBinding;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.compose.Service;
import dev.faultline.harness.process.Ports;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.NodeAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The container that owns a node's network namespace. Its address outlives the node's own
 * container, and it runs the link agent, which probes the network from the node's position. Its
 * methods block briefly.
 *
 * @param publishedPorts maps container ports to the ports published on this machine's loopback
 *     address; empty if containers are reached at their own addresses
 * @param peerPort the port on which the node listens for its peers; 0 if unknown
 */
record Pod(
    DockerClient client,
    ClusterNetwork network,
    String containerId,
    String address,
    Map<Integer, Integer> publishedPorts,
    int peerPort,
    List<String> aliases) {

  static final String IMAGE = "faultline/net:latest";

  /** The name under which {@code docker/build-images} builds the image. */
  static final String IMAGE_RECIPE = "net";

  private static final int AGENT_PORT = 7999;

  /** A port on which nothing listens, so that connections are refused. */
  private static final int CLOSED_PORT = 1;

  private static final Duration AGENT_START_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration AGENT_REQUEST_TIMEOUT = Duration.ofSeconds(2);
  private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int MAX_START_ATTEMPTS = 5;

  /**
   * Environment variable. The value {@code published} forces the use of published ports on any
   * engine.
   */
  private static final String PORT_MODE_VARIABLE = "FAULTLINE_DOCKER_PORTS";

  /**
   * A DNS server address at which lookups fail immediately. Otherwise the engine would forward
   * names that are not in the hosts file to this machine's DNS server.
   */
  private static final String DEAD_DNS_SERVER = "127.0.0.1";

  private static final int STATUS_NOT_CONNECTED = 404;
  private static final String HARNESS_HOST_NAME = "host.docker.internal";

  /**
   * Creates and starts a node's pod, and waits until its agent responds. If a port has been taken
   * since it was found free, it retries with other ports.
   *
   * @param service the service that will run in the pod's namespace
   * @param portAllocator allocates ports on this machine; shared by pods that start concurrently
   */
  static Pod start(
      DockerClient client,
      ClusterNetwork network,
      String containerName,
      String address,
      Map<String, String> labels,
      Service service,
      PodNames names,
      Ports portAllocator)
      throws IOException {
    ContainerImage image = service.image();
    Set<Integer> containerPorts =
        new LinkedHashSet<>(List.of(image.clientPort(), image.peerPort(), image.metricsPort()));
    containerPorts.remove(0);
    for (int attempt = 1; ; attempt++) {
      Map<Integer, Integer> publishedPorts =
          allocatePublishedPorts(network, containerPorts, portAllocator);
      List<PortBinding> bindings =
          publishedPorts.entrySet().stream()
              .map(port -> PortBinding.parse("127.0.0.1:" + port.getValue() + ":" + port.getKey()))
              .toList();
      String containerId = null;
      try {
        List<String> extraHosts = new ArrayList<>(names.hosts());
        extraHosts.add(HARNESS_HOST_NAME + ":host-gateway");
        HostConfig host =
            HostConfig.newHostConfig()
                .withNetworkMode(network.id())
                .withPortBindings(bindings)
                .withExtraHosts(extraHosts.toArray(String[]::new))
                .withCapAdd(Capability.NET_ADMIN);
        CreateContainerCmd create =
            client
                .createContainerCmd(IMAGE)
                .withName(containerName)
                .withLabels(labels)
                .withIpv4Address(address)
                .withExposedPorts(bindings.stream().map(PortBinding::getExposedPort).toList())
                .withHostConfig(host);
        if (service.usesHostNames()) {
          create
              .withAliases(names.aliases())
              .withHostName(service.network().hostName())
              .withDomainName(service.network().domainName());
          host.withDns(DEAD_DNS_SERVER).withSysctls(service.network().sysctls());
        }
        containerId = create.exec().getId();
        client.startContainerCmd(containerId).exec();
        Pod pod =
            new Pod(
                client,
                network,
                containerId,
                address,
                publishedPorts,
                image.peerPort(),
                names.aliases());
        pod.awaitAgent(containerName);
        return pod;
      } catch (DockerException e) {
        if (containerId != null) {
          DockerSweeper.remove(client, containerId);
        }
        if (attempt == MAX_START_ATTEMPTS || !isPortConflict(e)) {
          throw new IOException(
              "cannot start the container " + containerName + ": " + e.getMessage(), e);
        }
      }
    }
  }

  /**
   * Chooses the host ports on which to publish container ports. They are fixed, because the engine
   * would assign new ones at each start. Returns an empty map if this machine is on the containers'
   * network, since it then uses their own addresses, which survive kills and restarts.
   */
  private static Map<Integer, Integer> allocatePublishedPorts(
      ClusterNetwork network, Set<Integer> containerPorts, Ports portAllocator) throws IOException {
    Map<Integer, Integer> publishedPorts = new LinkedHashMap<>();
    if (!network.isOnThisMachine() || "published".equals(System.getenv(PORT_MODE_VARIABLE))) {
      synchronized (portAllocator) {
        publishedPorts.put(AGENT_PORT, portAllocator.next());
        for (int port : containerPorts) {
          publishedPorts.put(port, portAllocator.next());
        }
      }
    }
    return publishedPorts;
  }

  /**
   * Returns whether {@code e} reports a port conflict. The engine has no error code for that, so
   * the message is matched.
   */
  private static boolean isPortConflict(DockerException e) {
    String message = String.valueOf(e.getMessage());
    return message.contains("port is already allocated")
        || message.contains("address already in use");
  }

  private void awaitAgent(String containerName) throws IOException {
    long deadlineNanos = System.nanoTime() + AGENT_START_TIMEOUT.toNanos();
    while (true) {
      try {
        var _ = agent().request("ping", AGENT_REQUEST_TIMEOUT);
        return;
      } catch (IOException e) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw new IOException(
              "the container %s does not respond at %s%s"
                  .formatted(
                      containerName,
                      NodeAddresses.text(agent().address()),
                      publishedPorts.isEmpty()
                          ? ""
                          : ", a published port. Check that the container engine runs on this machine"),
              e);
        }
        LockSupport.parkNanos(POLL_INTERVAL_NANOS);
      }
    }
  }

  LinkAgent agent() {
    return new LinkAgent(externalAddress(AGENT_PORT));
  }

  /**
   * Returns the address that other nodes probe to test whether they can reach this one. If the peer
   * port is unknown, it is a closed port: a refusal also proves reachability, and is the cheapest
   * response on a busy machine.
   */
  InetSocketAddress probeAddress() {
    return internalAddress(peerPort == 0 ? CLOSED_PORT : peerPort);
  }

  /**
   * Resets the node's stalled connections to {@code peer}. If the peer port is unknown, it resets
   * all connections to that address except the agent's.
   */
  void resetConnections(Pod peer, Duration timeout) throws IOException {
    if (peerPort == 0) {
      resetConnectionsMatching("dst " + peer.address);
    } else {
      agent().resetConnections(peer.internalAddress(peerPort), timeout);
    }
  }

  /**
   * Resets the node's connections to peers and clients. If the peer port is unknown, it resets all
   * non-loopback connections except the agent's.
   */
  void resetConnections(int clientPort, Duration timeout) throws IOException {
    if (peerPort == 0) {
      resetConnectionsMatching("not dst 127.0.0.0/8");
    } else {
      agent().resetConnections(peerPort, timeout);
      agent().resetConnections(clientPort, timeout);
    }
  }

  private void resetConnectionsMatching(String addressFilter) throws IOException {
    String filter =
        "( %s and sport != :%2$d and dport != :%2$d )".formatted(addressFilter, AGENT_PORT);
    var _ =
        new ContainerCommand(
                List.of("ss", "-KHtn", "state", "connected", "exclude", "time-wait", filter))
            .run(client, containerId);
  }

  /** Returns the address at which the harness reaches {@code port} of the node. */
  InetSocketAddress externalAddress(int port) {
    @Nullable Integer hostPort = publishedPorts.get(port);
    return hostPort == null ? internalAddress(port) : Loopback.at(hostPort);
  }

  /** Returns the address at which other nodes reach {@code port} of the node. */
  InetSocketAddress internalAddress(int port) {
    return new InetSocketAddress(InetAddresses.forString(address), port);
  }

  /**
   * Returns the address at which containers reach the harness's machine, according to the engine.
   * Nodes are given this address instead of a host name, because some programs query DNS before the
   * hosts file.
   */
  InetAddress harnessAddress() throws IOException {
    String hosts = new ContainerCommand(List.of("cat", "/etc/hosts")).run(client, containerId);
    return hosts
        .lines()
        .filter(line -> line.endsWith(HARNESS_HOST_NAME))
        .map(line -> line.split("\\s", 2)[0])
        .filter(host -> host.contains(".")) // Docker Desktop also lists an IPv6 address.
        .findFirst()
        .map(InetAddresses::forString)
        .orElseThrow(() ->
            new IOException(
                "the container engine provides no IPv4 address for " + HARNESS_HOST_NAME));
  }

  void disconnect() {
    try {
      client
          .disconnectFromNetworkCmd()
          .withNetworkId(network.id())
          .withContainerId(containerId)
          .withForce(true)
          .exec();
    } catch (DockerException e) {
      if (e.getHttpStatus() != STATUS_NOT_CONNECTED && isConnected()) {
        throw e;
      }
    }
  }

  void reconnect() {
    if (isConnected()) {
      return;
    }
    client
        .connectToNetworkCmd()
        .withNetworkId(network.id())
        .withContainerId(containerId)
        .withContainerNetwork(
            new ContainerNetwork()
                .withAliases(aliases)
                .withIpamConfig(new ContainerNetwork.Ipam().withIpv4Address(address)))
        .exec();
  }

  private boolean isConnected() {
    return client
        .inspectContainerCmd(containerId)
        .exec()
        .getNetworkSettings()
        .getNetworks()
        .values()
        .stream()
        .anyMatch(connected -> network.id().equals(connected.getNetworkID()));
  }
}
