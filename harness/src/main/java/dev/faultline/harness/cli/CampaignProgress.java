package dev.faultline.harness.cli;

import dev.faultline.harness.campaign.CampaignRunner;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.run.RunListener;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignComparison;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.Kept;
import dev.faultline.results.campaign.CampaignReports;
import dev.faultline.results.campaign.Cell;
import dev.faultline.results.campaign.RunOutcome;
import dev.faultline.results.text.NumberText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The progress of a campaign: two lines a run, and on a terminal the run itself. The reports are
 * written all the while, so that they are there at night, and when the campaign was killed.
 */
final class CampaignProgress implements CampaignRunner.Listener {

  /** Simulated runs come several a second, and the pages of a large campaign take their time. */
  private static final long EVERY_NANOS = Duration.ofSeconds(10).toNanos();

  private final RunOutput screen;
  private final CampaignDirectory directory;
  private final List<Kept> earlier;
  private final boolean several;
  private long writtenNanos = System.nanoTime() - EVERY_NANOS;

  /**
   * Creates the progress.
   *
   * @param several whether there are several runs at once, so that each line has to say of which it
   *     is, and no run can be drawn
   */
  CampaignProgress(
      RunOutput screen, CampaignDirectory directory, List<Kept> earlier, boolean several) {
    this.several = several;
    this.screen = screen;
    this.directory = directory;
    this.earlier = earlier;
  }

  void begins(Campaign campaign) {
    int runs = campaign.ownCells().size();
    screen.progress(
        "%s: %s%s%s%s; seed %s; results in %s"
            .formatted(
                campaign.name(),
                NumberText.count(runs, "run"),
                campaign.shard().whole() ? "" : ", shard " + campaign.shard(),
                campaign.outcomes().isEmpty()
                    ? ""
                    : ", " + campaign.outcomes().size() + " already done",
                campaign.budgetNanos() == null
                    ? ""
                    : ", time limit " + NumberText.duration(campaign.budgetNanos()),
                campaign.seed(),
                directory.path()));
  }

  /** A log that is read the next morning has a line for each run, not one every two seconds. */
  @Override
  public RunListener runBegins(int number, int of, Cell cell) {
    screen.progress("run " + number + " of " + of + "  " + cell.name() + "  seed " + cell.seed());
    return screen.mode() == ProgressMode.live && !several ? screen.listener() : RunListener.SILENT;
  }

  @Override
  public void runEnded(Cell cell, Campaign soFar) throws IOException {
    RunOutcome outcome = Objects.requireNonNull(cell.outcome());
    screen.progress(
        "    "
            + (several ? cell.name() + "  " : "")
            + outcome.verdict()
            + (soFar.accepts(cell) ? ", accepted" : "")
            + "  "
            + outcome.sentence());
    long now = System.nanoTime();
    if (now - writtenNanos >= EVERY_NANOS) {
      writtenNanos = now;
      CampaignReports.write(new CampaignComparison(new Kept(directory, soFar), earlier));
    }
  }
}
