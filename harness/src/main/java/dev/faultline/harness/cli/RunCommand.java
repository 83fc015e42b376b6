package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.Preparation;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunReport;
import dev.faultline.harness.run.RunRequest;
import dev.faultline.harness.scenario.Scenario;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "run",
    description = "Start a cluster, break it while clients use it, and prove what they saw.",
    footer = {
      "",
      "Every option but -f, --out, --progress, --json, --keep-data and --events is also a key of a"
          + " scenario file.",
      "Exit codes: 0 valid, 1 invalid, 2 unknown, 4 environment not ready, 130 interrupted, 254 bad"
          + " input, 255 internal error."
    })
final class RunCommand extends FaultlineCommand {

  @Mixin RunOptions options = new RunOptions();

  @Option(names = "--out", paramLabel = "DIR", description = "where runs are kept (results/runs)")
  Path out = Path.of("results", "runs");

  @Option(names = "--json", description = "print run.json instead of the last screen")
  boolean json;

  @Option(
      names = "--keep-data",
      description = "keep all of the nodes' data; else a valid run keeps none, others the latest")
  boolean keepData;

  @Option(
      names = "--events",
      paramLabel = "FILE",
      description = "also write what simulated nodes do, event by event, to compare two runs")
  @Nullable Path events;

  @Override
  public Integer call() throws IOException, EnvironmentException {
    var given = ScenarioOptions.commandLine(spec);
    Scenario scenario = Scenario.resolve(ScenarioOptions.given(given, options.file));
    if (events != null && scenario.cluster().kind() != ClusterKind.SIMULATED) {
      throw mistake("--events requires --cluster simulated");
    }
    List<String> again =
        ScenarioOptions.again(
            given, options.file, Map.of(Scenario.SEED, scenario.seed().toString()));
    try (Preparation preparation = Preparation.of(scenario, out, again)) {
      RunRequest request = preparation.request().keepingData(keepData);
      if (request.needsOtherJvm()) {
        return OtherJvm.run(spec);
      }
      List<String> remarks = new ArrayList<>(scenario.unused(given.keySet()));
      remarks.addAll(preparation.remarks());
      if (events == null) {
        return run(request, remarks);
      }
      try (EventLog log = new EventLog(events)) {
        return run(request.with(log), remarks);
      }
    }
  }

  private int run(RunRequest request, List<String> remarks)
      throws IOException, EnvironmentException {
    RunOutput screen = new RunOutput(err(), options.progress);
    if (!json && screen.mode() != ProgressMode.none) {
      screen.opening(request.scenario(), remarks);
    }
    Run run = new Run(request, screen.listener());
    try (GracefulExit unused2 = new GracefulExit(run::interrupt)) {
      RunReport report = execute(run);
      print(json ? RunOutput.json(report) : report.screen(screen.style()));
      return report.exitCode().status();
    }
  }

  /** A file that is missing now is no mistake of the user's: it was there when the run began. */
  private static RunReport execute(Run run) throws IOException, EnvironmentException {
    try {
      return run.execute();
    } catch (FileSystemException e) {
      throw new IOException("what the run had written is lost: " + ErrorReport.text(e), e);
    }
  }

  /** The options of commands that make runs, beside those of the scenario. */
  static final class RunOptions {

    @Option(
        names = {"-f", "--file"},
        paramLabel = "SCENARIO",
        description = "a scenario file; options win over what it says")
    @Nullable Path file;

    @Option(
        names = "--progress",
        paramLabel = "MODE",
        description = "auto, live, plain or none (auto)")
    ProgressMode progress = ProgressMode.auto;
  }
}
