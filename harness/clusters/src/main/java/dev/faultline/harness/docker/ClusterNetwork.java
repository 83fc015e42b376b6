package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Network;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.compose.Subnet;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A cluster's Docker network: a bridge with its own subnet, so that every node has a static
 * address. An address assigned by the engine could go to another container while the node is down.
 */
record ClusterNetwork(String id, Subnet subnet) {

  /** A file that container engines create in every container. */
  private static final Path CONTAINER_MARKER_FILE = Path.of("/.dockerenv");

  private static final int MAX_ATTEMPTS = 30;

  /** Another live run has the same id, as Faultline processes in two containers can. */
  static final class NameTakenException extends EnvironmentException {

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
   *
   * @param required the subnet to use instead, because services have static addresses in it
   */
  static ClusterNetwork create(
      DockerClient client,
      String runId,
      Map<String, String> labels,
      Optional<Subnet> required,
      RandomGenerator random)
      throws EnvironmentException {
    HostRoutes routes = HostRoutes.read();
    if (required.filter(routes::overlaps).isPresent()) {
      throw subnetInUseError(required.get());
    }
    for (int attempt = 1; ; attempt++) {
      Subnet subnet = required.isPresent() ? required.get() : Subnet.of(routes.freePrefix(random));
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
                                .withSubnet(subnet.toString())
                                .withGateway(Subnet.formatAddress(subnet.gateway()))))
                .exec()
                .getId();
        return new ClusterNetwork(id, subnet);
      } catch (RuntimeException e) { // From the Docker client or its transport.
        if (String.valueOf(e.getMessage()).contains("already exists")) {
          throw new NameTakenException(runId, e);
        }
        if (required.isPresent() && String.valueOf(e.getMessage()).contains("overlap")) {
          throw subnetInUseError(subnet);
        }
        if (attempt == MAX_ATTEMPTS || !String.valueOf(e.getMessage()).contains("overlap")) {
          throw new EnvironmentException(
              "cannot create a Docker network for the cluster: " + e.getMessage(),
              "List the networks with 'docker network ls', and remove those you no longer need.",
              e);
        }
      }
    }
  }

  private static EnvironmentException subnetInUseError(Subnet subnet) {
    return new EnvironmentException(
        "the subnet " + subnet + " of the services' 'ipv4_address' is in use on this machine",
        "Find its user with 'ip route' and 'docker network ls'. Wait for another run of this file to"
            + " end, run 'docker compose down', or change the subnet in the Compose file.");
  }

  /**
   * Returns the network's gateway address. If the engine shares this machine's network namespace,
   * containers can reach this machine's listening ports at that address.
   */
  String gateway() {
    return Subnet.formatAddress(subnet.gateway());
  }

  /**
   * Returns whether this machine is attached to the network and can reach containers by their
   * addresses. That is not so if the engine has its own network namespace: a rootless engine, one
   * in a virtual machine as with Docker Desktop, or one used by a harness that itself runs in a
   * container.
   */
  boolean isOnThisMachine() {
    try {
      return NetworkInterface.getByInetAddress(InetAddresses.forString(gateway())) != null;
    } catch (SocketException _) {
      return false;
    }
  }

  /**
   * Returns whether the harness runs in a container from which it can reach neither the network nor
   * the ports that the engine publishes.
   */
  boolean isUnreachable() {
    return Files.exists(CONTAINER_MARKER_FILE) && !isOnThisMachine();
  }
}
