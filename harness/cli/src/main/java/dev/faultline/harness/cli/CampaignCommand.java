package dev.faultline.harness.cli;

import static dev.faultline.workloads.Option.numberBetween;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.campaign.AcceptedFindings;
import dev.faultline.harness.campaign.CampaignFile;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.series.CampaignSession;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.ExitCode;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignComparison;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
      "Run a test matrix and report new, worse and fixed findings.",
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
      "1:A finding is not accepted, or has become worse.",
      "2:A run stayed inconclusive, a configuration never ran or no longer runs, or a shard is missing.",
      "4:A run could not be started.",
      "130:Interrupted.",
      "254:Invalid option or input.",
      "255:Internal error in Faultline."
    },
    subcommands = {CampaignMergeCommand.class, CampaignTableCommand.class})
final class CampaignCommand extends FaultlineCommand {

  static final Path DEFAULT_DIRECTORY = Path.of("results", "campaigns");

  @Parameters(
      arity = "0..1",
      paramLabel = "CAMPAIGN",
      description =
          "A campaign file, or a built-in campaign: nightly, release, gallery (the built-in systems) or compare-with-etcd.")
  @Nullable String nameOrPath;

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description =
          "Time budget for the campaign. Runs are shortened to fit. Default: from the campaign file.")
  @Nullable String timeLimit;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description =
          "Number of runs of each configuration in the matrix, each with its own seed. Default: `seeds` in the campaign file.")
  @Nullable String runsPerConfiguration;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description =
          "Number of runs in parallel. Each needs two idle cores, or one if simulated. Default: 1, or up to one per core for simulated runs.")
  @Nullable Integer threads;

  @Mixin ShardOptions shard = new ShardOptions();

  @Option(
      names = "--resume",
      description =
          "Continue the last campaign of this name in --out if it did not finish and has the same options, label and build; otherwise start a new one.")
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
    if (nameOrPath == null) {
      throw usageError(
          "specify a campaign file, a built-in campaign such as nightly, or the subcommand merge or table");
    }
    RunOutput screen = new RunOutput(err(), progress);
    output.check(this);
    if (threads != null && threads < 1) {
      throw usageError("--threads must be at least 1, not " + threads);
    }
    if (output.against != null && !Files.exists(output.against)) {
      throw usageError("--against: " + output.against + " does not exist");
    }
    AcceptedFindings accepted = AcceptedFindings.of(nameOrPath);
    CampaignFile file = readCampaignFile(nameOrPath);
    Map<ScenarioKey<?>, String> overrides = ScenarioOptions.commandLine(spec);
    Optional<Seed> givenSeed =
        Optional.ofNullable(overrides.remove(Scenario.SEED))
            .map(text -> parseOption("--seed", text, Seed::parse))
            .or(file::seed);
    CampaignSession.Options options =
        new CampaignSession.Options(
            file,
            overrides,
            givenSeed,
            accepted,
            shard.parseSelectedShard(this),
            Optional.ofNullable(timeLimit)
                .map(text -> parseOption("--time-limit", text, HumanDuration::parse)),
            Optional.ofNullable(threads),
            resume,
            label,
            output.out,
            output.against);
    try (CampaignProgress display = new CampaignProgress(screen)) {
      CampaignComparison comparison = new CampaignSession(options, display).execute();
      Campaign ended = comparison.current().campaign();
      print(output.render(screen, comparison, accepted.file()));
      boolean interrupted = ended.ended() == null;
      if (interrupted) {
        err().println("to continue: " + ShellCommand.of(resumeArguments()));
      } else {
        output.deleteOldRuns(screen, comparison);
      }
      return ExitCode.worst(
              List.of(ended.exitCode(), interrupted ? ExitCode.INTERRUPTED : ExitCode.VALID))
          .status();
    }
  }

  /** Returns the command-line arguments that resume this campaign. */
  private List<String> resumeArguments() {
    List<String> arguments =
        new ArrayList<>(spec.root().commandLine().getParseResult().originalArgs());
    ScenarioOptions.commandLine(spec)
        .forEach((key, concealed) -> {
          String given = spec.findOption(key.word()).getValue();
          if (given != null && !given.equals(concealed)) {
            arguments.replaceAll(word -> word.replace(given, concealed));
          }
        });
    if (!resume) {
      arguments.add("--resume");
    }
    return arguments;
  }

  private CampaignFile readCampaignFile(String name) throws IOException {
    CampaignFile campaignFile = CampaignFile.read(name);
    return runsPerConfiguration == null
        ? campaignFile
        : campaignFile.withSeeds(
            parseOption(
                "--runs",
                runsPerConfiguration,
                text -> numberBetween(1, CampaignFile.MAX_SEEDS, text)));
  }
}
