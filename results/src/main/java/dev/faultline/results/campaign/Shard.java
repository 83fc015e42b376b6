package dev.faultline.results.campaign;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.faultline.results.StoredResultsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The part of a campaign or hunt that one machine runs. The assignment of runs depends only on the
 * whole job, so the machines need not communicate. Immutable.
 *
 * @param number the shard's number, from 1
 * @param shardCount the total number of shards
 */
public record Shard(int number, @JsonProperty(value = "of", required = true) int shardCount) {

  public static final Shard UNSHARDED = new Shard(1, 1);

  private static final int MAX_SHARDS = 10_000;
  private static final Pattern SHARD_PATTERN = Pattern.compile("(\\d{1,5})/(\\d{1,5})");

  private static final List<String> BUILD_OPTIONS =
      List.of("system", "program", "image", "upgrade-to", "plugin", "commands", "plan");

  public Shard {
    if (shardCount < 1 || shardCount > MAX_SHARDS || number < 1 || number > shardCount) {
      throw new IllegalArgumentException("there is no shard " + number + " of " + shardCount);
    }
  }

  /**
   * Parses a shard such as {@code 3/8}, the third of eight.
   *
   * @throws IllegalArgumentException if {@code text} is not a valid shard; the message says what to
   *     write
   */
  public static Shard parse(String text) {
    return parse(text, 1, "3/8 for the third of eight", "");
  }

  /**
   * Parses a shard that is numbered from 0, as in Kubernetes: {@code 2/8} is the third of eight.
   */
  public static Shard parseIndex(String text) {
    return parse(text, 0, "2/8 for the third of eight, counted from 0", "counted from 0, ");
  }

  private static Shard parse(
      String text, int firstShardNumber, String exampleForError, String numberingHintForError) {
    Matcher parts = SHARD_PATTERN.matcher(text.strip());
    int count = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
    if (count == 0) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a valid shard; write " + exampleForError);
    }
    int number = Integer.parseInt(parts.group(1)) - firstShardNumber + 1;
    if (number == 0) {
      throw new IllegalArgumentException(
          "'" + text + "' counts from 0; write 1/" + count + ", or --shard-index " + text);
    }
    if (number > count || count > MAX_SHARDS) {
      throw new IllegalArgumentException(
          "there is no shard %s; %sthe last one is %s/%s"
              .formatted(text, numberingHintForError, count - 1 + firstShardNumber, count));
    }
    return new Shard(number, count);
  }

  /**
   * Returns the value of an option without the directories of the build's files. Shards whose
   * builds have the same checksum may keep it in different places.
   */
  public static String withoutBuildDirectories(String option, String value) {
    return BUILD_OPTIONS.contains(option) ? value.replaceAll("[^,]*/", "") : value;
  }

  public boolean unsharded() {
    return shardCount == 1;
  }

  /** Returns how many of a hunt's runs up to {@code lastRun} this shard gets. */
  public long runsUpTo(long lastRun) {
    return Math.floorDiv(lastRun - number, shardCount) + 1;
  }

  /** Returns the shards that are missing from {@code present}, which must all belong to one job. */
  public static List<Shard> missing(List<Shard> present) {
    int count = present.getFirst().shardCount();
    return IntStream.rangeClosed(1, count)
        .mapToObj(number -> new Shard(number, count))
        .filter(shard -> !present.contains(shard))
        .toList();
  }

  /**
   * Validates that {@code parts} are distinct shards of one job, and sorts them by number.
   *
   * @param parts the results of several machines, by their paths
   * @param shard returns a part's shard
   * @param compatibilityKey returns a value that must be equal for all parts of one job
   * @throws StoredResultsException if a part belongs to a different job, or a shard occurs twice
   */
  public static <T> List<T> validateAndSort(
      Map<Path, T> parts, Function<T, Shard> shard, Function<T, Object> compatibilityKey) {
    List<Map.Entry<Path, T>> sorted = new ArrayList<>(parts.entrySet());
    sorted.sort(Comparator.comparingInt(part -> shard.apply(part.getValue()).number()));
    for (int i = 1; i < sorted.size(); i++) {
      Map.Entry<Path, T> previous = sorted.get(i - 1);
      Map.Entry<Path, T> next = sorted.get(i);
      Shard first = shard.apply(previous.getValue());
      Shard second = shard.apply(next.getValue());
      if (first.shardCount() != second.shardCount()
          || !compatibilityKey
              .apply(previous.getValue())
              .equals(compatibilityKey.apply(next.getValue()))) {
        throw new StoredResultsException(
            ("%s and %s are not shards of the same job: their options or shard counts differ."
                    + " Use the same options on all machines, except for --shard.")
                .formatted(previous.getKey(), next.getKey()));
      }
      if (first.equals(second)) {
        throw new StoredResultsException(
            "%s and %s are both shard %s; give only one of them."
                .formatted(previous.getKey(), next.getKey(), first));
      }
    }
    return sorted.stream().map(Map.Entry::getValue).toList();
  }

  /**
   * Returns the names of the cells in this shard. Cells are assigned greedily, longest first, each
   * to the least loaded shard.
   */
  Set<String> names(List<CampaignCell> cells) {
    List<CampaignCell> longestFirst = new ArrayList<>(cells);
    longestFirst.sort(Comparator.comparingLong(CampaignCell::expectedNanos).reversed());
    long[] loads = new long[shardCount];
    Set<String> assigned = new HashSet<>();
    for (CampaignCell cell : longestFirst) {
      int leastLoaded = 0;
      for (int i = 1; i < shardCount; i++) {
        leastLoaded = loads[i] < loads[leastLoaded] ? i : leastLoaded;
      }
      loads[leastLoaded] += Math.max(1, cell.expectedNanos());
      if (leastLoaded == number - 1) {
        assigned.add(cell.name());
      }
    }
    return assigned;
  }

  @Override
  public String toString() {
    return number + "/" + shardCount;
  }
}
