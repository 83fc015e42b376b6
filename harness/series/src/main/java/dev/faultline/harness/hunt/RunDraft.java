package dev.faultline.harness.hunt;

import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.plan.FaultSequence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The options of one run while its {@link Recipe} and {@link Modifier}s choose them. Those that the
 * user gave, or that the run does not use, are dropped afterwards.
 */
final class RunDraft {

  private static final List<SimulatorFault> STALLS =
      List.of(SimulatorFault.LOCK_STALLS, SimulatorFault.ACCESS_STALLS);
  private static final int MAX_CONTENDED_KEYS = 2;

  private final SearchSpace space;
  private final Weights weights;
  private final List<String> parts = new ArrayList<>();
  private final Seed seed;

  private final Set<ScenarioKey<?>> pinnedKeys = new HashSet<>();
  private final List<FaultSpec> addedFaults = new ArrayList<>();
  private final Map<String, String> addedArgumentsByName = new LinkedHashMap<>();
  private final Map<String, RandomGenerator> randomStreams = new HashMap<>();
  private GivenOptions options = GivenOptions.NONE;

  /** The number of heartbeats per election timeout. */
  int heartbeatsPerTimeout;

  /** The number of keys in use at a time, if there are enough clients. */
  int concurrentKeys;

  /** Whether the run lasts for minutes, and so must have few restarts. */
  boolean isLong;

  /** Whether the run must be cheap, because the JVM is still slow and simple bugs may remain. */
  boolean isSmall;

  /** Whether the load is so light that bugs arise mainly in background work, like compaction. */
  boolean isNearlyIdle;

  /** Whether the run must have no faults but its crash points. */
  boolean isCalm;

  RunDraft(SearchSpace space, Weights weights, Seed seed) {
    this.weights = weights;
    this.space = space;
    this.seed = seed;
  }

  SearchSpace space() {
    return space;
  }

  Weights weights() {
    return weights;
  }

  /** Returns true with the probability of the modifier {@code part}, and then records it. */
  boolean draws(String part) {
    return weights.draws(part, random(part)) && parts.add(part);
  }

  /** Records a modifier that makes its own draws. */
  void addPart(String part) {
    if (!parts.contains(part)) {
      parts.add(part);
    }
  }

  void apply(Recipe recipe) {
    parts.addFirst(recipe.name());
    recipe.plan().accept(this, random(recipe.name()));
  }

  /** Returns the names of the recipe and of the modifiers that were drawn. */
  List<String> parts() {
    return List.copyOf(parts);
  }

  /** Returns this run's random stream called {@code name}. */
  RandomGenerator random(String name) {
    return randomStreams.computeIfAbsent(name, _ -> seed.fork(name).random());
  }

  /** Sets an option, unless it is {@linkplain #pin pinned}. */
  <T> void set(ScenarioKey<T> key, T value) {
    if (!pinnedKeys.contains(key)) {
      replace(key, value);
    }
  }

  /** Like {@link #set}, for a value in the syntax of the command line. */
  void setText(ScenarioKey<?> key, String text) {
    if (!pinnedKeys.contains(key)) {
      options = options.with(key, text);
    }
  }

  /** Sets an option, even if it is pinned. */
  <T> void replace(ScenarioKey<T> key, T value) {
    options = options.withValue(key, value);
  }

  /** Withdraws the value that an earlier part has chosen. */
  void remove(ScenarioKey<?> key) {
    options = options.without(key);
  }

  /** Sets an option to one of {@code values}. Repeating a value makes it more likely. */
  @SafeVarargs
  final <T> void choose(ScenarioKey<T> key, RandomGenerator random, T... values) {
    set(key, values[random.nextInt(values.length)]);
  }

  /** Sets the concurrency in proportion to the number of nodes, which may still change. */
  void setClientsPerNode(int clients) {
    setText(LoadSettings.CONCURRENCY, clients + "n");
  }

  void chooseClientsPerNode(RandomGenerator random, int... choices) {
    setClientsPerNode(choices[random.nextInt(choices.length)]);
  }

  /** Sets an option to a value that later parts cannot change. */
  <T> void pin(ScenarioKey<T> key, T value) {
    set(key, value);
    pinnedKeys.add(key);
  }

  /** Like {@link #pin}, for a value from a system file. */
  void pinText(ScenarioKey<?> key, String text) {
    setText(key, text);
    pinnedKeys.add(key);
  }

  /** Sets the faults, unless the user or a variant of the system has chosen them. */
  void setFaults(List<FaultSpec> chosen) {
    set(FaultSettings.FAULTS, chosen);
  }

