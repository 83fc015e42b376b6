package dev.faultline.results.campaign;

import dev.faultline.results.RunDirectory;
import dev.faultline.results.StoredResultsException;
import dev.faultline.results.campaign.CampaignDirectory.StoredCampaign;
import dev.faultline.results.migration.FormerNames;
import dev.faultline.results.series.Observations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the shards of a campaign that ran on several machines. It needs only their files, and does
 * not modify them.
 *
 * @param parts the shards, ordered by number
 */
public record CampaignMerge(List<StoredCampaign> parts) {

  /**
   * Sorts the shards by number.
   *
   * @throws StoredResultsException if they are not shards of one campaign; the message says which
   *     is not, and why
   */
  public CampaignMerge {
    Map<Path, StoredCampaign> partsByPath = new LinkedHashMap<>();
    parts.forEach(part -> partsByPath.put(part.directory().path(), part));
    String build = buildChecksum(parts.getFirst().campaign());
    boolean isSameBuild =
        build != null
            && parts.stream().allMatch(part -> build.equals(buildChecksum(part.campaign())));
    Set<String> skipped = skipped(parts).keySet();
    parts =
        Shard.validateAndSort(
            partsByPath,
            part -> part.campaign().shard(),
            part -> compatibilityKey(part.campaign(), isSameBuild, skipped));
  }

  /**
   * Writes the merged campaign to a new directory in {@code base}, and copies the run directories
   * into it.
   */
  public StoredCampaign writeTo(Path base) throws IOException {
    Campaign first = parts.getFirst().campaign();
    Campaign campaign =
        new Campaign(
            Campaign.VERSION,
            first.name(),
            commonValue(Campaign::seed),
            first.faultlineVersion(),
            commonValue(Campaign::label),
            parts.stream().map(part -> part.campaign().started()).min(Instant::compareTo).get(),
            ended(),
            first.budgetNanos(),
            Shard.UNSHARDED,
            mergedCells(),
            accepted(),
            List.copyOf(skipped(parts).values()),
            hasMixedBuilds() ? Campaign.Inputs.MIXED : first.inputs(),
            List.of());
    CampaignDirectory directory = CampaignDirectory.create(base, campaign);
    Observations all = new Observations();
    for (StoredCampaign part : parts) {
      for (RunOutcome outcome :
          part.campaign().cells().stream().flatMap(cell -> cell.attempts().stream()).toList()) {
        copyRunDirectory(part.directory().path(), outcome.directory(), directory.path());
      }
      all.addShard(
          CampaignSeries.observations(part), part.directory().path(), directory.path(), run -> run);
    }
    all.write(directory.path());
    campaign.write(directory.json());
    return new StoredCampaign(directory, campaign);
  }

  /**
   * Reports whether the shards tested different builds. A label that all shards share names their
   * source, and overrides the checksums: CI jobs compile on each machine, often not reproducibly.
   */
  private boolean hasMixedBuilds() {
    return differIn(Campaign::label)
        || (commonValue(Campaign::label) == null && differIn(CampaignMerge::buildChecksum));
  }

  private boolean differIn(Function<Campaign, @Nullable String> property) {
    return parts.stream()
            .flatMap(part -> Stream.ofNullable(property.apply(part.campaign())))
            .distinct()
            .count()
        > 1;
  }

  /** Returns the missing shards, such as {@code 4/8}. */
  public List<Shard> missingShards() {
    return Shard.missing(parts.stream().map(part -> part.campaign().shard()).toList());
  }

  /**
   * Returns what must be equal in all shards. Seeds are excluded, because each shard chooses its
   * own unless one is given. So are the configurations that some shard has {@code skipped}.
   */
  private static Object compatibilityKey(Campaign part, boolean isSameBuild, Set<String> skipped) {
    List<Object> key = new ArrayList<>(List.of(part.name()));
    for (CampaignCell cell : part.cells()) {
      Map<String, String> options = new LinkedHashMap<>(cell.options());
      if (isSameBuild) {
        options.replaceAll(Shard::withoutBuildDirectories);
      }
      if (!skipped.contains(cell.configuration())) {
        key.add(List.of(cell.name(), options));
      }
    }
    return key;
  }

  private static @Nullable String buildChecksum(Campaign part) {
    return part.inputs() == null ? null : part.inputs().buildChecksum();
  }

  /**
   * Returns each cell from the shard that ran it, if any. Shards have different seeds unless the
   * campaign's seed was given.
   */
  private List<CampaignCell> mergedCells() {
    Map<String, CampaignCell> cells = new LinkedHashMap<>();
    parts.stream()
        .flatMap(part -> part.campaign().cells().stream())
        .forEach(cell -> cells.merge(cell.name(), cell, CampaignMerge::moreTelling));
    return List.copyOf(cells.values());
  }

  /** Shards that planned different runs may both have run a cell, and then a violation counts. */
  private static CampaignCell moreTelling(CampaignCell first, CampaignCell second) {
    return second.outcome() != null && (first.outcome() == null || second.outcome().failed())
        ? second
        : first;
  }

  /** Returns the configurations that any shard has skipped, by name. */
  private static Map<String, SkippedConfiguration> skipped(List<StoredCampaign> parts) {
    Map<String, SkippedConfiguration> all = new LinkedHashMap<>();
    parts.stream()
        .flatMap(part -> part.campaign().skipped().stream())
        .forEach(each -> all.merge(each.name(), each, (a, b) -> a.ranBefore() ? a : b));
    return all;
  }

  /** Returns the value that all shards agree on, or null if they differ. */
  private @Nullable String commonValue(Function<Campaign, @Nullable String> property) {
    String expected = property.apply(parts.getFirst().campaign());
    return parts.stream()
            .allMatch(part -> Objects.equals(expected, property.apply(part.campaign())))
        ? expected
        : null;
  }

  /** Returns the findings that all shards accept, in case their lists differ. */
  private Map<String, String> accepted() {
    return parts.stream()
        .map(part -> part.campaign().accepted())
        .reduce(FormerNames::acceptedByBoth)
        .orElseThrow();
  }

  /** Returns when the last shard finished, or null if any is missing or unfinished. */
  private @Nullable Instant ended() {
    List<Instant> ends =
        parts.stream().map(part -> part.campaign().ended()).filter(Objects::nonNull).toList();
    return ends.size() == parts.size() && missingShards().isEmpty() ? Collections.max(ends) : null;
  }

  /** Copies a run's directory. Does nothing if it has been deleted, for example to save space. */
  private static void copyRunDirectory(
      Path shardDirectory, @Nullable String relativeRunPath, Path mergedDirectory)
      throws IOException {
    if (relativeRunPath == null
        || !Files.isDirectory(shardDirectory.resolve(relativeRunPath), LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    Path source = shardDirectory.resolve(relativeRunPath);
    Path target = mergedDirectory.resolve(relativeRunPath).normalize();
    if (!target.startsWith(mergedDirectory.normalize())) {
      throw new StoredResultsException(
          "%s names a run outside of its own directory: %s. It was not written by Faultline."
              .formatted(shardDirectory, relativeRunPath));
    }
    new RunDirectory(source).copyTo(target);
  }
}
