package dev.faultline.harness.run.setup;

import com.google.common.collect.Comparators;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.CapabilityTable;
import dev.faultline.harness.cluster.CapabilityTable.Requirement;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ClusterLayout;
import dev.faultline.harness.cluster.DiskFaultSupport;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.nemesis.ClusterFaults;
import dev.faultline.harness.run.health.StagedStart;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioSequences;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.file.HttpMaintenance;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultKind;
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
import dev.faultline.results.text.ScreenText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Determines which faults a scenario's cluster supports, and selects its link backend and fault
 * plan.
 *
 * @param simulator runs the cluster; empty if the cluster is real
 * @param faults the custom faults that the system and plugins provide
 * @param userPlan the user's fault plan; empty if one is to be generated
 */
record FaultSetup(
    Scenario scenario,
    SystemDescription system,
    Optional<Simulator> simulator,
    List<FaultProvider> faults,
    Optional<FaultPlan> userPlan) {

  private static final Set<Capability> CLOCK_CAPABILITIES =
      EnumSet.of(Capability.CLOCK_SET, Capability.CLOCK_RATE);

  private static final Set<Capability> SLOW_LINK_CAPABILITIES =
      EnumSet.of(Capability.SLOW, Capability.BANDWIDTH);

  private static final Duration FINAL_RESTART_DOWNTIME = Duration.ofMillis(200);

  /**
   * Creates an instance for a scenario. Plugins are searched for custom faults only if one may be
   * needed, because a hunt makes thousands of runs that use only built-in faults.
   *
   * @param alwaysLoadCustomFaults whether arbitrary faults may be requested later, so that custom
   *     faults must always be loaded
   */
  static FaultSetup of(
      Scenario scenario,
      SystemDescription system,
      LoadedSystem loaded,
      boolean alwaysLoadCustomFaults) {
    List<? extends FaultKind> requested = requestedKinds(scenario, loaded.plan()).toList();
    return new FaultSetup(
        scenario,
        system,
        scenario.cluster().kind() == ClusterKind.SIMULATED
            ? Optional.of(simulator(scenario, system, loaded))
            : Optional.empty(),
        alwaysLoadCustomFaults || requestsCustomFaults(scenario, loaded)
            ? loaded.faults(system, requested)
            : List.of(),
        loaded.plan());
  }

  /** Chooses the simulator for {@code system}, whichever kind of cluster the scenario names. */
  static Simulator simulator(Scenario scenario, SystemDescription system, LoadedSystem loaded) {
    List<FaultProvider> available =
        requestsCustomFaults(scenario, loaded) ? loaded.faults(system, List.of()) : List.of();
    boolean hasBlockingFaults =
        requestedKinds(scenario, loaded.plan())
            .filter(CustomFault.class::isInstance)
            .anyMatch(kind ->
                available.stream()
                    .noneMatch(each ->
                        each instanceof HttpMaintenance && each.name().equals(kind.label())));
    return SimulatorChoice.of(
        system, scenario.cluster().options(), ScenarioImages.of(scenario), hasBlockingFaults);
  }

  private static boolean requestsCustomFaults(Scenario scenario, LoadedSystem loaded) {
    return requestedKinds(scenario, loaded.plan())
        .anyMatch(kind -> kind instanceof CustomFault || isShadowedByCustomFault(kind, loaded));
  }

  private static boolean isShadowedByCustomFault(FaultKind kind, LoadedSystem loaded) {
    return CustomFault.isValidName(kind.label())
        && loaded.faults(loaded.system(), List.of()).stream()
            .anyMatch(fault -> fault.name().equals(kind.label()));
  }

  /** Returns whether the faults or the plan name the built-in fault {@code upgrade}. */
  boolean requestsUpgrade() {
    SupportedFaults supported = supported(selectLinkBackend());
    return userPlan
        .map(plan -> plan.kinds().contains(StandardFault.UPGRADE))
        .orElseGet(() ->
            scenario.faults().kinds().stream()
                .anyMatch(spec -> supported.resolve(spec).kind() == StandardFault.UPGRADE));
  }

  Platform platform() {
    return simulator
        .map(Simulator::platform)
        .orElseGet(() -> Platform.ofReal(scenario.cluster().kind()));
  }

  private CapabilityTable capabilityTable(LinkBackend links) {
    return new CapabilityTable(
        platform(), links, system, scenario.cluster().hosts().clocksMayBeSet());
  }

  /** Returns the faults that the cluster supports with {@code links}. */
  SupportedFaults supported(LinkBackend links) {
    Set<Capability> capabilities = capabilityTable(links).capabilities();
    // Not every host's kernel can slow down links, so a randomly chosen partition must not need it.
    if (platform() == Platform.SSH && !needsSlowLinks()) {
      capabilities.removeAll(SLOW_LINK_CAPABILITIES);
    }
    return ClusterFaults.supported(roles(links), platform(), capabilities, system, faults);
  }

  private boolean needsSlowLinks() {
    return scenario.faults().plan().isPresent()
        || scenario.faults().kinds().stream().anyMatch(this::needsSlowLinks);
  }

  /** Returns whether every variant that {@code spec} allows slows links down. */
  private boolean needsSlowLinks(FaultSpec spec) {
    return spec.variant().map(List::of).orElse(spec.kind().variants()).stream()
        .map(variant -> spec.kind().requiredCapabilities(variant, scenario.cluster().nodes()))
        .allMatch(needed -> needed.stream().anyMatch(SLOW_LINK_CAPABILITIES::contains));
  }

  LinkBackend selectLinkBackend() {
    List<LinkBackend> possible = availableBackends();
    ClusterSettings cluster = scenario.cluster();
    if (cluster.links().isEmpty()) {
      return choose(possible);
    }
    LinkBackend requested = cluster.links().get();
    if (!possible.contains(requested)) {
      throw new UserError(
          "links",
          "%s with --cluster %s does not support '%s', only %s"
              .formatted(
                  system.name(),
                  cluster.kind().label(),
                  requested.label(),
                  ScreenText.joinWithAnd(possible.stream().map(LinkBackend::label).toList())));
    }
    return requested;
  }

  /** Returns the link backends that this cluster can use, in order of preference. */
  List<LinkBackend> availableBackends() {
    ClusterSettings cluster = scenario.cluster();
    StagedStart.validate(system, cluster);
    if (cluster.kind() == ClusterKind.DOCKER && system.image(cluster.options()).isEmpty()) {
      throw new UserError(
          "cluster",
          "no container image is defined for "
              + system.name()
              + "; its system file needs 'image', which --image can then replace");
    }
    if (cluster.kind() == ClusterKind.SSH && cluster.hosts().hosts().isEmpty()) {
      throw new UserError(
          "cluster",
          "--cluster ssh requires --hosts, for example --hosts n1,n2,n3, or --hosts ./nodes for a file");
    }
    if (cluster.kind() == ClusterKind.EXISTING && cluster.endpoints().isEmpty()) {
      throw new UserError(
          "cluster",
          "--cluster existing requires --endpoints, for example --endpoints 10.0.0.1:2379");
    }
    if (simulator.isEmpty()
        && SimulatorChoice.inProcess(system).filter(SimulatedSystem::isOnlySimulated).isPresent()) {
      throw new UserError(
          "cluster", system.name() + " runs only in simulation; use --cluster simulated");
    }
    return cluster.kind().backends().stream()
        .filter(links -> links != LinkBackend.PROXIES || canUseProxies())
        .toList();
  }

  private boolean canUseProxies() {
    ClusterKind kind = scenario.cluster().kind();
    Roles roles = roles(LinkBackend.PROXIES);
    return roles.named().isEmpty()
        ? ClusterLayout.canProxyPeers(system.clientRole(), kind)
        : !roles.links().isEmpty();
  }

  private Roles roles(LinkBackend links) {
    ClusterSettings cluster = scenario.cluster();
    return ClusterLayout.rolesOf(system, cluster.nodeNames(), cluster.kind(), links);
  }

  /**
   * Returns the first backend in {@code possible} that supports the most requested faults. If it
   * lacks some, validating the plan then reports those, and not a fault that only needs another
   * backend.
   */
  LinkBackend choose(List<LinkBackend> possible) {
    return Collections.max(
        possible, Comparator.comparingLong(links -> countMetRequests(supported(links))));
  }

  private long countMetRequests(SupportedFaults supported) {
    return userPlan.isPresent()
        ? userPlan.get().requiredCapabilities(scenario.cluster().nodes()).stream()
            .filter(supported.capabilities()::contains)
            .count()
        : scenario.faults().kinds().stream().filter(supported::includes).count();
  }

  FaultPlan validatedUserOrGeneratedPlan(LinkBackend links, List<String> warnings) {
    SupportedFaults supported = supported(links);
    try {
      FaultPlan plan = userPlan.orElseGet(() -> generatePlan(supported, warnings));
      plan.check(scenario.cluster().nodeNames(), supported);
      checkInstructionSites(plan);
      return plan;
    } catch (PlanException e) {
      throw new UserError(
          userPlan.isPresent() ? "plan" : "faults",
          String.join(" ", withReasons(e.messageWithRemedy(), links)));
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
      if (site.isPresent() && platform() != Platform.LINUX_SIMULATOR) {
        throw new PlanException(
            "only Linux programs have sites such as " + site.get(),
            "For a Java server, use --with thread-stalls.");
      }
    }
  }

  /**
   * Returns {@code advice} followed by any known reasons why the cluster does not support the
   * requested faults.
   */
  private List<String> withReasons(String advice, LinkBackend links) {
    CapabilityTable table = capabilityTable(links);
    List<String> sentences = new ArrayList<>(List.of(advice));
    if (links == LinkBackend.DIRECT
        && system.clientRole().network().peerRouting() == PeerRouting.DIRECT
        && requestedKinds(scenario, userPlan).anyMatch(FaultKind::affectsLinks)) {
      sentences.add(
          "The nodes of "
              + system.name()
              + " connect to each other directly, so no proxy can be put between processes. Use --cluster docker, which has a packet filter"
              + (system.image(scenario.cluster().options()).isPresent()
                  ? "."
                  : ", and add 'image' to the system file."));
    }
    List<Requirement> unmetForMembership =
        RunSetup.isRequested(StandardFault.MEMBER, scenario)
            ? table.unmet(Capability.MEMBERS)
            : List.of();
    if (unmetForMembership.contains(Requirement.SIMULATED_MEMBERSHIP)) {
      sentences.add(
          "In simulation, this system's driver must implement EventLoopMembership, or 'members' must have commands.");
    }
    if (unmetForMembership.contains(Requirement.MEMBERSHIP)
        && SimulatorChoice.inProcess(system).isEmpty()) {
      sentences.add(
          "%s does not define how to change its membership: add 'members' to its system file, or membership() to its driver."
              .formatted(system.name()));
    }
    if (RunSetup.isRequested(StandardFault.CLOCK, scenario)
        && !table.capabilities().containsAll(CLOCK_CAPABILITIES)) {
      boolean needsSetClocksFlag =
          table.unmet(Capability.CLOCK_SET).equals(List.of(Requirement.SET_CLOCKS));
      sentences.add(
          needsSetClocksFlag
              ? "Changing the clocks of SSH hosts requires --set-clocks."
              : "Some clock faults are not possible for %s: %s."
                  .formatted(system.name(), system.timekeeping().reason()));
    }
    if (!scenario.faults().failpoints().isEmpty()
        && !table.capabilities().contains(Capability.FAILPOINTS)) {
      sentences.add("Failpoints need a Linux program or a Java server with --cluster simulated.");
    }
    if (RunSetup.isRequested(StandardFault.DISK, scenario)
        && table.unmet(Capability.DISK).contains(Requirement.FUSE)) {
      DiskFaultSupport.missingPrerequisite(scenario.cluster().kind())
          .ifPresent(prerequisite -> sentences.add("Disk faults require " + prerequisite + "."));
    }
    return sentences;
  }

  private static Stream<? extends FaultKind> requestedKinds(
      Scenario scenario, Optional<FaultPlan> userPlan) {
    return userPlan.isPresent()
        ? userPlan.get().kinds().stream()
        : scenario.faults().kinds().stream().map(FaultSpec::kind);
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
    boolean simulatesPrograms = simulator.filter(Simulator::runsPrograms).isPresent();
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
        platform() == Platform.LINUX_SIMULATOR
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
        && faults.stream()
            .anyMatch(each -> each instanceof Maintenance && each.name().equals(name));
  }
}
