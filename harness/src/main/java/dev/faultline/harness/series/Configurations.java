package dev.faultline.harness.series;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.confirm.NearbyRuns;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.results.series.Conditions;
import dev.faultline.results.series.Reproducer;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The configurations of a night, with the build that it tests.
 *
 * @param byKey see {@link Reproducer#configurationKey}
 */
public record Configurations(Map<String, GivenOptions> byKey) {
  /** Describes a run that adds {@code generated} to the options {@code common} of a hunt. */
  static Reproducer reproducer(
      String key, GivenOptions common, Map<ScenarioKey<?>, String> generated) {
    Map<String, String> options = byName(generated);
    // A hunt appends its variants to the user's arguments, which belong to the build.
    String given = arguments(common);
    options.computeIfPresent(
        ClusterSettings.ARGUMENTS.storedName(),
        (unused, all) -> all.startsWith(given) ? all.substring(given.length()).strip() : all);
    return Reproducer.of(key, options);
  }

  static Map<String, String> byName(Map<ScenarioKey<?>, String> options) {
    Map<String, String> byName = new LinkedHashMap<>();
    options.forEach((key, text) -> byName.put(key.storedName(), text));
    return byName;
  }

  static String arguments(GivenOptions options) {
    return String.join(" ", options.value(ClusterSettings.ARGUMENTS));
  }

  boolean has(Reproducer run) {
    return byKey.containsKey(run.configuration());
  }

  boolean simulates(Reproducer run) {
    return has(run)
        && Objects.requireNonNull(byKey.get(run.configuration())).value(ClusterSettings.CLUSTER)
            == ClusterKind.SIMULATED;
  }

  /**
   * Returns the run that {@code run} describes.
   *
   * @throws UserError if the system no longer supports its options
   */
  Candidate candidate(Reproducer run) {
    GivenOptions common = Objects.requireNonNull(byKey.get(run.configuration()));
    Map<ScenarioKey<?>, String> added = new LinkedHashMap<>();
    run.options().forEach((name, text) -> added.put(Scenario.keyNamed(name), text));
    added.computeIfPresent(
        ClusterSettings.ARGUMENTS,
        (unused, variants) -> (arguments(common) + " " + variants).strip());
    GivenOptions options = common.overlaidWith(GivenOptions.ofOptions(added));
    Candidate candidate;
    try (RunSetup setup = RunSetup.of(Scenario.resolve(options))) {
      candidate = without(new Candidate(options, setup.request().plan()), run.leftOut().names());
    }
    return run.variation() == 0
        ? candidate
        : new NearbyRuns(candidate.scenario(), candidate.plan())
            .candidate(candidate.options(), run.variation());
  }

  private static Candidate without(Candidate run, List<String> kinds) {
    if (kinds.isEmpty()) {
      return run;
    }
    Candidate smaller =
        run.withoutStepsInSameSetup(
            run.plan().steps().stream()
                .filter(step ->
                    !Collections.disjoint(
                        kinds,
                        Conditions.ofFault(
                                step.fault().kind().label(), step.fault().variant().label())
                            .names()))
                .map(FaultStep::id)
                .toList());
    if (!kinds.contains(Conditions.KILL) && !kinds.contains(Conditions.POWER_LOSS)) {
      return smaller;
    }
    Set<SimulatorFault> disabled =
        EnumSet.of(
            SimulatorFault.POWER_LOSS,
            SimulatorFault.CRASH_AFTER_WRITE,
            SimulatorFault.TARGETED_FAULTS,
            SimulatorFault.DISK_ERRORS);
    disabled.addAll(run.scenario().simulatorFaults().disabled());
    return smaller.with(SimulatorFaultOptions.WITHOUT, List.copyOf(disabled));
  }
}
