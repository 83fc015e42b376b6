package dev.faultline.harness.cli;

import dev.faultline.harness.run.report.Reanalysis;
import dev.faultline.harness.run.report.RunReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "analyze",
    description = {
      "Check a stored run again, without starting a cluster.",
      "Runs the checkers on the stored history and rewrites the run's results and report. This also works for a run during which Faultline was killed. The exit codes are those of 'run'."
    },
    footer = {
      "Examples:",
      "  faultline analyze results/runs/latest",
      "  faultline analyze results/runs/latest --chaos-file faults.log"
    })
final class AnalyzeCommand extends FaultlineCommand {

  @Parameters(
      paramLabel = "DIR",
      description = "Directory of the run, such as results/runs/latest.")
  Path directory = Path.of("results", "runs", "latest");

  @Option(
      names = "--plugin",
      paramLabel = "JARS",
      split = ",",
      description =
          "Comma-separated jars with the run's workload, if they have moved since the run.")
  List<Path> plugins = List.of();

  @Option(
      names = "--chaos-file",
      paramLabel = "FILE",
      description =
          "Log of an external chaos tool's faults. They replace any that were added to the history before.")
  @Nullable Path chaosFile;

  @Option(names = "--json", description = "Print run.json instead of the summary.")
  boolean json;

  @Override
  public Integer call() throws IOException {
    if (chaosFile != null) {
      Reanalysis.addChaos(directory, chaosFile);
    }
    RunReport report =
        Reanalysis.of(directory, plugins, remark -> err().println("faultline: " + remark));
    try {
      report.store();
    } catch (IOException e) {
      err().println("faultline: could not store the results: " + ErrorReport.userMessage(e));
    }
    print(json ? RunOutput.readRunJson(report) : report.screen(new RunOutput(err()).style()));
    return report.exitCode().status();
  }
}
