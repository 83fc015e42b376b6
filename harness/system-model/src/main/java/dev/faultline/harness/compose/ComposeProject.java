package dev.faultline.harness.compose;

import dev.faultline.harness.UserError;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.Ability;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The containers of a system that a Compose file defines, with their mounts, networks and
 * dependencies. Some of them may not be nodes.
 *
 * @param services the containers by name, in file order
 * @param groups the services that these containers are replicas of
 * @param awaitsSetup the file's {@code setup-complete} key, if it has one
 * @param ignoredInSimulation the settings that a simulation leaves out without a warning
 * @param warnings messages about settings in the file that have no effect
 */
public record ComposeProject(
    Map<String, Service> services,
    List<ServiceGroup> groups,
    Optional<Boolean> awaitsSetup,
    List<String> ignoredInSimulation,
    List<String> warnings)
    implements Ability {

  /**
   * Returns whether a service will report {@code setup_complete}. Blocks.
   *
   * @param servicesWithCommands the names of the services that contain test commands
   */
  public SetupSignal setupSignal(List<String> servicesWithCommands) {
    return awaitsSetup
        .map(awaits -> awaits ? SetupSignal.REQUIRED : SetupSignal.UNLIKELY)
        .orElseGet(() -> SetupSignal.infer(services.values(), servicesWithCommands));
  }

  /**
   * Returns the services, with the image in {@code options}, if any, replacing every image of the
   * same repository regardless of its tag.
   *
   * @throws UserError if no service uses an image of that repository
   */
  public Map<String, Service> services(SystemOptions options) {
    if (options.image().isEmpty()) {
      return services;
    }
    String image = options.image().get();
    Map<String, Service> updated = new LinkedHashMap<>();
    services.forEach((name, service) ->
        updated.put(name, service.hasRepositoryOf(image) ? service.of(image) : service));
    if (updated.equals(services)
        && services.values().stream()
            .noneMatch(service -> service.image().reference().equals(image))) {
      throw new UserError(
          "image",
          "no service uses the image '%s'. For a Compose file, --image changes the tag of one of its images: %s"
              .formatted(
                  Service.withoutTag(image),
                  String.join(
                      ", ",
                      services.values().stream()
                          .map(service -> Service.withoutTag(service.image().reference()))
                          .distinct()
                          .toList())));
    }
    return updated;
  }

  /** Returns the service of which {@code container} is a replica. */
  public ServiceGroup groupOf(String container) {
    return groups.stream()
        .filter(group -> group.containers().contains(container))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no service " + container));
  }

  /** Returns the longest time between the results of two health checks that the file declares. */
  public Duration maxHealthInterval() {
    return services.values().stream()
        .flatMap(service -> service.settings().get(ContainerSettings.HEALTHCHECK).stream())
        .map(check -> check.interval().plus(check.timeout()))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** See {@link Service#stopGracePeriod}. */
  public Duration stopGracePeriod(String container) {
    return service(container).stopGracePeriod();
  }

  /**
   * Returns how long the shutdowns of a run can take: for an upgrade, a rollback and another
   * upgrade.
   */
  public Duration maxShutdownTime() {
    return services.values().stream()
        .map(Service::stopGracePeriod)
        .reduce(Duration.ZERO, Duration::plus)
        .multipliedBy(3);
  }

  Service service(String container) {
    return Objects.requireNonNull(services.get(container), container);
  }
}
