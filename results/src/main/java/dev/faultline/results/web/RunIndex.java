package dev.faultline.results.web;

import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunSummary;
import dev.faultline.results.StoredResultsException;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignText;
import dev.faultline.results.compare.ComparisonReport;
import dev.faultline.results.compare.SystemComparison;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the runs, campaigns and comparisons below a directory, newest first. Summaries are cached
 * until their files change, so a directory with thousands of runs is slow only on the first
 * request. Thread-safe.
 */
final class RunIndex {

  private static final int MAX_OVERVIEWS_PER_KIND = 10;

  private static final String COMPARISON_FILE_NAME = "compare.json";

  private final Path root;

  /** Guarded by this. */
  private final Map<Path, CachedSummary> summaryCache = new HashMap<>();

  /** Guarded by this. */
  private final Map<Path, CachedOverview> overviewCache = new HashMap<>();

  /**
   * A run.
   *
   * @param path its directory, relative to the root, with forward slashes
   */
  record Entry(String path, RunSummary summary) {}

  /**
   * A campaign or a comparison.
   *
   * @param path its directory, relative to the root, with forward slashes
   */
  record Overview(String path, String verdict, String headline) {}

  /**
   * The result of scanning the directory.
   *
   * @param unreadable the number of runs without a readable summary, because they are still
   *     running, were killed, or were written by another release
   */
  record Content(
      List<Entry> runs, List<Overview> campaigns, List<Overview> comparisons, int unreadable) {}

  private record CachedOverview(FileTime lastModified, Overview overview) {}

  private record CachedSummary(FileTime lastModified, Optional<RunSummary> summary) {}

  RunIndex(Path root) {
    this.root = root;
  }

  synchronized Content scan() throws IOException {
    List<Entry> runs = new ArrayList<>();
    List<Path> campaigns = new ArrayList<>();
    List<Path> comparisons = new ArrayList<>();
    int[] unreadable = {0};
    Map<Path, CachedSummary> currentSummaries = new HashMap<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes ignored) {
            if (Files.isRegularFile(new CampaignDirectory(directory).json())) {
              campaigns.add(directory);
            }
            if (Files.isRegularFile(directory.resolve(COMPARISON_FILE_NAME))) {
              comparisons.add(directory);
            }
            RunDirectory run = new RunDirectory(directory);
            if (!Files.isRegularFile(run.historyNdjson()) && !Files.isRegularFile(run.runJson())) {
              return FileVisitResult.CONTINUE;
            }
            CachedSummary summary = summary(run.runJson());
            currentSummaries.put(run.runJson(), summary);
            summary
                .summary()
                .ifPresentOrElse(
                    found -> runs.add(new Entry(relativePath(directory), found)),
                    () -> unreadable[0]++);
            return FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException ignored) {
            return FileVisitResult.CONTINUE; // It was deleted concurrently, or is not readable.
          }
        });
    summaryCache.clear();
    summaryCache.putAll(currentSummaries);
    runs.sort(Comparator.<Entry, Instant>comparing(run -> run.summary().started()).reversed());
    campaigns.sort(Comparator.comparing(Path::getFileName).reversed());

    List<Overview> overviews = new ArrayList<>();
    for (Path directory :
        campaigns.subList(0, Math.min(MAX_OVERVIEWS_PER_KIND, campaigns.size()))) {
      overviews.add(campaignOverview(directory));
    }
    comparisons.sort(Comparator.comparing(Path::getFileName).reversed());
    return new Content(
        runs,
        overviews,
        comparisons.stream().limit(MAX_OVERVIEWS_PER_KIND).map(this::comparisonOverview).toList(),
        unreadable[0]);
  }

  private Overview comparisonOverview(Path directory) {
    try {
      ComparisonReport report =
          new ComparisonReport(SystemComparison.read(directory.resolve(COMPARISON_FILE_NAME)));
      return new Overview(relativePath(directory), report.verdict(), report.headline());
    } catch (IOException | StoredResultsException e) {
      return new Overview(
          relativePath(directory), "UNKNOWN", "it cannot be read: " + e.getMessage());
    }
  }

  private Overview campaignOverview(Path directory) {
    Path json = new CampaignDirectory(directory).json();
    try {
      FileTime lastModified = Files.getLastModifiedTime(json);
      CachedOverview cached = overviewCache.get(json);
      if (cached != null && cached.lastModified().equals(lastModified)) {
        return cached.overview();
      }
      Campaign campaign = Campaign.read(json);
      Overview overview =
          new Overview(
              relativePath(directory),
              CampaignText.verdict(campaign),
              CampaignText.summaryLine(campaign));
      overviewCache.put(json, new CachedOverview(lastModified, overview));
      return overview;
    } catch (IOException | StoredResultsException e) {
      return new Overview(
          relativePath(directory), "UNKNOWN", "it cannot be read: " + e.getMessage());
    }
  }

  private String relativePath(Path directory) {
    return root.relativize(directory).toString().replace('\\', '/');
  }

  /** Reads a run's summary, unless the cached one is current. It is empty if unreadable. */
  private CachedSummary summary(Path file) {
    try {
      FileTime lastModified = Files.getLastModifiedTime(file);
      CachedSummary cached = summaryCache.get(file);
      return cached != null && cached.lastModified().equals(lastModified)
          ? cached
          : new CachedSummary(lastModified, Optional.of(RunSummary.read(file)));
    } catch (IOException | StoredResultsException _) {
      return new CachedSummary(FileTime.fromMillis(0), Optional.empty());
    }
  }
}
