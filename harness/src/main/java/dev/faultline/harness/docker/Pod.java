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
 * The container that holds a node's network namespace: its address outlives the node's own
 * container, and the link agent in it looks at the network from where the node stands. Its methods
 * block for a moment.
 *
 * @param published the ports that are reached on this machine's loopback address, from the port
 *     inside to the one outside; empty where containers are reached at their own addresses
 * @param peerPort where the node listens for its peers; 0 if that may be anywhere
 */
record Pod(
    DockerClient client,
    ClusterNetwork network,
    String id,
    String address,
    Map<Integer, Integer> published,
    int peerPort) {

  static final String IMAGE = "faultline/net:latest";
  static final String RECIPE = "net";

  private static final int AGENT_PORT = 7999;

  /** Nobody listens at it. */
  private static final int REFUSING_PORT = 1;

  private static final Duration AGENT_UP_WITHIN = Duration.ofSeconds(20);
  private static final Duration AGENT_ANSWERS_WITHIN = Duration.ofSeconds(2);
  private static final long LOOK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int PORT_TRIES = 5;

  /** Set to {@code published} to reach containers through published ports everywhere. */
  private static final String OVERRIDE = "FAULTLINE_DOCKER_PORTS";

  /**
   * Answers no question for a name, and at once. Else the engine would ask this machine's name
   * server for what is in no hosts file.
   */
  private static final String NOBODY = "127.0.0.1";

  private static final int STATUS_NOT_CONNECTED = 404;
  private static final String HARNESS = "host.docker.internal";

  /**
   * Makes and starts the pod of a node, and waits until its agent answers. A port that was free a
   * moment ago may be taken by now; others are tried then.
   *
   * @param service the node that is to live in it
   * @param hosts what the node finds in its hosts file
   * @param free finds ports on this machine; shared by pods that are started side by side
   */
  static Pod start(
      DockerClient client,
      ClusterNetwork network,
      String name,
      String address,
      Map<String, String> labels,
      Service service,
      List<String> hosts,
      Ports free)
      throws IOException {
    ContainerImage image = service.image();
    Set<Integer> inside =
        new LinkedHashSet<>(List.of(image.clientPort(), image.peerPort(), image.metricsPort()));
    inside.remove(0);
    for (int attempt = 1; ; attempt++) {
      Map<Integer, Integer> published = publish(network, inside, free);
      List<PortBinding> bindings =
          published.entrySet().stream()
              .map(port -> PortBinding.parse("127.0.0.1:" + port.getValue() + ":" + port.getKey()))
              .toList();
      String id = null;
      try {
        List<String> known = new ArrayList<>(hosts);
        known.add(HARNESS + ":host-gateway");
        HostConfig host =
            HostConfig.newHostConfig()
                .withNetworkMode(network.id())
                .withPortBindings(bindings)
                .withExtraHosts(known.toArray(String[]::new))
                .withCapAdd(Capability.NET_ADMIN);
        CreateContainerCmd create =
            client
                .createContainerCmd(IMAGE)
                .withName(name)
                .withLabels(labels)
                .withIpv4Address(address)
                .withExposedPorts(bindings.stream().map(PortBinding::getExposedPort).toList())
                .withHostConfig(host);
        if (service.usesNames()) {
          create.withHostName(service.hostName());
          host.withDns(NOBODY);
        }
        id = create.exec().getId();
        client.startContainerCmd(id).exec();
        Pod pod = new Pod(client, network, id, address, published, image.peerPort());
        pod.awaitAgent(name);
        return pod;
      } catch (DockerException e) {
        if (id != null) {
          DockerSweeper.remove(client, id);
        }
        if (attempt == PORT_TRIES || !tellsOfATakenPort(e)) {
          throw new IOException("cannot start the container " + name + ": " + e.getMessage(), e);
        }
      }
    }
  }

  /**
   * Chooses where ports are published on this machine: at fixed numbers, because the engine would
   * draw new ones at each start. Nowhere if this machine is on the containers' network: it reaches
   * them at their own addresses then, which outlast every kill and restart.
   */
  private static Map<Integer, Integer> publish(
      ClusterNetwork network, Set<Integer> inside, Ports free) throws IOException {
    Map<Integer, Integer> published = new LinkedHashMap<>();
    if (!network.isOnThisMachine() || "published".equals(System.getenv(OVERRIDE))) {
      synchronized (free) {
        published.put(AGENT_PORT, free.next());
        for (int port : inside) {
          published.put(port, free.next());
        }
      }
    }
    return published;
  }

  /** Tells it from what the engine says, which has no code of its own for it. */
  private static boolean tellsOfATakenPort(DockerException e) {
    String said = String.valueOf(e.getMessage());
    return said.contains("port is already allocated") || said.contains("address already in use");
  }

  private void awaitAgent(String name) throws IOException {
    long giveUp = System.nanoTime() + AGENT_UP_WITHIN.toNanos();
    while (true) {
      try {
        var unused = agent().ask("ping", AGENT_ANSWERS_WITHIN);
        return;
      } catch (IOException e) {
        if (System.nanoTime() - giveUp > 0) {
          throw new IOException(
              "the container %s does not respond at %s%s"
                  .formatted(
                      name,
                      NodeAddresses.text(agent().address()),
                      published.isEmpty()
                          ? ""
                          : ", a published port. Check that the container engine runs on this machine"),
              e);
        }
        LockSupport.parkNanos(LOOK_AGAIN_NANOS);
      }
    }
  }

  LinkAgent agent() {
    return new LinkAgent(seenFromHere(AGENT_PORT));
  }

  /**
   * Returns where other nodes probe whether they reach this one. To be refused is an answer too,
   * and costs a busy machine least.
   */
  InetSocketAddress peer() {
    return seenFromInside(peerPort == 0 ? REFUSING_PORT : peerPort);
  }

  /**
   * Resets the connections that the node has with {@code peer}, which have waited in vain; where
   * its ports are not known, all of them but the agent's.
   */
  void cleanse(Pod peer, Duration within) throws IOException {
    if (peerPort == 0) {
      resetAll("dst " + peer.address);
    } else {
      agent().cleanse(peer.seenFromInside(peerPort), within);
    }
  }

  /** Resets the connections that the node has with anybody outside. */
  void cleanse(int clientPort, Duration within) throws IOException {
    if (peerPort == 0) {
      resetAll("not dst 127.0.0.0/8");
    } else {
      agent().cleanse(peerPort, within);
      agent().cleanse(clientPort, within);
    }
  }

  private void resetAll(String whose) throws IOException {
    String others = "( %s and sport != :%2$d and dport != :%2$d )".formatted(whose, AGENT_PORT);
    var unused =
        new ContainerCommand(
                List.of("ss", "-KHtn", "state", "connected", "exclude", "time-wait", others))
            .run(client, id);
  }

  /** Returns where the harness reaches {@code port} of the node. */
  InetSocketAddress seenFromHere(int port) {
    @Nullable Integer outside = published.get(port);
    return outside == null ? seenFromInside(port) : Loopback.at(outside);
  }

  /** Returns where other nodes reach {@code port} of the node. */
  InetSocketAddress seenFromInside(int port) {
    return new InetSocketAddress(InetAddresses.forString(address), port);
  }

  /**
   * Returns where the engine says that containers find the machine of the harness. The nodes are
   * told this address and no name: some programs ask a name server before they look into a file.
   */
  InetAddress harness() throws IOException {
    String hosts = new ContainerCommand(List.of("cat", "/etc/hosts")).run(client, id);
    return hosts
        .lines()
        .filter(line -> line.endsWith(HARNESS))
        .map(line -> line.split("\\s", 2)[0])
        .filter(host -> host.contains(".")) // Desktop's engine also has one of IPv6.
        .findFirst()
        .map(InetAddresses::forString)
        .orElseThrow(
            () -> new IOException("the container engine provides no IPv4 address for " + HARNESS));
  }

  void unplug() {
    try {
      client
          .disconnectFromNetworkCmd()
          .withNetworkId(network.id())
          .withContainerId(id)
          .withForce(true)
          .exec();
    } catch (DockerException e) {
      if (e.getHttpStatus() != STATUS_NOT_CONNECTED && isPluggedIn()) {
        throw e;
      }
    }
  }

  void plugIn() {
    if (isPluggedIn()) {
      return;
    }
    client
        .connectToNetworkCmd()
        .withNetworkId(network.id())
        .withContainerId(id)
        .withContainerNetwork(
            new ContainerNetwork()
                .withIpamConfig(new ContainerNetwork.Ipam().withIpv4Address(address)))
        .exec();
  }

  private boolean isPluggedIn() {
    return client
        .inspectContainerCmd(id)
        .exec()
        .getNetworkSettings()
        .getNetworks()
        .values()
        .stream()
        .anyMatch(connected -> network.id().equals(connected.getNetworkID()));
  }
}
