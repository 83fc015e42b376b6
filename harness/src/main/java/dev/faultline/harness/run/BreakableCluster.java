package dev.faultline.harness.run;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.FailingDisks;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.nemesis.ClusterFaults;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.UnmodifiedServers;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.PeerRouting;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.PartitionShape;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.PlanGenerator;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Determines which faults a scenario's cluster supports, and selects its link backend and fault
 * plan.
 *
 * @param faults the custom faults that the system and plugins provide
 * @param given the user's fault plan; empty if one is to be generated
 */
record BreakableCluster(
    Scenario scenario,
    SystemUnderTest system,
    List<FaultProvider> faults,
    Optional<FaultPlan> given) {

  private static final Set<Capability> CLOCKS =
      EnumSet.of(Capability.CLOCK_SET, Capability.CLOCK_RATE);

  /**
   * Creates an instance for a scenario. Plugins are searched for custom faults only if one may be
   * needed, because a hunt makes thousands of runs that use only built-in faults.
   *
   * @param anyFault whether arbitrary faults may be requested later, so that custom faults must
   *     always be loaded
   */
  static BreakableCluster of(
      Scenario scenario, SystemUnderTest system, LoadedSystem loaded, boolean anyFault) {
    BreakableCluster ours = new BreakableCluster(scenario, system, List.of(), loaded.plan());
    List<? extends FaultKind> asked = ours.asked().toList();
    return anyFault || asked.stream().anyMatch(CustomFault.class::isInstance)
        ? new BreakableCluster(scenario, system, loaded.faults(system, asked), loaded.plan())
        : ours;
  }

  private SupportedFaults supported(LinkBackend links) {
    return ClusterFaults.supported(
        scenario.cluster(), capabilities(scenario, links, system), system, faults);
  }

  LinkBackend links() {
    List<LinkBackend> possible = possibleLinks();
    ClusterSettings cluster = scenario.cluster();
    if (cluster.links().isEmpty()) {
      return choose(possible);
    }
    LinkBackend asked = cluster.links().get();
    if (!possible.contains(asked)) {
      throw new UserError(
          "links",
          "%s with --cluster %s does not support '%s', only %s"
              .formatted(
                  system.name(),
                  cluster.kind().word(),
                  asked.word(),
                  ScreenText.listed(possible.stream().map(LinkBackend::word).toList())));
    }
    return asked;
  }

  /** Returns the link backends that this cluster can use, in order of preference. */
  List<LinkBackend> possibleLinks() {
    ClusterSettings cluster = scenario.cluster();
    if (cluster.kind() == ClusterKind.DOCKER && system.image(cluster.options()).isEmpty()) {
      throw new UserError(
          "cluster",
          "no container image is defined for " + system.name() + "; specify one with --image");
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
    if (cluster.kind() == ClusterKind.SIMULATED) {
      Optional<String> refusal = RunSetup.whyNotSimulated(system, cluster.options());
      if (refusal.isPresent()) {
        throw new UserError("cluster", refusal.get());
      }
    }
    if (cluster.kind() != ClusterKind.SIMULATED
        && system instanceof SimulatedSystem simulated
        && simulated.isOnlySimulated()) {
      throw new UserError(
          "cluster", system.name() + " runs only in simulation; use --cluster simulated");
    }
    return cluster.kind().backends().stream()
        .filter(links ->
            links != LinkBackend.PROXIES
                || switch (system.peerRouting()) {
                  case ADDRESSES, SOCKS -> true;
                  case JAVA, NAMES -> cluster.kind() == ClusterKind.PROCESS;
                  case DIRECT -> false;
                })
        .toList();
  }

  /**
   * Returns the first backend in {@code possible} that supports all requested faults, or the first
   * backend if none does.
   */
  LinkBackend choose(List<LinkBackend> possible) {
    ClusterSettings cluster = scenario.cluster();
    Predicate<SupportedFaults> isEnough =
        given
            .<Predicate<SupportedFaults>>map(plan ->
                supported -> supported.capabilities().containsAll(plan.needs(cluster.nodes())))
            .orElse(supported -> scenario.faults().kinds().stream().allMatch(supported::includes));
    return possible.stream()
        .filter(links -> isEnough.test(supported(links)))
        .findFirst()
        .orElse(possible.getFirst()); // Validating the plan reports what is unsupported.
  }

  FaultPlan plan(LinkBackend links, List<String> remarks) {
    SupportedFaults supported = supported(links);
    try {
      FaultPlan plan = given.orElseGet(() -> draw(supported, remarks));
      plan.check(scenario.cluster().nodeNames(), supported);
      return plan;
    } catch (PlanException e) {
      throw new UserError(
          given.isPresent() ? "plan" : "faults",
          String.join(" ", explained(e.advice(), links, supported.capabilities())));
    }
  }

  /**
   * Returns {@code advice} followed by any known reasons why the cluster does not support the
   * requested faults.
   */
  private List<String> explained(String advice, LinkBackend links, Set<Capability> capabilities) {
    List<String> sentences = new ArrayList<>(List.of(advice));
    if (links == LinkBackend.DIRECT
        && system.peerRouting() == PeerRouting.DIRECT
        && asked().anyMatch(kind -> kind.isOfLinks() || kind == StandardFault.PARTITION)) {
      sentences.add(
          "The nodes of "
              + system.name()
              + " connect to each other directly, so no proxy can be put between processes. Use --cluster docker, which has a packet filter"
              + (system.image(scenario.cluster().options()).isPresent()
                  ? "."
                  : ", and specify an image with --image."));
    }
    if (RunSetup.isAskedFor(StandardFault.MEMBER, scenario)
        && !system.changesMembers()
        && !(system instanceof SimulatedSystem)) {
      sentences.add(
          "%s does not define how to change its membership: add 'members' to its system file, or membership() to its driver."
              .formatted(system.name()));
    }
    if (RunSetup.isAskedFor(StandardFault.CLOCK, scenario) && !capabilities.containsAll(CLOCKS)) {
      boolean wantsConsent =
          scenario.cluster().kind() == ClusterKind.SSH
              && system.timekeeping().asksTheMachine()
              && !scenario.cluster().hosts().clocksMayBeSet();
      sentences.add(
          wantsConsent
              ? "Changing the clocks of SSH hosts requires --set-clocks."
              : "Some clock faults are not possible for %s: %s."
                  .formatted(system.name(), system.timekeeping().reason()));
    }
    if (RunSetup.isAskedFor(StandardFault.DISK, scenario)
        && !capabilities.contains(Capability.DISK)) {
      FailingDisks.missing(scenario.cluster().kind())
          .ifPresent(what -> sentences.add("Disk faults require " + what + "."));
    }
    return sentences;
  }

  private Stream<? extends FaultKind> asked() {
    return given.isPresent()
        ? given.get().kinds().stream()
        : scenario.faults().kinds().stream().map(FaultSpec::kind);
  }

  private FaultPlan draw(SupportedFaults supported, List<String> remarks) {
    FaultSettings faults = scenario.faults();
    PlanGenerator.Drawn drawn =
        PlanGenerator.draw(
            scenario.seed().fork("faults").random(),
            new PlanGenerator.Settings(
                scenario.cluster().nodeNames(),
                supported,
                faults.kinds().stream().distinct().toList(),
                faults.every(),
                faults.lasting(),
                scenario.load().duration(),
                UnmodifiedServers.areIn(scenario.cluster().kind(), system)));
    if (!drawn.leftOut().isEmpty()) {
      remarks.add("these faults do not fit into --duration and are skipped: " + drawn.leftOut());
    }
    return drawn.plan();
  }

  /**
   * Returns the fault injection capabilities of the cluster in {@code scenario}, which must already
   * have been validated.
   */
  static Set<Capability> capabilities(
      Scenario scenario, LinkBackend links, SystemUnderTest system) {
    ClusterSettings cluster = scenario.cluster();
    if (UnmodifiedServers.areIn(cluster.kind(), system)) {
      try {
        return UnmodifiedServers.find().orElseThrow().capabilities(system, cluster.options());
      } catch (EnvironmentException e) {
        throw new IllegalStateException(e);
      }
    }
    Set<Capability> all = cluster.kind().capabilities(links, system);
    return cluster.kind() == ClusterKind.SSH ? ofHosts(scenario, all, system) : all;
  }

  /**
   * Restricts or extends the capabilities of a cluster of SSH hosts. Not every kernel can slow down
   * links, so that capability is offered only on request, and a randomly chosen partition never
   * depends on it. Setting the hosts' clocks requires the user's consent.
   */
  private static Set<Capability> ofHosts(
      Scenario scenario, Set<Capability> all, SystemUnderTest system) {
    Set<Capability> offered = EnumSet.copyOf(all);
    boolean wantsSlowLinks =
        scenario.faults().plan().isPresent()
            || scenario.faults().kinds().stream()
                .anyMatch(spec ->
                    spec.kind() == StandardFault.SLOW
                        || spec.kind() == StandardFault.BANDWIDTH
                        || spec.variant().equals(Optional.of(PartitionShape.LAGGING_LEADER)));
    if (!wantsSlowLinks) {
      offered.removeAll(List.of(Capability.SLOW, Capability.BANDWIDTH));
    }
    if (scenario.cluster().hosts().clocksMayBeSet() && system.timekeeping().asksTheMachine()) {
      offered.add(Capability.CLOCK_SET);
    }
    return offered;
  }
}
