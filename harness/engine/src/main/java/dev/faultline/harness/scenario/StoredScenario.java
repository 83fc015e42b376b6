package dev.faultline.harness.scenario;

import dev.faultline.harness.RestoredFiles;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.image.ArchiveReference;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.migration.EarlierOptions;
import dev.faultline.workloads.rules.RulesWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the scenario of a run, and adapts it to the place where the run and its project are now.
 */
public final class StoredScenario {

  /** The keys whose values are paths on this machine, if they are absolute. */
  private static final List<ScenarioKey<?>> FILE_KEYS =
      List.of(ClusterSettings.SYSTEM, ClusterSettings.PLUGIN, LoadSettings.COMMANDS);

  /** The keys that may name a program, which is stored as the user wrote it. */
  private static final List<ScenarioKey<?>> PROGRAM_KEYS =
      List.of(ClusterSettings.PROGRAM, UpgradeSettings.UPGRADE_TO);

  private StoredScenario() {}

  /** Stores {@code scenario} in {@code run}, with the origin that its paths refer to. */
  public static void write(Scenario scenario, RunDirectory run) throws IOException {
    StringBuilder yaml = new StringBuilder(scenario.toYaml());
    Map<ScenarioKey<?>, String> defaults = new LinkedHashMap<>();
    // Without an empty value, the system's default would apply again.
    GivenOptions.NONE
        .withDefaultsOf(scenario.system())
        .options()
        .keySet()
        .forEach(key -> defaults.put(key, "''"));
    if (scenario.cluster().kind() == ClusterKind.SIMULATED) {
      defaults.put(
          SimulatorFaultOptions.DISK_MODEL, SimulatorFaultOptions.DISK_MODEL.defaultText());
    }
    defaults.forEach((key, text) -> {
      if (!Scenario.isPluginKey(key) && scenario.yamlLine(key).isEmpty()) {
        yaml.append(key.word() + ": " + text + "\n");
      }
    });
    if (scenario.workload().equals(RulesWorkload.NAME)
        && scenario.yamlLine(LoadSettings.UNIQUE_FROM).isEmpty()) {
      yaml.append(LoadSettings.UNIQUE_FROM.word() + ": " + scenario.load().firstUnique() + "\n");
    }
    Files.writeString(run.scenarioYaml(), yaml);
    RunOrigin.write(run, scenario.faults().plan());
  }

  static boolean isOfRun(Path file) {
    RunDirectory run = new RunDirectory(file.toAbsolutePath().resolveSibling(""));
    return run.scenarioYaml().equals(file.toAbsolutePath())
        && Files.exists(run.planJson())
        && (Files.exists(run.originJson()) || Files.exists(run.historyNdjson()));
  }

  /** Throws a {@link UserError} if {@code file} needs the simulation of an earlier release. */
  static void requireCurrentSimulation(GivenOptions options, Path file) {
    Map<String, String> byName = new LinkedHashMap<>();
    options.texts().forEach((key, text) -> byName.put(key.word(), text));
    if (EarlierOptions.needEarlierSimulation(
        byName, isOfRun(file) && ClusterSettings.CLUSTER.read(options) == ClusterKind.SIMULATED)) {
      throw new UserError(
          file.toString(),
          "the simulation has changed since this run; the release at commit %s can replay it. For a new run with these options, pass a copy of this file without 'emulation' and 'disk-model' to 'run -f'"
              .formatted(EarlierOptions.REPLAYING_RELEASE));
    }
  }

