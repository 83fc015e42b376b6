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
 * A container of a cluster, as it is made: a node of the system under test, or one beside them.
 *
 * @param image what it is made of. A port that is not known is 0
 * @param mayPull whether a missing image may be pulled from a registry
 * @param launch its command, or none for that of the image, and its environment
 * @param settings what else its container is told when it is made
 * @param mounts its volumes and bind mounts
 * @param hostName what it calls itself; empty for its own name
 * @param names what others call it, by the networks that it is on
 * @param hosts addresses that only it knows, by their names
 * @param startsAfter what it waits for when the cluster starts
 * @param restart when it is started again after it has ended by itself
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

  /** When a container that has ended by itself is started again. */
  public enum Restart {
    NEVER,
    ON_FAILURE,
    ALWAYS;

    /** Tells whether one that has ended with {@code exitCode} is started again. */
    public boolean follows(int exitCode) {
      return this == ALWAYS || (this == ON_FAILURE && exitCode != 0);
    }
  }

  /** Returns a node that is told by its command and environment all that it needs. */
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

  /** Tells whether it finds others by their names, and must not find anybody else. */
  public boolean usesNames() {
    return !names.isEmpty();
  }

  /**
   * Returns the lines of its hosts file, as container engines take them: those of services that are
   * on a network with it, and its own.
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

  /** Returns the same service made of {@code reference}. */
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
