package dev.faultline.harness.scenario;

import dev.faultline.nemeses.plan.UpgradePlan.Rollback;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a rolling upgrade.
 *
 * @param target the new program, image or version number; empty if the run has no upgrade
 */
public record UpgradeSettings(Optional<String> target, Rollback rollback) {
  public static final ScenarioKey<Optional<String>> UPGRADE_TO =
      ScenarioKey.text(
          "upgrade-to",
          "PROGRAM|IMAGE",
          "Restart the nodes one by one on this program, image (for containers) or version (if the system file has one), in addition to the other faults.");

  public static final ScenarioKey<Rollback> ROLLBACK =
      new ScenarioKey<Rollback>(
              "upgrade-rollback",
              "WHEN",
              Rollback.NONE.label(),
              "When upgraded nodes return to the original version: none, mixed (before all are upgraded) or full (afterwards, which the system may refuse).",
              (given, _) ->
                  ScenarioKey.parseChoice(given.text(), Rollback.values(), Rollback::label),
              rollback -> rollback == Rollback.NONE ? "" : rollback.label())
          .unusedWhen(scenario ->
              Scenario.reasonIf(scenario.upgrade().target().isEmpty(), "it requires --upgrade-to")
                  .or(() -> FaultSettings.FAULTS.unused().apply(scenario)));

  public static final List<ScenarioKey<?>> KEYS = List.of(UPGRADE_TO, ROLLBACK);
}
