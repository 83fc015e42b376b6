package dev.faultline.harness.run;

import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandKind;
import dev.faultline.harness.docker.ServiceImages;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.file.FaultCommands;
import dev.faultline.harness.system.machine.RunCertificates;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.commands.CommandsWorkload;
import dev.faultline.workloads.rules.RulesWorkload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A validated run with all of its settings resolved, before anything has started. Invalid scenarios
 * are rejected here.
 *
 * <p>It owns the class loader of the user's plugins. Close it when the run has finished and its
 * system is no longer used.
 *
 * @param remarks notes for the user about the choices made, one line each
 */
public record RunSetup(RunRequest request, List<String> remarks, LoadedSystem system)
    implements AutoCloseable {

  /**
   * Prepares a run of {@code scenario}. The images of a compose file are inspected, and pulled if
   * necessary, only after the scenario has been validated.
   *
   * @throws UserError if the scenario refers to something that does not exist or requests something
   *     unsupported
   */
  public static RunSetup of(Scenario scenario, Path runs, List<String> again) {
    return of(scenario, runs, again, true, true);
  }

  /**
   * Validates {@code scenario}, or prepares a simulated run that is not stored. Never contacts
   * Docker.
   */
  public static RunSetup of(Scenario scenario) {
    return of(scenario, Path.of(""), List.of(), true, false);
  }

  /**
   * Prepares a cluster for the user's own clients. Unlike preparing a run, this does not require
   * the system's clients to support the workload.
   */
  public static RunSetup ofCluster(Scenario scenario, Path runs, List<String> again) {
    return of(scenario, runs, again, false, true);
  }

  private static RunSetup of(
      Scenario named,
      Path runs,
      List<String> again,
      boolean hasClientsOfOurs,
      boolean inspectsImages) {
    LoadedSystem loaded = LoadedSystem.of(named);
    try {
      loaded.check(named);
      RunSetup validated = decide(named, loaded, runs, again, hasClientsOfOurs);
      return inspectsImages && named.provisional().isPresent()
          ? decide(
              named.withInspectedImages(new ServiceImages()), loaded, runs, again, hasClientsOfOurs)
          : validated;
    } catch (RuntimeException e) {
      loaded.close();
      throw e instanceof UserError mistake ? named.placed(mistake) : e;
    }
  }

  private static RunSetup decide(
      Scenario named,
      LoadedSystem loaded,
      Path runs,
      List<String> again,
      boolean hasClientsOfOurs) {
    Optional<RunCertificates> certificates = certificates(named, loaded.system());
    SystemUnderTest system = loaded.speaking(certificates);
    WorkloadCatalog.Chosen chosen = loaded.workloads().choose(named);
    Scenario scenario = chosen.scenario();
    BreakableCluster cluster = BreakableCluster.of(scenario, system, loaded, !hasClientsOfOurs);
    LinkBackend links = cluster.links();
    UnusedBuildError.throwIfUnused(cluster.platform(), scenario.cluster().options());
    List<String> remarks = new ArrayList<>();
    UpgradeSetup upgrades = new UpgradeSetup(cluster);
    Optional<Upgrade> upgrade =
        upgrades.resolve(version -> loaded.inVersion(scenario, version).speaking(certificates));
    // A plan file names nodes, so it cannot be checked against provisional ones.
    FaultPlan plan =
        loaded
            .plan()
            .filter(unused -> named.provisional().isPresent())
            .orElseGet(() -> cluster.plan(links, remarks));
    if (upgrade.isPresent()) {
      plan = upgrades.plan(plan, upgrade.get(), cluster.supported(links));
    }
    Workload workload = workload(chosen.workload(), system);
    checkSkippedOperations(workload, scenario.load().skipped());
    refuseUnsteadyClocks(workload, plan.needs(scenario.cluster().nodes()));
    scenario.load().commands().ifPresent(folder -> checkCommands(folder, cluster));
    ChaosSource.check(scenario);
    checkFaultCommands(cluster, plan, runs);
    RunRequest request =
        new RunRequest(
            scenario,
            system,
            cluster.simulator(),
            cluster.faults(),
            links,
            workload,
            plan,
            upgrade,
            runs,
            again,
            certificates,
            false,
            NodeWatch.NONE);
    if (hasClientsOfOurs) {
      LoadedSystem.refuseWhatIsMissing(request);
    }
    return new RunSetup(request, remarks, loaded);
  }

  /** Rejects a planned fault if values cannot be safely substituted into its commands. */
  private static void checkFaultCommands(BreakableCluster cluster, FaultPlan plan, Path runs) {
    ClusterKind kind = cluster.scenario().cluster().kind();
    // Only local processes store their data in the results directory, and validation has none.
    boolean isBelowRuns = kind == ClusterKind.PROCESS && !runs.toString().isEmpty();
    String data = isBelowRuns ? runs.toAbsolutePath().normalize() + "/RUN/data/n1" : "/data";
    cluster.faults().stream()
        .filter(fault -> plan.kinds().contains(new CustomFault(fault.name())))
        .forEach(fault -> FaultCommands.validate(fault, data));
    if (plan.kinds().contains(StandardFault.MEMBER)) {
      FaultCommands.validateMembers(cluster.system(), data, kind == ClusterKind.DOCKER);
    }
  }

  /**
   * Returns the rules workload defined by the system file if that was chosen, and otherwise {@code
   * chosen}.
   */
  private static Workload workload(Workload chosen, SystemUnderTest system) {
    if (!(chosen instanceof RulesWorkload)) {
      return chosen;
    }
    return system
        .rules()
        .orElseThrow(() ->
            new UserError(
                "workload",
                system.name()
                    + " has no system file that defines 'rules'; choose another workload"));
  }

  private static Optional<RunCertificates> certificates(Scenario scenario, SystemUnderTest system) {
    if (!scenario.cluster().tls()) {
      return Optional.empty();
    }
    if (scenario.cluster().kind() != ClusterKind.SIMULATED) {
      return Optional.of(RunCertificates.create(Instant.now(), scenario.load().duration()));
    }
    if (SimulatorChoice.inProcess(system).isPresent()) {
      throw new UserError(
          "tls",
          system.name()
              + " is simulated in process, without sockets or TLS; use --cluster process or docker");
    }
    return Optional.of(RunCertificates.forSimulation());
  }

  /** Loads the system named {@code system} and applies {@code question} to it. */
  static <T> T ask(String system, Function<SystemUnderTest, T> question) {
    return ask(
        Scenario.resolve(GivenOptions.ofOptions(Map.of(ClusterSettings.SYSTEM, system))), question);
  }

  public static <T> T ask(Scenario scenario, Function<SystemUnderTest, T> question) {
    try (LoadedSystem loaded = LoadedSystem.of(scenario)) {
      return question.apply(loaded.system());
    }
  }

  public static <T> T askWorkload(Scenario scenario, Function<Workload, T> question) {
    try (LoadedSystem loaded = LoadedSystem.of(scenario)) {
      return question.apply(loaded.workloads().choose(scenario).workload());
    }
  }

  @Override
  public void close() {
    system.close();
  }

  /** Returns the faults that the cluster of {@code scenario} supports. */
  public static SupportedFaults supportedFaults(Scenario scenario) {
    try (LoadedSystem loaded = LoadedSystem.of(scenario)) {
      BreakableCluster cluster = BreakableCluster.of(scenario, loaded.system(), loaded, false);
      return cluster.supported(cluster.links());
    }
  }

  /**
   * Returns a link backend that all {@code scenarios} support, preferring one that supports the
   * faults of the first scenario. Returns empty if they have none in common.
   *
   * @throws UserError if a system cannot run in the requested kind of cluster
   */
  public static Optional<LinkBackend> commonLinks(List<Scenario> scenarios) {
    Scenario first = scenarios.getFirst();
    try (LoadedSystem system = LoadedSystem.of(first)) {
      BreakableCluster cluster = BreakableCluster.of(first, system.system(), system, false);
      List<LinkBackend> common = new ArrayList<>(cluster.possibleLinks());
      for (Scenario scenario : scenarios.subList(1, scenarios.size())) {
        try (LoadedSystem other = LoadedSystem.of(scenario)) {
          common.retainAll(
              BreakableCluster.of(scenario, other.system(), other, false).possibleLinks());
        }
      }
      // Compose services keep their preference: proxies see only the ports that they declare.
      if (scenarios.stream().noneMatch(each -> each.system() instanceof SystemChoice.Composed)) {
        common.sort(null);
      }
      return common.isEmpty() ? Optional.empty() : Optional.of(cluster.choose(common));
    }
  }

  /**
   * Applies {@code question} to the simulator for the system of {@code scenario}, whichever kind of
   * cluster the scenario names.
   *
   * @throws UserError if the system cannot be simulated
   */
  public static <T> T askSimulator(Scenario scenario, Function<Simulator, T> question) {
    try (LoadedSystem loaded = LoadedSystem.of(scenario)) {
      return question.apply(BreakableCluster.simulator(scenario, loaded.system(), loaded));
    }
  }

  /** Returns whether the system of {@code scenario} can be simulated, and passes {@code test}. */
  public static boolean hasSimulator(Scenario scenario, Predicate<Simulator> test) {
    try {
      return askSimulator(scenario, test::test);
    } catch (UserError unused) {
      return false;
    }
  }

  /**
   * Returns whether the system of {@code scenario} is written for simulation. Unlike {@link
   * #askSimulator}, this does not check whether this machine can run the system's program.
   */
  public static boolean isSimulatedInProcess(Scenario scenario) {
    return ask(scenario, system -> SimulatorChoice.inProcess(system).isPresent());
  }

  private static void checkCommands(Path folder, BreakableCluster cluster) {
    Scenario scenario = cluster.scenario();
    if (!scenario.workload().equals(CommandsWorkload.NAME)) {
      throw new UserError(
          "workload",
          "test commands replace the workload; remove either --workload "
              + scenario.workload()
              + " or --commands");
    }
    cluster.simulator().ifPresent(simulator -> checkSimulatedCommands(simulator, cluster.system()));
    if (!Files.isDirectory(folder)) {
      throw new UserError("commands", folder + " is not a directory");
    }
    if (CommandFiles.in(folder).stream()
        .noneMatch(one -> one.kind().isDriver() || one.kind() == CommandKind.ANYTIME)) {
      throw new UserError(
          "commands",
          folder
              + " contains no executable named parallel_driver_NAME, serial_driver_NAME, singleton_driver_NAME or anytime_NAME");
    }
  }

  private static void checkSimulatedCommands(Simulator simulator, SystemUnderTest system) {
    if (!simulator.runsPrograms()) {
      throw new UserError(
          "commands",
          "the simulated nodes of "
              + system.name()
              + " have no sockets that test commands could connect to; use --cluster process"
              + (system instanceof RaftSystem ? ", or --system raft-server" : ""));
    }
    var unused = SimulatorChoice.linuxPrograms();
  }

  /**
   * Rejects clock rate faults for a workload that relies on leases, because a correct system would
   * fail.
   */
  private static void refuseUnsteadyClocks(Workload workload, Set<Capability> needed) {
    if (workload.trustsClocks() && needed.contains(Capability.CLOCK_RATE)) {
      throw new UserError(
          "faults",
          "the workload '"
              + workload.name()
              + "' relies on leases, which assume accurate clock rates, so clock:rate would make a correct system fail. Use clock:offset or clock:jump instead");
    }
  }

  private static void checkSkippedOperations(Workload workload, List<String> skipped) {
    for (String name : skipped) {
      if (!workload.functions().contains(name)) {
        throw new UserError(
            "skip-operations",
            "the workload '%s' has no operation '%s'%s"
                .formatted(workload.name(), name, NearestName.choice(name, workload.functions())));
      }
    }
  }

  static boolean isAskedFor(FaultKind kind, Scenario scenario) {
    return scenario.faults().kinds().stream().anyMatch(spec -> spec.kind().equals(kind));
  }
}
