package dev.faultline.harness.cli;

import static dev.faultline.workloads.Option.numberBetween;

import dev.faultline.checkers.Counted;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.campaign.AcceptedFindings;
import dev.faultline.harness.campaign.CampaignFile;
import dev.faultline.harness.campaign.CampaignPlan;
import dev.faultline.harness.campaign.CampaignRunner;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.run.NotKeptException;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.ExitCode;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignComparison;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.Kept;
import dev.faultline.results.campaign.CampaignReports;
import dev.faultline.results.campaign.Cell;
import dev.faultline.results.campaign.Shard;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "campaign",
    description = {
      "Run a test matrix and report new, known and fixed findings.",
      "A campaign runs every combination of the systems, workloads, faults and seeds in a campaign file. It compares the findings with those of earlier campaigns, which suits nightly CI jobs."
    },
    footer = {
      "Examples:",
      "  faultline campaign nightly --time-limit 30m",
      "  faultline campaign my-campaign.yaml --label 3f2c1a9 --keep 10",
      "  faultline campaign my-campaign.yaml --seed 42 --shard 3/8",
      "",
      "The scenario options apply to every run, and override the campaign file."
    },
    exitCodeList = {
      "0:Every run passed, or had only accepted findings.",
      "1:A run found a violation that is not accepted.",
      "2:A run was inconclusive, or a shard is missing.",
      "4:A run could not be started.",
      "130:Interrupted.",
      "254:Invalid option or input.",
      "255:Internal error in Faultline."
    },
    subcommands = {CampaignMergeCommand.class, CampaignTableCommand.class})
final class CampaignCommand extends FaultlineCommand {

  static final Path STANDARD = Path.of("results", "campaigns");

