package dev.faultline.harness.vary;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.SimulatorFeature;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.PlanJson;
import dev.faultline.results.text.ShellCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The configuration of a run that may reproduce a finding.
 *
 * @param options its scenario, apart from the faults
 * @param plan its fault plan
 */
public record Candidate(GivenOptions options, FaultPlan plan) {

  private static final List<ScenarioKey<?>> KEYS_OMITTED_FROM_COMMAND =
      List.of(Scenario.NAME, FaultSettings.PLAN);

  /** Returns a copy with {@code key} set to {@code value}. */
  public <T> Candidate with(ScenarioKey<T> key, T value) {
    return new Candidate(options.withValue(key, value), plan);
  }

  public Candidate with(FaultPlan other) {
    return new Candidate(options, other);
  }

  /**
   * Returns the ids of the steps that had not begun at {@code eventIndex} in the history of a run.
   */
  public List<String> stepsAfter(History history, int eventIndex) {
    List<String> begun =
        FaultWindows.of(history).windows().stream()
            .filter(fault -> fault.startEvent() <= eventIndex)
            .map(FaultWindow::id)
            .toList();
    return plan.steps().stream().map(FaultStep::id).filter(id -> !begun.contains(id)).toList();
  }

  /** Returns a copy without the steps named {@code ids}, and without those that wait for them. */
  public Candidate withoutSteps(Collection<String> ids) {
    return with(plan.withoutSteps(ids));
  }

  /**
   * Like {@link #withoutSteps}, but keeps the simulator's setup, so that a simulated run is
   * unchanged until the first of those steps would have begun.
   */
  public Candidate withoutStepsInSameSetup(Collection<String> ids) {
    Candidate smaller = withoutSteps(ids);
    Scenario scenario = scenario();
    int nodes = scenario.cluster().nodes();
    Set<SimulatorFeature> features =
        new LinkedHashSet<>(scenario.simulatorFaults().forcedFeatures());
    for (SimulatorFeature feature : SimulatorFeature.values()) {
      if (feature.isNeededBy(plan, nodes) && !feature.isNeededBy(smaller.plan, nodes)) {
        features.add(feature);
      }
    }
    return smaller.with(SimulatorFaultOptions.ALWAYS, List.copyOf(features));
  }

  /** Returns a copy that ends after {@code duration}, without the steps that are due later. */
  public Candidate shortenedTo(Duration duration) {
    List<String> late = plan.stepsDueAfter(duration);
    return (isSimulated() ? withoutStepsInSameSetup(late) : withoutSteps(late))
        .with(LoadSettings.DURATION, duration);
  }

  /** Returns a copy without the faults that need more nodes than the cluster has. */
  public Candidate withPlanThatFits() {
    List<String> nodes = scenario().cluster().nodeNames();
    return withoutSteps(
        plan.steps().stream()
            .filter(step -> !isValidForNodes(step.fault(), nodes))
            .map(FaultStep::id)
            .toList());
  }

  public static boolean isValidForNodes(Fault fault, List<String> nodes) {
    try {
      fault.check(nodes);
      return true;
    } catch (PlanException _) {
      return false;
    }
  }

  /** Returns a copy with another seed, and without the branches of the previous one. */
  public Candidate withSeed(Seed seed) {
    return with(Scenario.SEED, seed).with(SimulatorFaultOptions.BRANCH, List.of());
  }

  /** Prepares a run whose directory, if it gets one, is created in {@code runsDirectory}. */
  public RunSetup prepare(Path runsDirectory) {
    Scenario scenario = scenario().withPlan(plan);
    return RunSetup.of(scenario, runsDirectory, reproductionCommand(scenario));
  }

  /**
   * Returns the command that reproduces this run. The plan is inlined, because whoever receives the
   * finding does not have the local files. Returns none if the run needs a system file, plugins or
   * a stored build.
   */
  private List<String> reproductionCommand(Scenario scenario) {
    if (scenario.system() instanceof SystemChoice.UserFile
        || !scenario.cluster().plugins().isEmpty()
        || scenario.restoredBuild().isPresent()) {
      return List.of();
    }
    GivenOptions systemDefaults = GivenOptions.NONE.withDefaultsOf(scenario.system());
    List<String> arguments = new ArrayList<>(List.of("run"));
    for (ScenarioKey<?> key : Scenario.keys()) {
      Optional<String> text = options.text(key);
      boolean isDefault =
          text.isEmpty()
              || (text.get().equals(key.defaultText()) && systemDefaults.text(key).isEmpty());
      boolean isUnused =
          !scenario.unusedWarnings(List.of(key)).isEmpty()
              || (key.equals(UpgradeSettings.UPGRADE_TO)
                  && !plan.kinds().contains(StandardFault.UPGRADE));
      if (!isDefault && !KEYS_OMITTED_FROM_COMMAND.contains(key) && !isUnused) {
        arguments.addAll(key.arguments(text.get()));
      }
    }
    arguments.addAll(
        List.of("--" + FaultSettings.PLAN.word(), new PlanJson().writeSingleLine(plan)));
    return List.of(ShellCommand.of(arguments));
  }

  public boolean isSimulated() {
    return scenario().cluster().kind() == ClusterKind.SIMULATED;
  }

  /** Returns the resolved scenario. Its plan option may differ from this candidate's plan. */
  public Scenario scenario() {
    return Scenario.resolve(options);
  }
}
