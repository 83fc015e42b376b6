package dev.faultline.harness.cli;

import dev.faultline.checkers.Times;
import dev.faultline.harness.cli.FaultlineCommand.GracefulExit;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.series.CampaignSession;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignCell;
import dev.faultline.results.campaign.RunOutcome;
import dev.faultline.results.text.NumberText;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Displays the progress of a campaign: two lines per run and, on a terminal, the live view of the
 * current run.
 */
final class CampaignProgress implements CampaignSession.Display, AutoCloseable {

  private final RunOutput screen;

  /** Whether runs overlap. If so, each line names its run and there is no live view. */
  private boolean isParallel;

  private @Nullable GracefulExit exit;

  CampaignProgress(RunOutput screen) {
    this.screen = screen;
  }

  @Override
  public void note(String remark) {
    screen.note(remark);
  }

  @Override
  public void campaignStarted(Campaign campaign, Path directory, Runnable interrupt) {
    exit = new GracefulExit(interrupt);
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
                directory));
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
  public void runEnded(CampaignCell cell, Campaign soFar) {
    cell.replacedAttempts()
        .forEach(attempt ->
            screen.progress("    UNKNOWN, replaced with another seed  " + attempt.headline()));
    RunOutcome outcome = Objects.requireNonNull(cell.outcome());
    screen.progress(
        "    "
            + (isParallel ? cell.name() + "  " : "")
            + outcome.verdict()
            + (soFar.accepts(cell) ? ", like an accepted finding" : "")
            + "  "
            + outcome.headline());
  }

  /** Lets the JVM exit. Call it once the result is printed. */
  @Override
  public void close() {
    if (exit != null) {
      exit.close();
    }
  }
}
