package dev.faultline.harness.hunt;

import static dev.faultline.harness.hunt.RunDraft.specs;
import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.PAUSE;
import static java.time.Duration.ofMillis;

import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Randomly generates the scenario options of a hunt's runs. A bug often needs more than the right
 * timing: for example few nodes, a light load, short election timeouts, small requests, or a single
 * kind of fault.
 *
 * <p>A list of {@linkplain Strategy strategies} proposes the options. This class then makes them
 * consistent with each other and with those that the user gave.
 */
public final class ScenarioGenerator {
  /** Overrides the cluster kind of a scenario file. */
  private static final GivenOptions SIMULATED =
      GivenOptions.NONE.withValue(ClusterSettings.CLUSTER, ClusterKind.SIMULATED);

  private static final List<FaultSpec> SINGLE_NODE_FAULTS = specs(KILL, PAUSE);

  private static final List<SimulatorFault> JAVA_SERVER_FAULTS =
      List.of(
          SimulatorFault.THREAD_STALLS,
          SimulatorFault.CRASH_AFTER_WRITE,
          SimulatorFault.STATIC_FIELD_RACES);

  private static final List<SimulatorFault> IN_PROCESS_FAULTS =
      List.of(
          SimulatorFault.IDLE_CLIENTS,
          SimulatorFault.CRASH_AFTER_WRITE,
          SimulatorFault.CONCURRENT_RECONFIGURATION,
          SimulatorFault.LEADER_CHURN);

  private final SearchSpace space;
  private final List<Strategy> strategies;

  /** Whether all systems that get these runs are unmodified programs. */
  private final boolean runsOnlyPrograms;

  private ScenarioGenerator(SearchSpace space, Exclusions exclusions, boolean runsOnlyPrograms) {
    this.runsOnlyPrograms = runsOnlyPrograms;
    this.space = exclusions.applyTo(space);
    this.strategies = new ArrayList<>(strategies(this.space));
    if (!exclusions.names().isEmpty()) {
      strategies.add(exclusions);
    }
  }

  /** Returns the strategies in the order in which they apply. Later ones override earlier ones. */
  static List<Strategy> strategies(SearchSpace space) {
    List<Strategy> all = new ArrayList<>();
    all.add(new CommonOptions());
    all.add(space.variants());
    all.add(CorruptionStrategy::fitNodes);
    all.add(new CorruptionStrategy());
    if (space.variants().usesThemes(space.isLinuxProgram())) {
      all.add(new Themes(space.variants().profile()));
    }
    Roles roles = RoleTargets.rolesOf(space);
    all.add(RoleTargets.of(roles, space::allows));
    all.add(CallFaults.of(roles, space::allows));
    space.variants().snapshotRule().ifPresent(rule -> all.add(new LaggingNode(rule, roles)));
    all.add(new SequenceMix());
    if (space.isLinuxProgram() && space.hasWatchStreams()) {
      all.add(new WatchOptions());
    }
    if (!space.maintenance().isEmpty()) {
      all.add(new MaintenanceMix(space.maintenance()));
    }
    all.add(CumulativeWorkloadMix.of(space));
    all.addAll(space.occasionalFaults());
    if (space.isLinuxProgram()) {
      all.add(new ThreadRaces());
    }
    if (FailoverTuning.appliesTo(space)) {
      all.add(new FailoverTuning());
    }
    if (space.isLinuxProgram() && space.allows(KILL)) {
      all.add(ScenarioGenerator::enableFinalRestartIfFilesRewritten);
    }
    if (space.checksProgress()) {
      all.add(new ProgressChecks());
    }
    return all;
  }

  /** Creates a generator for runs that have the options {@code requested} in common. */
  public static ScenarioGenerator of(GivenOptions requested) {
    return of(requested, List.of());
  }

  /**
   * Like {@link #of(GivenOptions)}, but never chooses the {@linkplain Exclusions excluded} names.
   */
  static ScenarioGenerator of(GivenOptions requested, List<String> excluded) {
    SearchSpace space = SearchSpace.of(requested);
    return new ScenarioGenerator(space, new Exclusions(excluded), !space.isInProcess());
  }

