package dev.faultline.harness.compare;

import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.hunt.ScenarioGenerator;
import dev.faultline.harness.run.setup.IgnoredOptions;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.fault.Variant;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;

/**
 * A validated comparison that has not started yet. Every system runs the same scenario, with the
 * same seeds and faults.
 *
 * @param generator varies the scenario between rounds as a hunt does; present if unmodified servers
 *     are simulated, where only correctness can be compared
 */
public record ComparisonPlan(
    SequencedMap<String, ComparedSystem> systems,
    GivenOptions options,
    Seed seed,
    Optional<ScenarioGenerator> generator) {

  private static final Duration WARM_UP_DURATION = Duration.ofSeconds(10);

  /**
   * Plans a comparison and validates it before anything is started.
   *
   * @param systems the systems, at least two
   * @param options the scenario without its system; the seeds of the rounds are derived from its
   *     seed
   * @throws UserError if a scenario is invalid, two systems have the same name, or the systems
   *     cannot be given the same faults
   */
  public static ComparisonPlan of(List<ComparedSystem> systems, GivenOptions options) {
    GivenOptions shared = sharedOptions(systems, options);
    List<Scenario> scenarios =
        systems.stream().map(system -> Scenario.resolve(system.applyTo(shared))).toList();
    LinkBackend links =
        RunSetup.commonLinkBackend(scenarios)
            .orElseThrow(() ->
                new UserError(
                    "systems",
                    systems.stream().map(ComparedSystem::system).toList()
                        + " support no common --links mode, so they cannot be given the same faults"));
    Seed seed = scenarios.getFirst().seed();
    GivenOptions all =
        shared.with(ClusterSettings.LINKS, links.label()).with(Scenario.SEED, seed.toString());
    all = withCommonDefaultFaults(systems, all);
    return new ComparisonPlan(
        byName(systems, all, links), all, seed, generator(systems, options, scenarios));
  }

  /** Narrows the faults that the user has not named to those that all systems support. */
  private static GivenOptions withCommonDefaultFaults(
      List<ComparedSystem> systems, GivenOptions options) {
    List<Scenario> scenarios =
        systems.stream().map(system -> Scenario.resolve(system.applyTo(options))).toList();
    FaultSettings defaults = scenarios.getFirst().faults();
    if (!scenarios.getFirst().hasDefaultFaults() || defaults.plan().isPresent()) {
      return options;
    }
    List<SupportedFaults> all = scenarios.stream().map(RunSetup::supportedFaults).toList();
    List<FaultSpec> common =
        defaults.kinds().stream()
            .flatMap(fault ->
                all.stream().map(each -> each.variants(fault.kind())).distinct().count() == 1
                    ? Stream.of(fault)
                    : fault.kind().variants().stream()
                        .map(variant -> new FaultSpec(fault.kind(), variant)))
            .filter(fault -> all.stream().allMatch(each -> each.includes(fault)))
            .toList();
    return common.equals(defaults.kinds())
        ? options
        : options.withValue(FaultSettings.FAULTS, common);
  }

  /**
   * Returns a scenario generator that suits all systems; empty if none of them is a simulated
   * unmodified server.
   */
  private static Optional<ScenarioGenerator> generator(
      List<ComparedSystem> systems, GivenOptions options, List<Scenario> scenarios) {
    int first = 0;
    while (first < systems.size() && !simulatesUnmodifiedServers(scenarios.get(first))) {
      first++;
    }
    if (first == systems.size()) {
      return Optional.empty();
    }
    ScenarioGenerator generator = generator(systems.get(first), options, scenarios.get(first));
    for (int i = 0; i < systems.size(); i++) {
      if (i != first) {
        generator = generator.inCommonWith(generator(systems.get(i), options, scenarios.get(i)));
      }
    }
    return Optional.of(generator);
  }

  /** Returns the scenario of each system, before a round varies it. */
  public List<Scenario> scenarios() {
    return systems.values().stream()
        .map(system -> Scenario.resolve(system.applyTo(options)))
        .toList();
  }

  /** Returns whether any system requires a patched JVM, and this JVM is not one. */
  public boolean needsPatchedJvm() {
    return variesScenarios()
        && scenarios().stream()
            .anyMatch(scenario -> RunSetup.querySimulator(scenario, Simulator::needsPatchedJvm));
  }

  private static boolean simulatesUnmodifiedServers(Scenario scenario) {
    return scenario.cluster().kind() == ClusterKind.SIMULATED
        && !RunSetup.isSimulatedInProcess(scenario);
  }

  /**
   * Returns the scenario generator for one system. It also varies node counts and faults that only
   * the system file specifies, but not the workload.
   */
  private static ScenarioGenerator generator(
      ComparedSystem system, GivenOptions options, Scenario scenario) {
    return ScenarioGenerator.of(
        system.applyTo(options).with(Workloads.WORKLOAD, scenario.workload()));
  }

  /**
   * Checks that each of the user's options takes effect for some system; see {@link
   * IgnoredOptions#check()}.
   */
  public List<String> checkOptions(GivenOptions given) {
    for (ScenarioKey<?> key :
        List.of(ClusterSettings.PROGRAM, ClusterSettings.IMAGE, ClusterSettings.ARGUMENTS)) {
      if (given.text(key).isPresent()
          && given.filePosition(key).isEmpty()
          && systems.values().stream()
              .noneMatch(system -> system.applyTo(given).text(key).equals(given.text(key)))) {
        throw new UserError(
            "--" + key.word(), "would have no effect: every entry of --systems has its own");
      }
    }
    IgnoredOptions ignored = new IgnoredOptions();
    for (ComparedSystem system : systems.values()) {
      try (RunSetup setup = RunSetup.of(Scenario.resolve(system.applyTo(options)))) {
        ignored.add(given, setup.request());
      }
    }
    return ignored.check();
  }

  public boolean variesScenarios() {
    return generator.isPresent();
  }

  /**
   * Adds the run defaults of all system files to {@code options}, so that they apply to every
   * system. Earlier systems take precedence.
   */
  private static GivenOptions sharedOptions(List<ComparedSystem> systems, GivenOptions options) {
    GivenOptions shared = options;
    for (ComparedSystem system : systems) {
      shared = shared.withDefaultsOf(SystemChoice.of(system.system(), shared));
    }
    return shared;
  }

  /** Returns the systems by display name, after verifying that all support the same faults. */
  private static SequencedMap<String, ComparedSystem> byName(
      List<ComparedSystem> systems, GivenOptions options, LinkBackend links) {
    SequencedMap<String, ComparedSystem> byName = new LinkedHashMap<>();
    Map<FaultKind, List<Variant>> common = Map.of();
    for (ComparedSystem compared : systems) {
      Scenario scenario = Scenario.resolve(compared.applyTo(options));
      try (RunSetup setup = RunSetup.of(scenario)) {
        SystemDescription system = setup.request().system();
        String name = compared.displayName(system.name());
        if (byName.put(name, compared) != null) {
          throw new UserError(
              "--systems",
              "two systems are named '%s'; give them different names, such as old=%s,new=%s"
                  .formatted(name, compared.system(), compared.system()));
        }
        checkProgram(name, scenario.cluster());
        Map<FaultKind, List<Variant>> faults = faults(scenario, links, setup.request());
        if (byName.size() == 1) {
          common = faults;
        } else if (!common.equals(faults)) {
          throw new UserError(
              "systems",
              "%s and %s do not support the same faults, so their fault plans would differ"
                  .formatted(byName.firstEntry().getKey(), name));
        }
      }
    }
    return byName;
  }

  /** Returns the variants that a system supports for each fault that names no variant. */
  private static Map<FaultKind, List<Variant>> faults(
      Scenario scenario, LinkBackend links, RunRequest request) {
    SupportedFaults supported = request.supportedFaults(links);
    Map<FaultKind, List<Variant>> faults = new LinkedHashMap<>();
    scenario.faults().kinds().stream()
        .filter(requested -> requested.variant().isEmpty())
        .forEach(requested -> faults.put(requested.kind(), supported.variants(requested.kind())));
    return faults;
  }

  /**
   * Rejects a missing program up front, rather than after the other systems have run for minutes.
   */
  private static void checkProgram(String name, ClusterSettings cluster) {
    Optional<String> program =
        cluster.kind() == ClusterKind.PROCESS ? cluster.options().program() : Optional.empty();
    if (program.isPresent() && !Files.exists(Path.of(program.get()))) {
      throw new UserError(
          "--systems", "the program " + program.get() + " for " + name + " was not found");
    }
  }

  public List<String> systemNames() {
    return List.copyOf(systems.keySet());
  }

  /**
   * Returns the name of the comparison: the scenario's name if it has one, otherwise the joined
   * names of the systems.
   */
  public String name() {
    return options.text(Scenario.NAME).orElseGet(() -> toFileName(String.join("-", systemNames())));
  }

  /**
   * Returns the order in which the systems run in {@code round}. It rotates every round, so that no
   * system always inherits the machine's state from another.
   */
  List<String> order(int round) {
    List<String> order = new ArrayList<>(systems.keySet());
    Collections.rotate(order, round - 1);
    return order;
  }

  /**
   * Prepares a short warm-up run that is excluded from the comparison. Clients and proxies are
   * slowest in a JVM's first run, which would otherwise always penalize the first system.
   */
  RunSetup prepareWarmUp(Path runsDirectory) {
    GivenOptions overrides =
        GivenOptions.NONE
            .withValue(Scenario.SEED, seed.fork("warm-up"))
            .withValue(Scenario.NAME, "warm-up")
            .withValue(LoadSettings.DURATION, WARM_UP_DURATION)
            .withValue(FaultSettings.FAULTS, List.of())
            .withValue(FaultSettings.PLAN, Optional.empty());
    return prepare(systems.firstEntry().getKey(), overrides, runsDirectory);
  }

  /**
   * Prepares a system's cluster for the comparison of answers. Unless nodes are specified, it has
   * just enough for a change of leader.
   */
  RunSetup prepareCluster(String systemName, Path directory) {
    GivenOptions given =
        Objects.requireNonNull(systems.get(systemName), systemName)
            .applyTo(options)
            .with(Scenario.NAME, toFileName(systemName))
            .withValue(FaultSettings.FAULTS, List.of())
            .withValue(FaultSettings.PLAN, Optional.empty());
    Scenario scenario = Scenario.resolve(given);
    boolean hasFixedNodes =
        given.text(ClusterSettings.NODES).isPresent()
            || RunSetup.querySystem(scenario, SystemDescription::hasNamedRoles);
    return RunSetup.ofCluster(
        hasFixedNodes ? scenario : Scenario.resolve(given.with(ClusterSettings.NODES, "3")),
        directory,
        List.of());
  }

  private static String toFileName(String name) {
    return name.replaceAll("[^A-Za-z0-9._+-]", "-");
  }

  Seed seedOf(int round) {
    return seed.fork("round " + round);
  }

  RunSetup prepareRun(Seed roundSeed, String systemName, Path runsDirectory) {
    GivenOptions overrides =
        generator
            .map(each -> each.generate(roundSeed))
            .orElse(GivenOptions.NONE)
            .withValue(Scenario.SEED, roundSeed)
            .with(Scenario.NAME, toFileName(systemName));
    return prepare(systemName, overrides, runsDirectory);
  }

  private RunSetup prepare(String systemName, GivenOptions overrides, Path runsDirectory) {
    Scenario scenario =
        Scenario.resolve(
            Objects.requireNonNull(systems.get(systemName), systemName)
                .applyTo(options)
                .overlaidWith(overrides));
    return RunSetup.of(scenario, runsDirectory, List.of());
  }
}
