package dev.faultline.harness.cli;

import dev.faultline.checkers.Times;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.StoredScenario;
import dev.faultline.harness.shrink.FindingShrinker;
import dev.faultline.harness.shrink.FindingShrinker.MinimizedFinding;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.harness.shrink.TimeLimit;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.ExitCode;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "shrink",
    description = {
      "Minimize a failing run and explain it step by step.",
      "Repeats the run with fewer faults, nodes, clients and operations for as long as the same violation occurs. The smallest run is stored with story.txt, an annotated trace of the events that led to the violation."
    },
    footer = {
      "Examples:",
      "  faultline shrink latest",
      "  faultline shrink results/campaigns/latest --time-limit 10m"
    },
    exitCodeList = {
      "1:The violation was reproduced, and the smallest run was stored.",
      "2:The violation could not be reproduced.",
      "4:The environment is not ready; see 'faultline doctor'.",
      "254:Invalid option or input."
    })
final class ShrinkCommand extends FaultlineCommand {

  private static final String LATEST = "latest";

  @Parameters(
      paramLabel = "RUN",
      description = "Directory of an INVALID run or of a campaign that contains one, or 'latest'.")
  Path run = Path.of(LATEST);

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description =
          "How long to search. Default: 1m in simulation, 5m for a simulated unmodified server, 15m on a real cluster.")
  @Nullable String timeLimit;

  @Option(
      names = "--tries",
      paramLabel = "N",
      description =
          "Attempts to reproduce the violation after each reduction. Only for real clusters, whose runs are not deterministic. Default: 3.")
  int tries = 3;

  @Option(
      names = "--system",
      paramLabel = "FILE",
      description = "The run's system file, if it has moved and is not found.")
  @Nullable String system;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description =
          "Directory in which the smallest run is stored, and 'latest' is looked up. Default: results/runs.")
  Path out = Path.of("results", "runs");

  @Option(
      names = "--json",
      description = "Print the smallest run's run.json instead of the story and the summary.")
  boolean json;

  /** The JSON output when there is no smallest run. Its members are a subset of run.json's. */
  record NotReproduced(int version, String verdict, String reason) {}

  /**
   * Resolves the argument RUN, with 'latest' looked up in {@code out}. Run directories are named by
   * start time, so names give their order.
   */
  static Path failingRun(Path run, Path out) throws IOException {
    if (!run.toString().equals(LATEST)) {
      return CampaignDirectory.lastFinding(run).orElse(run);
    }
    Path latest = RunDirectory.resolvePointer(out.resolve(LATEST));
    Optional<Path> campaignRun =
        CampaignDirectory.lastFinding(out.resolveSibling("campaigns").resolve(LATEST));
    return campaignRun
        .filter(found ->
            !Files.isDirectory(latest)
                || String.valueOf(found.getFileName())
                        .compareTo(String.valueOf(latest.getFileName()))
                    > 0)
        .orElse(latest);
  }

  @Override
  public Integer call() throws IOException, EnvironmentException {
    if (tries < 1) {
      throw usageError("--tries must be at least 1");
    }
    StoredFinding finding = StoredFinding.read(failingRun(run, out), system);
    StoredScenario.requireSystemFile(finding.candidate().options());
    boolean simulated = finding.isSimulated();

    String defaultLimit =
        !simulated ? "15m" : RunSetup.isSimulatedInProcess(finding.scenario()) ? "1m" : "5m";
    Duration maxDuration =
        parseOption(
            "--time-limit", timeLimit == null ? defaultLimit : timeLimit, HumanDuration::parse);
    RunOutput output = new RunOutput(err());
    finding.buildNote().ifPresent(output::note);
    output.printLine("minimizing: " + finding.report().summary().reason());
    output.printLine("  " + finding.describeSize());
    if (!simulated) {
      output.printLine(
          "  each attempt is a real run of up to %s, and each reduction gets %s%s; time limit %s"
              .formatted(
                  Times.duration(finding.report().metadata().elapsed().toNanos()),
                  tries,
                  tries == 1 ? " attempt" : " attempts",
                  Times.duration(maxDuration.toNanos())));
    }
    TimeLimit limit = new TimeLimit(maxDuration);
    Workers workers = Workers.perCore(output::note);
    FindingShrinker shrinker =
        new FindingShrinker(
            finding, out, tries, limit, workers, smaller -> output.printLine("  " + smaller));
    try (GracefulExit _ = new GracefulExit(limit::stop);
        workers) {
      Optional<MinimizedFinding> smallest = shrinker.shrink();
      if (smallest.isEmpty()) {
        String reason =
            "the violation did not recur in %s; %s"
                .formatted(
                    NumberText.count(shrinker.runs(), "attempt"),
                    limit.isExpired()
                        ? "the search was cut short by an interruption or by --time-limit"
                        : simulated
                            ? "a simulated run reproduces only with the same versions of Faultline and the system"
                            : "raise --tries and --time-limit");
        String verdict = ExitCode.UNKNOWN.label();
        print(
            json
                ? JsonFiles.toJson(new NotReproduced(1, verdict, reason))
                : new ResultScreen(output.style(), verdict, reason)
                    .endWith(
                        "original",
                        ShellCommand.portablePath(finding.report().directory().reportHtml())));
        return ExitCode.UNKNOWN.status();
      }
      if (json) {
        print(RunOutput.readRunJson(smallest.get().report()));
        return smallest.get().report().exitCode().status();
      }
      out().println();
      smallest.get().story(output.style().width()).forEach(out()::println);
      out().println();
      print(smallest.get().report().screen(output.style()));
      return smallest.get().report().exitCode().status();
    }
  }
}
