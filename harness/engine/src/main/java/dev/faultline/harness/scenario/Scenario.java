package dev.faultline.harness.scenario;

import dev.faultline.harness.RestoredFiles;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.file.RoleLayout;
import dev.faultline.nemeses.NearestName;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.workloads.Option;
import java.text.Normalizer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The complete configuration of a run, with all defaults applied. Immutable.
 *
 * <p>Its settings are grouped by subject, and each group declares its keys.
 *
 * @param values the value of each built-in key, by its name
 * @param system the resolved value of {@code --system}. It does not affect equality
 * @param systemCache what has been loaded of that system. It does not affect equality
 * @param pluginOptions the options that only workloads in plugins define
 * @param filePositions the file position of each key, for errors that are detected later. It does
 *     not affect equality
 * @param hasDefaultFaults whether the user has not named the faults, so that impossible ones are
 *     left out. It does not affect equality
 * @param provisionalOptions the options to resolve again in {@link #withInspectedImages}; empty if
 *     the nodes are final
 */
public record Scenario(
    Map<String, Object> values,
    SystemChoice system,
    SystemCache systemCache,
    GivenOptions pluginOptions,
    Map<String, String> filePositions,
    boolean hasDefaultFaults,
    Optional<GivenOptions> provisionalOptions) {

  /** Assumes that every image is a server, which keeps as many services as possible as nodes. */
  private static final ComposeFile.Images UNINSPECTED = service -> false;

  /** Matches a name that needs no quotes in YAML. */
  private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._+-]*");

  private static final Pattern VALID_NAME = Pattern.compile("[^\\p{Cc}/\\\\]{1,100}");

  public static final ScenarioKey<String> NAME =
      new ScenarioKey<>(
          "name",
          "TEXT",
          "",
          "Name of the run, used in its directory and reports. Default: the name of the workload.",
          (given, all) ->
              checkedName(given.text().isEmpty() ? Workloads.WORKLOAD.read(all) : given.text()),
          name -> PLAIN_NAME.matcher(name).matches() ? name : ScenarioKey.quoted(name));

  public static final ScenarioKey<Seed> SEED =
      new ScenarioKey<>(
          "seed",
          "SEED",
          "",
          "Random seed, in decimal or as 0x and hex digits. It reproduces a simulated run exactly, and the fault plan of any other run. Default: random.",
          (given, _) -> given.text().isEmpty() ? Seed.fresh() : Seed.parse(given.text()),
          seed -> ScenarioKey.quoted(seed.toString()));

  public static final ScenarioKey<Duration> START_TIMEOUT =
      ScenarioKey.positiveDurationKey(
          "start-timeout", "1m", "Maximum time for the cluster to become ready.");

  public static final ScenarioKey<Duration> RECOVERY =
      ScenarioKey.positiveDurationKey(
          "recovery", "1m", "Maximum time for the cluster to recover after all faults are healed.");
  private static final ScenarioKey<Duration> CHECK_TIME =
      ScenarioKey.positiveDurationKey(
          "check-time",
          "60s",
          "Time limit for each checker. If it is exceeded, the verdict is UNKNOWN.");

  private static final List<ScenarioKey<?>> KEYS =
      Stream.of(
              Stream.of(NAME),
              ClusterSettings.KEYS.stream(),
              Workloads.keys(),
              LoadSettings.KEYS.stream(),
              FaultSettings.KEYS.stream(),
              UpgradeSettings.KEYS.stream(),
              ChaosSettings.KEYS.stream(),
              ClusterSettings.TIMING_KEYS.stream(),
              Stream.of(START_TIMEOUT, RECOVERY, CHECK_TIME),
              SimulatorFaultOptions.KEYS.stream(),
              Stream.of(SEED))
          .<ScenarioKey<?>>flatMap(keys -> keys)
          .toList();

  private static final Map<String, ScenarioKey<?>> KEYS_BY_NAME =
      KEYS.stream()
          .collect(
              Collectors.toMap(
                  ScenarioKey::word, key -> key, (first, second) -> first, LinkedHashMap::new));

  public Scenario {
    values = Collections.unmodifiableMap(values);
  }

  public static List<ScenarioKey<?>> keys() {
    return KEYS;
  }

  /** Returns all keys, grouped under the headings that help uses. */
  public static SequencedMap<String, List<ScenarioKey<?>>> keysBySubject() {
    List<ScenarioKey<?>> clientKeys = new ArrayList<>(List.of(Workloads.WORKLOAD));
    clientKeys.addAll(LoadSettings.KEYS);
    List<ScenarioKey<?>> clusterKeys = new ArrayList<>(ClusterSettings.KEYS);
    clusterKeys.removeAll(HostSettings.KEYS);
    clusterKeys.addAll(ClusterSettings.TIMING_KEYS);
    SequencedMap<String, List<ScenarioKey<?>>> subjects = new LinkedHashMap<>();
    subjects.put("System and cluster", List.copyOf(clusterKeys));
    subjects.put("Clients", List.copyOf(clientKeys));
    subjects.put(
        "Fault injection",
        Stream.of(FaultSettings.KEYS, UpgradeSettings.KEYS, ChaosSettings.KEYS)
            .flatMap(List::stream)
            .toList());
    subjects.put("Each run", List.of(NAME, SEED, START_TIMEOUT, RECOVERY, CHECK_TIME));
    subjects.put("Simulation", SimulatorFaultOptions.KEYS);
    subjects.put("SSH hosts and existing clusters", HostSettings.KEYS);
    subjects.put(
        "Workload options", Workloads.keys().filter(key -> !clientKeys.contains(key)).toList());
    return subjects;
  }

  public static Optional<ScenarioKey<?>> key(String name) {
    return NearestName.matchNormalized(name, KEYS_BY_NAME.keySet()).map(KEYS_BY_NAME::get);
  }

  /**
   * Returns the key called {@code name}. An unknown key is assumed to belong to a plugin workload,
   * and is rejected later if no loaded plugin defines it.
   */
  public static ScenarioKey<?> keyNamed(String name) {
    return key(name).orElseGet(() -> ScenarioKey.ofPlugin(name));
  }

  /** Returns whether {@code key} is not built in, and so can belong only to a plugin workload. */
  static boolean isPluginKey(ScenarioKey<?> key) {
    return !KEYS_BY_NAME.containsKey(key.word());
  }

  /**
   * Applies the system's defaults, and then the general ones, to {@code requested}. This only reads
   * files: it never contacts Docker, a registry or a host.
   *
   * @throws UserError if a value is invalid, or two values conflict
   */
  public static Scenario resolve(GivenOptions requested) {
    SystemChoice system = requested.systemCache().choose(requested);
    GivenOptions given = requested.withDefaultsOf(system);
    if (system instanceof SystemChoice.Composed
        && !given
            .text(ClusterSettings.ARGUMENTS)
            .equals(requested.text(ClusterSettings.ARGUMENTS))) {
      system = requested.systemCache().choose(given); // The file's run defaults set its variables.
    }
    if (system instanceof SystemChoice.Composed(ComposeFile compose)
        && given.text(ClusterSettings.SERVICES).isEmpty()) {
      return parseAllKeys(
          withServices(given, compose.nodes(UNINSPECTED)), system, Optional.of(given));
    }
    Optional<RoleLayout> roles = system.roles();
    if (roles.isPresent() && given.text(ClusterSettings.SERVICES).isEmpty()) {
      given = withServices(given, roles.get().nodes());
    }
    return parseAllKeys(given, system, Optional.empty());
  }

  /** Makes a number of clients per node, such as {@code 4n}, count only nodes that get clients. */
  private static GivenOptions withClientsPerClientNode(GivenOptions given, SystemChoice system) {
    List<String> nodes = ClusterSettings.SERVICES.read(given);
    String clients = given.valueOrDefault(LoadSettings.CONCURRENCY).text();
    if (nodes.isEmpty() || !clients.matches("[1-9]\\d?n")) {
      return given;
    }
    int perNode = Integer.parseInt(clients.substring(0, clients.length() - 1));
    return given.with(
        LoadSettings.CONCURRENCY, "" + perNode * Math.max(1, system.clientNodes(nodes).size()));
  }

  /** Returns the nodes that the workload's clients connect to. */
  public List<String> clientNodes() {
    return system.clientNodes(cluster().nodeNames());
  }

  /**
   * Returns this scenario with its final nodes. Unless {@code --services} names them, the nodes of
   * a compose file depend on what its images contain. Inspecting images contacts Docker and may
   * pull them, so call this only after all options have been validated.
   */
  public Scenario withInspectedImages(ComposeFile.Images images) {
    if (provisionalOptions.isEmpty()
        || !(system instanceof SystemChoice.Composed(ComposeFile compose))) {
      return this;
    }
    GivenOptions given = provisionalOptions.get().with(SEED, seed().toString());
    return parseAllKeys(
        withServices(given, compose.nodes(images, cluster().options())), system, Optional.empty());
  }

  /** Returns this scenario with exactly the faults of {@code plan}. */
  public Scenario withPlan(FaultPlan plan) {
    PlanSource source = new PlanSource.Inline(plan);
    return with(
        FaultSettings.PLAN,
        Optional.of(source),
        provisionalOptions.map(given -> given.with(FaultSettings.PLAN, source.text())));
  }

  /** Returns this scenario without the default faults that are not {@code possible}. */
  public Scenario withDefaultFaultsThatAre(Predicate<FaultSpec> possible) {
    return hasDefaultFaults && faults().plan().isEmpty()
        ? with(
            FaultSettings.FAULTS,
            faults().kinds().stream().filter(possible).toList(),
            provisionalOptions)
        : this;
  }

  private <T> Scenario with(ScenarioKey<T> key, T value, Optional<GivenOptions> provisional) {
    Map<String, Object> changed = new HashMap<>(values);
    changed.put(key.word(), value);
    return new Scenario(
        changed, system, systemCache, pluginOptions, filePositions, hasDefaultFaults, provisional);
  }

  private static GivenOptions withServices(GivenOptions given, List<String> services) {
    return given.with(ClusterSettings.SERVICES, String.join(",", services));
  }

  private static Scenario parseAllKeys(
      GivenOptions options, SystemChoice system, Optional<GivenOptions> provisionalOptions) {
    GivenOptions given = withClientsPerClientNode(options, system);
    Map<String, Object> values = new HashMap<>();
    for (ScenarioKey<?> key : KEYS) {
      values.put(key.word(), key.read(given));
    }
    Scenario scenario =
        new Scenario(
            values,
            system,
            given.systemCache(),
            given.pluginOptions(),
            given.filePositions(),
            given.hasDefaultFaults(),
            provisionalOptions);
    if (!scenario.pluginOptions.options().isEmpty() && scenario.cluster().plugins().isEmpty()) {
      WorkloadCatalog.ofClassPath().rejectUnknownKeys(scenario.pluginOptions);
    }
    return scenario;
  }

  /**
   * Validates the name of a run or campaign, and returns it in Unicode normalization form C.
   *
   * @throws IllegalArgumentException if it is not a valid name
   */
  public static String checkedName(String name) {
    String composed = Normalizer.normalize(name, Normalizer.Form.NFC);
    if (!VALID_NAME.matcher(composed).matches()) {
      throw new IllegalArgumentException(
          "'"
              + name
              + "' is not a valid name; use 1 to 100 characters, without slashes or control characters");
    }
    return composed;
  }

  public static Optional<String> reasonIf(boolean condition, String reason) {
    return condition ? Optional.of(reason) : Optional.empty();
  }

  <T> T get(ScenarioKey<T> key) {
    return value(key.word());
  }

  /**
   * Returns all keys that have a value in this scenario: the built-in keys and those of plugin
   * workloads.
   */
  public List<ScenarioKey<?>> allKeys() {
    return Stream.concat(KEYS.stream(), pluginOptions.options().keySet().stream()).toList();
  }

  Scenario withPluginOptions(GivenOptions others) {
    return new Scenario(
        values, system, systemCache, others, filePositions, hasDefaultFaults, provisionalOptions);
  }

  /** Returns {@code error} with the file position of its key, if that key was set in a file. */
  public UserError withFilePosition(UserError error) {
    String position = filePositions.get(error.location());
    return position == null ? error : new UserError(position, error.problem());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Scenario scenario
        && values.equals(scenario.values)
        && pluginOptions.equals(scenario.pluginOptions);
  }

  @Override
  public int hashCode() {
    return Objects.hash(values, pluginOptions);
  }

  /** Returns the value of an option of a built-in or plugin workload. */
  <T> T option(Option<T> option) {
    return Workloads.have(option) ? value(option.name()) : pluginOption(ScenarioKey.of(option));
  }

  private <T> T pluginOption(ScenarioKey<T> key) {
    GivenOptions.RawValue given = pluginOptions.valueOrDefault(key);
    return key.read(
        new GivenOptions(
            Map.of(
                key,
                new GivenOptions.RawValue(
                    SecretReferences.expand(given.text()), given.position()))));
  }

  /**
   * Returns the program arguments as they may be stored. Those of {@link #cluster} contain secrets.
   */
  public List<String> storedArguments() {
    return get(ClusterSettings.ARGUMENTS);
  }

  /**
   * Throws a {@link UserError} if a secret that the options or the system refer to is not
   * available.
   */
  public void requireSecrets() {
    system.settings().flatMap(YamlNode::scalars).forEach(SecretReferences::require);
    List<String> texts = new ArrayList<>(storedArguments());
    get(ChaosSettings.CHAOS_COMMAND).ifPresent(texts::add);
    texts.addAll(pluginOptions.texts().values());
    SecretReferences.require(texts);
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Stored by this same key.
  private <T> T value(String name) {
    return (T) Objects.requireNonNull(values.get(name), name);
  }

  public String name() {
    return get(NAME);
  }

  public ClusterSettings cluster() {
    return new ClusterSettings(
        get(ClusterSettings.SYSTEM),
        get(ClusterSettings.PLUGIN),
        get(ClusterSettings.CLUSTER),
        get(ClusterSettings.LINKS),
        get(ClusterSettings.NODES),
        get(ClusterSettings.SERVICES),
        get(ClusterSettings.TLS),
        new HostSettings(
            get(HostSettings.HOSTS),
            get(HostSettings.USER),
            get(HostSettings.SSH_CONFIG),
            get(HostSettings.SET_CLOCKS)),
        get(HostSettings.ENDPOINTS),
        new SystemOptions(
            get(ClusterSettings.DEVIATION),
            get(ClusterSettings.HEARTBEAT),
            get(ClusterSettings.ELECTION),
            get(ClusterSettings.PROGRAM),
            get(ClusterSettings.IMAGE),
            SecretReferences.expand(storedArguments()),
            get(SimulatorFaultOptions.SIMULATED_AS),
            get(ClusterSettings.CLUSTER) == ClusterKind.SSH));
  }

  public String workload() {
    return get(Workloads.WORKLOAD);
  }

  public LoadSettings load() {
    return new LoadSettings(
        get(LoadSettings.CONCURRENCY),
        get(LoadSettings.CLIENTS),
        get(LoadSettings.RATE),
        get(LoadSettings.DURATION),
        get(LoadSettings.TIMEOUT),
        get(LoadSettings.SKIP_OPERATIONS),
        get(LoadSettings.UNIQUE_FROM),
        get(LoadSettings.COMMANDS));
  }

  public FaultSettings faults() {
    return new FaultSettings(
        get(FaultSettings.FAULTS),
        get(FaultSettings.EVERY),
        get(FaultSettings.FAULT_DURATION),
        get(FaultSettings.UNTIL),
        get(FaultSettings.PLAN),
        get(FaultSettings.FINAL_RESTART),
        get(FaultSettings.AWAIT_CATCH_UP),
        get(FaultSettings.REQUIRE_PROGRESS),
        get(FaultSettings.WIPE_ON_RESTART),
        get(FaultSettings.CORRUPT_FILES),
        get(FaultSettings.FAILPOINT),
        get(FaultSettings.SEQUENCES));
  }

  public UpgradeSettings upgrade() {
    return new UpgradeSettings(get(UpgradeSettings.UPGRADE_TO), get(UpgradeSettings.ROLLBACK));
  }

  /** Returns the sources that report faults injected by an external tool. */
  public ChaosSettings chaos() {
    return new ChaosSettings(
        get(ChaosSettings.CHAOS_FILE),
        get(ChaosSettings.CHAOS_COMMAND).map(SecretReferences::expandForShell));
  }

  public Duration startTimeout() {
    return get(START_TIMEOUT);
  }

  public Duration recoveryTimeout() {
    return get(RECOVERY);
  }

  public Duration checkTime() {
    return get(CHECK_TIME);
  }

  /** Returns the simulator settings that add to or override what the seed determines. */
  public SimulatorFaultOptions simulatorFaults() {
    return new SimulatorFaultOptions(
        get(SimulatorFaultOptions.WITH),
        get(SimulatorFaultOptions.WITHOUT),
        get(SimulatorFaultOptions.BRANCH),
        get(SimulatorFaultOptions.ALWAYS),
        get(SimulatorFaultOptions.DISK_MODEL),
        get(SimulatorFaultOptions.BREAK_SYNC));
  }

  public Seed seed() {
    return get(SEED);
  }

  /**
   * Returns a warning for each key in {@code given} that has no effect because of another option.
   */
  public List<String> unusedWarnings(Collection<ScenarioKey<?>> given) {
    return given.stream()
        .flatMap(key ->
            key.unused().apply(this).stream()
                .map(reason -> "--" + key.word() + " is ignored: " + reason))
        .toList();
  }

  /** Returns the copy of a stored build that this scenario runs, if it does. */
  public Optional<RestoredFiles> restoredBuild() {
    return RestoredFiles.namedIn(texts().toString());
  }

  /**
   * Returns this scenario as YAML that {@link GivenOptions#read} accepts. It names the project's
   * files in place of a {@link #restoredBuild}.
   */
  public String toYaml() {
    return joinWithPluginOptionLines(KEYS.stream().map(this::yamlLine));
  }

  /** Returns the command-line text of every key, even if it is empty, to override all defaults. */
  public SequencedMap<ScenarioKey<?>, String> texts() {
    SequencedMap<ScenarioKey<?>, String> texts = pluginOptions.texts();
    KEYS.forEach(key -> texts.put(key, text(key)));
    return texts;
  }

  private <T> String text(ScenarioKey<T> key) {
    return key.format(get(key));
  }

  /** Returns the YAML lines of this scenario, omitting keys that have no effect on it. */
  public Stream<String> usedLines() {
    List<ScenarioKey<?>> workloadKeys = Workloads.options();
    Set<String> known = WorkloadCatalog.workloadOptionNames(this);
    return joinWithPluginOptionLines(
            KEYS.stream()
                .filter(key -> key.unused().apply(this).isEmpty())
                .filter(key -> !workloadKeys.contains(key) || known.contains(key.word()))
                .map(this::yamlLine))
        .lines();
  }

  private String joinWithPluginOptionLines(Stream<String> lines) {
    Stream<String> pluginLines =
        pluginOptions.options().entrySet().stream()
            .sorted(Comparator.comparing(entry -> entry.getKey().word()))
            .map(entry ->
                entry.getKey() + ": " + ScenarioKey.quoted(entry.getValue().text()) + "\n");
    return RestoredFiles.originalPaths(
        Stream.concat(lines, pluginLines).collect(Collectors.joining()));
  }

  <T> String yamlLine(ScenarioKey<T> key) {
    return key.line(get(key));
  }

  @Override
  public String toString() {
    return toYaml();
  }
}
