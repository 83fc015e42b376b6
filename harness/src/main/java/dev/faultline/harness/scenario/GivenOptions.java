package dev.faultline.harness.scenario;

import com.google.common.collect.Maps;
import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.scenario.GivenOptions.Given;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.results.RunDirectory;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unparsed options from a scenario file and the command line, with the source position of each.
 * Immutable.
 *
 * <p>A scenario file is a flat YAML mapping. A list is equivalent to its elements separated by
 * commas.
 */
public record GivenOptions(Map<ScenarioKey<?>, Given> options) {

  public static final GivenOptions NONE = new GivenOptions(Map.of());

  private static final Path HERE = Path.of("");

  /**
   * The value of one option.
   *
   * @param parts the elements of a list, or a single string
   * @param where the source position: a file with line and column, or a command-line option
   * @param beside the directory against which relative paths are resolved
   */
  record Given(List<String> parts, String where, Path beside) {

    Given(String text, String where) {
      this(List.of(text), where, HERE);
    }

    String text() {
      return String.join(",", parts).strip();
    }

    Optional<String> optional() {
      return Optional.of(text()).filter(text -> !text.isEmpty());
    }

    Stream<String> elements() {
      return Arrays.stream(text().split(",")).map(String::strip).filter(one -> !one.isEmpty());
    }

