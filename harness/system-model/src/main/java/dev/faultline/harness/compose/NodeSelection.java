package dev.faultline.harness.compose;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * Infers which services are nodes, that is, targets of fault injection. Jobs and services with test
 * commands are not. This is a guess, so the result of a run names the services that were left out.
 */
record NodeSelection(Collection<Service> services, ComposeFile.Images images) {

  List<String> nodes() {
    List<Service> longRunning = without(List.copyOf(services), this::isJob);

    return without(longRunning, this::hasTestCommands).stream().map(Service::name).toList();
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
    return service.role() == Service.Role.JOB || service.isAwaitedJobOf(services);
  }

  private boolean hasTestCommands(Service service) {
    return service.mountsTestCommands() || images.hasTestCommands(service);
  }
}
