package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.explain.Explainer;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.scenario.StoredScenario;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.ExitCode;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.ExplanationScreen;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "explain",
    description = {
      "Explain a failing run: its causes, messages, lost writes, stacks and logs.",
      "Minimizes a simulated run, replays it with instruments, and then varies it to find out which faults are necessary and when the failure became inevitable. Adds the results to the run's report, and exports messages.pcap for Wireshark and trace.json for Perfetto. For a run of real processes, only the operations and logs are explained."
    },
    footer = {
      "Examples:",
      "  faultline explain latest",
      "  faultline explain latest --time-limit 10m --json"
    },
    exitCodeList = {
      "1:The violation was explained, as far as the time limit allowed.",
      "4:The environment is not ready; see 'faultline doctor'.",
      "254:Invalid option or input."
    })
final class ExplainCommand extends FaultlineCommand {

  @Parameters(
      paramLabel = "RUN",
      description = "Directory of an INVALID run or of a campaign that contains one, or 'latest'.")
  Path run = Path.of(RunDirectory.LATEST);

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description = "When to stop and report what is known. Default: 4m.")
  String timeLimit = "4m";

  @Option(names = "--no-shrink", description = "Explain the run as it is, without minimizing it.")
  boolean noShrink;

  @Option(
      names = "--system",
      paramLabel = "FILE",
      description = "The run's system file, if it has moved and is not found.")
  @Nullable String system;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "Directory in which the minimized run is stored, and 'latest' is looked up. Default: results/runs.")
  Path out = Path.of("results", "runs");

  @Option(names = "--json", description = "Print explain.json instead of the summary.")
  boolean json;

  @Override
  public Integer call() throws IOException, EnvironmentException {
    Duration limit = parseOption("--time-limit", timeLimit, HumanDuration::parse);
    StoredFinding finding = StoredFinding.read(ShrinkCommand.failingRun(run, out), system);
    if (finding.isSimulated()) {
      StoredScenario.requireSystemFile(finding.candidate().options());
    }
    if (finding.isSimulated() && PatchedJvmCommand.isNeededFor(finding.scenario())) {
      return PatchedJvmCommand.run(spec, List.of(finding.scenario()));
    }
    RunOutput output = new RunOutput(err());
    Workers workers = Workers.perCore(output::note);
    Explainer explainer = new Explainer(limit, workers, output::printLine);
    try (GracefulExit _ = new GracefulExit(explainer::stop);
        workers) {
      Explanation explanation = explainer.explain(finding, noShrink ? null : out);

      err().println();
      err().flush();
      print(
          json ? JsonFiles.toJson(explanation) : ExplanationScreen.of(explanation, output.style()));
      return ExitCode.INVALID.status();
    }
  }
}
