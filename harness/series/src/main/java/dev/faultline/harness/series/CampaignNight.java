package dev.faultline.harness.series;

import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.campaign.CampaignRunner;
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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A campaign as one night of its series. */
public final class CampaignNight {
  private final CampaignDirectory directory;
  private final List<StoredCampaign> earlier;
  private final SeriesState state;
  private final Path out;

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
    this.out = out;
    this.earlier = earlierCampaigns(campaign, out, against, notes);
    this.state =
        new SeriesState(
            Objects.requireNonNullElse(against, out),
            "campaign-" + campaign.name(),
            campaign.started().toString(),
            notes);
    executed.addAll(state.executed());
    earlier.forEach(each -> each.campaign().executedConfigurations().forEach(executed::add));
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
        CampaignDirectory.readAll(
            against == null ? out : against,
            damaged -> notes.accept("ignoring an earlier campaign: " + damaged.getMessage())));
  }

  /** Stops a hunt or a follow-up that is in progress. May be called from any thread. */
  void interrupt() {
    interruption.complete(true);
  }

  CampaignComparison compare(Campaign campaign) throws IOException {
    return new CampaignComparison(
        new StoredCampaign(directory, campaign.afterRunsOf(executed)), earlier, ledger(campaign));
  }

  private Ledger ledger(Campaign campaign) throws IOException {
    return state.ledger().isPresent()
        ? state.ledger().get()
        : CampaignSeries.ledger(earlier, campaign);
  }

  /** Executes the runs and their follow-ups. The result has no end time if it was interrupted. */
  Campaign execute(Campaign planned, CampaignRunner runner, Workers workers)
      throws IOException, EnvironmentException {
    Optional<Duration> limit = Optional.ofNullable(planned.budgetNanos()).map(Duration::ofNanos);
    FollowUps followUps =
        new FollowUps(
            new Configurations(CampaignRunner.configurations(planned)),
            directory.path(),
            directory.runs(),
            workers,
            limit);
    CompletableFuture<Boolean> stop = interruption.copy();
    limit.ifPresent(time -> stop.completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS));
    followUp(
        runner.execute(
            limit.map(time -> time.minus(FollowUps.latestStart(time))).orElse(Duration.ZERO)),
        followUps,
        stop);
    // The remaining runs get the time that the follow-ups have not needed.
    Campaign campaign = runner.execute(followUps.elapsed());
    Observations observed = followUp(campaign, followUps, stop);
    if (interruption.isDone()) {
      return campaign;
    }
    followUps.storeExamples(compare(campaign).assessment(), observed);
    observed.write(directory.path());
    return campaign.endedAt(Instant.now());
  }

  private Observations followUp(Campaign campaign, FollowUps followUps, CompletableFuture<?> stop)
      throws IOException, EnvironmentException {
    Observations observed = CampaignSeries.observations(new StoredCampaign(directory, campaign));
    followUps.execute(
        ledger(campaign), CampaignSeries.night(campaign), observed, campaign.shard(), stop);
    observed.write(directory.path());
    return observed;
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
            Optional.of(new HuntSession.InCampaign(key, state.search(key))));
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

  /**
   * Stores the findings and the reports. A complete campaign becomes the start of the next night.
   */
  public CampaignComparison end(Campaign campaign) throws IOException {
    CampaignComparison comparison = compare(campaign);
    comparison.current().campaign().write(directory.json());
    CampaignReports.write(comparison);
    if (campaign.ended() != null && campaign.shard().unsharded() && !campaign.hasMixedBuilds()) {
      Map<String, SearchProgress> searches = new TreeMap<>();
      for (CampaignCell cell : campaign.cells()) {
        Path run = directory.runs().resolve(cell.name());
        if (cell.hunts() && Files.exists(run.resolve(HuntPages.HTML))) {
          HuntFile hunt = HuntFile.read(run);
          hunt.record()
              .recordedSeries()
              .ifPresent(key -> searches.put(key, SearchProgress.of(hunt)));
        }
      }
      campaign.executedConfigurations().forEach(executed::add);
      state.save(out, comparison.assessment().ledger(), searches, List.copyOf(executed));
    }
    return comparison;
  }
}
