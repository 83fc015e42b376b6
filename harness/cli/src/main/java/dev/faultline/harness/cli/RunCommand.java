package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.replay.ReplayCheck;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.run.setup.IgnoredOptions;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.BuildStore;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioSource;
import dev.faultline.harness.scenario.StoredScenario;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "run",
    description = {
      "Run one fault-injection test and check its history.",
      "Starts a cluster, runs concurrent clients against it while injecting faults, heals the faults, and checks the recorded history. The history, logs and report.html are stored in a new directory under --out."
    },
    footer = {
      "Examples:",
      "  faultline run --system etcd --faults partition,kill --duration 1m",
      "  faultline run --cluster simulated --deviation leader-local-read --seed 1",
      "  faultline run --system my-service.yaml --cluster docker",
      "",
      "Every option except -f, --out, --progress, --json, --keep-data and the --events options is also a key of scenario files. A system file can override the defaults shown here."
    },
    exitCodeList = {
      "0:VALID: no violation was found.",
      "1:INVALID: a violation was found.",
      "2:UNKNOWN: the run was inconclusive.",
      "4:The environment is not ready; see 'faultline doctor'.",
      "130:Interrupted.",
      "254:Invalid option or input.",
      "255:Internal error in Faultline."
    })
final class RunCommand extends FaultlineCommand {

  @Mixin RunOptions options = new RunOptions();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory in which runs are stored. Default: results/runs.")
  Path out = Path.of("results", "runs");

  @Option(names = "--json", description = "Print run.json instead of the summary.")
  boolean json;

  @Option(
      names = "--keep-data",
      description =
          "Keep all of the nodes' data files. By default a VALID run keeps none, and a simulated run only the most recent ones.")
  boolean keepData;

  @Mixin EventOptions events = new EventOptions();

  @Override
  public Integer call() throws IOException, EnvironmentException {
    ScenarioSource source = new ScenarioSource(ScenarioOptions.commandLine(spec), options.file);
    return execute(source, source.loadWithStoredBuild());
  }

  /** Executes a run, prints its result, and returns the exit status. */
  int execute(ScenarioSource source, GivenOptions all) throws IOException, EnvironmentException {
    StoredScenario.requireSystemFile(all);
    Scenario scenario = Scenario.resolve(all);
    events.check(this, scenario);
    List<String> reproduceCommands =
        source.reproduceCommands(Map.of(Scenario.SEED, scenario.seed().toString()));
    try (RunSetup setup = RunSetup.of(scenario, out, reproduceCommands)) {
      RunRequest request = setup.request().keepingData(keepData);
      List<String> warnings = new ArrayList<>(IgnoredOptions.check(all, request));
      if (request.needsPatchedJvm()) {
        return PatchedJvmCommand.run(spec, List.of(scenario));
      }

      warnings.addAll(setup.warnings());
      Optional<ReplayCheck> replay = ReplayCheck.find(request, source.file());
      (replay.isPresent() ? replay.get().buildNote() : ReplayCheck.storedBuildNote(request))
          .ifPresent(new RunOutput(err())::note);
      return events.executeWithEventLog(
          this, request, watched -> runAndPrintResult(watched, warnings, replay));
    }
  }

  private int runAndPrintResult(
      RunRequest request, List<String> warnings, Optional<ReplayCheck> replay)
      throws IOException, EnvironmentException {
    RunOutput screen = new RunOutput(err(), options.progress);
    if (!json && screen.mode() != ProgressMode.none) {
      screen.printHeader(request.scenario(), warnings);
    } else {
      warnings.forEach(screen::note);
    }
    Run run = new Run(request, screen.listener());
    try (GracefulExit _ = new GracefulExit(run::interrupt)) {
      RunReport report = execute(run);
      replay.ifPresent(check -> check.compare(report).forEach(screen::note));
      BuildStore.in(out).removeUnused(screen::note);
      print(json ? RunOutput.readRunJson(report) : report.screen(screen.style()));
      return report.exitCode().status();
    }
  }

  /**
   * Executes the run. File system errors are wrapped so that they are not reported as invalid
   * input, since the files existed when the run began.
   */
  private static RunReport execute(Run run) throws IOException, EnvironmentException {
    try {
      return run.execute();
    } catch (FileSystemException e) {
      throw new IOException(
          "a file of this run disappeared or became inaccessible: " + ErrorReport.userMessage(e),
          e);
    }
  }

  /** Options shared by commands that start runs, in addition to the scenario options. */
  static final class RunOptions {

    @Option(
        names = {"-f", "--file"},
        paramLabel = "FILE",
        description = "Read options from a scenario file (YAML). The command line overrides it.")
    @Nullable Path file;

    @Option(
        names = "--progress",
        paramLabel = "MODE",
        description =
            "Progress display: live (redrawn in place), plain (line by line), none, or auto (live on a terminal). Default: auto.")
    ProgressMode progress = ProgressMode.auto;
  }
}
