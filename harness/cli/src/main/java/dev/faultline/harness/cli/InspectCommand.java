package dev.faultline.harness.cli;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.RestoredFiles;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cli.FaultlineCommand.GracefulExit;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.Inspection;
import dev.faultline.harness.run.replay.Divergence;
import dev.faultline.harness.run.replay.ReplayCheck;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.StoredScenario;
import dev.faultline.harness.simulation.NodeSnapshot;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.ExitCode;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "inspect",
    description = {
      "Replay a simulated run to a given time, and dump its nodes.",
      "Writes each node's data directory, the stacks of its threads, and a core file of each Linux process into inspect/TIME in the run's directory."
    },
    footer = {
      "Examples:",
      "  faultline inspect latest --at 3.5s",
      "  faultline inspect latest --at 3.5s --events calls.txt --events-from 3.4s"
    },
    exitCodeList = {
      "0:The state of the nodes was written.",
      "2:The replay differs from the stored run, or ended before that time.",
      "4:The environment is not ready; see 'faultline doctor'.",
      "254:Invalid option or input."
    })
final class InspectCommand extends FaultlineCommand {

  @Parameters(paramLabel = "RUN", description = "Directory of a simulated run, or 'latest'.")
  Path run = Path.of(RunDirectory.LATEST);

  @Option(
      names = "--at",
      paramLabel = "TIME",
      required = true,
      description = "Time since the clients started, as findings and reports show it.")
  String at = "";

  @Option(
      names = "--system",
      paramLabel = "FILE",
      description = "The run's system file, if it has moved and is not found.")
  @Nullable String system;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory in which 'latest' is looked up. Default: results/runs.")
  Path out = Path.of("results", "runs");

  @Mixin EventOptions events = new EventOptions();

  @Override
  public Integer call() throws IOException, EnvironmentException {
    Duration time = parseOption("--at", at, HumanDuration::parse);
    RunDirectory directory =
        RunDirectory.open(run.toString().equals(RunDirectory.LATEST) ? out.resolve(run) : run);
    GivenOptions options = StoredScenario.read(directory, system);
    StoredScenario.requireSystemFile(options);
    Scenario scenario =
        Scenario.resolve(
            options.overlaidWith(
                GivenOptions.ofOptions(
                    Map.of(FaultSettings.PLAN, directory.planJson().toAbsolutePath().toString()))));
    if (scenario.cluster().kind() != ClusterKind.SIMULATED) {
      throw new UserError(
          directory.path().toString(), "only a run with --cluster simulated can be replayed");
    }
    History stored = HistoryReader.read(directory.historyNdjson());
    long lastNanos = stored.size() == 0 ? 0 : stored.event(stored.size() - 1).timeNanos();
    if (time.toNanos() > lastNanos) {
      throw usageError("--at: the run ended at " + NumberText.seconds(lastNanos) + " s");
    }
    events.check(this, scenario);
    try (RunSetup setup = RunSetup.of(scenario)) {
      if (setup.request().needsPatchedJvm()) {
        return PatchedJvmCommand.run(spec, List.of(scenario));
      }
      ReplayCheck check = new ReplayCheck(directory, setup.request());
      check.buildNote().ifPresent(new RunOutput(err())::note);
      Path dumpDirectory = Inspection.createDumpDirectory(directory, time);
      CompletableFuture<Void> stopSignal = new CompletableFuture<>();
      try (GracefulExit _ = new GracefulExit(() -> stopSignal.complete(null))) {
        Optional<Inspection> result =
            events.executeWithEventLog(
                this,
                setup.request(),
                request -> Inspection.of(request, stored, time, dumpDirectory, stopSignal));
        Optional<Divergence> divergence = result.flatMap(Inspection::divergence);
        if (divergence.isPresent()) {
          new RunOutput(err()).note(check.explain(divergence.get()));
        }
        return report(result, time, dumpDirectory);
      }
    }
  }

  /** Prints the result, and returns the exit status. */
  private int report(Optional<Inspection> result, Duration time, Path dumpDirectory)
      throws IOException {
    ScreenStyle style = new RunOutput(err()).style();
    String unknown = ExitCode.UNKNOWN.label();
    String instant = NumberText.seconds(time.toNanos()) + " s";
    if (result.isEmpty()) {
      print(
          new ResultScreen(style, unknown, "the replay ended before " + instant)
              .endWith("logs", ShellCommand.portablePath(dumpDirectory.resolve("logs"))));
      return ExitCode.UNKNOWN.status();
    }
    Inspection inspection = result.get();
    ResultScreen screen =
        inspection
            .divergence()
            .map(first ->
                new ResultScreen(
                    style,
                    unknown,
                    "the replay differs from the stored run from %s on, so this is another run's state at %s"
                        .formatted(NumberText.seconds(first.timeNanos()) + " s", instant)))
            .orElseGet(() ->
                new ResultScreen(
                    style,
                    "STOPPED",
                    "at " + instant + "; up to then, the replay matches the stored history"));
    inspection
        .nodes()
        .forEach(node -> screen.text(node.name(), describeConditionAndFiles(node, dumpDirectory)));
    Optional<NodeSnapshot.Core> core =
        inspection.nodes().stream().flatMap(node -> node.snapshot().cores().stream()).findFirst();
    if (core.isPresent()) {
      Path program = core.get().program();
      if (RestoredFiles.namedIn(program.toString()).isPresent()) { // It is deleted on exit.
        program = Files.copy(program, core.get().file().resolveSibling("program"));
      }
      screen.verbatim(
          "debug",
          ShellCommand.joinQuoted(
              List.of("gdb", program.toString(), ShellCommand.portablePath(core.get().file()))));
    }
    print(screen.endWith("files", ShellCommand.portablePath(dumpDirectory)));
    return inspection.divergence().isPresent() ? ExitCode.UNKNOWN.status() : 0;
  }

  private static String describeConditionAndFiles(Inspection.Node node, Path dumpDirectory) {
    List<String> files = new ArrayList<>(List.of("data/"));
    if (Files.exists(dumpDirectory.resolve(node.name()).resolve(NodeSnapshot.CONTAINER))) {
      files.add(NodeSnapshot.CONTAINER + "/");
    }
    if (!node.snapshot().threads().isEmpty()) {
      files.add(
          "stacks.txt (" + NumberText.count(node.snapshot().threads().size(), "thread") + ")");
    }
    node.snapshot().cores().forEach(core -> files.add(String.valueOf(core.file().getFileName())));
    return node.condition().name().toLowerCase(Locale.ROOT) + ": " + String.join(", ", files);
  }
}
