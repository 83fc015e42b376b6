package dev.faultline.workloads.revisions;

import static dev.faultline.workloads.revisions.WatchedWorkload.KEPT;
import static dev.faultline.workloads.revisions.WatchedWorkload.NONE;

import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Supply;
import dev.faultline.workloads.revisions.RevisionOperation.Change;
import dev.faultline.workloads.revisions.RevisionOperation.Compact;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Generates the writes and compactions of the {@code watch} workload forever, on any free thread.
 * The standard traffic is mostly single puts, with some multi-key puts, some deletions, and
 * occasional compactions that keep the latest revisions.
 *
 * @param read the operation that reads all keys
 * @param nextValue the next value to write, which is unique to each write
 * @param present the mod revision of each key that is believed to exist
 * @param latest the highest revision that a write has returned
 * @param lastDeletion the highest revision that a deletion has returned
 */
record Writers(
    List<String> keys,
    Set<WatchTraffic> traffic,
    Operation read,
    long nextValue,
    SortedMap<String, Long> present,
    long latest,
    long lastDeletion,
    Compaction compaction)
    implements Supply {

  private static final int ONE_IN = 10;
  private static final int DELETIONS = 2;
  private static final int MANY_DELETIONS = 5;
  private static final int TOGETHER = 3;
  private static final int COMPACTIONS_ONE_IN = 50;

  /** One in this many frequent compactions is followed by a pause of seconds. */
  private static final int PAUSES_ONE_IN = 10;

  /**
   * How long writes pause after a compaction at the newest revision, if that is a deletion. The
   * compaction then removes the only record of the store's current revision.
   */
  private static final Duration QUIET = Duration.ofMillis(60);

  /** Each is equally likely as the upper limit of a value's padding. */
  private static final List<Integer> MAX_PADDING_BYTES =
      List.of(1, 1, 128, 128, 128, 600, 600, 600, 5_000, 5_000);

  private static final int HUGE_BYTES = 64 << 10;
  private static final int HUGE_ONE_IN = 100;

  /**
   * The last compaction that was requested.
   *
   * @param nextNanos when the next frequent compaction is due
   * @param quietUntilNanos when writes may continue
   */
  record Compaction(long revision, long nextNanos, long quietUntilNanos) {}

  static Writers of(List<String> keys, Set<WatchTraffic> traffic, Operation read) {
    return new Writers(
        List.copyOf(keys),
        traffic,
        read,
        1,
        new TreeMap<>(),
        NONE,
        NONE,
        new Compaction(NONE, 0, 0));
  }

  @Override
  public Draw draw(Context context, int thread) {
    RandomGenerator random = context.random();
    if (traffic.contains(WatchTraffic.FREQUENT_COMPACTION)) {
      if (context.nowNanos() < compaction.quietUntilNanos()) {
        return new Draw(read, this);
      }
      if (context.nowNanos() >= compaction.nextNanos() && latest > compaction.revision()) {
        return compact(frequentCompaction(context.nowNanos(), random));
      }
    } else if (!traffic.contains(WatchTraffic.NO_COMPACTION)
        && latest > KEPT
        && random.nextInt(COMPACTIONS_ONE_IN) == 0) {
      return compact(new Compaction(latest - KEPT, 0, 0));
    }
    Change change =
        traffic.contains(WatchTraffic.FRESH_KEYS) ? createOrDelete(random) : change(random);
    SortedMap<String, Long> left = present;
    if (traffic.contains(WatchTraffic.DELETES) || traffic.contains(WatchTraffic.FRESH_KEYS)) {
      left = new TreeMap<>(present); // A second deletion of the same version would fail.
      left.keySet().removeAll(change.deletions().keySet());
    }
    return new Draw(
        traffic.contains(WatchTraffic.VARIED_SIZES) ? padded(change, random) : change,
        new Writers(keys, traffic, read, nextValue + 1, left, latest, lastDeletion, compaction));
  }

  private Draw compact(Compaction next) {
    return new Draw(
        new Compact(next.revision()),
        new Writers(keys, traffic, read, nextValue, present, latest, lastDeletion, next));
  }

  private Compaction frequentCompaction(long nowNanos, RandomGenerator random) {
    long wanted =
        switch (random.nextInt(4)) {
          case 0 -> lastDeletion;
          case 1 -> latest - random.nextInt(1, 10);
          default -> latest;
        };
    long revision = wanted > compaction.revision() ? wanted : latest;
    int gapMillis =
        random.nextInt(PAUSES_ONE_IN) == 0 ? random.nextInt(1_000, 4_000) : random.nextInt(80, 300);
    boolean isQuiet = revision == latest && revision == lastDeletion;
    return new Compaction(
        revision,
        nowNanos + Duration.ofMillis(gapMillis).toNanos(),
        isQuiet ? nowNanos + QUIET.toNanos() : 0);
  }

  private Change change(RandomGenerator random) {
    int deletions = traffic.contains(WatchTraffic.DELETES) ? MANY_DELETIONS : DELETIONS;
    int kind = random.nextInt(ONE_IN);
    Map<String, Long> puts = new LinkedHashMap<>();
    if (kind < deletions && !present.isEmpty()) {
      String key = List.copyOf(present.keySet()).get(random.nextInt(present.size()));
      if (random.nextBoolean()) {
        puts.put(keys.get(random.nextInt(keys.size())), nextValue);
        puts.remove(key);
      }
      return new Change(puts, Map.of(key, present.get(key)));
    }
    int count = kind < deletions + TOGETHER ? 2 + random.nextInt(keys.size()) : 1;
    List<String> left = new ArrayList<>(keys);
    while (puts.size() < count && !left.isEmpty()) {
      puts.put(left.remove(random.nextInt(left.size())), nextValue);
    }
    return new Change(puts, Map.of());
  }

  /** Keeps about as many keys alive as {@link #keys} has, each named after one of those. */
  private Change createOrDelete(RandomGenerator random) {
    if (random.nextInt(2 * keys.size()) < present.size()) {
      String key = List.copyOf(present.keySet()).get(random.nextInt(present.size()));
      return new Change(Map.of(), Map.of(key, present.get(key)));
    }
    String key = keys.get(random.nextInt(keys.size())) + "/" + nextValue;
    return new Change(Map.of(key, nextValue), Map.of());
  }

  private static PaddedChange padded(Change change, RandomGenerator random) {
    int limit =
        random.nextInt(HUGE_ONE_IN) == 0
            ? HUGE_BYTES
            : MAX_PADDING_BYTES.get(random.nextInt(MAX_PADDING_BYTES.size()));
    // The limit applies to the whole request, which servers restrict to about a megabyte.
    return new PaddedChange(change, random.nextInt(limit) / Math.max(1, change.puts().size()));
  }

  /** Tracks which keys exist, so that they can be chosen for deletion. */
  @Override
  public Writers after(OperationEvent.Completed completed) {
    Operation operation =
        completed.operation() instanceof PaddedChange padded
            ? padded.change()
            : completed.operation();
    if (!(operation instanceof Change change)) {
      return this;
    }
    Outcome outcome = completed.outcome();
    SortedMap<String, Long> now = new TreeMap<>(present);
    long revision = RevisionOperation.revision(outcome);
    change.deletions().forEach((key, seen) -> now.remove(key, seen));
    if (outcome instanceof Outcome.Ok) {
      change.puts().keySet().forEach(key -> now.merge(key, revision, Math::max));
    }
    return new Writers(
        keys,
        traffic,
        read,
        nextValue,
        now,
        Math.max(latest, revision),
        change.deletions().isEmpty() ? lastDeletion : Math.max(lastDeletion, revision),
        compaction);
  }
}
