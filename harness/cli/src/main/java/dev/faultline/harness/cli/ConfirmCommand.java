package dev.faultline.harness.cli;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cli.FaultlineCommand.GracefulExit;
import dev.faultline.harness.confirm.Confirmation;
import dev.faultline.harness.confirm.FailureRates;
import dev.faultline.harness.confirm.NearbyRuns;
import dev.faultline.harness.confirm.Retest;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.ProgramChecksums;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.StoredScenario;
import dev.faultline.harness.scenario.UpgradeSettings;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.harness.system.file.BuiltInSystems;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.Tally;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.ExitCode;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "confirm",
    description = {
      "Test whether a change fixes a finding.",
      "Runs the failing scenario with many seeds and nearby timings on the old and the new build, and compares how often they fail. Replaying the original seed is not enough, because any change to a program can turn it into a different run."
    },
    footer = {
      "Examples:",
      "  faultline confirm latest --program ./server-fixed",
      "  faultline confirm latest --old-program ./server-before"
    },
    exitCodeList = {
      "0:The finding is fixed.",
      "1:The new build still fails, or has another violation.",
      "2:The evidence is too weak.",
      "4:The environment is not ready; see 'faultline doctor'.",
      "254:Invalid option or input."
    })
final class ConfirmCommand extends FaultlineCommand {

  private static final long PROGRESS_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  @Parameters(paramLabel = "RUN", description = "Directory of an INVALID run, or 'latest'.")
  Path run = Path.of(RunDirectory.LATEST);

  @Option(
      names = "--program",
      paramLabel = "FILE",
      description = "Executable or jar of the new build.")
  @Nullable String program;

  @Option(
      names = "--image",
      paramLabel = "NAME",
      description = "Image of the new build. A simulated run also accepts an archive (*.tar).")
  @Nullable String image;

  @Option(
      names = "--system",
      paramLabel = "NAME",
      description = "System file or version of the new build, such as zookeeper:3.9.4.")
  @Nullable String system;

  @Option(
      names = "--plugin",
      paramLabel = "JARS",
      description = "Comma-separated plugin jars of the new build.")
  @Nullable String plugin;

  @Option(
      names = "--arguments",
      paramLabel = "ARGS",
      description = "Arguments of the new build, which replace those of the run.")
  @Nullable String arguments;

  @Option(
      names = "--deviation",
      paramLabel = "NAME",
      description = "Injected bug of the new build; '' for none.")
  @Nullable String deviation;

