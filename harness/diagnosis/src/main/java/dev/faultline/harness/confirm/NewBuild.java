package dev.faultline.harness.confirm;

import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.harness.system.file.BuiltInSystems;
import dev.faultline.harness.vary.Candidate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The build that is meant to fix a finding. Each component is the text of the scenario option with
 * that name, or null to keep that of the run.
 */
public record NewBuild(
    @Nullable String program,
    @Nullable String image,
    @Nullable String system,
    @Nullable String plugin,
    @Nullable String arguments,
    @Nullable String deviation) {

  /** The old build keeps the recorded images, even if their tags now name the new ones. */
  Candidate applyTo(Candidate failure, boolean lackedSystemFile) {
    Map<ScenarioKey<?>, String> changes = changes(failure.scenario(), lackedSystemFile);
    return new Candidate(
        failure.options().withPresentBuild().overlaidWith(GivenOptions.ofOptions(changes)),
        failure.plan());
  }

  Map<ScenarioKey<?>, String> changes(Scenario scenario, boolean lackedSystemFile) {
    return scenario.upgrade().target().isPresent()
        ? changesOfUpgrade(scenario, lackedSystemFile)
        : changes();
  }

  /** Returns the options in which the new build differs from the run. */
  Map<ScenarioKey<?>, String> changes() {
    Map<ScenarioKey<?>, String> changes = new LinkedHashMap<>();
    changes.compute(ClusterSettings.PROGRAM, (key, none) -> program);
    changes.compute(ClusterSettings.IMAGE, (key, none) -> image);
    changes.compute(ClusterSettings.SYSTEM, (key, none) -> system);
    changes.compute(ClusterSettings.PLUGIN, (key, none) -> plugin);
    changes.compute(ClusterSettings.ARGUMENTS, (key, none) -> arguments);
    changes.compute(ClusterSettings.DEVIATION, (key, none) -> deviation);
    if (program != null
        || image != null
        || system != null) { // The run's own would be the old build.
      changes.putIfAbsent(ClusterSettings.PROGRAM, "");
      changes.putIfAbsent(ClusterSettings.IMAGE, "");
    }
    return changes;
  }

  /**
   * Like {@link #changes()}, but the new build replaces the version that the run upgrades to. If it
   * replaced the first version, the run would no longer test the upgrade that failed.
   */
  private Map<ScenarioKey<?>, String> changesOfUpgrade(Scenario upgrade, boolean lackedSystemFile) {
    Map<ScenarioKey<?>, String> changes = changes();
    changes.keySet().removeAll(List.of(ClusterSettings.PROGRAM, ClusterSettings.IMAGE));
    String target = program != null ? program : image;
    if (system != null && !lackedSystemFile) {
      if (target != null
          || BuiltInSystems.version(system).isEmpty()
          || !BuiltInSystems.withoutVersion(system)
              .equals(BuiltInSystems.withoutVersion(upgrade.cluster().system()))) {
        throw new UserError(
            "--system",
            "the run tests an upgrade, and this option would also replace the version that it starts from; name the new build with one of --program, --image and --system NAME:VERSION");
      }
      changes.remove(ClusterSettings.SYSTEM);
      target = BuiltInSystems.version(system).get();
    }
    if (target != null) {
      changes.put(UpgradeSettings.UPGRADE_TO, target);
    }
    return changes;
  }
}
