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
    Map<String, Milestone> after = new LinkedHashMap<>();
    for (YamlNode.Text link : config.list("links")) {
      if (link.value().contains(":")) {
        throw link.wrong(
            "link aliases are not supported; use 'aliases' under the linked service's 'networks'");
      }
      containersOf(service, link.value(), link.where())
          .forEach(container -> after.put(container, Milestone.STARTED));
    }
    config
        .within("depends_on", List.of())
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
                  .map(text -> text.choice(List.of(Milestone.values()), Dependencies::word))
                  .orElse(Milestone.STARTED);
          if (!inactive.contains(other)
              || settings.value("required").map(ContainerSettings::isOn).orElse(true)) {
            containersOf(service, other, entry.where())
                .forEach(container -> after.put(container, milestone));
          }
        });
    return after;
  }

  private List<String> containersOf(String service, String dependency, String where) {
    List<String> names = containers.get(dependency);
    if (names == null) {
      throw new UserError(
          where,
          "%s depends on '%s', which %s"
              .formatted(
                  service,
                  dependency,
                  inactive.contains(dependency)
                      ? "is in an inactive profile; enable that profile with COMPOSE_PROFILES"
                      : "is not a service in this file"
                          + NearestName.hint(dependency, List.copyOf(containers.keySet()))));
    }
    return names;
  }

  private static String word(Milestone milestone) {
    return switch (milestone) {
      case STARTED -> "service_started";
      case HEALTHY -> "service_healthy";
      case COMPLETED -> "service_completed_successfully";
    };
  }

  /** Returns whether {@code container} depends on itself, directly or through others. */
  static boolean isInCycle(String container, Map<String, Service> all) {
    return waitsFor(container, container, all, new HashSet<>());
  }

  private static boolean waitsFor(
      String container, String wanted, Map<String, Service> all, Set<String> seen) {
    return Objects.requireNonNull(all.get(container)).startsAfter().keySet().stream()
        .anyMatch(other ->
            other.equals(wanted) || (seen.add(other) && waitsFor(other, wanted, all, seen)));
  }
}
