package dev.faultline.workloads.revisions;

import static dev.faultline.workloads.revisions.WatchWorkloadTemplate.NO_REVISION;
import static dev.faultline.workloads.revisions.WatchWorkloadTemplate.RETAINED_REVISIONS;

import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.OperationEvent;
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
 * @param modRevisions the mod revision of each key that is believed to exist
 * @param latestRevision the highest revision that a write has returned
 * @param lastDeletionRevision the highest revision that a deletion has returned
 */
record Writers(
    List<String> keys,
    Set<WatchTraffic> traffic,
    Operation read,
    long nextValue,
    SortedMap<String, Long> modRevisions,
    long latestRevision,
    long lastDeletionRevision,
    Compaction compaction)
    implements OnDemandGenerator {

  private static final int TOTAL_WEIGHT = 10;
  private static final int DELETE_WEIGHT = 2;

  /** Replaces {@code DELETE_WEIGHT} if the traffic includes {@code DELETES}. */
  private static final int HEAVY_DELETE_WEIGHT = 5;

  private static final int MULTI_PUT_WEIGHT = 3;
  private static final int COMPACTIONS_ONE_IN = 50;

  /** One in this many frequent compactions is followed by a pause of seconds. */
  private static final int PAUSES_ONE_IN = 10;

  /**
   * How long writes pause after a compaction at the newest revision, if that is a deletion. The
   * compaction then removes the only record of the store's current revision.
   */
  private static final Duration WRITE_PAUSE = Duration.ofMillis(60);

  /** Each is equally likely as the upper limit of a value's padding. */
  private static final List<Integer> MAX_PADDING_BYTES =
      List.of(1, 1, 128, 128, 128, 600, 600, 600, 5_000, 5_000);

  private static final int HUGE_PADDING_BYTES = 64 << 10;
  private static final int HUGE_PADDING_ONE_IN = 100;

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
        NO_REVISION,
        NO_REVISION,
        new Compaction(NO_REVISION, 0, 0));
  }

  @Override
  public NextOperation draw(Context context, int thread) {
    RandomGenerator random = context.random();
    if (traffic.contains(WatchTraffic.FREQUENT_COMPACTION)) {
      if (context.nowNanos() < compaction.quietUntilNanos()) {
        return new NextOperation(read, this);
      }
      if (context.nowNanos() >= compaction.nextNanos() && latestRevision > compaction.revision()) {
        return emitCompaction(planFrequentCompaction(context.nowNanos(), random));
      }
    } else if (!traffic.contains(WatchTraffic.NO_COMPACTION)
        && latestRevision > RETAINED_REVISIONS
        && random.nextInt(COMPACTIONS_ONE_IN) == 0) {
      return emitCompaction(new Compaction(latestRevision - RETAINED_REVISIONS, 0, 0));
    }
    Change change =
        traffic.contains(WatchTraffic.FRESH_KEYS) ? createOrDelete(random) : randomChange(random);
    SortedMap<String, Long> remaining = modRevisions;
    if (traffic.contains(WatchTraffic.DELETES) || traffic.contains(WatchTraffic.FRESH_KEYS)) {
      remaining = new TreeMap<>(modRevisions); // A second deletion of the same version would fail.
      remaining.keySet().removeAll(change.deletions().keySet());
    }
    return new NextOperation(
        traffic.contains(WatchTraffic.VARIED_SIZES) ? withRandomPadding(change, random) : change,
        new Writers(
            keys,
            traffic,
            read,
            nextValue + 1,
            remaining,
            latestRevision,
            lastDeletionRevision,
            compaction));
  }

  private NextOperation emitCompaction(Compaction next) {
    return new NextOperation(
        new Compact(next.revision()),
        new Writers(
            keys,
            traffic,
            read,
            nextValue,
            modRevisions,
            latestRevision,
            lastDeletionRevision,
            next));
  }

  private Compaction planFrequentCompaction(long nowNanos, RandomGenerator random) {
    long candidate =
        switch (random.nextInt(4)) {
          case 0 -> lastDeletionRevision;
          case 1 -> latestRevision - random.nextInt(1, 10);
          default -> latestRevision;
        };
    long revision = candidate > compaction.revision() ? candidate : latestRevision;
    int gapMillis =
        random.nextInt(PAUSES_ONE_IN) == 0 ? random.nextInt(1_000, 4_000) : random.nextInt(80, 300);
    boolean isQuiet = revision == latestRevision && revision == lastDeletionRevision;
    return new Compaction(
        revision,
        nowNanos + Duration.ofMillis(gapMillis).toNanos(),
        isQuiet ? nowNanos + WRITE_PAUSE.toNanos() : 0);
  }

  private Change randomChange(RandomGenerator random) {
    int deleteWeight = traffic.contains(WatchTraffic.DELETES) ? HEAVY_DELETE_WEIGHT : DELETE_WEIGHT;
    int roll = random.nextInt(TOTAL_WEIGHT);
    Map<String, Long> puts = new LinkedHashMap<>();
    if (roll < deleteWeight && !modRevisions.isEmpty()) {
      String key = List.copyOf(modRevisions.keySet()).get(random.nextInt(modRevisions.size()));
      if (random.nextBoolean()) {
        puts.put(keys.get(random.nextInt(keys.size())), nextValue);
        puts.remove(key);
      }
      return new Change(puts, Map.of(key, modRevisions.get(key)));
    }
    int count = roll < deleteWeight + MULTI_PUT_WEIGHT ? 2 + random.nextInt(keys.size()) : 1;
    List<String> remaining = new ArrayList<>(keys);
    while (puts.size() < count && !remaining.isEmpty()) {
      puts.put(remaining.remove(random.nextInt(remaining.size())), nextValue);
    }
    return new Change(puts, Map.of());
  }

  /** Keeps about as many keys alive as {@link #keys} has, each named after one of those. */
  private Change createOrDelete(RandomGenerator random) {
    if (random.nextInt(2 * keys.size()) < modRevisions.size()) {
      String key = List.copyOf(modRevisions.keySet()).get(random.nextInt(modRevisions.size()));
      return new Change(Map.of(), Map.of(key, modRevisions.get(key)));
    }
    String key = keys.get(random.nextInt(keys.size())) + "/" + nextValue;
    return new Change(Map.of(key, nextValue), Map.of());
  }

  private static PaddedChange withRandomPadding(Change change, RandomGenerator random) {
    int limit =
        random.nextInt(HUGE_PADDING_ONE_IN) == 0
            ? HUGE_PADDING_BYTES
            : MAX_PADDING_BYTES.get(random.nextInt(MAX_PADDING_BYTES.size()));
    // The limit applies to the whole request, which servers restrict to about a megabyte.
    return new PaddedChange(change, random.nextInt(limit) / Math.max(1, change.puts().size()));
  }

  /** Tracks which keys exist, so that they can be chosen for deletion. */
  @Override
  public Writers afterCompletion(OperationEvent.Completed completed) {
    Operation operation =
        completed.operation() instanceof PaddedChange padded
            ? padded.change()
            : completed.operation();
    if (!(operation instanceof Change change)) {
      return this;
    }
    Outcome outcome = completed.outcome();
    SortedMap<String, Long> updated = new TreeMap<>(modRevisions);
    long revision = RevisionOperation.revision(outcome);
    change.deletions().forEach((key, expectedRevision) -> updated.remove(key, expectedRevision));
    if (outcome instanceof Outcome.Ok) {
      change.puts().keySet().forEach(key -> updated.merge(key, revision, Math::max));
    }
    return new Writers(
        keys,
        traffic,
        read,
        nextValue,
        updated,
        Math.max(latestRevision, revision),
        change.deletions().isEmpty()
            ? lastDeletionRevision
            : Math.max(lastDeletionRevision, revision),
        compaction);
  }
}
