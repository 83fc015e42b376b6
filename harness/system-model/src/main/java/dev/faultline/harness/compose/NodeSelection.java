package dev.faultline.harness.compose;

import dev.faultline.harness.cluster.ClusterNode.Milestone;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * Infers which services are nodes, that is, targets of fault injection. Jobs and clients are not.
 * This is a guess, so the result of a run names the services that were left out.
 */
record NodeSelection(Collection<Service> services, ComposeFile.Images images) {

  List<String> nodes() {
    List<Service> longRunning = without(List.copyOf(services), this::isJob);
    List<Service> servers = without(longRunning, this::isClient);
    return without(servers, this::hasTestCommands).stream().map(Service::name).toList();
  }

  /** Removes the matching services, unless that leaves none. */
  private static List<Service> without(List<Service> services, Predicate<Service> excluded) {
    List<Service> rest = services.stream().filter(excluded.negate()).toList();
    return rest.isEmpty() ? services : rest;
  }

  /**
   * Returns whether the service is expected to exit: its role is {@code JOB}, or another waits for
   * it to complete.
   */
  private boolean isJob(Service service) {
    return service.role() == Service.Role.JOB
        || services.stream()
            .anyMatch(other -> other.startsAfter().get(service.name()) == Milestone.COMPLETED);
  }

  /**
   * A client waits for a server, has no dependents, and has no port. Waiting for a job is not
   * enough.
   */
  private boolean isClient(Service service) {
    return service.image().clientPort() == 0
        && services.stream()
            .anyMatch(other -> service.startsAfter().containsKey(other.name()) && !isJob(other))
        && services.stream().noneMatch(other -> other.startsAfter().containsKey(service.name()))
        && !images.exposesPorts(service);
  }

  private boolean hasTestCommands(Service service) {
    return service.mountsTestCommands() || images.hasTestCommands(service);
  }
}
