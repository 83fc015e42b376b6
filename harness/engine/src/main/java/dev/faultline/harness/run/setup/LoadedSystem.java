package dev.faultline.harness.run.setup;

import com.google.common.collect.Maps;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.Plugins;
import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.existing.ExistingCluster;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.PlanSource;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SystemCache;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.scenario.WorkloadCatalog;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.Maintenance;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.client.ClientProgram;
import dev.faultline.harness.system.file.BuiltInSystems;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.harness.system.machine.RunCertificates;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.rules.NamedOperation;
import dev.faultline.workloads.rules.RulesWorkload;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLClassLoader;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.commons.io.function.Uncheck;

/**
 * The system that a scenario names and the available workloads, together with the class loader of
 * the user's plugins.
 *
 * @param plan the user's fault plan, if any; kept here because a pipe can be read only once
 */
record LoadedSystem(
    SystemDescription system,
    WorkloadCatalog workloads,
    Optional<FaultPlan> plan,
    URLClassLoader plugins)
    implements AutoCloseable {

  /** The system file argument that enables membership changes. */
  private static final String MEMBERSHIP_ARGUMENT = "members=true";

  /**
   * Loads the system of {@code scenario} for one run, which must close it. Each run gets its own
   * instances of drivers and plugins, so that their state cannot affect another run.
   *
   * @throws UserError if the system does not exist or does not accept the scenario's options
   */
  static LoadedSystem of(Scenario scenario) {
    Optional<FaultPlan> plan = readUserPlan(scenario);
    return of(load(scenario, plan), plan);
  }

  private static LoadedSystem of(SystemCache.Instance loaded, Optional<FaultPlan> plan) {
    return new LoadedSystem(loaded.system(), loaded.workloads(), plan, loaded.plugins());
  }

  /** Returns the system that all queries about {@code scenario} share. It must not be closed. */
  static LoadedSystem shared(Scenario scenario) {
    ClusterSettings cluster = scenario.cluster();
    Optional<FaultPlan> plan = readUserPlan(scenario);
    SystemCache.Settings settings =
        new SystemCache.Settings(
            cluster.plugins(), argumentsWithMembershipFlag(scenario, plan), cluster.nodeNames());
    return of(scenario.systemCache().instance(settings, () -> load(scenario, plan)), plan);
  }

  private static Optional<FaultPlan> readUserPlan(Scenario scenario) {
    try {
      return scenario.faults().plan().map(PlanSource::plan);
    } catch (UserError e) {
      throw scenario.withFilePosition(e);
    }
  }

  private static SystemCache.Instance load(Scenario scenario, Optional<FaultPlan> plan) {
    List<Path> jars = scenario.cluster().plugins();
    URLClassLoader plugins = Plugins.loader(jars);
    try {
      return new SystemCache.Instance(
          system(scenario, plan, Optional.empty(), plugins),
          jars.isEmpty() ? WorkloadCatalog.ofClassPath() : WorkloadCatalog.load(plugins),
          plugins);
    } catch (RuntimeException e) {
      close(plugins);
      throw e instanceof UserError error ? scenario.withFilePosition(error) : e;
    }
  }

  /** Returns this system in another {@code version}, which its file must allow. */
  LoadedSystem inVersion(Scenario scenario, String version) {
    return new LoadedSystem(
        system(scenario, plan, Optional.of(version), plugins), workloads, plan, plugins);
  }

  private static List<String> argumentsWithMembershipFlag(
      Scenario scenario, Optional<FaultPlan> plan) {
    List<String> arguments = new ArrayList<>(scenario.cluster().options().arguments());
    if (RunSetup.isRequested(StandardFault.MEMBER, scenario)
        || plan.stream().anyMatch(given -> given.kinds().contains(StandardFault.MEMBER))) {
      arguments.addFirst(MEMBERSHIP_ARGUMENT); // The user's arguments come later and override it.
    }
    return arguments;
  }

  /** Loads the system that the scenario names, in {@code version} if one is given. */
  private static SystemDescription system(
      Scenario scenario, Optional<FaultPlan> plan, Optional<String> version, ClassLoader plugins) {
    ClusterSettings cluster = scenario.cluster();
    String name = cluster.system();
    List<String> arguments = argumentsWithMembershipFlag(scenario, plan);
    try {
      return switch (scenario.system()) {
        case SystemChoice.Composed(var compose) -> compose.system(plugins);
        case SystemChoice.DefinitionFile(SystemFile file) -> file.load(version, arguments, plugins);
        case SystemChoice.Unreadable file -> throw file.cause();
        case SystemChoice.JavaClass _ -> Systems.ofClass(name, cluster.nodeNames(), plugins);
        case SystemChoice.BuiltIn builtIn ->
            builtIn
                .content()
                .load(version.or(() -> BuiltInSystems.version(name)), arguments, plugins);
        case SystemChoice.Registered _ ->
            (cluster.plugins().isEmpty() ? Systems.ofClassPath() : Systems.discover(plugins))
                .named(name, cluster.nodeNames());
      };
    } catch (IllegalArgumentException e) {
      throw new UserError("system", String.valueOf(e.getMessage()));
    } catch (NoSuchFileException _) {
      throw new UserError("system", TextFile.notFoundMessage(Path.of(name)));
    } catch (TextFile.UnreadableException e) {
      throw new UserError("system", String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new UserError("system", name + " cannot be read: " + e.getMessage());
    }
  }

  /**
   * Returns the custom faults provided by the system and by plugins. A fault requested by its class
   * name needs no entry in META-INF.
   *
   * @param configuredSystem this system, with TLS configured if the run uses it
   * @param requested the requested fault kinds
   */
  List<FaultProvider> faults(
      SystemDescription configuredSystem, Collection<? extends FaultKind> requested) {
    List<FaultProvider> faults = new ArrayList<>(configuredSystem.faults());
    try {
      for (FaultProvider found : ServiceLoader.load(FaultProvider.class, plugins)) {
        faults.removeIf(
            custom -> custom instanceof Maintenance && custom.name().equals(found.name()));
        faults.add(found);
      }
      for (FaultKind kind : requested) {
        if (kind instanceof CustomFault custom
            && custom.isClassName()
            && !containsFaultNamed(faults, custom.label())) {
          faults.add(Plugins.instance(FaultProvider.class, custom.label(), "faults", plugins));
        }
      }
    } catch (ServiceConfigurationError | LinkageError e) {
      throw new UserError("plugin", Plugins.explain(e));
    }
    for (FaultProvider fault : faults) {
      String name = fault.name();
      if (!CustomFault.isValidName(name)
          || faults.stream().filter(other -> other.name().equals(name)).count() > 1) {
        throw new UserError(
            "faults",
            ("%s defines a fault with the invalid or duplicate name '%s'; use a unique name of"
                    + " lowercase letters, digits and dashes")
                .formatted(fault.getClass().getName(), name));
      }
    }
    return faults;
  }

  private static boolean containsFaultNamed(List<FaultProvider> faults, String name) {
    return faults.stream().anyMatch(fault -> fault.name().equals(name));
  }

  /**
   * Throws a {@code UserError} if the system does not accept the scenario's deviation, services or
   * launch options.
   */
  void check(Scenario scenario) {
    Optional<String> deviation = scenario.cluster().options().deviation();
    List<String> names =
        system.info().deviations().stream().map(SystemUnderTest.KnownBug::name).toList();
    if (deviation.isPresent() && !names.contains(deviation.get())) {
      throw new UserError(
          "deviation",
          "%s has no deviation '%s'%s%s"
              .formatted(
                  system.name(),
                  deviation.get(),
                  NearestName.hint(deviation.get(), names),
                  names.isEmpty()
                      ? "; 'list deviations' shows which systems have deviations"
                      : " (available: " + String.join(", ", names) + ")"));
    }
    checkServices(scenario.cluster());
    Optional<String> refusal =
        system.roles().values().stream()
            .flatMap(role -> role.launcher().refusal(scenario.cluster().options()).stream())
            .findFirst();
    if (refusal.isPresent()) {
      throw new UserError(system.name(), refusal.get());
    }
  }

  private void checkServices(ClusterSettings cluster) {
    Roles roles = system.layout();
    if (system.hasNamedRoles() && !system.has(ComposeProject.class)) {
      if (!roles.nodes().equals(cluster.services())) {
        throw new UserError(
            "services",
            "the roles of %s have the nodes %s; remove --services, and choose the targets of faults as in --faults kill:%s"
                .formatted(
                    system.name(),
                    String.join(", ", roles.nodes()),
                    roles.all().getFirst().name()));
      }
      return;
    }
    List<String> known = roles.nodes();
    for (String service : cluster.services()) {
      if (!known.contains(service)) {
        throw new UserError(
            "services",
            known.isEmpty()
                ? "services can be named only for a Compose file; use --nodes with a number"
                : "unknown service '"
                    + service
                    + "'"
                    + NearestName.hintWithChoices(service, known));
      }
    }
    if (system.layoutOf(cluster.nodeNames()).clientNodes().isEmpty()) {
      throw new UserError(
          "services", "no service under 'clients' is a node; add one to --services");
    }
    if (!known.isEmpty()
        && cluster.kind() != ClusterKind.DOCKER
        && cluster.kind() != ClusterKind.SIMULATED) {
      throw new UserError(
          "cluster",
          "Compose services run in containers; use --cluster docker or --cluster simulated");
    }
  }

  /**
   * Returns the system configured for TLS with {@code certificates}, or unchanged if there are
   * none.
   *
   * @throws UserError if the system does not support TLS
   */
  SystemDescription withTls(Optional<RunCertificates> certificates) {
    if (certificates.isEmpty()) {
      return system;
    }
    Optional<SystemDescription> secured = system.withTls(certificates.get().client());
    if (secured.isEmpty()) {
      throw new UserError(
          "tls",
          system.name()
              + (system.layout().supporting().isEmpty()
                  ? " has no TLS configuration; add 'tls' to its system file, or implement withTls() in its class"
                  : " has a role without TLS configuration; add 'tls' to every role"));
    }
    return secured.get();
  }

  @Override
  public void close() {
    close(plugins);
  }

  private static void close(URLClassLoader loader) {
    Uncheck.run(loader::close);
  }

  /**
   * Rejects a run whose workload needs operations that the system's clients do not support.
   *
   * @throws UserError listing the unsupported operations
   */
  static void requireSupportedOperations(RunRequest run) {
    if (run.scenario().cluster().kind() == ClusterKind.EXISTING) {
      ExistingCluster.validate(run.system());
    }
    Optional<ClientProgram> program = ClientProgram.of(run.system());
    if (program.isPresent() && !run.workload().needs().isEmpty()) {
      var _ = program.get().require(run.workload());
      if (run.simulator().isPresent()) {
        SimulatorChoice.linuxPrograms(); // The client is a Linux program even if the nodes are not.
      }
      return;
    }
    Set<Class<? extends Operation>> supported = supportedOperations(run.system(), run.scenario());
    List<Class<? extends Operation>> missing = unsupportedOperations(run.workload(), supported);
    if (!missing.isEmpty()) {
      throw new UserError(
          "workload " + run.workload().name(),
          ("clients of %s do not support %s, only %s%s. Supported workloads: %s. A custom driver"
                  + " can declare more operations in supports().")
              .formatted(
                  run.system().name(),
                  joinOperationNames(missing),
                  joinOperationNames(supported),
                  missing.equals(List.of(Operation.CompareAndSet.class))
                      ? "; disable compare-and-set with --cas 0"
                      : "",
                  describeSupportedWorkloads(supported)));
    }
  }

  /** Returns whether the system's clients have all operations that {@code workload} needs. */
  boolean supportsOperations(Workload workload, Scenario scenario) {
    return ClientProgram.of(system)
        .map(program -> program.supports(workload))
        .orElseGet(
            () -> unsupportedOperations(workload, supportedOperations(system, scenario)).isEmpty());
  }

  private static Set<Class<? extends Operation>> supportedOperations(
      SystemDescription system, Scenario scenario) {
    try (ClientFactory clients = placeholderClientFactory(system, scenario)) {
      return clients.supports(); // No client is opened, since no node is running yet.
    } catch (RuntimeException _) { // For example, a system that only a test accesses.
      return Set.of(Operation.class); // The error is reported when the clients are opened.
    }
  }

  private static List<Class<? extends Operation>> unsupportedOperations(
      Workload workload, Set<Class<? extends Operation>> supported) {
    return workload.needs().stream()
        .filter(needed -> supported.stream().noneMatch(type -> type.isAssignableFrom(needed)))
        .toList();
  }

  private static String describeSupportedWorkloads(Set<Class<? extends Operation>> supported) {
    WorkloadCatalog catalog = WorkloadCatalog.ofClassPath();
    List<String> possible = new ArrayList<>();
    if (supported.contains(NamedOperation.RuleQuery.class)) {
      possible.add(RulesWorkload.NAME);
    }
    for (WorkloadFactory factory : catalog.all()) {
      GivenOptions named = GivenOptions.ofOptions(Map.of(Workloads.WORKLOAD, factory.name()));
      if (unsupportedOperations(catalog.choose(Scenario.resolve(named)).workload(), supported)
          .isEmpty()) {
        possible.add(factory.name());
      } else if (unsupportedOperations(
              catalog
                  .choose(Scenario.resolve(named.with(Scenario.keyNamed("cas"), "0")))
                  .workload(),
              supported)
          .isEmpty()) {
        possible.add(factory.name() + " with --cas 0");
      }
    }
    return possible.isEmpty() ? "none of the built-in ones" : String.join(", ", possible);
  }

  private static String joinOperationNames(Collection<Class<? extends Operation>> operations) {
    return operations.stream().map(Class::getSimpleName).sorted().collect(Collectors.joining(", "));
  }

  private static ClientFactory placeholderClientFactory(
      SystemDescription system, Scenario scenario) {
    Duration timeout = scenario.load().timeout();
    Optional<SimulatedSystem> inProcess = SimulatorChoice.inProcess(system);
    if (scenario.cluster().kind() == ClusterKind.SIMULATED && inProcess.isPresent()) {
      return inProcess.get().simulatedClients(Map.of(), timeout);
    }
    InetSocketAddress placeholder = Loopback.at(0);
    return system.clients(Maps.toMap(scenario.cluster().nodeNames(), node -> placeholder), timeout);
  }
}
