package dev.faultline.harness.cli;

import com.google.common.collect.Sets;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.harness.campaign.AcceptedFindings;
import dev.faultline.harness.cli.FaultlineCommand.GracefulExit;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.hunt.Corpus;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.Incompleteness;
import dev.faultline.harness.hunt.MethodCoverageFile;
import dev.faultline.harness.hunt.RegressionFile;
import dev.faultline.harness.hunt.RegressionReplay;
import dev.faultline.harness.hunt.RunIndex;
import dev.faultline.harness.hunt.SearchProgress;
import dev.faultline.harness.run.OutputDirectoryException;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.run.worker.WorkerCount;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.HostSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.series.FollowUps;
import dev.faultline.harness.series.HuntNight;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.LockFile;
import dev.faultline.results.campaign.Shard;
import dev.faultline.results.series.Observations;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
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

  private static final Duration DEFAULT_TIME_LIMIT = Duration.ofMinutes(1);
  private static final Duration UNTIL_FOUND_TIME_LIMIT = Duration.ofMinutes(10);

  static final String JSON_HELP = "Print the summary and the findings as one JSON object.";

  static final Path DEFAULT_RUNS_DIRECTORY = Path.of("results", "runs");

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
  Path out = DEFAULT_RUNS_DIRECTORY;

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
  Path regressions = Path.of("hunt-regressions.txt");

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

  /** Completing this ends the hunt early, as Ctrl-C does. */
  final CompletableFuture<Boolean> interruption = new CompletableFuture<>();

  /** Whether to print the run of each finding, and not only the summary. */
  boolean printsRuns;

  /** Present if a campaign executes this hunt, and takes care of its findings. */
  Optional<InCampaign> campaign = Optional.empty();

  /** The configuration of a hunt in a campaign, and where its last hunt stopped. */
  record InCampaign(String configuration, Optional<SearchProgress> search) {}

  /** The result; null until the hunt has ended. */
  @Nullable HuntSummary summary;

  @Override
  public Integer call() throws IOException, EnvironmentException {
    if ((threads != null && threads < 1) || runs < 1) {
      throw usageError("--threads and --runs must be at least 1");
    }
    if (rerun != null) {
      return rerun(rerun);
    }
    Duration timeLimit = effectiveTimeLimit();
    requireSimulation();
    HuntFile huntFile = resume ? loadHuntToResume() : newHunt();
    List<Path> inputs = new ArrayList<>(filesBesides("--regressions"));
    inputs.add(Path.of(AcceptedFindings.FILE_NAME));
    if (campaign.isEmpty()) {
      new RegressionFile(regressions).check(inputs);
    }
    inputs.add(regressions);
    HuntPages.checkDirectory(out, inputs);
    try (Closeable unused = lock(out)) {
      return execute(huntFile, timeLimit);
    }
  }

  /** Executes the {@code run} command that reproduces a run of the stored hunt. */
  private int rerun(long number) throws IOException {
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      if (!List.of("--rerun", "--out", "--progress", "--json").contains(option.longestName())) {
        throw usageError(
            "--rerun uses the options of the stored hunt; remove " + option.longestName());
      }
    }
    HuntFile hunt = HuntFile.read(out);
    var generated =
        new RunIndex(out)
            .find(number)
            .orElseThrow(() ->
                new UserError(
                    "--rerun",
                    "the hunt in %s has not recorded run %d; its last run is %d"
                        .formatted(out, number, hunt.record().totals().lastRunNumber())));
    GivenOptions given = ScenarioOptions.load(hunt.options(), hunt.scenario().orElse(null));
    if (hunt.record().differsFrom(Hunt.fingerprint(given, hunt.excluded(), hunt.seed()))) {
      new RunOutput(err())
          .note("the build or the scenario has changed since the hunt, so this run may differ");
    }
    Map<ScenarioKey<?>, String> options = new LinkedHashMap<>(hunt.options());
    options.putAll(generated);
    List<String> arguments =
        new ArrayList<>(List.of("run", "--out", out.toString(), "--progress", progress.name()));
    hunt.scenario().ifPresent(path -> arguments.addAll(List.of("-f", path.toString())));
    options.forEach((key, text) -> arguments.addAll(key.arguments(text)));
    if (json) {
      arguments.add("--json");
    }
    return Main.execute(spec.commandLine().getOut(), err(), arguments.toArray(String[]::new));
  }

  /** Keeps two hunts from overwriting each other's hunt.json. */
  private static Closeable lock(Path out) throws EnvironmentException {
    try {
      return LockFile.tryLock(Files.createDirectories(out).resolve(".hunt.lock"))
          .orElseThrow(() ->
              new EnvironmentException(
                  "another hunt is running in " + out,
                  "Wait for it to finish, or choose another directory with --out."));
    } catch (IOException e) {
      throw new OutputDirectoryException("hunt", out, e);
    }
  }

  /** Runs the hunt, in child JVMs if necessary, and returns the exit status. */
  private int execute(HuntFile huntFile, Duration timeLimit)
      throws IOException, EnvironmentException {
    GivenOptions given = ScenarioOptions.load(huntFile.options(), huntFile.scenario().orElse(null));
    Scenario common = Scenario.resolve(given);
    boolean unmodified = RunSetup.querySimulator(common, Simulator::runsPrograms);

    if (baseline != null) {
      Scenario other =
          Scenario.resolve(
              given
                  .with(ClusterSettings.SYSTEM, baseline)
                  .without(ClusterSettings.PROGRAM)
                  .without(ClusterSettings.IMAGE));

      if (!RunSetup.querySimulator(other, Simulator::runsPrograms) || !unmodified) {
        throw usageError(
            "--baseline requires that both it and --system are unmodified servers, such as zookeeper:3.9.3");
      }
    }

    Workers workers =
        new Workers(
            Optional.ofNullable(threads),
            PatchedJvmCommand.compilers(
                runs, timeLimit, Objects.requireNonNullElseGet(threads, WorkerCount::byDefault)),
            new RunOutput(err())::note);
    AcceptedFindings accepted = readAcceptedFindings();
    Set<String> acceptedIds = accepted.reasonsByFindingId().keySet();
    Hunt hunt =
        new Hunt(
            given,
            huntFile.excluded(),
            acceptedIds,
            huntFile.seed(),
            new Hunt.Limits(timeLimit, runs, untilFound),
            workers);
    if (!resume) {
      hunt.checkOptions().forEach(new RunOutput(err())::note);
    }
    String fingerprint = hunt.fingerprint();
    if (huntFile.record().differsFrom(fingerprint)) {
      new RunOutput(err())
          .note("the build or the scenario has changed since this hunt began; starting it again");
      HuntFile restarted = huntFile.restarted();
      save(restarted, out);
      return execute(restarted, timeLimit);
    }

    huntFile.record().recordIncompleteness(Incompleteness.UNFINISHED); // In case it is killed.
    huntFile.record().recordRequestedFaults(given);
    boolean isNew = huntFile.record().totals().runs() == 0;
    if (isNew) {
      huntFile.record().recordFingerprint(fingerprint);
      huntFile.record().recordBuild(hunt.buildChecksum());
    }
    HuntNight night = beginNight(huntFile, given, accepted);
    HuntScreen screen = new HuntScreen(new RunOutput(err(), progress), huntFile, night, out);
    Optional<FollowUps> followUps =
        campaign.isPresent()
            ? Optional.empty()
            : Optional.of(night.followUps(given, workers, Optional.of(timeLimit)));
    HuntListener listener =
        new HuntListener(
            screen,
            night,
            given,
            unmodified ? workers::parallelism : workers::maxParallelism,
            followUps,
            timeLimit,
            hunt.stopped());
    hunt.reportTo(listener);
    if (unmodified && hunt.lacksFaults()) {
      screen.printLine(
          "note: the system file disables faults, so none are injected; use --faults to enable some");
    }

    save(huntFile, out);
    if (isNew) {
      new MethodCoverageFile(out).reset();
      new RunIndex(out).reset();
      night.save();
      HuntPages.delete(out);
    }
    if (unmodified) {
      hunt.enableStorage(storageOptions(huntFile));
      hunt.recordCallSitesIn(huntFile.record().callSites());
    }
    var unusedStop = interruption.thenRun(hunt::stop);
    try (GracefulExit unused = new GracefulExit(() -> interruption.complete(true));
        SilenceTimer unusedTimer = screen.showSlowRuns();
        workers) {
      Shard selectedShard = huntFile.shard();
      screen.printLine(
          "hunting with seed "
              + huntFile.seed()
              + (selectedShard.unsharded() ? "" : ", shard " + selectedShard));
      if (this.timeLimit != null) {
        hunt.startTimer();
      }
      if (huntFile.record().totals().lastRunNumber() == 0
          && selectedShard.number() == 1
          && campaign.isEmpty()
          && given.text(ClusterSettings.DEVIATION).isEmpty()
          && given.text(SimulatorFaultOptions.BREAK_SYNC).isEmpty()) {
        if (spec.commandLine().getParseResult().hasMatchedOption("--regressions")
            && !Files.exists(regressions)) {
          screen.printLine("note: " + regressions + " does not exist, so no runs are replayed");
        }
        new RegressionReplay(hunt, common, unmodified)
            .replay(new RegressionFile(regressions), huntFile.record())
            .ifPresent(screen::printLine);
      }
      hunt.run(
          workers.maxParallelism(),
          selectedShard,
          huntFile.record().totals().lastRunNumber(),
          huntFile.corpus());
      hunt.replaceInconclusiveRuns(huntFile);
      listener.end();
      boolean isEmptyShard = runs < selectedShard.number();
      if (!interruption.isDone()) {
        boolean hasNewRun = huntFile.record().totals().lastRunNumber() > 0;
        huntFile
            .record()
            .recordIncompleteness(hasNewRun || isEmptyShard ? null : Incompleteness.NO_NEW_RUN);
        HuntRecord.Totals totals = huntFile.record().totals();
        boolean wantsAllRuns = runs < Long.MAX_VALUE && !(untilFound && totals.invalidRuns() > 0);
        long left = selectedShard.runsUpTo(runs) - selectedShard.runsUpTo(totals.lastRunNumber());
        huntFile.record().recordSkipped("run", wantsAllRuns ? left : 0);
      }
      screen.end();
      new MethodCoverageFile(out).add(workers.methodCoverage());
      if (isEmptyShard) {
        screen.printLine("note: this shard got no runs, because there are more shards than --runs");
      }
      List<String> resumeArguments =
          interruption.isDone() ? resumeArguments() : acceptedFileArguments();
      boolean skipsReruns = interruption.isDone() || (unmodified && hunt.isOutOfTime());
      summary =
          new HuntReport(this, huntFile, given, out, resumeArguments, skipsReruns, format())
              .show(
                  campaign.isPresent()
                      ? Optional.empty()
                      : Optional.of(new RegressionFile(regressions)),
                  night,
                  interruption.isDone() ? Optional.empty() : followUps,
                  accepted.file());
      return summary.exitCode().status();
    }
  }

  private HuntNight beginNight(HuntFile hunt, GivenOptions given, AcceptedFindings accepted)
      throws IOException {
    HuntRecord record = hunt.record();
    boolean isNew = record.totals().runs() == 0;
    Observations observed = isNew ? new Observations() : Observations.read(out);
    Set<String> ids = accepted.reasonsByFindingId().keySet();
    record
        .accept(Sets.union(ids, observed.symptomsAcceptedBy(ids)))
        .forEach(new RunOutput(err())::note);
    record.recordSeries(
        campaign
            .map(InCampaign::configuration)
            .orElseGet(() -> HuntNight.seriesOf(given, hunt.excluded())),
        accepted.reasonsByFindingId());
    HuntNight night = new HuntNight(hunt, out, observed, new RunOutput(err())::note);
    if (isNew) {
      campaign
          .map(InCampaign::search)
          .orElseGet(night::earlierSearch)
          .ifPresent(search -> search.continueIn(hunt));
    }
    return night;
  }

  private HuntReport.Format format() {
    if (json) {
      return HuntReport.Format.JSON;
    }
    return printsRuns || untilFound ? HuntReport.Format.WITH_RUNS : HuntReport.Format.BRIEF;
  }

  private AcceptedFindings readAcceptedFindings() throws IOException {
    if (acceptedFile != null && !Files.exists(acceptedFile)) {
      throw new UserError("--accepted", TextFile.notFoundMessage(acceptedFile));
    }
    Path file = acceptedFile == null ? Path.of(AcceptedFindings.FILE_NAME) : acceptedFile;
    return AcceptedFindings.read(file);
  }

  private Hunt.StorageOptions storageOptions(HuntFile huntFile) {
    return new Hunt.StorageOptions(
        out,
        (number, options) -> HuntReport.reproduceCommands(huntFile, number, options),
        Optional.ofNullable(baseline),
        huntFile.record().findings().stream()
            .filter(finding -> finding.baselineOutcome() != null)
            .map(HuntFinding::kind)
            .collect(Collectors.toCollection(LinkedHashSet::new)),
        huntFile.record()::hasNewLoggedError);
  }

  /**
   * Returns the command-line arguments that must be repeated to resume the hunt: its stop
   * conditions, baseline and accepted findings. The other options are stored in the hunt's file.
   */
  private List<String> resumeArguments() {
    List<String> arguments = new ArrayList<>();
    if (runs < Long.MAX_VALUE) {
      arguments.addAll(List.of("--runs", Long.toString(runs)));
    }
    if (untilFound) {
      arguments.add("--until-found");
    }
    if (baseline != null) {
      arguments.addAll(List.of("--baseline", baseline));
    }
    arguments.addAll(acceptedFileArguments());
    return arguments;
  }

  private List<String> acceptedFileArguments() {
    return acceptedFile == null ? List.of() : List.of("--accepted", acceptedFile.toString());
  }

  /**
   * Saves the hunt before any run starts, so that an unwritable directory does not lose hours of
   * results.
   */
  static void save(HuntFile hunt, Path out) throws EnvironmentException {
    try {
      hunt.write(out);
    } catch (IOException e) {
      throw new OutputDirectoryException("hunt", out, e);
    }
  }

  /** Returns the scenario options on the command line that a hunt uses. */
  private SequencedMap<ScenarioKey<?>, String> scenarioOptions() {
    var options = ScenarioOptions.commandLine(spec);
    options.remove(ClusterSettings.CLUSTER);
    return options;
  }

  /** Rejects options that need real nodes. */
  private void requireSimulation() {
    var options = ScenarioOptions.commandLine(spec);
    options.keySet().retainAll(ScenarioOptions.HIDDEN_BY_HUNT);
    ClusterKind cluster = Scenario.resolve(GivenOptions.ofOptions(options)).cluster().kind();
    if (options.remove(ClusterSettings.CLUSTER) != null && cluster != ClusterKind.SIMULATED) {
      throw usageError(
          "hunts always run in simulation; for many runs on --cluster %s, use 'campaign'"
              .formatted(cluster.label()));
    }

    if (options.keySet().stream().anyMatch(HostSettings.KEYS::contains)) {
      throw usageError(
          "hunts always run in simulation; for many runs on other hosts, use 'campaign'");
    }
  }

  private HuntFile newHunt() throws IOException {
    var options = scenarioOptions();

    GivenOptions given = ScenarioOptions.load(options, file);
    boolean seeded = given.text(Scenario.SEED).isPresent();
    Shard selectedShard = shard.parseSelectedShard(this);
    if (!selectedShard.unsharded() && !seeded) {
      throw usageError(
          "--shard requires --seed, with the same value for all shards, such as the CI build number");
    }
    HuntFile hunt =
        new HuntFile(
            seeded ? Scenario.resolve(given).seed() : Seed.fresh(),
            Optional.ofNullable(file),
            options,
            excluded.stream().map(String::strip).distinct().toList(),
            selectedShard,
            new HuntRecord(),
            new Corpus());
    hunt.loadBaseline(out);
    return hunt;
  }

  private HuntFile loadHuntToResume() throws IOException {
    if (file != null || !scenarioOptions().isEmpty() || shard.isGiven() || !excluded.isEmpty()) {
      throw usageError(
          "--resume reuses the options that the hunt started with; remove --exclude, -f, --shard and the scenario options");
    }
    return HuntFile.read(out);
  }

  private Duration effectiveTimeLimit() {
    return timeLimit != null
        ? parseOption("--time-limit", timeLimit, HumanDuration::parse)
        : runs < Long.MAX_VALUE
            ? Hunt.Limits.UNLIMITED
            : untilFound ? UNTIL_FOUND_TIME_LIMIT : DEFAULT_TIME_LIMIT;
  }
}
