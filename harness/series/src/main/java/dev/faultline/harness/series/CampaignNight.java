package dev.faultline.harness.series;

import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.campaign.CampaignRunner;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.SearchProgress;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioSource;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignCell;
import dev.faultline.results.campaign.CampaignComparison;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.CampaignReports;
import dev.faultline.results.campaign.CampaignSeries;
import dev.faultline.results.campaign.RunOutcome;
import dev.faultline.results.campaign.Shard;
import dev.faultline.results.series.Ledger;
import dev.faultline.results.series.Observations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adds the runs of a campaign to its {@link Series}. */
public final class CampaignNight {
  private final CampaignDirectory directory;
  private final List<StoredCampaign> earlier;
  private final Series series;

  /** The configurations that have run on any earlier night. */
  private final Set<String> executed = new TreeSet<>();

  private final CompletableFuture<Boolean> interruption = new CompletableFuture<>();

  /**
   * Reads the state of the series.
   *
   * @param against where the earlier campaigns are; null if they are in {@code out}
   */
  public CampaignNight(
      StoredCampaign stored, Path out, @Nullable Path against, Consumer<String> notes)
      throws IOException {
    Campaign campaign = stored.campaign();
    this.directory = stored.directory();
    this.earlier = earlierCampaigns(campaign, out, against, notes);
    SeriesState state =
        new SeriesState(
            Objects.requireNonNullElse(against, out),
            out,
            "campaign-" + campaign.name(),
            campaign.started().toString(),
            notes);
    this.series =
        new Series(
            state,
            CampaignSeries.night(campaign),
            directory.path(),
            Observations.read(directory.path()),
            campaign.accepted(),
            campaign.shard());
    earlier.forEach(each -> each.campaign().executedConfigurations().forEach(state.executed::add));
    executed.addAll(state.executed);
    add(campaign);
  }

  /** Returns the earlier campaigns to compare {@code campaign} with, oldest first. */
  private static List<StoredCampaign> earlierCampaigns(
      Campaign campaign, Path out, @Nullable Path against, Consumer<String> notes)
      throws IOException {
    if (against != null && Files.isRegularFile(new CampaignDirectory(against).json())) {
      return List.of(CampaignDirectory.open(against));
    }
    if (against != null && !Files.isDirectory(against)) {
      throw new NoSuchFileException(against.toString());
    }
    return CampaignDirectory.earlierCampaigns(
        campaign,
        against == null ? out : against,
        Ledger.MAX_NIGHTS,
        damaged -> notes.accept("ignoring an earlier campaign: " + damaged.getMessage()));
  }

  /** Stops a hunt or a follow-up that is in progress. May be called from any thread. */
  void interrupt() {
    interruption.complete(true);
  }

  private void add(Campaign campaign) throws IOException {
    CampaignSeries.addRuns(series.observed, new StoredCampaign(directory, campaign));
    if (series.state.ledger().isEmpty()) {
      series.assume(CampaignSeries.ledger(earlier, campaign));
    }
  }

  /** Called after each run. */
  void runEnded(CampaignCell cell, Campaign soFar) throws IOException, EnvironmentException {
    if (cell.outcome() != null && cell.outcome().failed()) {
      add(soFar);
      series.runsAdded();
    }
  }

  CampaignComparison compare(Campaign campaign) throws IOException {
    add(campaign);
    return new CampaignComparison(
        new StoredCampaign(directory, campaign.afterRunsOf(executed)), earlier, series.assess());
  }

  /** Executes the runs and their follow-ups. The result has no end time if it was interrupted. */
  Campaign execute(Campaign planned, CampaignRunner runner, Workers workers)
      throws IOException, EnvironmentException {
    Duration limit =
        planned.budgetNanos() == null
            ? Hunt.Limits.UNLIMITED
            : Duration.ofNanos(planned.budgetNanos());
    Configurations configurations = new Configurations(CampaignRunner.configurations(planned));
    series.allowRuns(configurations, directory.runs(), workers, limit, interruption);
    CompletableFuture<Boolean> stop =
        interruption.copy().completeOnTimeout(true, limit.toNanos(), TimeUnit.NANOSECONDS);
    add(runner.execute(FollowUps.shareOf(limit)));
    series.followUp(stop);
    // The remaining runs get the time that the follow-ups have not needed.
    Campaign campaign = runner.execute(series.experimentTime());
    add(campaign);
    series.followUp(stop);
    if (interruption.isDone()) {
      series.forbidRuns();
      return campaign;
    }
    return campaign.endedAt(Instant.now());
  }

  /** Executes a cell that is a hunt. */
  RunOutcome hunt(CampaignCell cell, Path acceptedFile, Optional<Integer> threads)
      throws IOException, EnvironmentException {
    Instant started = Instant.now();
    Path huntDirectory = directory.runs().resolve(cell.name());
    HuntFile huntFile =
        new HuntDirectory(huntDirectory)
            .newHunt(
                new ScenarioSource(
                    CampaignRunner.options(cell).without(Scenario.NAME).texts(), null),
                List.of(),
                Shard.UNSHARDED);
    HuntOptions options =
        new HuntOptions(
            huntDirectory,
            Long.MAX_VALUE,
            Optional.ofNullable(cell.options().get(CampaignCell.HUNT)).map(HumanDuration::parse),
            /* untilFound= */ false,
            threads,
            Optional.empty(),
            Optional.empty(),
            Optional.of(acceptedFile).filter(Files::exists));
    String key = CampaignRunner.configurationKey(cell);
    HuntSession hunt =
        new HuntSession(
            huntFile,
            options,
            unusedNote -> {},
            Optional.of(new HuntSession.InCampaign(key, series)));
    var _ = interruption.thenRun(hunt::interrupt);
    HuntSummary summary = hunt.execute().summary();
    return new RunOutcome(
        summary.exitCode().label(),
        summary.exitCode().status(),
        summary.findings().stream()
            .map(HuntSummary.Finding::summary)
            .findFirst()
            .orElseGet(summary::outcome),
        List.of(),
        null,
        started,
        Duration.between(started, Instant.now()).toNanos(),
        OutcomeCounts.NONE,
        null,
        directory.path().relativize(huntDirectory).toString(),
        null,
        null,
        Map.of(),
        summary.hunt().record().evidence(),
        null,
        null);
  }

  /** Stores the findings and the reports. Findings of mixed builds are not kept. */
  public CampaignComparison end(Campaign campaign) throws IOException {
    add(campaign);
    if (!campaign.hasMixedBuilds()) {
      for (CampaignCell cell : campaign.cells()) {
        Path run = directory.runs().resolve(cell.name());
        if (cell.hunts() && Files.exists(run.resolve(HuntPages.HTML))) {
          HuntFile hunt = HuntFile.read(run);
          hunt.record()
              .recordedSeries()
              .ifPresent(key -> series.state.searches.put(key, SearchProgress.of(hunt)));
        }
      }
      campaign.executedConfigurations().forEach(series.state.executed::add);
      series.end();
    }
    CampaignComparison comparison = compare(campaign);
    comparison.current().campaign().write(directory.json());
    CampaignReports.write(comparison);
    return comparison;
  }
}
