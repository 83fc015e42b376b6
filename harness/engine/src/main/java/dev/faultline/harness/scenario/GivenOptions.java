package dev.faultline.harness.scenario;

import com.google.common.collect.Maps;
import dev.faultline.harness.RestoredFiles;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.scenario.GivenOptions.RawValue;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.migration.EarlierOptions;
import dev.faultline.workloads.commands.CommandsWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Options before defaults are applied, in the order in which they were set. Those from a scenario
 * file or the command line are text with a source position. Those that Faultline chooses itself are
 * {@linkplain #withValue typed values}, and are never parsed. Immutable.
 *
 * <p>A scenario file is a flat YAML mapping. A list is equivalent to its elements separated by
 * commas. Secrets are replaced by {@link SecretReferences} as options are set.
 *
 * @param systemCache shared by all options that derive from the same {@code --system}. It does not
 *     affect equality
 */
public record GivenOptions(Map<ScenarioKey<?>, RawValue> options, SystemCache systemCache) {

  public static final GivenOptions NONE = new GivenOptions(Map.of());

  private static final Path WORKING_DIRECTORY = Path.of("");

  /** The position of faults that Faultline's own files list. */
  private static final String DEFAULT_FAULTS = "the default of faults";

  /**
   * The value of one option.
   *
   * @param parts the elements of a list, or a single string
   * @param position the source position: a file with line and column, or a command-line option
   * @param baseDirectory the directory against which relative paths are resolved
   * @param typed the value from which the text was formatted; null if the text must be parsed
   */
  record RawValue(List<String> parts, String position, Path baseDirectory, @Nullable Object typed) {
    RawValue(List<String> parts, String position, Path baseDirectory) {
      this(parts, position, baseDirectory, null);
    }

    RawValue(String text, String position) {
      this(List.of(text), position, WORKING_DIRECTORY);
    }

    /** Returns a copy with references in place of the secrets in this value of {@code key}. */
    RawValue concealed(ScenarioKey<?> key) {
      String text = String.join(key.equals(ClusterSettings.ARGUMENTS) ? " " : ",", parts);
      String concealed = SecretReferences.conceal(key, text);
      return concealed.equals(text)
          ? this
          : new RawValue(List.of(concealed), position, baseDirectory);
    }

    String text() {
      return String.join(",", parts).strip();
    }

    Optional<String> nonEmptyText() {
      return Optional.of(text()).filter(text -> !text.isEmpty());
    }

    Stream<String> commaSeparatedElements() {
      return Arrays.stream(text().split(","))
          .map(String::strip)
          .filter(element -> !element.isEmpty());
    }

    /** Compares the text only, not the source position. */
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof RawValue given && text().equals(given.text());
    }

    @Override
    public int hashCode() {
      return text().hashCode();
    }

    /**
     * Resolves a path against the scenario file's directory, or the working directory for a
     * command-line option.
     */
    Path file(String name) {
      return baseDirectory.resolve(name).toAbsolutePath().normalize();
    }
  }

  public GivenOptions {
    options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
  }

  public GivenOptions(Map<ScenarioKey<?>, RawValue> options) {
    this(options, new SystemCache());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GivenOptions given && options.equals(given.options);
  }

  @Override
  public int hashCode() {
    return options.hashCode();
  }

  public static GivenOptions ofOptions(Map<ScenarioKey<?>, String> options) {
    Map<ScenarioKey<?>, RawValue> given = new LinkedHashMap<>();
    options.forEach(
        (key, text) -> given.put(key, new RawValue(text, "--" + key.word()).concealed(key)));
    return new GivenOptions(given);
  }

  /**
   * Returns a single scenario option that was read from another kind of file, such as a campaign.
   *
   * @param file the source file; relative paths are resolved against its directory
   * @throws UserError if the value is neither a scalar nor a list of scalars
   */
  public static GivenOptions of(ScenarioKey<?> key, YamlNode value, Path file) {
    return new GivenOptions(
        Map.of(
            key,
            new RawValue(parts(key, value), value.location(), parentOrWorkingDirectory(file))
                .concealed(key)));
  }

  /**
   * Reads a scenario file. In that of a stored run, the paths of files that have moved are
   * replaced.
   *
   * @throws IOException if the file cannot be read
   * @throws UserError if it is not a valid scenario, or only an earlier release can simulate it
   */
  public static GivenOptions read(Path file) throws IOException {
    return read(file, Optional.empty());
  }

  static GivenOptions read(Path file, Optional<RestoredFiles> restored) throws IOException {
    GivenOptions given = parse(file);
    StoredScenario.requireCurrentSimulation(given, file);
    return StoredScenario.relocate(given, file, restored);
  }

  /** Like {@link #read}, for the scenario of a run that is not going to be repeated. */
  public static GivenOptions readForAnalysis(Path file) throws IOException {
    return StoredScenario.relocate(parse(file), file, Optional.empty());
  }

  private static GivenOptions parse(Path file) throws IOException {
    GivenOptions given = of(YamlNode.read(file), "a scenario", file);
    if (given.options.isEmpty()) {
      throw new UserError(
          file.toString(),
          "the scenario file is empty; add keys to it, or omit -f to use the defaults");
    }
    return given;
  }

  private static GivenOptions of(YamlNode content, String contentNameForErrors, Path file) {
    Map<ScenarioKey<?>, RawValue> options = new LinkedHashMap<>();
    for (Map.Entry<String, YamlNode.Entry> entry :
        content.mapping(contentNameForErrors, List.of()).entries().entrySet()) {
      ScenarioKey<?> key = Scenario.keyNamed(EarlierOptions.currentKey(entry.getKey()));
      YamlNode value = entry.getValue().value();
      String position = Scenario.isPluginKey(key) ? entry.getValue().location() : value.location();
      if (options.put(
              key,
              new RawValue(parts(key, value), position, parentOrWorkingDirectory(file))
                  .concealed(key))
          != null) {
        throw new UserError(
            entry.getValue().location(),
            "'" + key.word() + "' is set twice; remove one of the two");
      }
    }
    return new GivenOptions(options);
  }

  /**
   * Returns these options combined with the run defaults from the file of {@code system}. These
   * options take precedence.
   *
   * @throws UserError if the system file exists but is invalid
   */
  public GivenOptions withDefaultsOf(SystemChoice system) {
    return switch (system) {
      case SystemChoice.BuiltIn builtIn -> withDefaultsOf(builtIn.content(), /* isBuiltIn= */ true);
      case SystemChoice.DefinitionFile file ->
          withDefaultsOf(file.content(), /* isBuiltIn= */ false);
      case SystemChoice.Composed composed -> withDefaultsOf(composed.compose());
      case SystemChoice.Registered _ -> this;
      case SystemChoice.JavaClass _ -> this;
      case SystemChoice.Unreadable _ -> this;
    };
  }

  private GivenOptions withDefaultsOf(SystemFile file, boolean isBuiltIn) {
    Optional<YamlNode> run = file.runDefaults();
    GivenOptions defaults = run.isEmpty() ? NONE : of(run.get(), "'run'", file.path());
    GivenOptions all =
        run.isEmpty()
            ? this
            : (isBuiltIn ? defaults.withFaultsAsDefault() : defaults).overlaidWith(this);
    if (isBuiltIn
        && ClusterSettings.CLUSTER.read(all) == ClusterKind.EXISTING
        && !options.containsKey(FaultSettings.FAULTS)) {
      // Never break an existing cluster by default.
      return all.with(FaultSettings.FAULTS, FaultSettings.NONE);
    }
    return all.options.containsKey(FaultSettings.FAULTS)
            || ClusterSettings.CLUSTER.read(all) != ClusterKind.PROCESS
            || !file.hasDirectPeers()
        ? all
        : all.with(FaultSettings.FAULTS, FaultSettings.NON_NETWORK_DEFAULTS).withFaultsAsDefault();
  }

  /** Returns a copy whose faults count as defaults, because the user has not named them. */
  public GivenOptions withFaultsAsDefault() {
    Map<ScenarioKey<?>, RawValue> changed = new LinkedHashMap<>(options);
    changed.computeIfPresent(
        FaultSettings.FAULTS, (_, faults) -> new RawValue(faults.text(), DEFAULT_FAULTS));
    return derive(changed);
  }

  boolean hasDefaultFaults() {
    return valueOrDefault(FaultSettings.FAULTS).position().equals(DEFAULT_FAULTS);
  }

  /**
   * Applies the defaults of a compose file: it runs in containers, and test commands are the
   * workload unless the file defines a client API.
   */
  private GivenOptions withDefaultsOf(ComposeFile composed) {
    Optional<YamlNode> run = composed.scenarioDefaults();
    GivenOptions all =
        run.isEmpty() ? this : of(run.get(), "'run'", composed.path()).overlaidWith(this);
    if (all.text(ClusterSettings.CLUSTER).isEmpty()) {
      all = all.with(ClusterSettings.CLUSTER, ClusterKind.DOCKER.label());
    }
    if (!composed.hasClientConfig() && all.text(Workloads.WORKLOAD).isEmpty()) {
      all = all.with(Workloads.WORKLOAD, CommandsWorkload.NAME);
    }
    return all;
  }

  /** Returns the texts of a scalar or a list of scalars, and rejects any other value. */
  private static List<String> parts(ScenarioKey<?> key, YamlNode value) {
    List<String> parts = new ArrayList<>();
    for (YamlNode each :
        value instanceof YamlNode.Items(String _, var items) ? items : List.of(value)) {
      // The source is used, because options are stored with their references to secrets.
      if (!(each instanceof YamlNode.Text(var _, var _, String text))) {
        throw new UserError(
            each.location(), "'" + key.word() + "' must be a value or a list of values");
      }
      parts.add(EarlierOptions.currentValue(key.word(), text));
    }
    return List.copyOf(parts);
  }

  private static Path parentOrWorkingDirectory(Path file) {
    return Objects.requireNonNullElse(file.getParent(), WORKING_DIRECTORY);
  }

  public GivenOptions with(ScenarioKey<?> key, String text) {
    return overlaidWith(ofOptions(Map.of(key, text)));
  }

  /** Returns a copy in which {@code key} has the typed {@code value}. */
  public <T> GivenOptions withValue(ScenarioKey<T> key, T value) {
    RawValue typed =
        new RawValue(List.of(key.format(value)), "--" + key.word(), WORKING_DIRECTORY, value);
    return overlaidWith(new GivenOptions(Map.of(key, typed.concealed(key))));
  }

  /**
   * Returns the value of {@code key}, or its default.
   *
   * @throws UserError if its text is invalid
   */
  public <T> T value(ScenarioKey<T> key) {
    return key.read(this);
  }

  /** Returns each option as text. */
  public SequencedMap<ScenarioKey<?>, String> texts() {
    return new LinkedHashMap<>(Maps.transformValues(options, RawValue::text));
  }

  /** Returns a copy without the keys that match {@code isRemoved}. */
  public GivenOptions withoutAll(Predicate<ScenarioKey<?>> isRemoved) {
    return derive(Maps.filterKeys(options, key -> !isRemoved.test(key)));
  }

  public GivenOptions overlaidWith(GivenOptions overrides) {
    Map<ScenarioKey<?>, RawValue> merged = new LinkedHashMap<>(options);
    merged.putAll(overrides.options);
    return (overrides.options.containsKey(ClusterSettings.SYSTEM) ? overrides : this)
        .derive(merged);
  }

  /**
   * Returns options with the values {@code changed} that share this system cache. Options that name
   * no system, such as the constant {@link #NONE}, pass on no cache.
   */
  private GivenOptions derive(Map<ScenarioKey<?>, RawValue> changed) {
    return changed.containsKey(ClusterSettings.SYSTEM)
        ? new GivenOptions(changed, systemCache)
        : new GivenOptions(changed);
  }

  /**
   * Returns a copy that names the project's present files instead of a restored build. The system's
   * file is read, and its images are looked up, again.
   */
  public GivenOptions withPresentBuild() {
    Map<ScenarioKey<?>, RawValue> present = new LinkedHashMap<>(options);
    List<ScenarioKey<?>> restored =
        options.keySet().stream()
            .filter(key -> text(key).flatMap(RestoredFiles::namedIn).isPresent())
            .toList();
    StoredScenario.rewriteValuesOfKeys(present, restored, RestoredFiles::originalPaths);
    return new GivenOptions(present);
  }

  public GivenOptions without(ScenarioKey<?> key) {
    return withoutAll(key::equals);
  }

  /** Returns the value given for {@code key}; empty if it is missing or blank. */
  public Optional<String> text(ScenarioKey<?> key) {
    return Optional.ofNullable(options.get(key)).flatMap(RawValue::nonEmptyText);
  }

  /**
   * Returns the file, line and column at which {@code key} was set; empty if it was not set in a
   * file.
   */
  public Optional<String> filePosition(ScenarioKey<?> key) {
    return Optional.ofNullable(filePositions().get(key.word()));
  }

  /**
   * Returns the keys for which the user has chosen a value. That excludes keys that are turned off,
   * and those of a run's stored scenario, which lists every key.
   */
  public List<ScenarioKey<?>> chosenKeys() {
    List<ScenarioKey<?>> chosen = new ArrayList<>();
    options.forEach((key, given) -> {
      RunDirectory run = new RunDirectory(given.baseDirectory());
      boolean isStored =
          given.position().contains(run.scenarioYaml().getFileName() + ":")
              && Files.exists(run.planJson());
      if (!isStored && given.nonEmptyText().isPresent() && key.isSetIn(this)) {
        chosen.add(key);
      }
    });
    return chosen;
  }

  /** Returns the file, line and column of each key that was set in a file, by key name. */
  Map<String, String> filePositions() {
    Map<String, String> filePositions = new LinkedHashMap<>();
    options.forEach((key, given) -> {
      if (!given.position().startsWith("--")) {
        filePositions.put(key.word(), given.position());
      }
    });
    return filePositions;
  }

  /** Returns the options that are not built in, and so can belong only to plugin workloads. */
  GivenOptions pluginOptions() {
    return new GivenOptions(Maps.filterKeys(options, Scenario::isPluginKey));
  }

  /** Returns whether {@code key} was given without a value. */
  boolean isBlank(ScenarioKey<?> key) {
    RawValue given = options.get(key);
    return given != null && given.text().isEmpty();
  }

  /** Returns the value given for {@code key}, or its default if it is missing or blank. */
  RawValue valueOrDefault(ScenarioKey<?> key) {
    RawValue given = options.get(key);
    return given == null || given.text().isEmpty()
        ? new RawValue(key.defaultText(), "the default of " + key.word())
        : given;
  }
}
