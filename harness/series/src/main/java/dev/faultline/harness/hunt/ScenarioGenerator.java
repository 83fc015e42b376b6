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
import dev.faultline.nemeses.plan.FaultSequence;
import dev.faultline.workloads.rules.RulesWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Randomly generates the scenario options of a hunt's runs. A bug often needs more than the right
 * timing: for example few nodes, a light load, short election timeouts, small requests, or a single
 * kind of fault.
 *
 * <p>A run starts with default options, gets one {@link Recipe}, and then passes the {@link
 * Modifier}s. This class then makes the options consistent with each other and with those that the
 * user gave.
 */
public final class ScenarioGenerator {
  /** Overrides the cluster kind of a scenario file. */
  private static final GivenOptions SIMULATED =
      GivenOptions.NONE.withValue(ClusterSettings.CLUSTER, ClusterKind.SIMULATED);

  private static final List<FaultSpec> SINGLE_NODE_FAULTS = specs(KILL, PAUSE);

  /** Keeps the default faults. It also serves if no other recipe has a weight. */
  private static final Recipe RANDOM_FAULTS =
      Recipe.of("random-faults", run -> !run.space().usesThemes(), (run, random) -> {});

  private final SearchSpace space;
  private final Weights weights;
  private final List<Modifier> defaults;
  private final List<Recipe> recipes;
  private final List<Modifier> modifiers;

  /** Whether all systems that get these runs are unmodified programs. */
  private final boolean runsOnlyPrograms;

  private ScenarioGenerator(
      SearchSpace whole, Exclusions exclusions, Weights weights, boolean runsOnlyPrograms) {
    this.runsOnlyPrograms = runsOnlyPrograms;
    this.weights = weights;
    this.space = exclusions.applyTo(whole);
    Roles roles = RoleTargets.rolesOf(space);
    this.defaults =
        List.of(
            new CommonOptions(),
            space.variants(),
            new ProfileDefaults(),
            ScenarioGenerator::limitNodesIfSmall,
            CorruptionMix::fitNodes);
    this.recipes = recipes(space, roles, weights);
    this.modifiers = modifiers(space, roles, exclusions, runsOnlyPrograms);
  }

  private static List<Recipe> recipes(SearchSpace space, Roles roles, Weights weights) {
    if (!space.given().value(FaultSettings.SEQUENCES).isEmpty()) {
      return List.of(SequenceMix.givenSequences());
    }
    List<Recipe> all = new ArrayList<>(List.of(RANDOM_FAULTS));
    if (space.usesThemes()) {
      all.addAll(new Themes(space.variants().profile()).recipes());
    }
    space
        .variants()
        .snapshotRule()
        .ifPresent(rule -> all.add(new LaggingNode(rule, roles).recipe()));
    all.addAll(SequenceMix.recipes(space, weights));
    all.add(SingleNodeRaces.recipe(space, roles));
    all.add(CrashSurvey.recipe(space));
    all.add(RoleTargets.of(roles, space::allows).recipe());
    all.addAll(CallFaults.of(roles, space::allows).recipes());
    return Collections.unmodifiableList(all);
  }

  /** Returns the modifiers in the order in which they apply. */
  private static List<Modifier> modifiers(
      SearchSpace space, Roles roles, Exclusions exclusions, boolean runsOnlyPrograms) {
    List<Modifier> all = new ArrayList<>();
    all.add(CallFaults.of(roles, space::allows)::fitApplicationLoad);
    all.add(unlessCalm(new CorruptionMix()));
    if (!space.maintenance().isEmpty()) {
      all.add(new MaintenanceMix(space.maintenance()));
    }
    space.occasionalFaults().forEach(fault -> all.add(unlessCalm(fault)));
    all.add(CumulativeWorkloadMix.of(space));
    if (!exclusions.names().isEmpty()) {
      all.add(exclusions);
    }
    if (space.isLinuxProgram()) {
      if (space.hasWatchStreams()) {
        all.add(new WatchOptions());
      }
      all.add(unlessCalm(new ThreadRaces()));
      if (space.allows(KILL)) {
        all.add(ScenarioGenerator::enableFinalRestartIfFilesRewritten);
      }
    }
    if (!space.usableSequences().isEmpty()) {
      all.add(new LightLoad());
    }
    if (space.checksProgress()) {
      all.add(unlessCalm(new ProgressChecks()));
    }
    all.add(unlessCalm(new SimulatorFaultMix(runsOnlyPrograms)));
    return all;
  }

  private static Modifier unlessCalm(Modifier addsFaults) {
    return run -> {
      if (!run.isCalm) {
        addsFaults.apply(run);
      }
    };
  }

  /** Creates a generator for runs that have the options {@code requested} in common. */
  public static ScenarioGenerator of(GivenOptions requested) {
    return of(requested, List.of());
  }

  /**
   * Like {@link #of(GivenOptions)}, but never chooses the {@linkplain Exclusions excluded} names.
   */
  static ScenarioGenerator of(GivenOptions requested, List<String> excluded) {
    return of(requested, excluded, Weights.fromEnvironment());
  }

  static ScenarioGenerator of(GivenOptions requested, List<String> excluded, Weights weights) {
    SearchSpace space = SearchSpace.of(requested);
    return new ScenarioGenerator(space, new Exclusions(excluded), weights, !space.isInProcess());
  }

