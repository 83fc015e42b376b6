package dev.faultline.harness.cli;

import dev.faultline.checkers.Times;
import dev.faultline.harness.campaign.CampaignRunner;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignCell;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignReports;
import dev.faultline.results.campaign.RunOutcome;
import dev.faultline.results.text.NumberText;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;

/**
 * Displays the progress of a campaign: two lines per run and, on a terminal, the live view of the
 * current run. It also rewrites the reports periodically, so that they are available while the
 * campaign runs and after it has been killed.
 */
final class CampaignProgress implements CampaignRunner.Listener {

  /**
   * Minimum interval between report updates. Several simulated runs can finish per second, and the
   * reports of a large campaign are slow to write.
   */
  private static final long REPORT_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  private final RunOutput screen;
  private final CampaignDirectory directory;
  private final CampaignNight night;

  /** Whether runs overlap. If so, each line names its run and there is no live view. */
  private boolean isParallel;

  private long lastReportNanos = System.nanoTime() - REPORT_INTERVAL_NANOS;

  CampaignProgress(RunOutput screen, CampaignDirectory directory, CampaignNight night) {
    this.screen = screen;
    this.directory = directory;
    this.night = night;
  }

  void campaignStarted(Campaign campaign) {
    int runs = campaign.shardCells().size();
    screen.progress(
        "%s: %s%s%s%s; seed %s; results in %s"
            .formatted(
                campaign.name(),
                NumberText.count(runs, "run"),
                campaign.shard().unsharded() ? "" : ", shard " + campaign.shard(),
                campaign.outcomes().isEmpty()
                    ? ""
                    : ", " + campaign.outcomes().size() + " already done",
                campaign.budgetNanos() == null
                    ? ""
                    : ", time limit " + Times.duration(campaign.budgetNanos()),
                campaign.seed(),
                directory.path()));
  }

  /**
   * Shows a run's progress only in live mode, so that a log has a line per run instead of one every
   * two seconds.
   */
  @Override
  public RunListener runStarted(int number, int total, CampaignCell cell, boolean mayOverlap) {
    isParallel = mayOverlap;
    screen.progress(
        "run " + number + " of " + total + "  " + cell.name() + "  seed " + cell.seed());
    return screen.mode() == ProgressMode.live && !isParallel
        ? screen.listener()
        : RunListener.SILENT;
  }

  @Override
  public void runEnded(CampaignCell cell, Campaign soFar) throws IOException {
    cell.replacedAttempts()
        .forEach(attempt ->
            screen.progress("    UNKNOWN, replaced with another seed  " + attempt.headline()));
    RunOutcome outcome = Objects.requireNonNull(cell.outcome());
    screen.progress(
        "    "
            + (isParallel ? cell.name() + "  " : "")
            + outcome.verdict()
            + (soFar.accepts(cell) ? ", accepted" : "")
            + "  "
            + outcome.headline());
    long now = System.nanoTime();
    if (now - lastReportNanos >= REPORT_INTERVAL_NANOS) {
      lastReportNanos = now;
      CampaignReports.write(night.compare(soFar));
    }
  }
}