  @Parameters(
      arity = "0..1",
      paramLabel = "CAMPAIGN",
      description =
          "A campaign file, or a built-in campaign: nightly, release, gallery (the built-in systems) or compare-with-etcd.")
  @Nullable String named;

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description =
          "Time budget for the campaign. Runs are shortened to fit. Default: from the campaign file.")
  @Nullable String time;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description =
          "Number of runs of each configuration in the matrix, each with its own seed. Default: `seeds` in the campaign file.")
  @Nullable String seeds;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description =
          "Number of runs in parallel. Each needs two idle cores, or one if simulated. Default: 1.")
  int atOnce = 1;

  @Mixin ShardOptions shard = new ShardOptions();

  @Option(
      names = "--resume",
      description =
          "Continue the last campaign of this name in --out if it did not finish; otherwise start a new one.")
  boolean resume;

  @Option(
      names = "--label",
      paramLabel = "TEXT",
      description = "Version under test, such as a commit hash. It is shown with the findings.")
  @Nullable String label;

  @Mixin CampaignOutput output = new CampaignOutput();

  @Option(
      names = "--progress",
      paramLabel = "MODE",
      description =
          "Progress display: live (redrawn in place), plain (line by line), none, or auto (live on a terminal). Default: auto.")
  ProgressMode progress = ProgressMode.auto;

  @Override
  public Integer call() throws IOException, EnvironmentException {
    if (named == null) {
      throw mistake(
          "specify a campaign file, a built-in campaign such as nightly, or the subcommand merge or table");
    }
    RunOutput screen = new RunOutput(err(), progress);
    output.check(this);
    if (atOnce < 1) {
      throw mistake("--threads must be at least 1, not " + atOnce);
    }
    if (output.against != null && !Files.exists(output.against)) {
      throw mistake("--against: " + output.against + " does not exist");
    }
    AcceptedFindings accepted = AcceptedFindings.of(named);
    Campaign planned = plan(named, screen).accepting(accepted.reasons());
    Optional<Kept> unfinished = resume ? unfinished(planned) : Optional.empty();
    if (resume && unfinished.isEmpty()) {
      screen.line("no unfinished campaign in " + output.out + "; starting a new one");
    }
    CampaignDirectory directory =
        unfinished.isPresent() ? unfinished.get().directory() : create(planned);
    Campaign campaign =
        unfinished
            .map(
                kept -> kept.campaign().within(planned.budgetNanos()).accepting(planned.accepted()))
            .orElse(planned);
    List<Kept> earlier = output.earlier(campaign);
    try (var unused =
        directory
            .hold()
            .orElseThrow(() ->
                new EnvironmentException(
                    "the campaign in " + directory.path() + " is still running",
                    "Wait for it to finish, or omit --resume to start another one."))) {
      CampaignProgress shown = new CampaignProgress(screen, directory, earlier, atOnce > 1);
      shown.begins(campaign);
      CampaignRunner runner = new CampaignRunner(campaign, directory, shown, atOnce);
      try (GracefulExit unused2 = new GracefulExit(runner::interrupt)) {
        Campaign ended = runner.execute();
        CampaignComparison comparison = new CampaignComparison(new Kept(directory, ended), earlier);
        CampaignReports.write(comparison);
        print(output.screen(screen, comparison, accepted.file()));
        boolean interrupted = ended.ended() == null;
        if (interrupted) {
          err().println("to continue: " + ShellCommand.of(toGoOn()));
        } else {
          output.deleteOldRuns(screen, comparison);
        }
        return ExitCode.worst(
                List.of(ended.exitCode(), interrupted ? ExitCode.INTERRUPTED : ExitCode.VALID))
            .status();
      }
    }
  }

  /** Returns the command-line arguments that resume this campaign. */
  private List<String> toGoOn() {
    List<String> words = new ArrayList<>(spec.root().commandLine().getParseResult().originalArgs());
    if (!resume) {
      words.add("--resume");
    }
    return words;
  }

  private Campaign plan(String name, RunOutput screen) throws IOException {
    CampaignFile campaignFile = CampaignFile.read(name);
    CampaignFile file =
        seeds == null
            ? campaignFile
            : campaignFile.withSeeds(
                read("--runs", seeds, text -> numberBetween(1, CampaignFile.MAX_SEEDS, text)));
    Map<ScenarioKey<?>, String> stronger = ScenarioOptions.commandLine(spec);
    String given = stronger.remove(Scenario.SEED);
    Seed seed =
        given == null ? file.seed().orElseGet(Seed::fresh) : read("--seed", given, Seed::parse);
    Shard part = shard.read(this);
    Duration most = time == null ? null : read("--time-limit", time, HumanDuration::parse);
    CampaignPlan.Planned plan = CampaignPlan.of(file, stronger, seed);
    if (!plan.leftOut().isEmpty()) {
      screen.note(
          "skipped, because their systems do not have this deviation: "
              + String.join(", ", plan.leftOut()));
    }
    if (!plan.withoutUpgrade().isEmpty()) {
      screen.note(
          "skipped, because they need --upgrade-to: "
              + Counted.of(plan.withoutUpgrade().size(), "configuration"));
    }
    List<Cell> cells = plan.cells();
    Optional<Duration> budget = file.time();
    if (most != null) {
      budget = Optional.of(most);
      cells = CampaignPlan.shortened(cells, most.multipliedBy((long) part.of() * atOnce));
    }
    return new Campaign(
        Campaign.VERSION,
        file.name(),
        seed.toString(),
        Run.VERSION,
        label,
        Instant.now(),
        null,
        budget.map(Duration::toNanos).orElse(null),
        part,
        cells,
        Map.of());
  }

  /**
   * Returns the most recent campaign that matches {@code planned} and has the same shard, or empty
   * if there is none or it has finished.
   */
  private Optional<Kept> unfinished(Campaign planned) throws IOException {
    return CampaignDirectory.before(planned, output.out).reversed().stream()
        .filter(kept -> kept.campaign().shard().equals(planned.shard()))
        .findFirst()
        .filter(kept -> kept.campaign().ended() == null);
  }

  private CampaignDirectory create(Campaign campaign) throws EnvironmentException {
    try {
      return CampaignDirectory.create(output.out, campaign);
    } catch (IOException e) {
      throw new NotKeptException("campaign", output.out, e);
    }
  }
}
