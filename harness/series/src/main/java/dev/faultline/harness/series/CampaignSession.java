package dev.faultline.harness.series;

import dev.faultline.checkers.Times;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.campaign.AcceptedFindings;
import dev.faultline.harness.campaign.CampaignFile;
import dev.faultline.harness.campaign.CampaignPlan;
import dev.faultline.harness.campaign.CampaignRunner;
import dev.faultline.harness.campaign.CampaignTime;
import dev.faultline.harness.campaign.Resumption;
import dev.faultline.harness.run.OutputDirectoryException;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.report.RunMetadata;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignCell;
import dev.faultline.results.campaign.CampaignComparison;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.campaign.CampaignReports;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Plans or resumes a campaign, and executes it. */
public final class CampaignSession {

  /**
   * Minimum interval between report updates. Several simulated runs can finish per second, and the
   * reports of a large campaign are slow to write.
   */
  private static final long REPORT_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  /**
   * The options of {@code campaign}. Those that are empty or null have their defaults.
   *
   * @param overrides the scenario options for every run, without the seed
   */
  public record Options(
      CampaignFile file,
      Map<ScenarioKey<?>, String> overrides,
      Optional<Seed> seed,
      AcceptedFindings accepted,
      Shard shard,
      Optional<Duration> timeLimit,
      Optional<Integer> threads,
      boolean resume,
      @Nullable String label,
      Path out,
      @Nullable Path against) {}

  /** Receives the messages and the progress of a campaign. */
  public interface Display extends CampaignRunner.Listener {
    void note(String remark);

    /**
     * Called before the first run. Any thread may call {@code interrupt} to end the campaign early.
     */
    void campaignStarted(Campaign campaign, Path directory, Runnable interrupt);
  }

  private final Options options;
  private final Display display;

  public CampaignSession(Options options, Display display) {
    this.options = options;
    this.display = display;
  }

  /** Blocks until the campaign has ended. It has no end time if it was interrupted. */
  public CampaignComparison execute() throws IOException, EnvironmentException {
    Seed seed = options.seed().orElseGet(Seed::fresh);
    AcceptedFindings accepted = options.accepted();
    CampaignPlan.PlannedRuns plan = CampaignPlan.of(options.file(), options.overrides(), seed);
    plan.warnings().forEach(display::note);
    plan.skipped().forEach(group -> display.note("skipped " + group));
    Campaign planned = schedule(plan, seed).withAccepted(accepted.reasonsByFindingId());
    Optional<StoredCampaign> unfinished =
        options.resume()
            ? Resumption.find(planned, options.seed().isPresent(), options.out(), display::note)
            : Optional.empty();
    CampaignDirectory directory =
        unfinished.isPresent() ? unfinished.get().directory() : createDirectory(planned);
    Campaign campaign =
        unfinished
            .map(stored ->
                stored
                    .campaign()
                    .withBudget(planned.budgetNanos())
                    .withAccepted(planned.accepted()))
            .orElse(planned);
    CampaignNight night =
        new CampaignNight(
            new StoredCampaign(directory, campaign),
            options.out(),
            options.against(),
            display::note);
    try (var _ =
            directory
                .tryLock()
                .orElseThrow(() ->
                    new EnvironmentException(
                        "the campaign in " + directory.path() + " is still running",
                        "Wait for it to finish, or omit --resume to start another one."));
        Workers workers =
            new Workers(options.threads(), PatchedJvm.Compilers.FIRST, display::note)) {
      CampaignRunner runner =
          new CampaignRunner(
              campaign,
              plan.cellsWithFixedSeeds(),
              directory,
              new ReportingListener(night),
              parallelism(),
              workers,
              cell -> night.hunt(cell, accepted.file(), options.threads()));
      display.campaignStarted(
          campaign,
          directory.path(),
          () -> {
            night.interrupt();
            runner.interrupt();
          });
      return night.end(night.execute(campaign, runner, workers));
    }
  }

  /**
   * Rewrites the reports periodically, so that they exist while the campaign runs and after it has
   * been killed.
   */
  private final class ReportingListener implements CampaignRunner.Listener {
    private final CampaignNight night;
    private long lastReportNanos = System.nanoTime() - REPORT_INTERVAL_NANOS;

    ReportingListener(CampaignNight night) {
      this.night = night;
    }

    @Override
    public RunListener runStarted(int number, int total, CampaignCell cell, boolean mayOverlap) {
      return display.runStarted(number, total, cell, mayOverlap);
    }

    @Override
    public void runEnded(CampaignCell cell, Campaign soFar)
        throws IOException, EnvironmentException {
      display.runEnded(cell, soFar);
      night.runEnded(cell, soFar);
      long now = System.nanoTime();
      if (now - lastReportNanos >= REPORT_INTERVAL_NANOS) {
        lastReportNanos = now;
        CampaignReports.write(night.compare(soFar));
      }
    }
  }

  /** Fits the planned runs into the time limit, and warns if it cannot suffice. */
  private Campaign schedule(CampaignPlan.PlannedRuns plan, Seed seed) throws IOException {
    List<CampaignCell> cells = plan.cells();
    Optional<Duration> budget = options.file().time();
    if (options.timeLimit().isPresent()) {
      budget = options.timeLimit();
      cells =
          CampaignTime.shortenToFit(
              cells,
              budget.get().multipliedBy((long) options.shard().shardCount() * parallelism()));
    }
    Duration needed =
        CampaignTime.estimateFirstRound(cells)
            .dividedBy((long) options.shard().shardCount() * parallelism());
    if (budget.filter(limit -> limit.compareTo(needed) < 0).isPresent()) {
      display.note(
          "one run of each configuration takes about %s, more than the time limit; the campaign cannot pass unless all of them run"
              .formatted(Times.duration(needed.toNanos())));
    }
    return new Campaign(
        Campaign.VERSION,
        options.file().name(),
        seed.toString(),
        RunMetadata.VERSION,
        options.label(),
        Instant.now(),
        null,
        budget.map(Duration::toNanos).orElse(null),
        options.shard(),
        cells,
        Map.of(),
        plan.skipped(),
        plan.inputs(),
        List.of());
  }

  private CampaignDirectory createDirectory(Campaign campaign) throws EnvironmentException {
    try {
      return CampaignDirectory.create(options.out(), campaign);
    } catch (IOException e) {
      throw new OutputDirectoryException("campaign", options.out(), e);
    }
  }

  /** Returns the parallelism for which runs are planned. It must not depend on the machine. */
  private int parallelism() {
    return options.threads().orElse(1);
  }
}
