package dev.faultline.harness.run.setup;

import com.google.common.collect.Comparators;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioSequences;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FailpointText;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultSequence;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.FollowUp;
import dev.faultline.nemeses.plan.MaintenancePlan;
import dev.faultline.nemeses.plan.PlanGenerator;
import dev.faultline.nemeses.plan.SequencePlan;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Generates the fault plan of a scenario unless the user has given one, and validates it. */
final class FaultPlanner {
  private static final Duration FINAL_RESTART_DOWNTIME = Duration.ofMillis(200);

  private final FaultSetup setup;
  private final Scenario scenario;

  FaultPlanner(FaultSetup setup) {
    this.setup = setup;
    this.scenario = setup.scenario();
  }

  FaultPlan plan(LinkBackend links, List<String> warnings) {
    SupportedFaults supported = setup.supported(links);
    try {
      FaultPlan plan = setup.userPlan().orElseGet(() -> generatePlan(supported, warnings));
      plan.check(scenario.cluster().nodeNames(), supported);
      checkInstructionSites(plan);
      return plan;
    } catch (PlanException e) {
      throw new UserError(
          setup.userPlan().isPresent() ? "plan" : "faults",
          String.join(" ", setup.withReasons(e.messageWithRemedy(), links)));
    }
  }

  private static Optional<SitePattern> instructionSite(FaultStep step) {
    return Optional.ofNullable(step.fault().failpoint())
        .map(Failpoint::site)
        .filter(site -> site.call().isInstruction());
  }

  private void checkInstructionSites(FaultPlan plan) {
    for (FaultStep step : plan.steps()) {
      Optional<SitePattern> site = instructionSite(step);
      if (site.isPresent() && setup.platform() != Platform.LINUX_SIMULATOR) {
        throw new PlanException(
            "only Linux programs have sites such as " + site.get(),
            "For a Java server, use --with thread-stalls.");
      }
    }
  }

  private FaultPlan generatePlan(SupportedFaults supported, List<String> warnings) {
    FaultSettings faultSettings = scenario.faults();
    List<FaultSpec> kinds =
        new ArrayList<>(faultSettings.kinds().stream().map(supported::resolve).distinct().toList());
    // The steps of an upgrade are not drawn one by one; see UpgradeSetup.
    kinds.remove(new FaultSpec(StandardFault.UPGRADE, Optional.empty()));
    if (kinds.stream().anyMatch(spec -> spec.kind() == StandardFault.UPGRADE)) {
      throw new PlanException(
          "a variant or target of upgrade can be named only in a plan",
          "Use --upgrade-to, and --upgrade-rollback to roll back.");
    }
    List<FaultSpec> maintenance = kinds.stream().filter(this::isMaintenance).toList();
    kinds.removeAll(maintenance);
    boolean simulatesPrograms = setup.simulator().filter(Simulator::runsPrograms).isPresent();
    PlanGenerator.Settings settings =
        new PlanGenerator.Settings(
            scenario.cluster().nodeNames(),
            supported,
            kinds,
            faultSettings.interval(),
            faultSettings.duration(),
            scenario.load().duration(),
            simulatesPrograms);
    PlanGenerator.GeneratedPlan generated =
        PlanGenerator.generate(scenario.seed().fork("faults").random(), settings);
    if (!generated.omitted().isEmpty()) {
      warnings.add(
          "these faults do not fit into --duration and are skipped: " + generated.omitted());
    }
    FaultPlan plan =
        MaintenancePlan.addTo(
            faultSettings.until().map(generated.plan()::withEnd).orElse(generated.plan()),
            maintenance,
            settings,
            scenario.seed().fork("maintenance").random());
    List<FaultStep> steps = new ArrayList<>(plan.steps());
    for (int i = 0; i < faultSettings.failpoints().size(); i++) {
      FailpointText failpoint = faultSettings.failpoints().get(i);
      String id = FailpointText.stepId(i);
      steps.add(failpoint.toStep(id, supported.roles()));
      failpoint.followUp().ifPresent(each -> steps.addAll(followUpSteps(each, id, supported)));
    }
    if (!faultSettings.sequences().isEmpty()) {
      steps.addAll(sequenceSteps(supported, maintenance, warnings));
    }
    if (faultSettings.finalRestart()) {
      steps.add(finalRestartStep());
    }
    return new FaultPlan(steps);
  }

  private List<FaultStep> followUpSteps(FollowUp followUp, String id, SupportedFaults supported) {
    Optional<String> reason = FaultSequence.unsupportedReason(supported);
    if (followUp.needsLeader() && reason.isPresent()) {
      throw new UserError("failpoint", "the follow-ups quorum and lead " + reason.get());
    }
    ClusterSettings cluster = scenario.cluster();
    return withoutUnsupportedStalls(
        followUp.stepsAfter(
            id,
            cluster.nodes(),
            cluster.options().electionTimeout(),
            scenario.seed().fork(id).random()));
  }

  private List<FaultStep> sequenceSteps(
      SupportedFaults supported, List<FaultSpec> maintenance, List<String> warnings) {
    Optional<String> reason = FaultSequence.unsupportedReason(supported);
    if (reason.isPresent()) {
      throw new UserError("sequences", "fault sequences " + reason.get());
    }
    if (maintenance.isEmpty()
        && scenario.faults().sequences().contains(FaultSequence.FAILED_MAINTENANCE)) {
      throw new UserError(
          "sequences",
          "failed-maintenance needs an operation; add one from the system's 'maintenance' to --faults");
    }
    SequencePlan.Generated generated =
        new ScenarioSequences(scenario)
            .generate(
                maintenance.stream().map(spec -> (CustomFault) spec.kind()).distinct().toList());
    if (!generated.omitted().isEmpty()) {
      warnings.add(
          "these sequences do not fit into --duration and are skipped: "
              + generated.omitted().stream().map(FaultSequence::label).toList());
    }
    return withoutUnsupportedStalls(generated.steps());
  }

  private List<FaultStep> withoutUnsupportedStalls(List<FaultStep> steps) {
    boolean stallsAtLocks =
        setup.platform() == Platform.LINUX_SIMULATOR
            && !scenario.simulatorFaults().disabled().contains(SimulatorFault.LOCK_STALLS);
    return steps.stream().filter(step -> stallsAtLocks || instructionSite(step).isEmpty()).toList();
  }

  private FaultStep finalRestartStep() {
    Duration total = scenario.load().duration();
    Duration leadTime = Comparators.min(FINAL_RESTART_DOWNTIME.multipliedBy(2), total);
    return new FaultStep(
        FaultSettings.FINAL_RESTART.word(),
        new Trigger.At(total.minus(leadTime)),
        leadTime.dividedBy(2),
        new Fault(StandardFault.KILL, Target.ALL, List.of()));
  }

  private boolean isMaintenance(FaultSpec spec) {
    return spec.kind() instanceof CustomFault(String name)
        && setup.faults().stream()
            .anyMatch(each -> each instanceof Maintenance && each.name().equals(name));
  }
}
