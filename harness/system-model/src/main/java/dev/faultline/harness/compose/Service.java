package dev.faultline.harness.compose;

import dev.faultline.harness.cluster.ClusterNode.Milestone;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The specification of one container of a cluster: a node of the system under test, or a supporting
 * service.
 *
 * @param image the image and its ports; an unknown port is 0
 * @param mayPull whether a missing image may be pulled from a registry
 * @param launch the command and environment; an empty command means the image's default
 * @param settings the user, health check, limits and similar settings
 * @param mounts the volumes and bind mounts
 * @param files the files to write into the container
 * @param startsAfter the services that it depends on, with the state that each must reach before
 *     this one starts
 * @param restart the restart policy
 */
public record Service(
    String name,
    ContainerImage image,
    boolean mayPull,
    Launch launch,
    ContainerSettings settings,
    List<ServiceMount> mounts,
    List<ServiceFile> files,
    ServiceNetwork network,
    Map<String, Milestone> startsAfter,
    RestartPolicy restart,
    Role role) {

  /** Whether a service is expected to exit, according to its definition. */
  public enum Role {
    /** It has ports or a health check, or is always restarted. */
    SERVER,
    /** It is written like a job that prepares the system and exits. */
    JOB,
    UNKNOWN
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
        ContainerSettings.NONE,
        List.of(),
        List.of(),
        ServiceNetwork.NONE,
        Map.of(),
        RestartPolicy.NEVER,
        Role.SERVER);
  }

  /**
   * Returns whether the service resolves other services by name, as Compose services do. It must
   * then not resolve any other name.
   */
  public boolean usesHostNames() {
    return !network.namesByNetwork().isEmpty();
  }

  /** Returns the time between the stop signal and SIGKILL. The default is Docker's. */
  public Duration stopGracePeriod() {
    return settings.get(ContainerSettings.STOP_GRACE_PERIOD).orElse(Duration.ofSeconds(10));
  }

  /** Returns whether one of {@code others} waits for this service to complete. */
  public boolean isAwaitedJobOf(Collection<Service> others) {
    return others.stream().anyMatch(other -> other.startsAfter.get(name) == Milestone.COMPLETED);
  }

  boolean mountsTestCommands() {
    return mounts.stream()
        .anyMatch(mount ->
            (mount.target() + "/").startsWith(ComposeFile.TEST_COMMANDS_DIRECTORY + "/")
                || (mount.target().startsWith("/opt/antithesis")
                    && ComposeFile.TEST_COMMANDS_DIRECTORY.startsWith(mount.target())));
  }

  /**
   * Returns the service's extra hosts entries in Docker's {@code NAME:ADDRESS} format: the names of
   * all services that share a network with it, and its {@code extra_hosts}. A name that several
   * services share has one entry for each.
   *
   * @param addresses the address of each service
   */
  public List<String> hostsFile(Collection<Service> all, Map<String, String> addresses) {
    Set<String> lines = new LinkedHashSet<>(network.extraHosts());
    for (Service other : all) {
      String address = Objects.requireNonNull(addresses.get(other.name), other.name);
      other.network.namesByNetwork().entrySet().stream()
          .filter(shared -> network.namesByNetwork().containsKey(shared.getKey()))
          .flatMap(shared -> shared.getValue().stream())
          .filter(
              host -> network.extraHosts().stream().noneMatch(line -> line.startsWith(host + ":")))
          .forEach(host -> lines.add(host + ":" + address));
    }
    return List.copyOf(lines);
  }

  /** Returns whether {@code reference} differs from this service's image at most in its tag. */
  public boolean hasRepositoryOf(String reference) {
    return withoutTag(image.reference()).equals(withoutTag(reference));
  }

  static String withoutTag(String reference) {
    return reference.replaceFirst("(:[^:/]*)?(@.*)?$", "");
  }

  Service withPort(int port) {
    return with(
        new ContainerImage(
            image.reference(),
            image.recipe(),
            image.entryPoint(),
            port,
            image.peerPort(),
            port,
            image.dataDirectory()));
  }

  /** Returns a copy of this service that uses the image {@code reference}. */
  Service of(String reference) {
    return with(
        new ContainerImage(
            reference,
            image.recipe(),
            image.entryPoint(),
            image.clientPort(),
            image.peerPort(),
            image.metricsPort(),
            image.dataDirectory()));
  }

  private Service with(ContainerImage other) {
    return new Service(
        name, other, mayPull, launch, settings, mounts, files, network, startsAfter, restart, role);
  }
}
