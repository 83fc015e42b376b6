package dev.faultline.harness.run.report;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.compose.ServiceGroup;
import dev.faultline.harness.compose.SimulationLimits;
import dev.faultline.harness.run.setup.RunRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a run cannot check because of how its nodes are built and executed. */
public final class EnvironmentLimits {

  private static final String BUILD = "images match their sources";
  private static final String PERMISSIONS = "file permissions";
  private static final String SETTINGS = "Compose settings";
  private static final String FEATURES = "ignored options";

  private EnvironmentLimits() {}

  /**
   * Returns the unchecked properties of a run of {@code request}.
   *
   * @param ignoredFeatures what the nodes asked for, and had no effect in the simulator
   */
  public static List<Property> of(RunRequest request, List<String> ignoredFeatures) {
    List<Property> limits = new ArrayList<>();
    Optional<ComposeProject> project = request.system().ability(ComposeProject.class);
    List<String> built =
        project.stream()
            .flatMap(each -> each.groups().stream())
            .filter(ServiceGroup::hasBuild)
            .map(ServiceGroup::name)
            .toList();
    if (!built.isEmpty()) {
      limits.add(
          unchecked(
              BUILD,
              "Faultline did not build %s; run 'docker compose build' after each change"
                  .formatted(String.join(", ", built))));
    }
    if (!request.simulatedImages().isEmpty()) {
      limits.add(unchecked(PERMISSIONS, "simulated containers ignore them; use --cluster docker"));
      project
          .flatMap(SimulationLimits::check)
          .ifPresent(ignored -> limits.add(unchecked(SETTINGS, ignored)));
    }
    if (!ignoredFeatures.isEmpty()) {
      limits.add(
          unchecked(FEATURES, "the simulator ignored " + String.join(", ", ignoredFeatures)));
    }
    return limits;
  }

  /** Returns whether {@code property} is one that {@link #of} returns. */
  static boolean includes(Property property) {
    return List.of(BUILD, PERMISSIONS, SETTINGS, FEATURES).contains(property.name());
  }

  private static Property unchecked(String name, String detail) {
    return Property.notShown(name, Cause.UNCHECKED, detail);
  }
}
