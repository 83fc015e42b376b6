package dev.faultline.harness.run.setup;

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
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.file.HttpMaintenance;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Determines which faults a scenario's cluster supports, and selects its link backend.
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

  /**
   * Returns {@code advice} followed by any known reasons why the cluster does not support the
   * requested faults.
   */
  List<String> withReasons(String advice, LinkBackend links) {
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
}
