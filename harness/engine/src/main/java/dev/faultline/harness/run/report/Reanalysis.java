package dev.faultline.harness.run.report;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.events.ChaosSource;
import dev.faultline.harness.run.setup.BuildKeeper;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.PlanSource;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SystemChoice;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.results.ExitCode;
import dev.faultline.results.FinishedRun;
import dev.faultline.results.MaskedEvidence;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunResults;
import dev.faultline.results.RunSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks a stored run again. This also works for a run that was killed, which leaves its history,
 * scenario and plan on disk.
 */
public final class Reanalysis {

  /** Matches a reference to a run's stored scenario file in a command line. */
  private static final Pattern STORED_SCENARIO_REFERENCE =
      Pattern.compile("/scenario\\.yaml'?( |$)");

  private static final List<String> EARLIER_WARNINGS =
      List.of(ExecutionFacts.DETERMINISM, ExecutionFacts.EMULATION, "crash-model");

  private Reanalysis() {}

  /** Checks the run in {@code path} again, with the plugins that it originally used. */
  public static RunReport of(Path path) throws IOException {
    return of(path, List.of(), _ -> {});
  }

  /**
   * Checks the run in {@code path} again.
   *
   * @param plugins jars that contain the run's workload and replace the original plugins; empty to
   *     use the original ones
   * @param warnings receives a message for anything that could not be checked again, with the
   *     reason
   * @throws UserError if the run's scenario or plan is invalid
   * @throws IOException if the run cannot be read
   */
  public static RunReport of(Path path, List<Path> plugins, Consumer<String> warnings)
      throws IOException {
    RunDirectory directory = RunDirectory.open(path);
    return of(directory, scenario(directory.scenarioYaml(), plugins), warnings);
  }

  /** Checks the run in {@code directory} again, given its {@code scenario}. */
  public static RunReport of(RunDirectory directory, Scenario scenario, Consumer<String> warnings)
      throws IOException {
    History history = HistoryReader.read(directory.historyNdjson());
    Optional<ExecutionFacts> facts = ExecutionFacts.read(directory);
    List<RunResults.Check> stored =
        Files.exists(directory.resultsJson())
            ? RunResults.read(directory.resultsJson()).checks()
            : List.of();
    ExecutionCheck execution =
        facts.isPresent() ? facts.get().check() : checkWithoutFacts(directory, stored);
    List<CheckResult> results;
    try (StoredRunChecker guarantee = StoredRunChecker.of(scenario, directory, warnings)) {
      results =
          CheckerSuite.of(guarantee.checker(), scenario)
              .check(new Recording(history, directory.logs()), execution);
    }
    results = new MaskedEvidence(directory).withOriginalResults(results, warnings);
    Verdict verdict = RunProperties.of(results).verdict();
    RunReport report =
        new RunReport(
            readMetadata(directory, scenario),
            directory,
            history,
            results,
            verdict,
            ExitCode.of(verdict));
    if (facts.isPresent()) {
      report = facts.get().addWarnings(report);
    }
    for (RunResults.Check check : stored.reversed()) {
      if (List.of(MaskedEvidence.WARNING_SOURCE, BuildKeeper.WARNING_SOURCE)
              .contains(check.checker())
          || (facts.isEmpty() && EARLIER_WARNINGS.contains(check.checker()))) {
        report = report.withWarning(check.checker(), check.summary());
      }
    }
    return report;
  }

  /**
   * Earlier releases stored only what they concluded from the facts, and a killed run has neither.
   */
  private static ExecutionCheck checkWithoutFacts(
      RunDirectory directory, List<RunResults.Check> stored) throws IOException {
    List<Property> properties =
        stored.stream()
            .filter(check -> check.checker().equals(ExecutionCheck.NAME))
            .flatMap(check -> Property.allIn(check.result()).stream())
            .toList();
    return new ExecutionCheck(
        properties.stream()
            .filter(each -> each.name().equals(RunProperties.COMPLETION) && each.cause() != null)
            .findFirst(),
        Files.exists(directory.runJson())
            && RunSummary.read(directory.runJson()).harness().overloaded(),
        properties.stream().filter(each -> each.cause() == Cause.UNCHECKED).toList());
  }