  /** Sets the faults to one of {@code choices}. Repeating a choice makes it more likely. */
  @SafeVarargs
  final void chooseFaults(RandomGenerator random, List<FaultSpec>... choices) {
    setFaults(choices[random.nextInt(choices.length)]);
  }

  /** Returns the faults chosen so far, without the {@linkplain #addFault added} ones. */
  List<FaultSpec> faults() {
    return get(FaultSettings.FAULTS).orElse(List.of());
  }

  /**
   * Raises the node count to {@code minNodes}, even if it is pinned, unless the user has set it.
   *
   * @return whether the run now has that many nodes
   */
  boolean requireNodes(int minNodes) {
    if (get(ClusterSettings.NODES).orElse(minNodes) >= minNodes) {
      return true;
    }
    replace(ClusterSettings.NODES, minNodes);
    return space.given().text(ClusterSettings.NODES).isEmpty();
  }

  /** Sets the workload to one of {@code names} that the hunt may use, if there is any. */
  void chooseWorkload(RandomGenerator random, List<String> names) {
    List<String> declared = space.variants().profile().workloads();
    List<String> usable =
        names.stream()
            .filter(space.workloads()::containsKey)
            .filter(name -> declared.isEmpty() || declared.contains(name))
            .toList();
    if (!usable.isEmpty()) {
      set(Workloads.WORKLOAD, pickOne(usable, random));
    }
  }

  /**
   * Adds a fault, unless the user has chosen the faults. Unlike those of {@link #setFaults}, it is
   * not checked against the faults that the system allows.
   */
  void addFault(FaultSpec fault) {
    addedFaults.add(fault);
  }

  /** Adds an argument of the form {@code name=value}, replacing one with the same name. */
  void addArgument(String argument) {
    addedArgumentsByName.put(SystemVariants.name(argument), argument);
  }

  /** Returns the value that an option has so far. A value from the user takes precedence. */
  <T> Optional<T> get(ScenarioKey<T> key) {
    GivenOptions given = space.given();
    GivenOptions all = given.text(key).isPresent() ? given : given.overlaidWith(options);
    return all.text(key).map(_ -> all.value(key));
  }

  /** Returns whether faults end on a condition, such as a number of writes. */
  boolean hasEndCondition() {
    return get(FaultSettings.UNTIL).isPresent();
  }

  boolean hasSequences() {
    return !get(FaultSettings.SEQUENCES).orElse(List.of()).isEmpty();
  }

  boolean hasSequence(FaultSequence sequence) {
    return get(FaultSettings.SEQUENCES).orElse(List.of()).contains(sequence);
  }

  /** Returns whether the cluster is large enough to replace its leader. */
  boolean canFailOver() {
    return get(ClusterSettings.NODES).orElse(0) >= FaultSequence.MIN_NODES;
  }

  /** Enables an optional simulator fault, unless the user has disabled it. */
  void enable(SimulatorFault fault) {
    if (!space.given().value(SimulatorFaultOptions.WITHOUT).contains(fault)) {
      replace(
          SimulatorFaultOptions.WITH,
          Stream.concat(options.value(SimulatorFaultOptions.WITH).stream(), Stream.of(fault))
              .distinct()
              .toList());
    }
  }

  /** Stalls the threads of a Linux program, and makes the clients contend for keys. */
  void stallThreads() {
    STALLS.forEach(this::enable);
    concurrentKeys = Math.min(concurrentKeys, MAX_CONTENDED_KEYS);
  }

  boolean stallsThreads() {
    return Stream.of(space.given(), options)
        .flatMap(each -> each.value(SimulatorFaultOptions.WITH).stream())
        .anyMatch(STALLS::contains);
  }

  boolean hasOneNode() {
    return get(ClusterSettings.NODES).orElse(0) == 1;
  }

  /** Returns whether the hunt decides on the faults, because the user has not. */
  boolean choosesFaults() {
    return space.given().text(FaultSettings.FAULTS).isEmpty()
        && space.given().text(FaultSettings.PLAN).isEmpty();
  }

  GivenOptions options() {
    return options;
  }

  List<String> addedArguments() {
    return List.copyOf(addedArgumentsByName.values());
  }

  List<FaultSpec> addedFaults() {
    return Collections.unmodifiableList(addedFaults);
  }

  static <T> T pickOne(List<T> values, RandomGenerator random) {
    return values.get(random.nextInt(values.size()));
  }

  /** Returns requests for any variant of each of {@code kinds}. */
  static List<FaultSpec> specs(FaultKind... kinds) {
    return Stream.of(kinds).map(FaultKind::any).toList();
  }
}