  /**
   * Returns the options of {@code file} that still exist, with present paths if it is a run's
   * scenario.
   *
   * @param restored the run's stored build, whose files take precedence
   */
  static GivenOptions relocate(GivenOptions given, Path file, Optional<RestoredFiles> restored)
      throws IOException {
    GivenOptions options =
        given.withoutAll(key -> EarlierOptions.isRemoved(key.word(), given.text(key).orElse("")));
    if (!isOfRun(file)) {
      return options;
    }
    RunDirectory run = new RunDirectory(file.toAbsolutePath().resolveSibling(""));
    MovedFiles files = new MovedFiles(run);
    UnaryOperator<String> find =
        path -> files.find(Path.of(path), restored).map(Path::toString).orElse(path);
    UnaryOperator<String> findInProject =
        path -> files.wasInProject(Path.of(path)) ? find.apply(path) : path;
    Map<ScenarioKey<?>, GivenOptions.RawValue> values = new LinkedHashMap<>(options.options());
    rewriteValuesOfKeys(values, FILE_KEYS, text -> text.startsWith("/") ? find.apply(text) : text);
    rewriteValuesOfKeys(values, List.of(HostSettings.SSH_CONFIG), findInProject);
    String plan = run.planJson().toRealPath().toString(); // The link 'latest' is about to move.
    // Any other value is an inline plan, or the user has edited it.
    String originalPlan = RunOrigin.read(run).map(RunOrigin::planFile).orElse(null);
    rewriteValuesOfKeys(
        values, List.of(FaultSettings.PLAN), text -> text.equals(originalPlan) ? plan : text);
    if (Workloads.WORKLOAD.read(options).equals(RulesWorkload.NAME)) {
      // Earlier releases stored no value, and counted from 1.
      values.putIfAbsent(
          LoadSettings.UNIQUE_FROM,
          new GivenOptions.RawValue(List.of("1"), file + ":1", run.path()));
    }
    ClusterKind cluster = ClusterSettings.CLUSTER.read(options);
    if (cluster == ClusterKind.PROCESS || cluster == ClusterKind.SIMULATED) {
      rewriteValuesOfKeys(
          values,
          PROGRAM_KEYS,
          text ->
              restored
                  .flatMap(build -> build.find(files.expectedPath(Path.of(text))))
                  .map(Path::toString)
                  .orElseGet(() ->
                      text.contains("/") && !isInWorkingDirectory(Path.of(text))
                          ? find.apply(text)
                          : text));
    }
    if (cluster == ClusterKind.SIMULATED) {
      UnaryOperator<Path> findArchive =
          archive -> isInWorkingDirectory(archive) ? archive : files.find(archive).orElse(archive);
      rewriteValuesOfKeys(
          values,
          List.of(ClusterSettings.IMAGE, UpgradeSettings.UPGRADE_TO),
          text -> ArchiveReference.relocate(text, findArchive));
      // Only here, because a real process might write to what an argument names.
      rewriteValuesOfKeys(
          values,
          List.of(ClusterSettings.ARGUMENTS),
          text ->
              RestoredFiles.PATH
                  .matcher(text)
                  .replaceAll(path -> Matcher.quoteReplacement(findInProject.apply(path.group()))));
    }
    restored.ifPresent(
        build -> rewriteValuesOfKeys(values, List.of(ClusterSettings.ARGUMENTS), build::redirect));
    return new GivenOptions(values);
  }

  private static boolean isInWorkingDirectory(Path program) {
    return !program.isAbsolute() && Files.exists(program);
  }

  static void rewriteValuesOfKeys(
      Map<ScenarioKey<?>, GivenOptions.RawValue> values,
      List<ScenarioKey<?>> keys,
      UnaryOperator<String> replacement) {
    for (ScenarioKey<?> key : keys) {
      GivenOptions.RawValue value = values.get(key);
      if (value != null && value.nonEmptyText().isPresent()) {
        values.put(
            key,
            new GivenOptions.RawValue(
                value.parts().stream().map(replacement).toList(),
                value.position(),
                value.baseDirectory()));
      }
    }
  }

  /**
   * Returns the options with which {@code run} is repeated. If its files have changed, they name a
   * temporary copy of its stored build; {@link GivenOptions#withPresentBuild} undoes that. They use
   * the images that the run recorded, if the cache or the engine still has them.
   *
   * @param system the value of {@code --system}, which replaces the run's and selects the present
   *     files; null if it was not given
   */
  public static GivenOptions read(RunDirectory run, @Nullable String system) throws IOException {
    GivenOptions options =
        system == null
            ? GivenOptions.read(run.scenarioYaml(), StoredBuild.restore(run))
            : GivenOptions.read(run.scenarioYaml()).with(ClusterSettings.SYSTEM, system);
    Map<String, String> digests = new LinkedHashMap<>();
    Checksums.read(run.checksums())
        .forEach((name, checksum) -> {
          if (name.startsWith(Checksums.IMAGE_PREFIX)) {
            digests.put(name.substring(Checksums.IMAGE_PREFIX.length()), "sha256:" + checksum);
          }
        });
    options.systemCache().images().prefer(digests);
    return options;
  }

  /** Returns whether {@code options} name a system file that does not exist. */
  public static boolean lacksSystemFile(GivenOptions options) {
    String system = ClusterSettings.SYSTEM.read(options);
    return SystemFile.isFilePath(system) && !Files.exists(Path.of(system));
  }

  /**
   * Checks that the system file exists, if a stored run names it.
   *
   * @throws UserError if it does not
   */
  public static void requireSystemFile(GivenOptions options) {
    if (lacksSystemFile(options) && !options.chosenKeys().contains(ClusterSettings.SYSTEM)) {
      throw new UserError(
          options.valueOrDefault(ClusterSettings.SYSTEM).position(),
          "there is no file %s, and no copy of it near the run or the working directory; name the run's system file with --system"
              .formatted(ClusterSettings.SYSTEM.read(options)));
    }
  }

  /**
   * Returns whether two scenarios differ at most in their names, plans, and the files that they
   * use.
   */
  public static boolean hasSameSettings(Scenario stored, Scenario other) {
    return settingsWithoutNamePlanAndFiles(stored).equals(settingsWithoutNamePlanAndFiles(other));
  }

  private static Map<ScenarioKey<?>, String> settingsWithoutNamePlanAndFiles(Scenario scenario) {
    Map<ScenarioKey<?>, String> settings = scenario.texts();
    settings.replaceAll((_, text) -> RestoredFiles.originalPaths(text));
    Stream.of(
            FILE_KEYS,
            PROGRAM_KEYS,
            List.of(Scenario.NAME, ClusterSettings.IMAGE, FaultSettings.PLAN))
        .flatMap(List::stream)
        .forEach(settings::remove);
    return settings;
  }
}