  /**
   * Returns a generator restricted to the faults that {@code other} supports too, so that two
   * systems get the same runs.
   */
  public ScenarioGenerator inCommonWith(ScenarioGenerator other) {
    return new ScenarioGenerator(
        space.inCommonWith(other.space),
        new Exclusions(List.of()),
        runsOnlyPrograms && other.runsOnlyPrograms);
  }

  /** Returns whether a hunt chooses the value of {@code key} for each run, unless it is given. */
  public static boolean varies(ScenarioKey<?> key) {
    return List.of(
            ClusterSettings.NODES,
            ClusterSettings.ELECTION,
            ClusterSettings.HEARTBEAT,
            LoadSettings.CONCURRENCY,
            LoadSettings.CLIENTS,
            LoadSettings.RATE,
            LoadSettings.DURATION,
            LoadSettings.TIMEOUT,
            FaultSettings.FAULTS,
            FaultSettings.EVERY,
            FaultSettings.FAULT_DURATION,
            FaultSettings.UNTIL,
            FaultSettings.FINAL_RESTART,
            FaultSettings.AWAIT_CATCH_UP,
            FaultSettings.REQUIRE_PROGRESS,
            FaultSettings.SEQUENCES,
            Workloads.WORKLOAD,
            SimulatorFaultOptions.WITH,
            CommonOptions.PROGRESS_REQUESTS,
            CommonOptions.KEYS,
            CommonOptions.OPS_PER_KEY,
            CommonOptions.READERS,
            WatchOptions.STYLES,
            WatchOptions.TRAFFIC,
            CommonOptions.USE_LOCK_SERVICE)
        .contains(key);
  }

  /**
   * Returns the kinds of fault that a hunt adds although the options and the system file do not
   * name them. The list is empty if the system cannot be simulated.
   */
  public static List<String> addedFaultKinds(GivenOptions requested) {
    if (requested.text(FaultSettings.FAULTS).isPresent()
        || requested.text(FaultSettings.PLAN).isPresent()) {
      return List.of();
    }
    GivenOptions simulated = requested.overlaidWith(SIMULATED);
    SearchSpace space;
    try {
      space = SearchSpace.of(simulated);
    } catch (UserError unused) {
      return List.of(); // A hunt would refuse these options.
    }
    Scenario scenario = Scenario.resolve(simulated);
    List<FaultKind> kinds = new ArrayList<>();
    if (space.variants().usesThemes(space.isLinuxProgram())
        || !SequenceMix.usable(space).isEmpty()) {
      space.diskFaults().forEach(fault -> kinds.add(fault.kind()));
    }
    if (!space.faultsDisabled() && scenario.cluster().nodes() > 1) {
      space.occasionalFaults().forEach(fault -> kinds.add(fault.kind()));
    }
    return kinds.stream()
        .map(FaultKind::label)
        .distinct()
        .filter(kind -> !scenario.faults().requestedKinds().contains(kind))
        .toList();
  }

  SearchSpace space() {
    return space;
  }