  /**
   * Returns a generator restricted to the faults that {@code other} supports too, so that two
   * systems get the same runs.
   */
  public ScenarioGenerator inCommonWith(ScenarioGenerator other) {
    return new ScenarioGenerator(
        space.inCommonWith(other.space),
        new Exclusions(List.of()),
        weights,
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
    } catch (UserError _) {
      return List.of(); // A hunt would refuse these options.
    }
    Scenario scenario = Scenario.resolve(simulated);
    List<FaultKind> kinds = new ArrayList<>();
    if (space.usesThemes() || !space.usableSequences().isEmpty()) {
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

  /** Returns whether the system has rules, and calls between its roles that faults can hit. */
  boolean hasApplicationCalls() {
    return space.workloads().containsKey(RulesWorkload.NAME)
        && recipes.stream().anyMatch(recipe -> recipe.name().equals(CallFaults.APPLICATION_PART));
  }

  Weights weights() {
    return weights;
  }

  SearchSpace space() {
    return space;
  }

  /**
   * Returns the generated options for the run with {@code seed}, in display order. It is never a
   * {@link CrashSurvey}, which only a hunt follows up.
   */
  public GivenOptions generate(Seed seed) {
    return plan(seed, Map.of(CrashSurvey.PART, 0.0), /* isEarly= */ false).options();
  }

  /**
   * Plans a run, with the weights of some recipes multiplied by {@code factors}.
   *
   * @param isEarly whether it is among the first runs of an unmodified server
   */
  RunPlan plan(Seed seed, Map<String, Double> factors, boolean isEarly) {
    RunDraft run = new RunDraft(space, weights, seed);
    run.isSmall = isEarly && run.draws("small-start");
    defaults.forEach(each -> each.apply(run));
    ToDoubleFunction<Recipe> weight =
        recipe -> recipe.weight().applyAsDouble(run) * factors.getOrDefault(recipe.name(), 1.0);
    List<Recipe> suitable =
        recipes.stream().filter(each -> weight.applyAsDouble(each) > 0).toList();
    run.apply(
        suitable.isEmpty() ? RANDOM_FAULTS : Weights.pick(suitable, weight, run.random("recipe")));
    modifiers.forEach(each -> each.apply(run));
    return new RunPlan(consistentOptions(run, seed), run.parts());
  }

  private static void limitNodesIfSmall(RunDraft run) {
    if (run.isSmall && run.canFailOver()) {
      run.set(ClusterSettings.NODES, FaultSequence.MIN_NODES);
    }
  }

  private GivenOptions consistentOptions(RunDraft run, Seed seed) {
    GivenOptions given = space.given();
    if (!space.workloads().containsKey(run.options().value(Workloads.WORKLOAD))) {
      run.remove(Workloads.WORKLOAD);
    }
    // Given options take precedence. Values were drawn for them anyway, so that setting one option
    // does not change the others.
    GivenOptions generatedOptions =
        withArguments(
            run.options().withoutAll(key -> given.text(key).isPresent()), run.addedArguments());

    generatedOptions = withUnion(SimulatorFaultOptions.WITHOUT, run, generatedOptions);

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
          faults.isEmpty() && !run.hasSequences() && !run.isCalm
              ? generatedOptions.without(FaultSettings.FAULTS)
              : generatedOptions.withValue(FaultSettings.FAULTS, faults);
    }
    if (space.faultsDisabled()) {
      generatedOptions = withOnlyMaintenance(run, generatedOptions);
    }
    if (run.isCalm) { // Only now does it have its maintenance operations, which use --every.
      scenario = Scenario.resolve(given.overlaidWith(generatedOptions).overlaidWith(SIMULATED));
    }
    generatedOptions = withoutUnused(scenario, generatedOptions);
    generatedOptions =
        withUnion(
            SimulatorFaultOptions.WITH, run, generatedOptions.without(SimulatorFaultOptions.WITH));
    GivenOptions all = SIMULATED.overlaidWith(generatedOptions.without(ClusterSettings.CLUSTER));
    GivenOptions seeded =
        all.withoutAll(key -> all.text(key).isEmpty()).withValue(Scenario.SEED, seed);
    return SequenceMix.fit(given, seeded);
  }

  /** Adds the run's list of simulator faults to the user's, which would otherwise replace it. */
  private GivenOptions withUnion(
      ScenarioKey<List<SimulatorFault>> key, RunDraft run, GivenOptions generatedOptions) {
    List<SimulatorFault> chosen = run.options().value(key);
    return chosen.isEmpty()
        ? generatedOptions
        : generatedOptions.withValue(
            key,
            Stream.concat(space.given().value(key).stream(), chosen.stream()).distinct().toList());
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
    if (rewritesFiles
        && hasOnlyMaintenanceAdded
        && run.choosesFaults()
        && !run.isCalm
        && run.draws("final-restart")) {
      run.set(FaultSettings.FINAL_RESTART, true);
      run.set(FaultSettings.AWAIT_CATCH_UP, true);
    }
  }

  /**
   * Returns the run's faults, adapted to the node count and the system, followed by its added
   * faults.
   */
  private List<FaultSpec> fitFaults(Scenario scenario, RunDraft run) {
    List<FaultSpec> faults = run.faults();
    if (faults.isEmpty() && (run.hasSequences() || run.isCalm)) {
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
