package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.scenario.BuildStore;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioSource;
import dev.faultline.harness.series.HuntDirectory;
import dev.faultline.harness.series.HuntOptions;
import dev.faultline.harness.series.HuntOutcome;
import dev.faultline.harness.series.HuntSession;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

@Command(
    name = "hunt",
    description = {
      "Search for bugs with many randomized, simulated runs.",
      "A hunt fuzzes the system in deterministic simulation. Each run gets its own seed, workload, faults and cluster size; an option that you set applies to all runs. The hunt reports which findings are new, worse or fixed since the last such hunt in --out, and stores a run of each."
    },
    footer = {
      "Examples:",
      "  faultline hunt --deviation leader-local-read --until-found",
      "  faultline hunt --system my-service.yaml --time-limit 10m",
      "  faultline hunt --resume --time-limit 1h"
    },
    exitCodeList = {
      "0:No violation was found.",
      "1:At least one run found a violation.",
      "2:No violation was found, but a run could not be checked, or the runs tested too little.",
      "4:The environment is not ready; see 'faultline doctor'.",
      "254:Invalid option or input."
    },
    subcommands = HuntMergeCommand.class)
final class HuntCommand extends FaultlineCommand {

  static final String JSON_HELP = "Print the summary and the findings as one JSON object.";

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Read options for all runs from a scenario file (YAML).")
  @Nullable Path file;

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description = "How long to hunt. Default: 1m; 10m with --until-found; unlimited with --runs.")
  @Nullable String timeLimit;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description =
          "Number of runs, across all shards. Up to ten are added if none was conclusive.")
  long runs = Long.MAX_VALUE;

  @Option(
      names = "--until-found",
      description = "Stop at the first violation that is not accepted.")
  boolean untilFound;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description =
          "Number of runs in parallel. Unmodified servers get a worker process for each, as far as memory allows. Default: the number of cores.")
  @Nullable Integer threads;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory for hunt.json and the runs with findings. Default: results/runs.")
  Path out = HuntOptions.DEFAULT_OUT;

  @Mixin ShardOptions shard = new ShardOptions();

  @Option(
      names = "--resume",
      description =
          "Continue the hunt that is stored in --out. It starts again if the build has changed.")
  boolean resume;

  @Option(
      names = "--rerun",
      paramLabel = "N",
      description =
          "Repeat run N of the hunt that is stored in --out, whatever its verdict, and store its history, logs and report.")
  @Nullable Long rerun;

  @Option(
      names = "--baseline",
      paramLabel = "SYSTEM",
      description =
          "Another version of an unmodified server, such as zookeeper:3.9.3. Each finding is also run on it, as 'confirm' does, to tell regressions from old bugs.")
  @Nullable String baseline;

  @Option(
      names = "--regressions",
      paramLabel = "FILE",
      description =
          "File of runs that failed in earlier hunts. They run first, and new failures are appended. Not used with --deviation or --break-sync. Default: hunt-regressions.txt.")
  @Nullable Path regressions;

  @Option(
      names = "--accepted",
      paramLabel = "FILE",
      description =
          "File of known findings, as for campaigns. A run that has only these is counted, but does not fail the hunt. Default: accepted.yaml, if it exists.")
  @Nullable Path acceptedFile;

  @Option(
      names = "--exclude",
      paramLabel = "NAMES",
      split = ",",
      description =
          "Comma-separated workloads, faults, fault sequences (or sequences, for all) and maintenance operations that the hunt must not choose. WORKLOAD:OPERATION, such as requests:txn, applies --skip-operations to that workload only. For the finer request types of the workload requests, use --exclude-requests.")
  List<String> excluded = new ArrayList<>();

  @Option(
      names = "--progress",
      paramLabel = "MODE",
      description =
          "Progress display: live (redrawn in place), plain (line by line), none, or auto (live on a terminal). Default: auto.")
  ProgressMode progress = ProgressMode.auto;

  @Option(names = "--json", description = JSON_HELP)
  boolean json;

  @Override
  public Integer call() throws IOException, EnvironmentException {
    if ((threads != null && threads < 1) || runs < 1) {
      throw usageError("--threads and --runs must be at least 1");
    }
    if (rerun != null) {
      return rerun(rerun);
    }
    HuntOptions options =
        new HuntOptions(
            out,
            runs,
            Optional.ofNullable(timeLimit)
                .map(text -> parseOption("--time-limit", text, HumanDuration::parse)),
            untilFound,
            Optional.ofNullable(threads),
            Optional.ofNullable(baseline),
            Optional.ofNullable(regressions),
            Optional.ofNullable(acceptedFile));
    HuntFile hunt = resume ? loadHuntToResume() : newHunt();
    try (HuntScreen screen = new HuntScreen(new RunOutput(err(), progress))) {
      HuntOutcome outcome = new HuntSession(hunt, options, screen).execute();
      BuildStore.in(out).removeUnused(screen::note);
      print(json ? outcome.json() : outcome.text(untilFound));
      return outcome.exitCode().status();
    }
  }

  /** Repeats a run of the stored hunt, and shows it as {@code run} does. */
  private int rerun(long number) throws IOException, EnvironmentException {
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      if (!List.of("--rerun", "--out", "--progress", "--json").contains(option.longestName())) {
        throw usageError(
            "--rerun uses the options of the stored hunt; remove " + option.longestName());
      }
    }
    // The parent of a patched JVM has already printed the notes.
    Consumer<String> notes = PatchedJvmCommand.isChild() ? _ -> {} : new RunOutput(err())::note;
    RunCommand run = new RunCommand();
    run.spec = spec;
    run.out = out;
    run.json = json;
    run.options.progress = progress;
    ScenarioSource source = new HuntDirectory(out).findRun(number, notes);
    return run.execute(source, source.load());
  }

  private HuntFile newHunt() throws IOException {
    ScenarioSource source = new ScenarioSource(ScenarioOptions.commandLine(spec), file);
    Shard selectedShard = shard.parseSelectedShard(this);
    if (!selectedShard.unsharded() && source.load().text(Scenario.SEED).isEmpty()) {
      throw usageError(
          "--shard requires --seed, with the same value for all shards, such as the CI build number");
    }
    return new HuntDirectory(out).newHunt(source, excluded, selectedShard);
  }

  private HuntFile loadHuntToResume() throws IOException {
    var options = HuntDirectory.simulatedOptions(ScenarioOptions.commandLine(spec));
    if (file != null || !options.isEmpty() || shard.isGiven() || !excluded.isEmpty()) {
      throw usageError(
          "--resume reuses the options that the hunt started with; remove --exclude, -f, --shard and the scenario options");
    }
    return HuntFile.read(out);
  }
}