  /** Returns the generated options for the run with {@code seed}, in display order. */
  public GivenOptions generate(Seed seed) {
    RunDraft run = new RunDraft(space, seed);
    strategies.forEach(strategy -> strategy.apply(run));
    GivenOptions given = space.given();
    if (!space.workloads().containsKey(run.options().value(Workloads.WORKLOAD))) {
      run.remove(Workloads.WORKLOAD);
    }
    // Given options take precedence. Values were drawn for them anyway, so that setting one option
    // does not change the others.
    GivenOptions generatedOptions =
        withArguments(
            run.options().withoutAll(key -> given.text(key).isPresent()), run.addedArguments());

    if (run.hasSequences() && given.text(SimulatorFaultOptions.WITHOUT).isPresent()) {
      generatedOptions =
          generatedOptions.withValue(
              SimulatorFaultOptions.WITHOUT,
              Stream.of(given, run.options())
                  .flatMap(each -> each.value(SimulatorFaultOptions.WITHOUT).stream())
                  .distinct()
                  .toList());
    }
    // The remaining options must be consistent with the given and the generated ones.
    Scenario scenario =
        Scenario.resolve(given.overlaidWith(generatedOptions).overlaidWith(SIMULATED));
    generatedOptions =
        fitHeartbeatAndElectionTimeout(
            scenario.cluster().options(), run.heartbeatsPerTimeout, generatedOptions);
    generatedOptions = fitKeys(scenario.load().concurrency(), run.concurrentKeys, generatedOptions);
    if (given.text(FaultSettings.FAULTS).isEmpty()) {
      List<FaultSpec> faults = fitFaults(scenario, run);
      generatedOptions =
          faults.isEmpty() && !run.hasSequences()
              ? generatedOptions.without(FaultSettings.FAULTS)
              : generatedOptions.withValue(FaultSettings.FAULTS, faults);
    }
    if (space.faultsDisabled()) {
      generatedOptions = withOnlyMaintenance(run, generatedOptions);
    }
    generatedOptions = withoutUnused(scenario, generatedOptions);
    // ThreadRaces chooses the optional simulator faults of Linux programs.
    if (!space.isLinuxProgram() && given.text(SimulatorFaultOptions.WITH).isEmpty()) {
      generatedOptions =
          generatedOptions.withValue(SimulatorFaultOptions.WITH, simulatorFaults(run));
    }
    if (runsOnlyPrograms
        && !space.faultsDisabled()
        && given.text(SimulatorFaultOptions.WITH).isEmpty()) {
      generatedOptions = withPowerLossEffects(run, generatedOptions);
    }
    GivenOptions all = SIMULATED.overlaidWith(generatedOptions.without(ClusterSettings.CLUSTER));
    GivenOptions seeded =
        all.withoutAll(key -> all.text(key).isEmpty()).withValue(Scenario.SEED, seed);
    return SequenceMix.fit(given, seeded);
  }

  /**
   * Randomly adds the simulator faults that make a power loss harsher. Some runs lack them, because
   * peers that notice a failure at once get through more failovers in the same time.
   */
  private static GivenOptions withPowerLossEffects(RunDraft run, GivenOptions options) {
    RandomGenerator random = run.random("power loss effects");
    List<SimulatorFault> faults = new ArrayList<>(options.value(SimulatorFaultOptions.WITH));
    if (random.nextInt(4) > 0) {
      faults.add(SimulatorFault.WRITE_REORDERING);
    }
    if (random.nextBoolean()) {
      faults.add(SimulatorFault.HALF_OPEN_CONNECTIONS);
    }
    if (random.nextBoolean()) {
      faults.add(SimulatorFault.LOST_RENAMES);
    }
    return options.withValue(SimulatorFaultOptions.WITH, faults);
  }

  /** Appends the generated arguments to the user's, except those that the user has set. */
  private GivenOptions withArguments(GivenOptions generatedOptions, List<String> generated) {
    List<String> givenNames = space.arguments().stream().map(SystemVariants::name).toList();
    List<String> arguments = new ArrayList<>(generated);
    arguments.removeIf(argument -> givenNames.contains(SystemVariants.name(argument)));
    if (arguments.isEmpty()) {
      return generatedOptions;
    }
    arguments.addAll(0, space.arguments());
    return generatedOptions.with(ClusterSettings.ARGUMENTS, String.join(" ", arguments));
  }

  /**
   * Adds the run's maintenance operations for a system that tolerates no faults. Planning them
   * would enable the simulator's background faults, so those are disabled explicitly.
   */
  private GivenOptions withOnlyMaintenance(RunDraft run, GivenOptions generatedOptions) {
    List<FaultSpec> operations =
        run.addedFaults().stream().filter(space.maintenance()::contains).toList();
    if (operations.isEmpty()) {
      return generatedOptions;
    }
    return generatedOptions
        .withValue(FaultSettings.FAULTS, operations)
        .withValue(
            SimulatorFaultOptions.WITHOUT,
            Stream.of(SimulatorFault.values())
                .filter(fault -> !SimulatorFault.OPT_IN.contains(fault))
                .toList());
  }

  /**
   * A server reads its files only when it starts, so a snapshot or a maintenance operation that has
   * damaged them goes unnoticed without a later restart.
   */
  private static void enableFinalRestartIfFilesRewritten(RunDraft run) {
    boolean rewritesFiles =
        run.hasEndCondition()
            || run.addedFaults().stream().anyMatch(run.space().maintenance()::contains);
    boolean hasOnlyMaintenanceAdded = run.space().maintenance().containsAll(run.addedFaults());
    if (rewritesFiles && hasOnlyMaintenanceAdded && run.choosesFaults()) {
      run.set(FaultSettings.FINAL_RESTART, true);
      run.set(FaultSettings.AWAIT_CATCH_UP, true);
    }
  }

