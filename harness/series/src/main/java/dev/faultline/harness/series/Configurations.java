package dev.faultline.harness.series;

import dev.faultline.checkers.faults.BackgroundFault;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.confirm.NearbyRuns;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.PlanSource;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.Branch;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.CrashCheck;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.results.series.Conditions;
import dev.faultline.results.series.Reproducer;
import dev.faultline.results.series.UnplannedFault;
import java.time.Duration;
import java.util.ArrayList;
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
  /** As the faults to leave out, this stands for the whole plan and all simulator faults. */
  static final Conditions ALL_FAULTS = Conditions.of("all");

  private static final List<SimulatorFault> RESTARTING_FAULTS =
      List.of(
          SimulatorFault.POWER_LOSS,
          SimulatorFault.CRASH_AFTER_WRITE,
          SimulatorFault.TARGETED_FAULTS,
          SimulatorFault.DISK_ERRORS);

  private static final Duration RESTART_TIME = Duration.ofMillis(100);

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

  /** Describes {@code run}, which was derived from {@code original} on this night's build. */
  Reproducer reproducer(Candidate run, Reproducer original) {
    Map<ScenarioKey<?>, String> changed =
        run.options()
            .withValue(FaultSettings.PLAN, Optional.of(new PlanSource.Inline(run.plan())))
            .texts();
    changed.entrySet().removeAll(original(original).options().texts().entrySet());
    Map<String, String> options = new LinkedHashMap<>(original.options());
    options.putAll(byName(changed));
    return Reproducer.of(original.configuration(), options);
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

  /** Appends the variants that a hunt has chosen for {@code run} to the user's arguments. */
  static String withVariants(String arguments, Reproducer run) {
    return (arguments + " " + variantsOf(run)).strip();
  }

  static String withoutVariants(String arguments, Reproducer run) {
    return arguments
        .substring(0, Math.max(0, arguments.length() - variantsOf(run).length()))
        .strip();
  }

  private static String variantsOf(Reproducer run) {
    return run.options().getOrDefault(ClusterSettings.ARGUMENTS.word(), "");
  }

  GivenOptions optionsOf(Reproducer run) {
    return Objects.requireNonNull(byKey.get(run.configuration()));
  }

  boolean simulates(Reproducer run) {
    return has(run) && optionsOf(run).value(ClusterSettings.CLUSTER) == ClusterKind.SIMULATED;
  }

  /** Returns the kinds of fault that {@code run} has planned or left out. */
  Conditions kindsOf(Reproducer run) {
    return Stream.concat(
            original(run).plan().steps().stream()
                .map(step -> new Conditions(kindsOf(step.fault()))),
            plannable(run).map(each -> Conditions.of(each.kind())))
        .reduce(run.leftOut().minus(ALL_FAULTS), Conditions::plus);
  }

  /** Returns the kinds of fault that the simulator may add to the plan of {@code run}. */
  Conditions unplannedKindsOf(Reproducer run) {
    return simulates(run)
            && !original(run).scenario().simulatorFaults().disabled().containsAll(RESTARTING_FAULTS)
        ? Conditions.of(Conditions.POWER_LOSS, Conditions.KILL)
        : Conditions.NONE;
  }

  private Candidate original(Reproducer run) {
    GivenOptions common = optionsOf(run);
    Map<ScenarioKey<?>, String> added = new LinkedHashMap<>();
    run.options().forEach((name, text) -> added.put(Scenario.keyNamed(name), text));
    added.computeIfPresent(
        ClusterSettings.ARGUMENTS, (_, _) -> withVariants(arguments(common), run));
    GivenOptions options = common.overlaidWith(GivenOptions.ofOptions(added));
    try (RunSetup setup = RunSetup.of(Scenario.resolve(options))) {
      return new Candidate(options, setup.request().plan());
    }
  }

  /**
   * Returns the run that {@code run} describes. A variation keeps the beginning of the original,
   * which may have prepared the failure.
   *
   * @throws UserError if the system no longer supports its options
   */
  Candidate candidate(Reproducer run) {
    Candidate original = withPlannedBackground(original(run), run);
    int number = run.variation();
    if (number == 0) {
      return without(original, run);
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
        simulates(run) ? varied.with(SimulatorFaultOptions.BRANCH, List.of(branch)) : varied, run);
  }

  private static Candidate without(Candidate run, Reproducer description) {
    List<String> kinds = description.leftOut().names();
    if (description.leftOut().equals(ALL_FAULTS)) {
      return run.withoutStepsInSameSetup(run.plan().steps().stream().map(FaultStep::id).toList())
          .with(SimulatorFaultOptions.WITH, List.of())
          .with(SimulatorFaultOptions.WITHOUT, List.of(SimulatorFault.values()));
    }
    if (kinds.isEmpty() || !run.isSimulated()) {
      return run.withoutSteps(stepsOf(kinds, run.plan()));
    }
    List<FaultStep> steps = new ArrayList<>(run.plan().steps());
    List<String> nodes = run.scenario().cluster().nodeNames();
    if (kinds.contains(Conditions.POWER_LOSS)) {
      if (RunSetup.hasSimulator(run.scenario(), Simulator::runsPrograms)) {
        description.unplannedFaults().forEach(each -> addStep(each, nodes, steps));
        steps.addAll(
            steps.stream()
                .filter(step ->
                    !run.plan().steps().contains(step)
                        || kindsOf(step.fault()).contains(Conditions.POWER_LOSS))
                .map(Configurations::crashBeforeNextWrite)
                .toList());
      }
    }
    steps.replaceAll(step -> withKillFor(kinds, step, nodes));
    FaultPlan weakened = new FaultPlan(steps);
    Candidate smaller =
        run.withoutStepsInSameSetup(stepsOf(kinds, run.plan()))
            .with(weakened.withoutSteps(stepsOf(kinds, weakened)));
    return leavesOutRestarts(description) ? disabling(RESTARTING_FAULTS, smaller) : smaller;
  }

  private static boolean leavesOutRestarts(Reproducer run) {
    return !Collections.disjoint(
        run.leftOut().names(), List.of(Conditions.KILL, Conditions.POWER_LOSS));
  }

  private static Candidate disabling(List<SimulatorFault> faults, Candidate run) {
    Set<SimulatorFault> disabled = EnumSet.copyOf(faults);
    disabled.addAll(run.scenario().simulatorFaults().disabled());
    return run.with(SimulatorFaultOptions.WITHOUT, List.copyOf(disabled));
  }

  /** Returns those of the in-process simulator. No planned fault equals a program's power loss. */
  private static Stream<UnplannedFault> plannable(Reproducer run) {
    return run.unplannedFaults().stream().filter(it -> !it.kind().equals(Conditions.POWER_LOSS));
  }

  /**
   * Moves the background faults of nodes into the plan. One option causes several kinds, and one
   * such fault triggers the next, so only then can one kind be left out alone. Variations need that
   * too, or the halves of a pair would have different background faults.
   */
  private static Candidate withPlannedBackground(Candidate run, Reproducer description) {
    boolean isNeeded =
        description.variation() > 0
            || leavesOutRestarts(description)
            || plannable(description)
                .anyMatch(it -> description.leftOut().names().contains(it.kind()));
    if (!isNeeded
        || !run.isSimulated()
        || RunSetup.hasSimulator(run.scenario(), Simulator::runsPrograms)) {
      return run;
    }
    List<FaultStep> steps = new ArrayList<>(run.plan().steps());
    plannable(description)
        .forEach(each -> addStep(each, run.scenario().cluster().nodeNames(), steps));
    return disabling(
        List.of(SimulatorFault.LEADER_CHURN),
        disabling(RESTARTING_FAULTS, run.with(new FaultPlan(steps))));
  }

  /** Adds the step that is most like {@code fault}. A power loss becomes a kill. */
  private static void addStep(UnplannedFault fault, List<String> nodes, List<FaultStep> steps) {
    Optional<Fault> planned =
        switch (fault.kind()) {
          case BackgroundFault.PAUSE ->
              Optional.of(new Fault(StandardFault.PAUSE, Variant.Target.ONE, fault.nodes()));
          case BackgroundFault.NETWORK ->
              Optional.of(
                  new Fault(StandardFault.PARTITION, PartitionShape.ISOLATE_ONE, fault.nodes()));
          case BackgroundFault.IO_ERROR ->
              Optional.of(new Fault(StandardFault.DISK, Variant.DiskShape.ERROR, fault.nodes()));
          default -> killOf(fault.nodes(), nodes);
        };
    Trigger time = new Trigger.At(Duration.ofMillis(Math.max(0, fault.timeNanos() / 1_000_000)));
    Duration length =
        fault.nanos() == 0 ? RESTART_TIME : Duration.ofMillis(1 + fault.nanos() / 1_000_000);
    planned.ifPresent(
        each -> steps.add(new FaultStep("unplanned-" + steps.size(), time, length, each)));
  }

  /**
   * A power loss may undo a write that is in progress, and then leaves what a kill before that
   * write would. A kill at the same moment leaves more, so one before a write follows it.
   */
  private static FaultStep crashBeforeNextWrite(FaultStep step) {
    Failpoint crash =
        new Failpoint(
            Failpoint.Action.CRASH,
            Failpoint.Timing.BEFORE,
            SitePattern.any(SiteCall.WRITE),
            1,
            /* isOptional= */ true,
            Optional.empty(),
            Optional.empty());
    Trigger afterStep = new Trigger.After(new Trigger.FaultStopped(step.id()), RESTART_TIME);
    Fault fault = Fault.of(crash, step.fault().nodes().stream().limit(1).toList());
    return new FaultStep(step.id() + "-again", afterStep, RESTART_TIME, fault);
  }

  private static Optional<Fault> killOf(List<String> targets, List<String> nodes) {
    return Stream.of(Variant.Target.values())
        .map(target -> new Fault(StandardFault.KILL, target, targets))
        .filter(each -> Candidate.isValidForNodes(each, nodes))
        .findFirst();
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

  /** Keeps the restart of a step whose damage is {@code leftOut}, since that alone may suffice. */
  private static FaultStep withKillFor(List<String> leftOut, FaultStep step, List<String> nodes) {
    Fault fault = step.fault();
    Failpoint point = fault.failpoint();
    boolean isReplaced =
        kindsOf(fault).stream()
            .anyMatch(it -> Conditions.DAMAGING.contains(it) && leftOut.contains(it));
    if (!isReplaced && !leftOut.contains(Conditions.POWER_LOSS)) {
      return step;
    }
    Fault kill;
    if (point != null) {
      kill =
          Fault.of(
              new Failpoint(
                  isReplaced ? Failpoint.Action.CRASH : point.action(),
                  isReplaced && point.timing() == Failpoint.Timing.DURING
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
    } else if (isReplaced) {
      kill = killOf(fault.nodes(), nodes).orElse(fault);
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
