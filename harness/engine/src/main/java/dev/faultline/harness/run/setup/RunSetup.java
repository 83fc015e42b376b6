package dev.faultline.harness.run.setup;

import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandKind;
import dev.faultline.harness.compose.UnpackedServiceImages;
import dev.faultline.harness.docker.ServiceImages;
import dev.faultline.harness.run.events.ChaosSource;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.file.FaultCommandValidator;
import dev.faultline.harness.system.machine.RunCertificates;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.ProgramCounterpart;
import dev.faultline.harness.system.model.RoleQueries;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultSequence;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.commands.CommandsWorkload;
import dev.faultline.workloads.rules.RulesWorkload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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
 * @param warnings notes for the user about the choices made, one line each
 */
public record RunSetup(RunRequest request, List<String> warnings, LoadedSystem system)
    implements AutoCloseable {

  /**
   * Prepares a run of {@code scenario}. Images are inspected, pulled and unpacked only after the
   * scenario has been validated.
   *
   * @throws UserError if the scenario refers to something that does not exist or requests something
   *     unsupported
   */
  public static RunSetup of(Scenario scenario, Path runsDirectory, List<String> reproduceCommands) {
    return of(scenario, runsDirectory, reproduceCommands, true, true);
  }

  /**
   * Validates {@code scenario}, or prepares a simulated run that is not stored. Contacts Docker
   * only to choose the nodes of a simulated Compose file.
   */
  public static RunSetup of(Scenario scenario) {
    return of(scenario, Path.of(""), List.of(), true, false);
  }

  /**
   * Prepares a cluster for the user's own clients. Unlike preparing a run, this does not require
   * the system's clients to support the workload.
   */
  public static RunSetup ofCluster(
      Scenario scenario, Path runsDirectory, List<String> reproduceCommands) {
    return of(scenario, runsDirectory, reproduceCommands, false, true);
  }

  private static RunSetup of(
      Scenario requested,
      Path runsDirectory,
      List<String> reproduceCommands,
      boolean runsWorkload,
      boolean inspectsImages) {
    requested.requireSecrets();
    LoadedSystem loaded = LoadedSystem.of(requested);
    try {
      loaded.check(requested);
      RunSetup validated =
          resolve(requested, loaded, runsDirectory, reproduceCommands, runsWorkload);
      // A simulated run must have the same nodes whether or not it is stored.
      boolean needsFinalNodes =
          requested.provisionalOptions().isPresent()
              && requested.cluster().kind() == ClusterKind.SIMULATED;
      if (!inspectsImages && !needsFinalNodes) {
        return validated;
      }
      RunSetup setup =
          requested.provisionalOptions().isPresent()
              ? resolve(
                  withFinalNodes(requested), loaded, runsDirectory, reproduceCommands, runsWorkload)
              : validated;
      setup.request().resolveImages();
      return setup;
    } catch (RuntimeException e) {
      loaded.close();
      throw e instanceof UserError error ? requested.withFilePosition(error) : e;
    }
  }

  /** Inspects the images of a Compose file; see {@link Scenario#withInspectedImages}. */
  public static Scenario withFinalNodes(Scenario scenario) {
    return scenario.withInspectedImages(
        scenario.cluster().kind() == ClusterKind.SIMULATED
            ? new UnpackedServiceImages(ScenarioImages.of(scenario))
            : new ServiceImages());
  }

  /** Leaves out the faults that the user has not named, and that the cluster does not support. */
  public static Scenario withPossibleFaults(Scenario scenario) {
    LoadedSystem loaded = LoadedSystem.shared(scenario);
    return withPossibleFaults(scenario, loaded.system(), loaded);
  }

  private static Scenario withPossibleFaults(
      Scenario scenario, SystemDescription system, LoadedSystem loaded) {
    return scenario.withDefaultFaultsThatAre(fault -> {
      FaultSetup cluster = FaultSetup.of(scenario, system, loaded, false);
      return cluster.supported(cluster.selectLinkBackend()).includes(fault);
    });
  }

  private static RunSetup resolve(
      Scenario requested,
      LoadedSystem loaded,
      Path runsDirectory,
      List<String> reproduceCommands,
      boolean runsWorkload) {
    Optional<RunCertificates> certificates = generateCertificatesIfTls(requested, loaded.system());
    SystemDescription system = loaded.withTls(certificates);
    WorkloadCatalog.ResolvedWorkload chosen =
        loaded.workloads().choose(withPossibleFaults(requested, system, loaded));
    Scenario scenario = chosen.scenario();
    if (runsWorkload && chosen.workload() instanceof RulesWorkload) {
      requireQueriedNodes(system, scenario.cluster().nodeNames());
    }
    FaultSetup cluster = FaultSetup.of(scenario, system, loaded, !runsWorkload);
    LinkBackend links = cluster.selectLinkBackend();
    UnusedBuildError.throwIfUnused(cluster.platform(), system, scenario.cluster().options());
    List<String> warnings = new ArrayList<>();
    UpgradeSetup upgrades = new UpgradeSetup(cluster);
    Optional<Upgrade> upgrade =
        upgrades.resolve(version -> loaded.inVersion(scenario, version).withTls(certificates));
    // A plan file names nodes, so it cannot be checked against provisional ones.
    FaultPlan plan =
        loaded
            .plan()
            .filter(_ -> requested.provisionalOptions().isPresent())
            .orElseGet(() -> new FaultPlanner(cluster).plan(links, warnings));
    if (upgrade.isPresent()) {
      plan = upgrades.plan(plan, upgrade.get(), cluster.supported(links));
    }
    Workload workload = workload(chosen.workload(), system, scenario.load().firstUnique());

    requireSkippedOperationsExist(workload, scenario.load().skippedOperations());
    rejectClockRateFaults(workload, plan.requiredCapabilities(scenario.cluster().nodes()));
    scenario.load().commands().ifPresent(folder -> validateTestCommands(folder, cluster));
    ChaosSource.check(scenario);
    checkFaultCommands(cluster, plan, runsDirectory);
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
            runsDirectory,
            reproduceCommands,
            certificates,
            false,
            NodeWatch.NONE);
    if (runsWorkload) {
      LoadedSystem.requireSupportedOperations(request);
    }
    return new RunSetup(request, warnings, loaded);
  }

  /** Rejects a planned fault if values cannot be safely substituted into its commands. */
  private static void checkFaultCommands(
      FaultSetup faultSetup, FaultPlan plan, Path runsDirectory) {
    ClusterKind kind = faultSetup.scenario().cluster().kind();
    // Only local processes store their data in the results directory, and validation has none.
    boolean isBelowRuns = kind == ClusterKind.PROCESS && !runsDirectory.toString().isEmpty();
    String data =
        isBelowRuns ? runsDirectory.toAbsolutePath().normalize() + "/RUN/data/n1" : "/data";
    faultSetup.faults().stream()
        .filter(fault -> plan.kinds().contains(new CustomFault(fault.name())))
        .forEach(fault -> FaultCommandValidator.validate(fault, data));
    if (plan.kinds().contains(StandardFault.MEMBER)) {
      faultSetup
          .system()
          .abilityOfAnyRole(MembershipChanges.class)
          .ifPresent(changes -> changes.validate(data, kind == ClusterKind.DOCKER));
    }
  }

  /**
   * Returns the rules workload defined by the system file if that was chosen, and otherwise {@code
   * chosen}.
   */
  private static Workload workload(Workload chosen, SystemDescription system, int firstUnique) {
    if (!(chosen instanceof RulesWorkload)) {
      return chosen;
    }
    return system
        .rules()
        .map(
            each -> each instanceof RulesWorkload rules ? rules.withFirstUnique(firstUnique) : each)
        .orElseThrow(() ->
            new UserError(
                "workload",
                system.name()
                    + " has no system file that defines 'rules'; choose another workload"));
  }

  /** Rejects rules that query a service which is not a node, since clients reach only nodes. */
  private static void requireQueriedNodes(SystemDescription system, List<String> nodes) {
    List<String> missing =
        system.ability(RoleQueries.class).stream()
            .flatMap(queries -> queries.targets().values().stream())
            .flatMap(target -> target.nodes().stream())
            .filter(node -> !nodes.contains(node))
            .toList();
    if (!missing.isEmpty()) {
      throw new UserError(
          "services",
          "a rule queries '%s', which is not a node; add it to --services, and choose the targets of faults as in --faults kill:%s"
              .formatted(missing.getFirst(), system.layout().of(nodes.getFirst()).name()));
    }
  }

  private static Optional<RunCertificates> generateCertificatesIfTls(
      Scenario scenario, SystemDescription system) {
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

  /** Applies {@code query} to the system of {@code scenario}, which is loaded on first use. */
  public static <T> T querySystem(Scenario scenario, Function<SystemDescription, T> query) {
    LoadedSystem loaded = LoadedSystem.shared(scenario);
    return query.apply(loaded.system());
  }

  public static <T> T queryWorkload(Scenario scenario, Function<Workload, T> query) {
    LoadedSystem loaded = LoadedSystem.shared(scenario);
    return query.apply(loaded.workloads().choose(scenario).workload());
  }

  @Override
  public void close() {
    system.close();
  }

  /**
   * Returns whether the built-in workload of {@code scenario} suits its clients, load and faults.
   */
  public static boolean supportsWorkload(Scenario scenario) {
    LoadedSystem loaded = LoadedSystem.shared(scenario);
    return scenario.load().commands().isEmpty()
        && loaded
            .workloads()
            .createIfOptionsFit(scenario)
            .filter(
                workload -> workload.functions().containsAll(scenario.load().skippedOperations()))
            .filter(workload -> loaded.supportsOperations(workload, scenario))
            .filter(workload -> !workload.trustsClocks() || !changesClockRates(scenario, loaded))
            .isPresent();
  }

  private static boolean changesClockRates(Scenario scenario, LoadedSystem loaded) {
    if (loaded.plan().isEmpty() && !isRequested(StandardFault.CLOCK, scenario)) {
      return false;
    }
    FaultSetup cluster = FaultSetup.of(scenario, loaded.system(), loaded, false);
    return new FaultPlanner(cluster)
        .plan(cluster.selectLinkBackend(), new ArrayList<>())
        .requiredCapabilities(scenario.cluster().nodes())
        .contains(Capability.CLOCK_RATE);
  }

  /** Returns the faults that the cluster of {@code scenario} supports. */
  public static SupportedFaults supportedFaults(Scenario scenario) {
    LoadedSystem loaded = LoadedSystem.shared(scenario);
    FaultSetup cluster = FaultSetup.of(scenario, loaded.system(), loaded, false);
    return cluster.supported(cluster.selectLinkBackend());
  }

  /**
   * Returns a link backend that all {@code scenarios} support, preferring one that supports the
   * faults of the first scenario. Returns empty if they have none in common.
   *
   * @throws UserError if a system cannot run in the requested kind of cluster
   */
  public static Optional<LinkBackend> commonLinkBackend(List<Scenario> scenarios) {
    Scenario first = scenarios.getFirst();
    LoadedSystem system = LoadedSystem.shared(first);
    FaultSetup cluster = FaultSetup.of(first, system.system(), system, false);
    List<LinkBackend> common = new ArrayList<>(cluster.availableBackends());
    for (Scenario scenario : scenarios.subList(1, scenarios.size())) {
      LoadedSystem other = LoadedSystem.shared(scenario);
      common.retainAll(FaultSetup.of(scenario, other.system(), other, false).availableBackends());
    }
    // Compose services keep their preference: proxies see only the ports that they declare.
    if (scenarios.stream().noneMatch(each -> each.system() instanceof SystemChoice.Composed)) {
      common.sort(null);
    }
    return common.isEmpty() ? Optional.empty() : Optional.of(cluster.choose(common));
  }

  /**
   * Applies {@code query} to the simulator for the system of {@code scenario}, whichever kind of
   * cluster the scenario names.
   *
   * @throws UserError if the system cannot be simulated
   */
  public static <T> T querySimulator(Scenario scenario, Function<Simulator, T> query) {
    LoadedSystem loaded = LoadedSystem.shared(scenario);
    return query.apply(FaultSetup.simulator(scenario, loaded.system(), loaded));
  }

  /** Returns whether the system of {@code scenario} can be simulated, and passes {@code test}. */
  public static boolean hasSimulator(Scenario scenario, Predicate<Simulator> test) {
    try {
      return querySimulator(scenario, test::test);
    } catch (UserError _) {
      return false;
    }
  }

  /**
   * Returns whether the system of {@code scenario} is written for simulation. Unlike {@link
   * #querySimulator}, this does not check whether this machine can run the system's program.
   */
  public static boolean isSimulatedInProcess(Scenario scenario) {
    return querySystem(scenario, system -> SimulatorChoice.inProcess(system).isPresent());
  }

  private static void validateTestCommands(Path commandsDirectory, FaultSetup faultSetup) {
    Scenario scenario = faultSetup.scenario();
    if (!scenario.workload().equals(CommandsWorkload.NAME)) {
      throw new UserError(
          "workload",
          "test commands replace the workload; remove either --workload "
              + scenario.workload()
              + " or --commands");
    }
    faultSetup
        .simulator()
        .ifPresent(simulator -> requireSimulatorCanRunCommands(simulator, faultSetup.system()));
    if (!Files.isDirectory(commandsDirectory)) {
      throw new UserError("commands", commandsDirectory + " is not a directory");
    }
    if (CommandFiles.listIn(commandsDirectory).stream()
        .noneMatch(command -> command.kind().isDriver() || command.kind() == CommandKind.ANYTIME)) {
      throw new UserError(
          "commands",
          commandsDirectory
              + " contains no executable named parallel_driver_NAME, serial_driver_NAME, singleton_driver_NAME or anytime_NAME");
    }
  }

  private static void requireSimulatorCanRunCommands(
      Simulator simulator, SystemDescription system) {
    if (!simulator.runsPrograms()) {
      throw new UserError(
          "commands",
          "the simulated nodes of "
              + system.name()
              + " have no sockets that test commands could connect to; use --cluster process"
              + ProgramCounterpart.suggestionFor(system));
    }
    var _ = SimulatorChoice.linuxPrograms();
  }

  /**
   * Rejects clock rate faults for a workload that relies on leases, because a correct system would
   * fail.
   */
  private static void rejectClockRateFaults(Workload workload, Set<Capability> needed) {
    if (workload.trustsClocks() && needed.contains(Capability.CLOCK_RATE)) {
      throw new UserError(
          "faults",
          "the workload '"
              + workload.name()
              + "' relies on leases, which assume accurate clock rates, so clock:rate would make a correct system fail. Use clock:offset or clock:jump instead");
    }
  }

  private static void requireSkippedOperationsExist(Workload workload, List<String> skipped) {
    for (String name : skipped) {
      if (!workload.functions().contains(name)) {
        throw new UserError(
            "skip-operations",
            "the workload '%s' has no operation '%s'%s"
                .formatted(
                    workload.name(),
                    name,
                    NearestName.hintWithChoices(name, workload.functions())));
      }
    }
  }

  /** Returns whether the faults or the sequences of {@code scenario} ask for {@code kind}. */
  public static boolean isRequested(FaultKind kind, Scenario scenario) {
    return scenario.faults().kinds().stream().anyMatch(spec -> spec.kind().equals(kind))
        || (kind == StandardFault.MEMBER
            && scenario.faults().sequences().contains(FaultSequence.MEMBERSHIP));
  }
}
