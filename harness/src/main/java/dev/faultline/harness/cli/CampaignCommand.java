package dev.faultline.harness.cli;

import static dev.faultline.workloads.Option.numberBetween;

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
import dev.faultline.results.campaign.CampaignWords;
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
      "Make the runs of a matrix, and tell what is new, known and fixed.",
      "The matrix is of systems, workloads, faults and seeds; findings are compared with those of"
          + " earlier campaigns."
    },
    footer = {
      "",
      "An option of 'run' holds for all runs, whatever the campaign says.",
      "Exit codes: 0 all runs passed or showed accepted findings alone, 1 a promise was broken,"
          + " 2 some could not be judged or a part is missing, 4 some could not be started,"
          + " 130 interrupted, 254 bad input, 255 internal error."
    },
    subcommands = {CampaignMergeCommand.class, CampaignTableCommand.class})
final class CampaignCommand extends FaultlineCommand {

  static final Path STANDARD = Path.of("results", "campaigns");

  private static final int MOST_TO_ACCEPT = 10;

  @Parameters(
      arity = "0..1",
      paramLabel = "CAMPAIGN",
      description = "a campaign file, or one of nightly, release, gallery, compare-with-etcd")
  @Nullable String named;

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description =
          "how long it may take, instead of what the campaign says; runs are made shorter to fit")
  @Nullable String time;

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description = "how many runs of each place, instead of what the campaign says")
  @Nullable String seeds;

  @Option(
      names = "--at-once",
      paramLabel = "N",
      description = "runs side by side; each wants two idle cores, a simulated one wants one (1)")
  int atOnce = 1;

  @Mixin ShardOptions shard = new ShardOptions();

  @Option(
      names = "--resume",
      description =
          "go on with the last such campaign in --out if it was interrupted or killed; else begin")
  boolean resume;

  @Option(
      names = "--label",
      paramLabel = "TEXT",
      description = "what is tested, such as a commit; told beside findings")
  @Nullable String label;

  @Mixin CampaignOutput output = new CampaignOutput();

  @Option(
      names = "--progress",
      paramLabel = "MODE",
      description = "auto, live, plain or none (auto)")
  ProgressMode progress = ProgressMode.auto;

  @Override
  public Integer call() throws IOException, EnvironmentException {
    if (named == null) {
      throw mistake("a campaign is missing, such as nightly; or 'merge', or 'table'");
    }
    RunOutput screen = new RunOutput(err(), progress);
    output.check(this);
    if (atOnce < 1) {
      throw mistake("--at-once must be at least 1, not " + atOnce);
    }
    if (output.against != null && !Files.exists(output.against)) {
      throw mistake("--against: " + output.against + " does not exist");
    }
    AcceptedFindings accepted = AcceptedFindings.of(named);
    Campaign planned = plan(named, screen).accepting(accepted.reasons());
    Optional<Kept> unfinished = resume ? unfinished(planned) : Optional.empty();
    if (resume && unfinished.isEmpty()) {
      screen.line("nothing to go on with in " + output.out + "; beginning anew");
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
                    "the campaign in " + directory.path() + " is still going on",
                    "Wait for it, or begin another one without --resume."))) {
      CampaignProgress shown = new CampaignProgress(screen, directory, earlier, atOnce > 1);
      shown.begins(campaign);
      CampaignRunner runner = new CampaignRunner(campaign, directory, shown, atOnce);
      try (GracefulExit unused2 = new GracefulExit(runner::interrupt)) {
        Campaign ended = runner.execute();
        CampaignComparison comparison = new CampaignComparison(new Kept(directory, ended), earlier);
        CampaignReports.write(comparison);
        print(output.screen(screen, comparison));
        tellHowToAccept(comparison, accepted.file());
        boolean interrupted = ended.ended() == null;
        if (interrupted) {
          err().println("to go on: " + ShellCommand.of(toGoOn()));
        } else {
          output.deleteOldRuns(screen, comparison);
        }
        return ExitCode.worst(
                List.of(ended.exitCode(), interrupted ? ExitCode.INTERRUPTED : ExitCode.VALID))
            .status();
      }
    }
  }

  private void tellHowToAccept(CampaignComparison comparison, Path file) {
    List<String> lines = CampaignWords.toAccept(comparison);
    if (!lines.isEmpty()) {
      err().println("to accept a finding, add its line with a reason to " + file + ":");
      lines.stream().limit(MOST_TO_ACCEPT).forEach(err()::println);
      if (lines.size() > MOST_TO_ACCEPT) {
        err().println("# and " + (lines.size() - MOST_TO_ACCEPT) + " more, in campaign.html");
      }
    }
  }

  /** Returns the words of this command, with which it goes on. */
  private List<String> toGoOn() {
    List<String> words = new ArrayList<>(spec.root().commandLine().getParseResult().originalArgs());
    if (!resume) {
      words.add("--resume");
    }
    return words;
  }

  private Campaign plan(String name, RunOutput screen) throws IOException {
    CampaignFile said = CampaignFile.read(name);
    CampaignFile file =
        seeds == null
            ? said
            : said.withSeeds(
                read("--seeds", seeds, text -> numberBetween(1, CampaignFile.MOST_SEEDS, text)));
    Map<ScenarioKey<?>, String> stronger = ScenarioOptions.commandLine(spec);
    String given = stronger.remove(Scenario.SEED);
    Seed seed =
        given == null ? file.seed().orElseGet(Seed::fresh) : read("--seed", given, Seed::parse);
    Shard part = shard.read(this);
    Duration most = time == null ? null : read("--time-limit", time, HumanDuration::parse);
    CampaignPlan.Planned plan = CampaignPlan.of(file, stronger, seed);
    if (!plan.leftOut().isEmpty()) {
      screen.note(
          "left out, because their systems do not know this deviation: "
              + String.join(", ", plan.leftOut()));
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

  /** Returns the last campaign that is like {@code planned}, if it has not ended. */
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
