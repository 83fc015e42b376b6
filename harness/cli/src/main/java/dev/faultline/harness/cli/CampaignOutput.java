package dev.faultline.harness.cli;

import dev.faultline.harness.campaign.OldRunCleaner;
import dev.faultline.harness.scenario.BuildStore;
import dev.faultline.results.campaign.CampaignComparison;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignReports;
import dev.faultline.results.text.NumberText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Options for where a campaign is stored, which earlier campaigns it is compared with, how long old
 * runs are retained, and the output format.
 */
final class CampaignOutput {

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory for campaign results. Default: results/campaigns")
  Path out = CampaignCommand.DEFAULT_DIRECTORY;

  @Option(
      names = "--against",
      paramLabel = "DIR",
      description = "Directory of the earlier campaigns to compare with. Default: same as --out")
  @Nullable Path against;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "Keep the run directories of only the last N executions of this campaign in --out, and"
              + " delete older ones. The last runs of each finding are kept.")
  @Nullable Integer keep;

  @Option(
      names = "--keep-size",
      paramLabel = "SIZE",
      description =
          "Delete old run directories until all executions of this campaign in --out use at most"
              + " SIZE, such as 5GB. The runs of the latest execution are kept.")
  @Nullable String keepSize;

  @Option(names = "--json", description = "Print campaign.json instead of the summary.")
  boolean json;

  /**
   * Validates {@code --keep} and {@code --keep-size}, so that a mistake is reported before any run
   * starts.
   */
  void check(FaultlineCommand command) {
    if (keep != null && keep < 1) {
      throw command.usageError("--keep must be at least 1, not " + keep);
    }
    var _ = parseKeepSizeBytes();
  }

  private long parseKeepSizeBytes() {
    return keepSize == null
        ? Long.MAX_VALUE
        : HistoryReadingOptions.parseBytes("--keep-size", keepSize);
  }

  /** Deletes the runs beyond the limits, and the builds to which no run refers any more. */
  void deleteOldRuns(RunOutput screen, CampaignComparison comparison) throws IOException {
    if (keep != null || keepSize != null) {
      deleteRunsBeyondLimits(screen, comparison);
    }
    BuildStore.in(out).removeUnused(screen::note);
  }

  private void deleteRunsBeyondLimits(RunOutput screen, CampaignComparison comparison)
      throws IOException {
    long maxBytes = parseKeepSizeBytes();
    OldRunCleaner cleaner =
        new OldRunCleaner(
            comparison,
            CampaignDirectory.earlierCampaigns(
                comparison.current().campaign(), out, Integer.MAX_VALUE, _ -> {}));
    OldRunCleaner.Result deleted =
        cleaner.delete(keep == null ? Integer.MAX_VALUE : keep, maxBytes);
    if (deleted.runs() > 0) {
      screen.printLine(
          "deleted " + NumberText.count(deleted.runs(), "run") + " of earlier campaigns");
    }
    if (deleted.remainingBytes() > maxBytes) {
      screen.note(
          ("the campaigns still use %s, more than --keep-size %s, because the latest campaign's"
                  + " runs, runs that show a finding, and all campaign reports are kept")
              .formatted(NumberText.bytes(deleted.remainingBytes()), keepSize));
    }
  }

  /** Returns the final output, which names {@code acceptedFile} as the place to accept findings. */
  String render(RunOutput output, CampaignComparison comparison, Path acceptedFile)
      throws IOException {
    return json
        ? Files.readString(comparison.current().directory().json())
        : CampaignReports.of(comparison).screen(output.style(), acceptedFile);
  }
}
