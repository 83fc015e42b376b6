package dev.faultline.harness.series;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.confirm.NearbyRuns;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.Branch;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.CrashCheck;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.results.series.Conditions;
import dev.faultline.results.series.Reproducer;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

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
        ClusterSettings.ARGUMENTS.word(),
        (_, all) -> all.startsWith(given) ? all.substring(given.length()).strip() : all);
    return Reproducer.of(key, options);
  }

  static Map<String, String> byName(Map<ScenarioKey<?>, String> options) {
    Map<String, String> byName = new LinkedHashMap<>();
    options.forEach((key, text) -> byName.put(key.word(), text));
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
        ClusterSettings.ARGUMENTS, (_, variants) -> (arguments(common) + " " + variants).strip());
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

  /**
   * Returns one run of the pair {@code number} of a comparison; for 0, without any variation. Both
   * runs of a pair use one build, so unlike the variations of a retest, they can keep the beginning
   * of the original.
   */
  Candidate paired(Reproducer run, Conditions leftOut, int number) {
    Candidate original = candidate(run);
    if (number == 0) {
      return without(original, leftOut.names());
    }
    Duration beforeFaults =
        original.plan().steps().stream()
            .flatMap(step ->
                step.trigger() instanceof Trigger.At(Duration time)
                    ? Stream.of(Duration.ofMillis(time.toMillis() / 2))
                    : Stream.empty())
            .min(Duration::compareTo)
            .orElse(Duration.ZERO);
    Branch branch = new Branch(beforeFaults, original.scenario().seed().fork("pair " + number));
    // A restart moves the timers of a node. With small shifts, that alone could decide every pair.
    Candidate varied =
        new NearbyRuns(original.scenario(), original.plan())
            .candidate(original.options(), NearbyRuns.withLargestShift(number));
    return without(
        simulates(run) ? varied.with(SimulatorFaultOptions.BRANCH, List.of(branch)) : varied,
        leftOut.names());
  }

  private static Candidate without(Candidate run, List<String> kinds) {
    if (kinds.isEmpty() || run.scenario().cluster().kind() != ClusterKind.SIMULATED) {
      return run.withoutSteps(stepsOf(kinds, run.plan()));
    }
    List<String> nodes = run.scenario().cluster().nodeNames();
    FaultPlan weakened =
        kinds.contains(Conditions.POWER_LOSS)
            ? new FaultPlan(
                run.plan().steps().stream().map(step -> withKillForPowerLoss(step, nodes)).toList())
            : run.plan();
    Candidate smaller =
        run.withoutStepsInSameSetup(stepsOf(kinds, run.plan()))
            .with(weakened.withoutSteps(stepsOf(kinds, weakened)));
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

  private static List<String> stepsOf(List<String> kinds, FaultPlan plan) {
    return plan.steps().stream()
        .filter(step -> !Collections.disjoint(kinds, kindsOf(step.fault())))
        .map(FaultStep::id)
        .toList();
  }

  private static List<String> kindsOf(Fault fault) {
    return Conditions.ofFault(fault.kind().label(), fault.variant().label()).names();
  }

  /** Keeps the restart of a step that cuts the power, because that alone may cause the failure. */
  private static FaultStep withKillForPowerLoss(FaultStep step, List<String> nodes) {
    Fault fault = step.fault();
    Failpoint point = fault.failpoint();
    boolean cutsPower = kindsOf(fault).contains(Conditions.POWER_LOSS);
    Fault kill;
    if (point != null) {
      kill =
          Fault.of(
              new Failpoint(
                  cutsPower ? Failpoint.Action.CRASH : point.action(),
                  cutsPower && point.timing() == Failpoint.Timing.DURING
                      ? Failpoint.Timing.BEFORE
                      : point.timing(),
                  point.site(),
                  point.call(),
                  point.isOptional(),
                  Optional.empty(),
                  point
                      .check()
                      .map(check ->
                          new CrashCheck(
                              CrashCheck.Kind.CHECK,
                              check.inRecovery(),
                              check.withBareMajority()))),
              fault.nodes());
    } else if (cutsPower) {
      kill =
          Stream.of(Variant.Target.values())
              .map(target -> new Fault(StandardFault.KILL, target, fault.nodes()))
              .filter(each -> Candidate.isValidForNodes(each, nodes))
              .findFirst()
              .orElse(fault);
    } else {
      return step;
    }
    return new FaultStep(
        step.id(),
        step.trigger(),
        step.duration(),
        new Fault(kill.action(), kill.variant(), kill.nodes(), fault.target()),
        step.until());
  }
}
