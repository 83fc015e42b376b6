package dev.faultline.harness.series;

import com.google.common.collect.Sets;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.campaign.AcceptedFindings;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.Incompleteness;
import dev.faultline.harness.hunt.MethodCoverageFile;
import dev.faultline.harness.hunt.RegressionFile;
import dev.faultline.harness.hunt.RegressionReplay;
import dev.faultline.harness.hunt.RunIndex;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.results.campaign.Shard;
import dev.faultline.results.series.Observations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Executes a new or stored hunt for the command line, a campaign or a JUnit test: the regression
 * runs, the generated runs, their follow-ups and the reports. {@link #execute} is called once and
 * blocks. Meanwhile {@link #interrupt} may be called from any thread.
 */
public final class HuntSession {

  private final HuntOptions options;
  private final HuntDisplay display;
  private final Path out;
  private final RegressionFile regressions;
  private final CompletableFuture<Boolean> interruption = new CompletableFuture<>();

  /** Present if a campaign executes this hunt, and takes care of its findings. */
  private final Optional<InCampaign> campaign;

  private HuntFile huntFile;

  /** The configuration of a hunt in a campaign, and the night of that campaign. */
  record InCampaign(String configuration, Series series) {}

  public HuntSession(HuntFile huntFile, HuntOptions options, HuntDisplay display) {
    this(huntFile, options, display, Optional.empty());
  }

  HuntSession(
      HuntFile huntFile, HuntOptions options, HuntDisplay display, Optional<InCampaign> campaign) {
    this.huntFile = huntFile;
    this.options = options;
    this.display = display;
    this.campaign = campaign;
    this.out = options.out();
    this.regressions =
        new RegressionFile(options.regressions().orElse(HuntOptions.DEFAULT_REGRESSIONS));
  }

  /** Ends the hunt early. It can be resumed. */
  public void interrupt() {
    interruption.complete(true);
  }

  public HuntOutcome execute() throws IOException, EnvironmentException {
    checkOutputFiles();
    try (var _ = new HuntDirectory(out).lock();
        Workers workers = new Workers(options.threads(), options.compilers(), display::note)) {
      return execute(huntFile.source().load(), workers);
    }
  }

  /** Checks that the hunt will not overwrite a file that it reads, or another of the user's. */
  private void checkOutputFiles() throws IOException {
    List<Path> inputs = new ArrayList<>(List.of(Path.of(AcceptedFindings.FILE_NAME)));
    huntFile.scenario().ifPresent(inputs::add);
    options.acceptedFile().ifPresent(inputs::add);
    huntFile
        .options()
        .forEach((key, text) -> {
          if (key.placeholder().contains("FILE")) {
            inputs.add(Path.of(text));
          }
        });
    if (campaign.isEmpty()) {
      regressions.check(inputs);
    }
    inputs.add(regressions.path());
    HuntPages.checkDirectory(out, inputs);
  }

  private HuntOutcome execute(GivenOptions given, Workers workers)
      throws IOException, EnvironmentException {
    Scenario common = Scenario.resolve(given);
    boolean unmodified = RunSetup.querySimulator(common, Simulator::runsPrograms);
    options.baseline().ifPresent(system -> checkBaseline(system, given, unmodified));
    AcceptedFindings accepted = options.readAcceptedFindings();
    Duration timeLimit = options.effectiveTimeLimit();
    Hunt hunt =
        new Hunt(
            given,
            huntFile.excluded(),
            accepted.reasonsByFindingId().keySet(),
            huntFile.seed(),
            new Hunt.Limits(timeLimit, options.runs(), options.untilFound()),
            workers);
    HuntNight night = begin(hunt, given, accepted);
    night.allowRuns(given, workers, timeLimit, interruption);
    HuntRecorder recorder =
        new HuntRecorder(
            huntFile,
            out,
            display,
            night,
            given,
            unmodified ? workers::parallelism : workers::maxParallelism,
            timeLimit,
            hunt.stopped());
    hunt.reportTo(recorder);
    if (unmodified) {
      if (hunt.lacksFaults()) {
        display.printLine(
            "note: the system file disables faults, so none are injected; use --faults to enable some");
      }
      hunt.enableStorage(storageOptions());
      hunt.recordCallSitesIn(huntFile.record().callSites());
    }
    var _ = interruption.thenRun(hunt::stop);
    display.runsStarted(this::interrupt);
    Shard shard = huntFile.shard();
    display.printLine(
        "hunting with seed " + huntFile.seed() + (shard.unsharded() ? "" : ", shard " + shard));
    if (options.timeLimit().isPresent()) {
      hunt.startTimer();
    }
    replayRegressions(new RegressionReplay(hunt, common, unmodified), given);
    hunt.run(
        workers.maxParallelism(),
        shard,
        huntFile.record().totals().lastRunNumber(),
        huntFile.corpus());
    hunt.replaceInconclusiveRuns(huntFile);
    recorder.end();
    boolean isEmptyShard = options.runs() < shard.number();
    if (!interruption.isDone()) {
      recordCompletion(isEmptyShard);
      if (night.series.assess().isUndecided()) {
        huntFile.record().recordIncompleteness(Incompleteness.UNDECIDED);
      }
    }
    display.runsEnded();
    recorder.save();
    new MethodCoverageFile(out).add(workers.methodCoverage());
    if (isEmptyShard) {
      display.printLine("note: this shard got no runs, because there are more shards than --runs");
    }
    List<String> resumeArguments =
        interruption.isDone() ? options.resumeArguments() : options.acceptedFileArguments();
    boolean skipsReruns = interruption.isDone() || (unmodified && hunt.isOutOfTime());
    if (interruption.isDone()) {
      night.series.forbidRuns();
    }
    return new HuntReport(display, huntFile, given, out, resumeArguments, skipsReruns)
        .write(
            campaign.isPresent() ? Optional.empty() : Optional.of(regressions),
            night,
            accepted.file());
  }

  private static void checkBaseline(String system, GivenOptions given, boolean unmodified) {
    Scenario other =
        Scenario.resolve(
            given
                .with(ClusterSettings.SYSTEM, system)
                .without(ClusterSettings.PROGRAM)
                .without(ClusterSettings.IMAGE));
    if (!RunSetup.querySimulator(other, Simulator::runsPrograms) || !unmodified) {
      throw new UserError(
          "--baseline", "both it and --system must be unmodified servers, such as zookeeper:3.9.3");
    }
  }

  /** Starts the hunt again if it was made with another build, and saves it as unfinished. */
  private HuntNight begin(Hunt hunt, GivenOptions given, AcceptedFindings accepted)
      throws IOException, EnvironmentException {
    boolean isResumed =
        huntFile.record().totals().runs() > 0
            || huntFile.record().recordedFingerprint().isPresent();
    if (!isResumed) {
      hunt.checkOptions().forEach(display::note);
    }
    String fingerprint = hunt.fingerprint();
    if (huntFile.record().differsFrom(fingerprint)) {
      display.note(
          "the build or the scenario has changed since this hunt began; starting it again");
      huntFile = huntFile.restarted();
    }
    huntFile.record().recordIncompleteness(Incompleteness.UNFINISHED); // In case it is killed.
    huntFile.record().recordRequestedFaults(given);
    boolean isNew = huntFile.record().totals().runs() == 0;
    if (isNew) {
      huntFile.record().recordFingerprint(fingerprint);
      huntFile.record().recordBuild(hunt.buildChecksum());
    }
    HuntNight night = beginNight(huntFile, given, accepted);
    new HuntDirectory(out).save(huntFile);
    if (isNew) {
      new MethodCoverageFile(out).reset();
      new RunIndex(out).reset();
      night.save();
      HuntPages.delete(out);
    }
    return night;
  }

  private HuntNight beginNight(HuntFile hunt, GivenOptions given, AcceptedFindings accepted)
      throws IOException {
    HuntRecord record = hunt.record();
    boolean isNew = record.totals().runs() == 0;
    Observations observed = isNew ? new Observations() : Observations.read(out);
    Set<String> ids = accepted.reasonsByFindingId().keySet();
    record.accept(Sets.union(ids, observed.symptomsAcceptedBy(ids))).forEach(display::note);
    record.recordSeries(
        campaign
            .map(InCampaign::configuration)
            .orElseGet(() -> HuntNight.seriesOf(given, hunt.excluded())),
        accepted.reasonsByFindingId());
    HuntNight night =
        new HuntNight(hunt, out, observed, campaign.map(InCampaign::series), display::note);
    if (isNew) {
      night.earlierSearch().ifPresent(search -> search.continueIn(hunt));
    }
    return night;
  }

  private void replayRegressions(RegressionReplay replay, GivenOptions given)
      throws IOException, EnvironmentException {
    if (huntFile.record().totals().lastRunNumber() == 0
        && huntFile.shard().number() == 1
        && campaign.isEmpty()
        && given.text(ClusterSettings.DEVIATION).isEmpty()
        && given.text(SimulatorFaultOptions.BREAK_SYNC).isEmpty()) {
      if (options.regressions().isPresent() && !Files.exists(regressions.path())) {
        display.printLine(
            "note: " + regressions.path() + " does not exist, so no runs are replayed");
      }
      replay.replay(regressions, huntFile.record()).ifPresent(display::printLine);
    }
  }

  /**
   * Records that the hunt has ended by itself, and how many of its runs the time limit prevented.
   */
  private void recordCompletion(boolean isEmptyShard) {
    HuntRecord record = huntFile.record();
    HuntRecord.Totals totals = record.totals();
    record.recordIncompleteness(
        totals.lastRunNumber() > 0 || isEmptyShard ? null : Incompleteness.NO_NEW_RUN);
    boolean wantsAllRuns =
        options.runs() < Long.MAX_VALUE && !(options.untilFound() && totals.invalidRuns() > 0);
    Shard shard = huntFile.shard();
    long left = shard.runsUpTo(options.runs()) - shard.runsUpTo(totals.lastRunNumber());
    record.recordSkipped("run", wantsAllRuns ? left : 0);
  }

  private Hunt.StorageOptions storageOptions() {
    return new Hunt.StorageOptions(
        out,
        (number, generated) -> HuntReport.reproduceCommands(huntFile, number, generated),
        options.baseline(),
        huntFile.record().findings().stream()
            .filter(finding -> finding.baselineOutcome() != null)
            .map(HuntFinding::kind)
            .collect(Collectors.toCollection(LinkedHashSet::new)),
        huntFile.record()::hasNewLoggedError);
  }
}