  @Option(
      names = "--old-program",
      paramLabel = "FILE",
      description =
          "Executable or jar of the old build, if the run's program was rebuilt in place.")
  @Nullable String oldProgram;

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description = "When to stop, even if the evidence is still weak. Default: 10m.")
  String timeLimit = "10m";

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Maximum number of runs of each build. Default: 1000.")
  int runs = 1000;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "Directory in which a failing run of the new build is stored, and 'latest' is looked up. Default: results/runs.")
  Path out = HuntCommand.DEFAULT_RUNS_DIRECTORY;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  boolean json;

  private long lastProgressNanos = System.nanoTime();

  /**
   * The JSON output.
   *
   * @param oldBuild null if the old build was not available
   * @param failure the directory of a failing run of the new build; null if there is none
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Document(
      int version,
      String verdict,
      String reason,
      String kind,
      @Nullable Tally oldBuild,
      Tally newBuild,
      List<String> inconclusiveReasons,
      @Nullable String failure) {}

  @Override
  public Integer call() throws IOException, EnvironmentException {
    if (runs < 1) {
      throw usageError("--runs must be at least 1");
    }
    Duration limit = parseOption("--time-limit", timeLimit, HumanDuration::parse);
    StoredFinding finding =
        StoredFinding.read(run.toString().equals(RunDirectory.LATEST) ? out.resolve(run) : run);
    RunOutput output = new RunOutput(err());
    Optional<Path> minimized = finding.findMinimized(out);
    if (minimized.isPresent()) {
      output.note("using the minimized run " + ShellCommand.portablePath(minimized.get()));
      finding = StoredFinding.read(minimized.get());
    }
    RunDirectory originalRun = finding.report().directory();
    boolean lackedSystemFile = StoredScenario.lacksSystemFile(finding.candidate().options());
    if (lackedSystemFile) {
      // The checksums will show whether this file also describes the old build.
      finding = StoredFinding.read(originalRun.path(), system);
      StoredScenario.requireSystemFile(finding.candidate().options());
    }
    GivenOptions recorded = finding.candidate().options();
    Map<ScenarioKey<?>, String> changes = changes(finding.scenario(), lackedSystemFile);
    Candidate replay = withNewBuild(finding.candidate(), changes);
    Optional<Candidate> unminimized =
        finding
            .unminimized()
            .map(
                original -> withNewBuild(original, changes(original.scenario(), lackedSystemFile)));

    NearbyRuns nearby = new NearbyRuns(finding.scenario(), finding.candidate().plan());

    Optional<GivenOptions> oldOptions = oldBuild(recorded, nearby, originalRun, output);
    output.printLine("confirming a fix for: " + finding.report().summary().reason());
    if (changes.containsKey(UpgradeSettings.UPGRADE_TO)) {
      output.note(
          "the nodes start on the same version as in the run, and are upgraded to "
              + changes.get(UpgradeSettings.UPGRADE_TO));
    }

    CompletableFuture<Boolean> stopSignal = new CompletableFuture<>();
    stopSignal.completeOnTimeout(true, limit.toNanos(), TimeUnit.NANOSECONDS);
    FindingKind kind = FindingKinds.allIn(finding.report().results()).getFirst();
    Workers workers = Workers.perCore(output::note);
    Confirmation confirmation =
        new Confirmation(kind, nearby, Optional.of(out), workers, stopSignal);
    confirmation.addOriginal(finding.outcome());
    confirmation.alsoRun(Retest.allFor(replay, unminimized));
    try (GracefulExit unused = new GracefulExit(() -> stopSignal.complete(true));
        workers) {
      FailureRates rates =
          confirmation.compare(
              oldOptions, replay.options(), runs, soFar -> showProgress(soFar, output));
      if (finding.lacksOriginal()) {
        rates =
            rates.unconfirmedBecause(
                "only the minimized scenario was tested, because an earlier version did not store its original; name the original run");
      }
      confirmation
          .movedFailpoints()
          .forEach((id, sites) ->
              output.note(
                  "the call site of failpoint %s has moved in the new build, to %s"
                      .formatted(
                          id,
                          sites.stream()
                              .map(SitePattern::toString)
                              .collect(Collectors.joining(" and ")))));
      confirmation
          .failedRetest()
          .ifPresent(retest -> output.note("the new build failed " + retest.description()));
      Optional<RunDirectory> failure = confirmation.storeFailure(rates).map(RunReport::directory);
      if (failure.isEmpty()) {
        finding.restoreLatest(out);
      }
      print(
          json
              ? renderJson(rates, kind, failure)
              : renderScreen(rates, failure, originalRun, output));
      return rates.exitCode().status();
    }
  }

  /** The old build keeps the recorded images, even if their tags now name the new ones. */
  private static Candidate withNewBuild(Candidate failure, Map<ScenarioKey<?>, String> changes) {
    return new Candidate(
        failure.options().withNewSystemCache().overlaidWith(GivenOptions.ofOptions(changes)),
        failure.plan());
  }

  private Map<ScenarioKey<?>, String> changes(Scenario scenario, boolean lackedSystemFile) {
    return scenario.upgrade().target().isPresent()
        ? changesOfUpgrade(scenario, lackedSystemFile)
        : changes();
  }

  /** Returns the options in which the new build differs from the run. */
  private Map<ScenarioKey<?>, String> changes() {
    Map<ScenarioKey<?>, String> changes = new LinkedHashMap<>();
    changes.compute(ClusterSettings.PROGRAM, (key, none) -> program);
    changes.compute(ClusterSettings.IMAGE, (key, none) -> image);
    changes.compute(ClusterSettings.SYSTEM, (key, none) -> system);
    changes.compute(ClusterSettings.PLUGIN, (key, none) -> plugin);
    changes.compute(ClusterSettings.ARGUMENTS, (key, none) -> arguments);
    changes.compute(ClusterSettings.DEVIATION, (key, none) -> deviation);
    if (program != null
        || image != null
        || system != null) { // The run's own would be the old build.
      changes.putIfAbsent(ClusterSettings.PROGRAM, "");
      changes.putIfAbsent(ClusterSettings.IMAGE, "");
    }
    return changes;
  }

  /**
   * Like {@link #changes()}, but the new build replaces the version that the run upgrades to. If it
   * replaced the first version, the run would no longer test the upgrade that failed.
   */
  private Map<ScenarioKey<?>, String> changesOfUpgrade(Scenario upgrade, boolean lackedSystemFile) {
    Map<ScenarioKey<?>, String> changes = changes();
    changes.keySet().removeAll(List.of(ClusterSettings.PROGRAM, ClusterSettings.IMAGE));
    String target = program != null ? program : image;
    if (system != null && !lackedSystemFile) {
      if (target != null
          || BuiltInSystems.version(system).isEmpty()
          || !BuiltInSystems.withoutVersion(system)
              .equals(BuiltInSystems.withoutVersion(upgrade.cluster().system()))) {
        throw usageError(
            "the run tests an upgrade, and --system would also replace the version that it starts from; name the new build with one of --program, --image and --system NAME:VERSION");
      }
      changes.remove(ClusterSettings.SYSTEM);
      target = BuiltInSystems.version(system).get();
    }
    if (target != null) {
      changes.put(UpgradeSettings.UPGRADE_TO, target);
    }
    return changes;
  }

  /** Returns the options of the build that had the finding; empty if it has been overwritten. */
  private Optional<GivenOptions> oldBuild(
      GivenOptions recorded, NearbyRuns nearby, RunDirectory originalRun, RunOutput output)
      throws IOException {
    GivenOptions oldOptions =
        oldProgram == null ? recorded : recorded.with(ClusterSettings.PROGRAM, oldProgram);
    List<String> changed = changedPrograms(oldOptions, nearby, originalRun);
    // In an upgrade, the checksums show whether it was the first version that was rebuilt.
    if (oldProgram != null
        && !changed.isEmpty()
        && nearby.scenario().upgrade().target().isPresent()) {
      oldOptions = recorded.with(UpgradeSettings.UPGRADE_TO, oldProgram);
      changed = changedPrograms(oldOptions, nearby, originalRun);
    }
    if (changed.isEmpty()
        && changes().isEmpty()
        && oldProgram == null
        && changedPrograms(recorded.withNewSystemCache(), nearby, originalRun).isEmpty()) {
      throw usageError(
          "the run's programs have not changed; name the new build with --program, --image, --system, --plugin or --arguments");
    }
    if (!changed.isEmpty()) {
      output.note(
          oldProgram == null
              ? changed.getFirst() + " has changed since the run, so only the new build is tested"
              : "the run was recorded with a different " + changed.getFirst());
    }
    return changed.isEmpty() || oldProgram != null ? Optional.of(oldOptions) : Optional.empty();
  }

  private static List<String> changedPrograms(
      GivenOptions build, NearbyRuns nearby, RunDirectory originalRun) throws IOException {
    try (RunSetup setup = RunSetup.of(Scenario.resolve(build.overlaidWith(nearby.options(0))))) {
      return ProgramChecksums.read(originalRun).missingFrom(ProgramChecksums.of(setup.request()));
    }
  }

  private void showProgress(FailureRates rates, RunOutput output) {
    if (System.nanoTime() - lastProgressNanos >= PROGRESS_INTERVAL_NANOS) {
      lastProgressNanos = System.nanoTime();
      output.printLine("  " + rates.describe());
    }
  }

  private static String renderJson(
      FailureRates rates, FindingKind kind, Optional<RunDirectory> failingRun) {
    return JsonFiles.toJson(
        new Document(
            1,
            rates.exitCode().label(),
            rates.conclusion(),
            kind.toString(),
            rates.oldBuild().orElse(null),
            rates.newBuild(),
            rates.inconclusiveReasons(),
            failingRun.map(directory -> ShellCommand.portablePath(directory.path())).orElse(null)));
  }

  private static void listViolations(Tally buildTally, ResultScreen screen) {
    buildTally
        .violations()
        .forEach(
            (kind, count) -> screen.text("", count + " × " + FindingKinds.parse(kind).title()));
  }

  private static String renderScreen(
      FailureRates rates,
      Optional<RunDirectory> failingRun,
      RunDirectory originalRun,
      RunOutput output) {
    ResultScreen screen =
        new ResultScreen(output.style(), rates.exitCode().label(), rates.conclusion());
    screen.text("old build", rates.oldBuild().map(Tally::describe).orElse("not available"));
    rates.oldBuild().ifPresent(old -> listViolations(old, screen));
    screen.text("new build", rates.newBuild().describe());
    listViolations(rates.newBuild(), screen);
    rates.describeInconclusiveRuns().forEach(line -> screen.text("", line));
    if (rates.exitCode() == ExitCode.VALID) {
      screen.text("next", "hunt the new build, in case other scenarios still fail");
    }
    return screen.endWith(
        failingRun.isPresent() ? "report" : "original",
        ShellCommand.portablePath(failingRun.orElse(originalRun).reportHtml()));
  }
}
