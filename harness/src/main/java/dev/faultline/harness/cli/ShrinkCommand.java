package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.Preparation;
import dev.faultline.harness.shrink.FindingShrinker;
import dev.faultline.harness.shrink.FindingShrinker.SmallFinding;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.harness.shrink.TimeLimit;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.ExitCode;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.text.NumberText;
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
      "Make a finding small, and tell its story on a page.",
      "What is left is the same kind of finding with the fewest faults, nodes, clients and"
          + " operations."
    },
    footer = {
      "",
      "Exit codes: 1 a smaller run shows the finding, 2 it did not show again, 254 bad input."
    })
final class ShrinkCommand extends FaultlineCommand {

  private static final String LATEST = "latest";

  @Parameters(
      paramLabel = "RUN",
      description =
          "the directory of a run that was INVALID, or of a campaign that had one; or 'latest'")
  Path run = Path.of(LATEST);

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description = "how long to search (1m; unmodified servers 5m; with real nodes 15m)")
  @Nullable String time;

  @Option(
      names = "--tries",
      paramLabel = "N",
      description = "how often a run with real nodes is repeated until it shows the finding (3)")
  int tries = 3;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "where the smallest run is kept (results/runs)")
  Path out = Path.of("results", "runs");

  /** Every run's directory is named by the time at which it began, in campaigns too. */
  private Path directory() throws IOException {
    if (!run.toString().equals(LATEST)) {
      return CampaignDirectory.lastFinding(run).orElse(run);
    }
    Path latest = RunDirectory.follow(out.resolve(LATEST));
    Optional<Path> ofCampaign =
        CampaignDirectory.lastFinding(out.resolveSibling("campaigns").resolve(LATEST));
    return ofCampaign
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
      throw mistake("a run is tried once at least");
    }
    StoredFinding finding = StoredFinding.read(directory());
    boolean simulated = finding.isSimulated();
    if (simulated
        && !OtherJvm.isHere()
        && Preparation.ask(finding.scenario(), OtherJvm::isUnmodified)) {
      return OtherJvm.run(spec);
    }
    String usual = !simulated ? "15m" : OtherJvm.isHere() ? "5m" : "1m";
    Duration most = read("--time-limit", time == null ? usual : time, HumanDuration::parse);
    RunOutput output = new RunOutput(err());
    output.line("making small: " + finding.report().summary().reason());
    output.line("  " + finding.size());
    if (!simulated) {
      output.line(
          "  each try is a real run of up to %s, each change gets %s%s: this may take %s"
              .formatted(
                  NumberText.duration(finding.report().about().took().toNanos()),
                  tries,
                  tries == 1 ? " try" : " tries",
                  NumberText.duration(most.toNanos())));
    }
    TimeLimit limit = new TimeLimit(most);
    FindingShrinker shrinker =
        new FindingShrinker(finding, out, tries, limit, smaller -> output.line("  " + smaller));
    try (GracefulExit unused = new GracefulExit(limit::stop)) {
      Optional<SmallFinding> smallest = shrinker.shrink();
      if (smallest.isEmpty()) {
        output.line(
            "faultline: it did not show again in %s tries; %s"
                .formatted(
                    shrinker.runs(),
                    simulated
                        ? "only the release that made a simulated run repeats it exactly"
                        : "give it more with --tries and --time-limit"));
        return ExitCode.UNKNOWN.status();
      }
      out().println();
      smallest.get().story(output.style().width()).forEach(out()::println);
      out().println();
      print(smallest.get().report().screen(output.style()));
      return smallest.get().report().exitCode().status();
    }
  }
}