  /**
   * Randomly chooses the optional simulator faults. Each is more likely for Java servers, which get
   * few runs.
   */
  private List<SimulatorFault> simulatorFaults(RunDraft run) {
    RandomGenerator random = run.random("asked for");
    List<SimulatorFault> all = space.isInProcess() ? IN_PROCESS_FAULTS : JAVA_SERVER_FAULTS;
    int oneIn = space.isInProcess() ? 4 : 2;
    return all.stream()
        .filter(unused -> random.nextInt(oneIn) == 0)
        .filter(fault ->
            fault != SimulatorFault.CONCURRENT_RECONFIGURATION || space.allowsMembershipChanges())
        .filter(fault -> fault != SimulatorFault.CRASH_AFTER_WRITE || !space.faultsDisabled())
        .filter(fault -> fault == SimulatorFault.IDLE_CLIENTS || !run.isLong)
        .toList();
  }

  /**
   * Returns the run's faults, adapted to the node count and the system, followed by its added
   * faults.
   */
  private List<FaultSpec> fitFaults(Scenario scenario, RunDraft run) {
    List<FaultSpec> faults = run.faults();
    if (faults.isEmpty() && run.hasSequences()) {
      return run.addedFaults();
    }
    if (scenario.cluster().nodes() == 1) {
      faults =
          faults.contains(SearchSpace.POWER_CUT)
              ? List.of(SearchSpace.POWER_CUT)
              : SINGLE_NODE_FAULTS;
    }
    return Stream.concat(space.allowedAmong(faults).stream(), run.addedFaults().stream()).toList();
  }

  /**
   * Derives the heartbeat from the election timeout. If the user gave only the heartbeat, raises an
   * election timeout that is too short instead.
   */
  private GivenOptions fitHeartbeatAndElectionTimeout(
      SystemOptions resolvedOptions, int heartbeatsPerTimeout, GivenOptions generatedOptions) {
    if (space.given().text(ClusterSettings.HEARTBEAT).isEmpty()) {
      Duration heartbeat = resolvedOptions.electionTimeout().dividedBy(heartbeatsPerTimeout);
      return generatedOptions.withValue(
          ClusterSettings.HEARTBEAT, ofMillis(Math.max(1, heartbeat.toMillis())));
    }
    Duration minElectionTimeout = resolvedOptions.heartbeat().multipliedBy(heartbeatsPerTimeout);
    return space.given().text(ClusterSettings.ELECTION).isEmpty()
            && resolvedOptions.electionTimeout().compareTo(minElectionTimeout) < 0
        ? generatedOptions.withValue(
            ClusterSettings.ELECTION, ofMillis(minElectionTimeout.toMillis()))
        : generatedOptions;
  }

  /**
   * Makes the number of concurrent keys fit the number of clients, since each active key needs a
   * client.
   */
  private GivenOptions fitKeys(int concurrency, int keys, GivenOptions generatedOptions) {
    if (space.given().text(CommonOptions.KEYS).isEmpty()) {
      return generatedOptions.withValue(CommonOptions.KEYS, Math.min(keys, concurrency));
    }
    int givenKeys = space.given().value(CommonOptions.KEYS);
    return givenKeys > concurrency && generatedOptions.text(LoadSettings.CONCURRENCY).isPresent()
        ? generatedOptions.withValue(LoadSettings.CONCURRENCY, givenKeys)
        : generatedOptions;
  }

  /** Removes the options that have no effect, such as those of other workloads. */
  private GivenOptions withoutUnused(Scenario scenario, GivenOptions generatedOptions) {
    Set<String> workloadOptions =
        Objects.requireNonNull(space.workloads().get(scenario.workload()));
    return generatedOptions.withoutAll(key ->
        !scenario.unusedWarnings(List.of(key)).isEmpty()
            || (Workloads.options().contains(key) && !workloadOptions.contains(key.word())));
  }
}
