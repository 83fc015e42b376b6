package dev.faultline.harness.run.setup;

import dev.faultline.checkers.CheckResult;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.series.Identity;
import java.util.List;

/** Names the system of a run in the identifiers of its findings. */
public final class SystemNames {
  private SystemNames() {}

  /** Returns the name that the system declares, with any injected bug, and without a version. */
  public static String of(Scenario scenario) {
    return (scenario.system() instanceof SystemChoice.UserFile
            ? RunSetup.querySystem(scenario, SystemDescription::name)
            : Identity.withoutVersion(scenario.cluster().system()))
        + deviation(scenario);
  }

  /** Returns the violations of a run. Their released identifiers name a system after its file. */
  public static List<Identity> symptoms(Scenario scenario, List<CheckResult> results) {
    String system =
        (scenario.system() instanceof SystemChoice.UserFile file
                ? file.baseName()
                : scenario.cluster().system())
            + deviation(scenario);
    return FindingKinds.allIn(results).stream()
        .map(kind -> new Identity(system, scenario.workload(), kind))
        .toList();
  }

  private static String deviation(Scenario scenario) {
    return scenario.cluster().options().deviation().map(" with "::concat).orElse("");
  }
}