    /** Compares the text only, not the source position. */
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Given given && text().equals(given.text());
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
      return beside.resolve(name).toAbsolutePath().normalize();
    }
  }

  public GivenOptions {
    options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
  }

  public static GivenOptions ofOptions(Map<ScenarioKey<?>, String> options) {
    Map<ScenarioKey<?>, Given> given = new LinkedHashMap<>();
    options.forEach((key, text) -> given.put(key, new Given(text, "--" + key.word())));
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
        Map.of(key, new Given(parts(key, value), value.where(), directory(file))));
  }

  /**
   * Reads a scenario file.
   *
   * @throws IOException if the file cannot be read
   * @throws UserError if it is not a valid scenario
   */
  public static GivenOptions read(Path file) throws IOException {
    GivenOptions given = of(YamlNode.read(file), "a scenario", file);
    if (given.options.isEmpty()) {
      throw new UserError(
          file.toString(),
          "the scenario file is empty; add keys to it, or omit -f to use the defaults");
    }
    return given;
  }

  private static GivenOptions of(YamlNode content, String what, Path file) {
    Map<ScenarioKey<?>, Given> options = new LinkedHashMap<>();
    for (Map.Entry<String, YamlNode.Entry> entry :
        content.mapping(what, List.of()).entries().entrySet()) {
      ScenarioKey<?> key = Scenario.named(entry.getKey());
      YamlNode value = entry.getValue().value();
      String where = Scenario.isOfPlugin(key) ? entry.getValue().where() : value.where();
      if (options.put(key, new Given(parts(key, value), where, directory(file))) != null) {
        throw new UserError(
            entry.getValue().where(), "'" + key.word() + "' is set twice; remove one of the two");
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
      case SystemChoice.BuiltIn builtIn -> withDefaultsOf(builtIn.path(), /* isBuiltIn= */ true);
      case SystemChoice.Described file -> withDefaultsOf(file.path(), /* isBuiltIn= */ false);
      case SystemChoice.Composed composed -> withDefaultsOf(composed.compose());
      case SystemChoice.Registered unused -> this;
      case SystemChoice.JavaClass unused -> this;
      case SystemChoice.Unreadable unused -> this;
    };
  }

  private GivenOptions withDefaultsOf(Path file, boolean isBuiltIn) {
    if (!Files.isRegularFile(file)) {
      return this;
    }
    try {
      Optional<YamlNode> run = SystemFile.run(file);
      GivenOptions all = run.isEmpty() ? this : of(run.get(), "'run'", file).overlaidWith(this);
      if (isBuiltIn
          && ClusterSettings.CLUSTER.read(all) == ClusterKind.EXISTING
          && !options.containsKey(FaultSettings.FAULTS)) {
        // Never break an existing cluster by default.
        return all.with(FaultSettings.FAULTS, FaultSettings.NONE);
      }
      return all.options.containsKey(FaultSettings.FAULTS)
              || ClusterSettings.CLUSTER.read(all) != ClusterKind.PROCESS
              || !SystemFile.hasDirectPeers(file)
          ? all
          : all.with(FaultSettings.FAULTS, FaultSettings.WITHOUT_LINKS);
    } catch (IOException unused) {
      return this; // Loading the system reports the error.
    }
  }

  /**
   * Applies the defaults of a compose file: it runs in containers, and test commands are the
   * workload unless the file defines a client API.
   */
  private GivenOptions withDefaultsOf(ComposeFile composed) {
    Optional<YamlNode> run = composed.run();
    GivenOptions all =
        run.isEmpty() ? this : of(run.get(), "'run'", composed.path()).overlaidWith(this);
    if (all.text(ClusterSettings.CLUSTER).isEmpty()) {
      all = all.with(ClusterSettings.CLUSTER, ClusterKind.DOCKER.word());
    }
    if (!composed.isSpokenTo() && all.text(Workloads.WORKLOAD).isEmpty()) {
      all = all.with(Workloads.WORKLOAD, CommandsWorkload.NAME);
    }
    return all;
  }

  private static List<String> parts(ScenarioKey<?> key, YamlNode value) {
    List<String> parts = new ArrayList<>();
    for (YamlNode each :
        value instanceof YamlNode.Items(String unused, var items) ? items : List.of(value)) {
      if (!(each instanceof YamlNode.Text(String unused2, String text))) {
        throw new UserError(
            each.where(), "'" + key.word() + "' must be a value or a list of values");
      }
      parts.add(text);
    }
    return List.copyOf(parts);
  }

  private static Path directory(Path file) {
    return Objects.requireNonNullElse(file.getParent(), HERE);
  }

  public GivenOptions with(ScenarioKey<?> key, String text) {
    return overlaidWith(ofOptions(Map.of(key, text)));
  }

  public GivenOptions overlaidWith(GivenOptions stronger) {
    Map<ScenarioKey<?>, Given> both = new LinkedHashMap<>(options);
    both.putAll(stronger.options);
    return new GivenOptions(both);
  }

  public GivenOptions without(ScenarioKey<?> key) {
    return new GivenOptions(Maps.filterKeys(options, other -> !other.equals(key)));
  }

  /** Returns the value given for {@code key}; empty if it is missing or blank. */
  public Optional<String> text(ScenarioKey<?> key) {
    return Optional.ofNullable(options.get(key)).flatMap(Given::optional);
  }

  /**
   * Returns the file, line and column at which {@code key} was set; empty if it was not set in a
   * file.
   */
  public Optional<String> filePosition(ScenarioKey<?> key) {
    return Optional.ofNullable(places().get(key.word()));
  }

  /**
   * Returns the keys for which the user has chosen a value. That excludes keys that are turned off,
   * and those of a run's stored scenario, which lists every key.
   */
  public List<ScenarioKey<?>> chosenKeys() {
    List<ScenarioKey<?>> chosen = new ArrayList<>();
    options.forEach((key, given) -> {
      RunDirectory run = new RunDirectory(given.beside());
      boolean isStored =
          given.where().contains(run.scenarioYaml().getFileName() + ":")
              && Files.exists(run.planJson());
      if (!isStored && given.optional().isPresent() && key.isSetIn(this)) {
        chosen.add(key);
      }
    });
    return chosen;
  }

  /** Returns the file, line and column of each key that was set in a file, by key name. */
  Map<String, String> places() {
    Map<String, String> places = new LinkedHashMap<>();
    options.forEach((key, given) -> {
      if (!given.where().startsWith("--")) {
        places.put(key.word(), given.where());
      }
    });
    return places;
  }

  /** Returns the options that are not built in, and so can belong only to plugin workloads. */
  GivenOptions ofPlugins() {
    return new GivenOptions(Maps.filterKeys(options, Scenario::isOfPlugin));
  }

  /** Returns whether {@code key} was given without a value. */
  boolean leavesBlank(ScenarioKey<?> key) {
    Given given = options.get(key);
    return given != null && given.text().isEmpty();
  }

  /** Returns the value given for {@code key}, or its default if it is missing or blank. */
  Given given(ScenarioKey<?> key) {
    Given given = options.get(key);
    return given == null || given.text().isEmpty()
        ? new Given(key.defaultText(), "the default of " + key.word())
        : given;
  }
}
