package dev.faultline.harness.campaign;

import dev.faultline.harness.FileTree;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.campaign.CampaignComparison;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Deletes the old run directories that nightly campaigns accumulate. Later campaigns need only
 * {@code campaign.json} for comparison, which is kept. Runs that demonstrate a finding are kept
 * too.
 *
 * @param comparison the newest campaign; its runs, and the runs that its findings refer to, are
 *     kept
 * @param earlier the previous campaigns, oldest first
 */
public record OldRunCleaner(CampaignComparison comparison, List<StoredCampaign> earlier) {

  /**
   * The result of a cleanup.
   *
   * @param runs the number of runs deleted
   * @param remainingBytes the disk space that all campaigns still use
   */
  public record Result(int runs, long remainingBytes) {}

  /**
   * Deletes the runs that exceed either limit, oldest first.
   *
   * @param retainedCampaigns the number of campaigns that keep all their runs, including the newest
   * @param maxBytes the maximum disk space for all campaigns, including their reports
   * @throws IOException if a run cannot be deleted
   */
  public Result delete(int retainedCampaigns, long maxBytes) throws IOException {
    List<Path> needed = comparison.exampleRuns().stream().map(OldRunCleaner::absolute).toList();
    long bytes = FileTree.sizeBytes(comparison.current().directory().path());
    for (StoredCampaign old : earlier) {
      bytes += FileTree.sizeBytes(old.directory().path());
    }
    int deleted = 0;
    for (int i = 0; i < earlier.size(); i++) {
      boolean tooOld = i <= earlier.size() - retainedCampaigns;
      Optional<Closeable> lock = earlier.get(i).directory().tryLock();
      if (lock.isPresent()) { // Otherwise the campaign is still running.
        try (var _ = lock.get()) {
          for (Path run : runs(earlier.get(i))) {
            if ((tooOld || bytes > maxBytes)
                && needed.stream().noneMatch(each -> each.startsWith(run))) {
              bytes -= FileTree.sizeBytes(run);
              FileTree.delete(run);
              deleted++;
            }
          }
        }
      }
    }
    return new Result(deleted, bytes);
  }

  /**
   * Returns the existing run directories of a campaign, oldest first. This includes interrupted or
   * killed runs that the campaign did not record.
   */
  private static List<Path> runs(StoredCampaign old) throws IOException {
    Path runsDirectory = absolute(old.directory().runs());
    if (!Files.isDirectory(runsDirectory)) {
      return List.of();
    }
    Map<Path, FileTime> startTimes = new LinkedHashMap<>();
    try (Stream<Path> entries = Files.list(runsDirectory)) {
      for (Path run : entries.toList()) {
        // Written when a run or a hunt begins.
        Path scenarioFile =
            Files.exists(run.resolve("hunt.json"))
                ? run.resolve("hunt.json")
                : new RunDirectory(run).scenarioYaml();
        if (Files.isDirectory(run, LinkOption.NOFOLLOW_LINKS) && Files.exists(scenarioFile)) {
          startTimes.put(run, Files.getLastModifiedTime(scenarioFile));
        }
      }
    }
    return startTimes.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }
}