  /**
   * Returns the report that a run of {@code scenario} has just stored, without checking it again.
   */
  public static RunReport asStored(Path path, Scenario scenario) throws IOException {
    RunDirectory directory = new RunDirectory(path);
    FinishedRun run =
        FinishedRun.read(directory)
            .orElseThrow(() -> new IOException("the results could not be written to " + path));
    Verdict verdict =
        switch (run.summary().verdict()) {
          case "VALID" -> Verdict.valid();
          case "INVALID" -> Verdict.invalid();
          default -> Verdict.unknown(String.valueOf(run.summary().reason()));
        };
    return new RunReport(
        readMetadata(directory, scenario),
        directory,
        run.history(),
        run.results(),
        verdict,
        ExitCode.ofStatus(run.summary().exitCode()));
  }

  /**
   * Merges the faults of an external chaos tool into the history of the run in {@code path}.
   *
   * @param chaosFile the file that lists these faults and their times
   * @throws UserError if that file is invalid
   */
  public static void addChaos(Path path, Path chaosFile) throws IOException {
    RunDirectory directory = RunDirectory.open(path);
    Scenario scenario = scenario(directory.scenarioYaml(), List.of());
    ChaosSource.check(scenario, chaosFile);
    var _ = ChaosSource.add(directory, scenario, List.of(chaosFile));
  }

  /**
   * Reads a run's stored scenario, replacing its plugins with {@code plugins} unless that list is
   * empty.
   */
  static Scenario scenario(Path file, List<Path> plugins) throws IOException {
    GivenOptions stored = GivenOptions.readForAnalysis(file);
    if (plugins.isEmpty()) {
      return Scenario.resolve(stored);
    }
    String jars = plugins.stream().map(Path::toString).collect(Collectors.joining(","));
    return Scenario.resolve(
        stored.overlaidWith(GivenOptions.ofOptions(Map.of(ClusterSettings.PLUGIN, jars))));
  }

  private static RunMetadata readMetadata(RunDirectory directory, Scenario scenario)
      throws IOException {
    Optional<RunSummary> storedSummary =
        Files.exists(directory.runJson())
            ? Optional.of(RunSummary.read(directory.runJson()))
            : Optional.empty();
    return new RunMetadata(
        scenario,
        storedSummary.map(run -> run.deployment().system()).orElseGet(() -> systemName(scenario)),
        storedSummary.map(run -> run.deployment().links()),
        storedSummary.map(run -> run.deployment().systemVersion()),
        new PlanSource.InFile(directory.planJson()).plan().kinds(),
        storedSummary.map(RunSummary::faultlineVersion).orElse(RunMetadata.VERSION),
        storedSummary
            .map(RunSummary::started)
            .orElse(Files.getLastModifiedTime(directory.scenarioYaml()).toInstant()),
        storedSummary
            .map(summary -> Duration.ofNanos(summary.durationNanos()))
            .orElse(Duration.ZERO),
        storedSummary.map(RunSummary::harness).orElse(new RunSummary.HarnessHealth(0, 0, 0)),
        storedSummary.map(Reanalysis::reproduceCommands).orElse(List.of()),
        storedSummary.map(RunSummary::data),
        errorTable(directory, scenario));
  }

  /**
   * Returns the stored commands that reproduce the run, or none if they refer to the run's own
   * files, which may have moved since.
   */
  private static List<String> reproduceCommands(RunSummary storedSummary) {
    boolean refersToStoredFiles =
        storedSummary.reproduceCommands().stream()
            .anyMatch(STORED_SCENARIO_REFERENCE.asPredicate());
    return refersToStoredFiles ? List.of() : storedSummary.reproduceCommands();
  }

  /**
   * Returns the clients' error classification table. A killed run has not stored it, but it is
   * known for built-in systems.
   */
  private static List<RunResults.ErrorRow> errorTable(RunDirectory directory, Scenario scenario)
      throws IOException {
    if (Files.exists(directory.resultsJson())) {
      return RunResults.read(directory.resultsJson()).errorTable();
    }
    if (!(scenario.system() instanceof SystemChoice.Registered)) {
      return List.of();
    }
    try {
      return RunReport.errorTable(Systems.ofClassPath().named(scenario.cluster().system()));
    } catch (IllegalArgumentException _) {
      return List.of(); // The system came from a plugin, which checking a history does not need.
    }
  }

  /**
   * Derives the system's name from the scenario alone, because its system file may no longer exist.
   */
  private static String systemName(Scenario scenario) {
    return scenario.system() instanceof SystemChoice.UserFile file
        ? file.baseName()
        : scenario.cluster().system();
  }
}
