package dev.faultline.harness.compose;

import com.github.dockerjava.api.command.CreateContainerCmd;
import dev.faultline.harness.cluster.ClusterNode.Milestone;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The specification of one container of a cluster: a node of the system under test, or a supporting
 * service.
 *
 * @param image the image and its ports; an unknown port is 0
 * @param mayPull whether a missing image may be pulled from a registry
 * @param launch the command and environment; an empty command means the image's default
 * @param settings applies further settings to the create-container command
 * @param mounts the volumes and bind mounts
 * @param hostName the container's host name; empty to use the service's name
 * @param names the names under which other services resolve this one, for each network that it is
 *     on
 * @param hosts extra host names and their addresses, visible only to this service
 * @param startsAfter the services that it depends on, with the state that each must reach before
 *     this one starts
 * @param restart the restart policy
 */
public record Service(
    String name,
    ContainerImage image,
    boolean mayPull,
    Launch launch,
    Consumer<CreateContainerCmd> settings,
    List<ServiceMount> mounts,
    String hostName,
    Map<String, Set<String>> names,
    Map<String, String> hosts,
    Map<String, Milestone> startsAfter,
    Restart restart) {

  /** The restart policy for a container that exits on its own. */
  public enum Restart {
    NEVER,
    ON_FAILURE,
    ALWAYS;

    /** Returns whether a container that exited with {@code exitCode} is restarted. */
    public boolean follows(int exitCode) {
      return this == ALWAYS || (this == ON_FAILURE && exitCode != 0);
    }
  }

  /**
   * Returns a node that is configured entirely by its command and environment, with no mounts, host
   * names or dependencies.
   */
  public static Service plain(String node, ContainerImage image) {
    return new Service(
        node,
        image,
        /* mayPull= */ true,
        Launch.of(List.of()),
        unused -> {},
        List.of(),
        "",
        Map.of(),
        Map.of(),
        Map.of(),
        Restart.NEVER);
  }

  /**
   * Returns whether the service resolves other services by name, as Compose services do. It must
   * then not resolve any other name.
   */
  public boolean usesNames() {
    return !names.isEmpty();
  }

  /**
   * Returns the service's extra hosts entries in Docker's {@code NAME:ADDRESS} format: the names of
   * all services that share a network with it, and its own {@code hosts}.
   *
   * @param addresses the address of each service
   */
  public List<String> hostsFile(Collection<Service> all, Map<String, String> addresses) {
    Map<String, String> known = new LinkedHashMap<>();
    for (Service other : all) {
      String address = Objects.requireNonNull(addresses.get(other.name), other.name);
      other.names.forEach((network, called) -> {
        if (names.containsKey(network)) {
          called.forEach(one -> known.put(one, address));
        }
      });
    }
    known.putAll(hosts);
    List<String> lines = new ArrayList<>();
    known.forEach((name, address) -> lines.add(name + ":" + address));
    return lines;
  }

  /** Returns a copy of this service that uses the image {@code reference}. */
  Service of(String reference) {
    ContainerImage other =
        new ContainerImage(
            reference,
            image.recipe(),
            image.entryPoint(),
            image.clientPort(),
            image.peerPort(),
            image.metricsPort(),
            image.dataDirectory());
    return new Service(
        name,
        other,
        mayPull,
        launch,
        settings,
        mounts,
        hostName,
        names,
        hosts,
        startsAfter,
        restart);
  }
}
