package dev.faultline.harness.compose;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.cluster.ClusterNode.Milestone;
import dev.faultline.nemeses.NearestName;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Reads {@code depends_on} and {@code links}.
 *
 * @param containers the names of the containers of each active service
 * @param inactive the services whose profiles are not enabled
 */
record Dependencies(Map<String, List<String>> containers, Set<String> inactive, Warnings warnings) {

  /** Returns the containers that a service waits for, and the state that each must reach. */
  Map<String, Milestone> of(String service, YamlNode.Mapping config) {
    Map<String, Milestone> dependencies = new LinkedHashMap<>();
    for (YamlNode.Text link : config.list("links")) {
      if (link.value().contains(":")) {
        throw link.error(
            "link aliases are not supported; use 'aliases' under the linked service's 'networks'");
      }
      requireContainersOfDependency(service, link.value(), link.location())
          .forEach(container -> dependencies.put(container, Milestone.STARTED));
    }
    config
        .childMapping("depends_on", List.of())
        .entries()
        .forEach((other, entry) -> {
          // 'restart' applies only to the command 'docker compose restart'.
          YamlNode.Mapping settings =
              warnings.check(
                  entry.value(),
                  "depends_on",
                  List.of("condition", "required"),
                  List.of("restart"));
          Milestone milestone =
              settings
                  .text("condition")
                  .map(text ->
                      text.choice(List.of(Milestone.values()), Dependencies::composeConditionName))
                  .orElse(Milestone.STARTED);
          if (!inactive.contains(other)
              || settings.value("required").map(ComposeValues::isTrue).orElse(true)) {
            requireContainersOfDependency(service, other, entry.location())
                .forEach(container -> dependencies.put(container, milestone));
          }
        });
    return dependencies;
  }

  private List<String> requireContainersOfDependency(
      String dependentService, String dependency, String sourceLocation) {
    List<String> names = containers.get(dependency);
    if (names == null) {
      throw new UserError(
          sourceLocation,
          "%s depends on '%s', which %s"
              .formatted(
                  dependentService,
                  dependency,
                  inactive.contains(dependency)
                      ? "is in an inactive profile; enable that profile with COMPOSE_PROFILES"
                      : "is not a service in this file"
                          + NearestName.hint(dependency, List.copyOf(containers.keySet()))));
    }
    return names;
  }

  private static String composeConditionName(Milestone milestone) {
    return switch (milestone) {
      case STARTED -> "service_started";
      case HEALTHY -> "service_healthy";
      case COMPLETED -> "service_completed_successfully";
    };
  }

  /** Returns whether {@code container} depends on itself, directly or through others. */
  static boolean isInCycle(String container, Map<String, Service> services) {
    return dependsOnTransitively(container, container, services, new HashSet<>());
  }

  private static boolean dependsOnTransitively(
      String container, String target, Map<String, Service> services, Set<String> seen) {
    return Objects.requireNonNull(services.get(container)).startsAfter().keySet().stream()
        .anyMatch(other ->
            other.equals(target)
                || (seen.add(other) && dependsOnTransitively(other, target, services, seen)));
  }
}
