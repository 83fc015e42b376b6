package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Network;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.EnvironmentException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The network of one cluster: a bridge with a subnet of its own, so that every node has an address
 * for good. An address that the engine hands out may go to another container while a node is down.
 */
record ClusterNetwork(String id, String prefix) {

  /** Engines put this file into every container. */
  private static final Path IN_A_CONTAINER = Path.of("/.dockerenv");

  private static final int TRIES = 30;
  private static final int FIRST_NODE = 11;

  /** Another live run has the same id, as Faultline processes in two containers can. */
  static final class NameTakenException extends EnvironmentException {

    private static final long serialVersionUID = 1L;

    NameTakenException(String runId, Throwable cause) {
      super(
          "another run with the id " + runId + " is using this container engine",
          "Start this run again; it will get a new id.",
          cause);
    }
  }

  /**
   * Creates a network on a free /24 subnet. The engine rejects a subnet that overlaps one of its
   * own networks, but not one that overlaps a route of the host; see {@link HostRoutes}.
   */
  static ClusterNetwork create(
      DockerClient client, String runId, Map<String, String> labels, RandomGenerator random)
      throws EnvironmentException {
    HostRoutes routes = HostRoutes.read();
    for (int attempt = 1; ; attempt++) {
      String prefix = routes.freePrefix(random);
      try {
        String id =
            client
                .createNetworkCmd()
                .withName("faultline-" + runId)
                .withDriver("bridge")
                .withCheckDuplicate(true)
                .withLabels(labels)
                .withIpam(
                    new Network.Ipam()
                        .withConfig(
                            new Network.Ipam.Config()
                                .withSubnet(prefix + ".0/24")
                                .withGateway(prefix + ".1")))
                .exec()
                .getId();
        return new ClusterNetwork(id, prefix);
      } catch (RuntimeException e) { // The client's own, or one of its connection.
        if (String.valueOf(e.getMessage()).contains("already exists")) {
          throw new NameTakenException(runId, e);
        }
        if (attempt == TRIES || !String.valueOf(e.getMessage()).contains("overlap")) {
          throw new EnvironmentException(
              "cannot create a Docker network for the cluster: " + e.getMessage(),
              "List the networks with 'docker network ls', and remove those you no longer need.",
              e);
        }
      }
    }
  }

  /**
   * Returns the engine's own address on the network. Where the engine shares this machine's
   * network, containers reach there what listens on this machine.
   */
  String gateway() {
    return prefix + ".1";
  }

  /**
   * Tells whether this machine is on the network, and reaches containers at their own addresses. It
   * is not where the engine has a network of its own: a rootless one, one in a virtual machine as
   * Docker Desktop's, or one that serves a harness in a container.
   */
  boolean isOnThisMachine() {
    try {
      return NetworkInterface.getByInetAddress(InetAddresses.forString(gateway())) != null;
    } catch (SocketException unused) {
      return false;
    }
  }

  /**
   * Tells whether the harness is in a container of its own that is neither on the network nor where
   * the engine publishes ports.
   */
  boolean isOutOfReach() {
    return Files.exists(IN_A_CONTAINER) && !isOnThisMachine();
  }

  String address(int i) {
    return prefix + "." + (FIRST_NODE + i);
  }
}
