package dev.faultline.results.web;

import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunSummary;
import dev.faultline.results.StoredResultsException;
import dev.faultline.results.campaign.Campaign;
import dev.faultline.results.campaign.CampaignComparison;
import dev.faultline.results.campaign.CampaignDirectory;
import dev.faultline.results.campaign.CampaignDirectory.Kept;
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

  private static final int MAX_LISTED = 10;

  private static final String COMPARISON = "compare.json";

  private final Path root;

  /** Guarded by this. */
  private final Map<Path, Read> read = new HashMap<>();

  /** Guarded by this. */
  private final Map<Path, ReadOverview> readOverviews = new HashMap<>();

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
  record Overview(String path, String verdict, String sentence) {}

  /**
   * The result of scanning the directory.
   *
   * @param unreadable the number of runs without a readable summary, because they are still
   *     running, were killed, or were written by another release
   */
  record Content(
      List<Entry> runs, List<Overview> campaigns, List<Overview> comparisons, int unreadable) {}

  private record ReadOverview(FileTime changed, Overview overview) {}

  private record Read(FileTime changed, Optional<RunSummary> summary) {}

  RunIndex(Path root) {
    this.root = root;
  }

  synchronized Content content() throws IOException {
    List<Entry> runs = new ArrayList<>();
    List<Path> campaigns = new ArrayList<>();
    List<Path> comparisons = new ArrayList<>();
    int[] unreadable = {0};
    Map<Path, Read> still = new HashMap<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes ignored) {
            if (Files.isRegularFile(new CampaignDirectory(directory).json())) {
              campaigns.add(directory);
            }
            if (Files.isRegularFile(directory.resolve(COMPARISON))) {
              comparisons.add(directory);
            }
            RunDirectory run = new RunDirectory(directory);
            if (!Files.isRegularFile(run.historyNdjson()) && !Files.isRegularFile(run.runJson())) {
              return FileVisitResult.CONTINUE;
            }
            Read summary = summary(run.runJson());
            still.put(run.runJson(), summary);
            summary
                .summary()
                .ifPresentOrElse(
                    found -> runs.add(new Entry(name(directory), found)), () -> unreadable[0]++);
            return FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException ignored) {
            return FileVisitResult.CONTINUE; // It was deleted concurrently, or is not readable.
          }
        });
    read.clear();
    read.putAll(still);
    runs.sort(Comparator.<Entry, Instant>comparing(run -> run.summary().started()).reversed());
    campaigns.sort(Comparator.comparing(Path::getFileName).reversed());
    Map<Path, List<Kept>> together = new HashMap<>();
    List<Overview> overviews = new ArrayList<>();
    for (Path directory : campaigns.subList(0, Math.min(MAX_LISTED, campaigns.size()))) {
      overviews.add(campaign(directory, together));
    }
    comparisons.sort(Comparator.comparing(Path::getFileName).reversed());
    return new Content(
        runs,
        overviews,
        comparisons.stream().limit(MAX_LISTED).map(this::comparison).toList(),
        unreadable[0]);
  }

  private Overview comparison(Path directory) {
    try {
      ComparisonReport report =
          new ComparisonReport(SystemComparison.read(directory.resolve(COMPARISON)));
      return new Overview(name(directory), report.verdict(), report.headline());
    } catch (IOException | StoredResultsException e) {
      return new Overview(name(directory), "UNKNOWN", "it cannot be read: " + e.getMessage());
    }
  }

  /**
   * Returns the overview of a campaign.
   *
   * @param together a per-request cache of the campaigns read so far, by parent directory
   */
  private Overview campaign(Path directory, Map<Path, List<Kept>> together) {
    Path json = new CampaignDirectory(directory).json();
    try {
      FileTime changed = Files.getLastModifiedTime(json);
      ReadOverview known = readOverviews.get(json);
      if (known != null && known.changed().equals(changed)) {
        return known.overview();
      }
      Campaign campaign = Campaign.read(json);
      Overview overview =
          new Overview(
              name(directory),
              CampaignText.verdict(campaign),
              sentence(new Kept(new CampaignDirectory(directory), campaign), together));
      readOverviews.put(json, new ReadOverview(changed, overview));
      return overview;
    } catch (IOException | StoredResultsException e) {
      return new Overview(name(directory), "UNKNOWN", "it cannot be read: " + e.getMessage());
    }
  }

  private static String sentence(Kept kept, Map<Path, List<Kept>> together) throws IOException {
    Path base = kept.directory().path().resolve("..").normalize();
    try {
      List<Kept> all = together.get(base);
      if (all == null) {
        all = CampaignDirectory.all(base);
        together.put(base, all);
      }
      return CampaignText.line(
          new CampaignComparison(kept, CampaignDirectory.before(kept.campaign(), all)));
    } catch (StoredResultsException unused) { // Another release wrote one of the other campaigns.
      return CampaignText.runs(kept.campaign());
    }
  }

  private String name(Path directory) {
    return root.relativize(directory).toString().replace('\\', '/');
  }

  private Read summary(Path file) {
    try {
      FileTime changed = Files.getLastModifiedTime(file);
      Read known = read.get(file);
      return known != null && known.changed().equals(changed)
          ? known
          : new Read(changed, Optional.of(RunSummary.read(file)));
    } catch (IOException | StoredResultsException unused) {
      return new Read(FileTime.fromMillis(0), Optional.empty());
    }
  }
}
