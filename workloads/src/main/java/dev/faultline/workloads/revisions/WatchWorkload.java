package dev.faultline.workloads.revisions;

import dev.faultline.workloads.Option;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Supply;
import dev.faultline.workloads.revisions.RevisionOperation.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Writers of a few keys or settings, and watchers who follow them; see the package's description.
 */
public final class WatchWorkload {

  /** Makes the workload that users choose as {@code watch}. */
  public static final WorkloadFactory FACTORY =
      new WorkloadFactory(
          "watch",
          "Write keys and watch them. Checks that watchers receive every change exactly once, atomically and in order.",
          List.of(Option.KEYS, WatchedWorkload.BOOKMARKS),
          chosen -> of(chosen.of(Option.KEYS), chosen.of(WatchedWorkload.BOOKMARKS)));

  /**
   * Makes the workload that users choose as {@code configuration}: settings that are changed
   * together, and read and watched by many.
   *
   * <p>No client sees half of a change, whether it reads or watches. A linearizable read is never
   * older than what any client was told before it began, so that no client goes back in time. One
   * that a single node answers alone promises no more than that it is whole.
   */
  public static final WorkloadFactory CONFIGURATION =
      new WorkloadFactory(
          "configuration",
          "Update several keys atomically, and read and watch them. Checks that no client sees a partial update or goes back in time.",
          List.of(Option.KEYS, WatchedWorkload.BOOKMARKS),
          chosen -> {
            List<String> settings = WatchedWorkload.numbered("c", chosen.of(Option.KEYS));
            return watched(
                    "c", settings, chosen.of(WatchedWorkload.BOOKMARKS), new Changes(settings, 1))
                .named("configuration", false, "write", "read", "local-read", "watch");
          });

  private WatchWorkload() {}

  static Workload of(int number, boolean bookmarks) {
    List<String> keys = WatchedWorkload.numbered("w", number);
    return watched("w", keys, bookmarks, Writers.of(keys))
        .named("watch", false, "write", "watch", "read", "compact");
  }

  private static WatchedWorkload watched(
      String prefix, List<String> keys, boolean bookmarks, Generator changes) {
    return new WatchedWorkload(
        prefix, new RevisionOperation.ReadKeys(keys, false), bookmarks, changes);
  }

  /**
   * Changes of a few keys for ever, by any free thread: mostly single ones, some of several at
   * once, some deletions, and now and then a compaction that leaves the last revisions.
   *
   * @param nextValue no two writes set the same
   * @param present the revision that set each key last, of those that are there as far as is known
   */
  record Writers(List<String> keys, long nextValue, SortedMap<String, Long> present, long latest)
      implements Supply {

    private static final int ONE_IN = 10;
    private static final int DELETIONS = 2;
    private static final int TOGETHER = 3;
    private static final int COMPACTIONS_ONE_IN = 50;

    static Writers of(List<String> keys) {
      return new Writers(List.copyOf(keys), 1, new TreeMap<>(), WatchedWorkload.NONE);
    }

    @Override
    public Draw draw(Context context, int thread) {
      RandomGenerator random = context.random();
      if (latest > WatchedWorkload.KEPT && random.nextInt(COMPACTIONS_ONE_IN) == 0) {
        return draw(new RevisionOperation.Compact(latest - WatchedWorkload.KEPT), nextValue);
      }
      int kind = random.nextInt(ONE_IN);
      if (kind < DELETIONS && !present.isEmpty()) {
        String key = List.copyOf(present.keySet()).get(random.nextInt(present.size()));
        Map<String, Long> beside = new LinkedHashMap<>();
        if (random.nextBoolean()) {
          beside.put(keys.get(random.nextInt(keys.size())), nextValue);
          beside.remove(key);
        }
        return draw(new Change(beside, Map.of(key, present.get(key))), nextValue + 1);
      }
      int count = kind < DELETIONS + TOGETHER ? 2 + random.nextInt(keys.size()) : 1;
      Map<String, Long> puts = new LinkedHashMap<>();
      List<String> left = new ArrayList<>(keys);
      while (puts.size() < count && !left.isEmpty()) {
        puts.put(left.remove(random.nextInt(left.size())), nextValue);
      }
      return draw(new Change(puts, Map.of()), nextValue + 1);
    }

    private Draw draw(Operation operation, long next) {
      return new Draw(operation, new Writers(keys, next, present, latest));
    }

    /** Learns what is there from what was done, so that some of it can be deleted. */
    @Override
    public Generator after(OperationEvent.Completed completed) {
      if (!(completed.operation() instanceof Change change)) {
        return this;
      }
      Outcome outcome = completed.outcome();
      SortedMap<String, Long> now = new TreeMap<>(present);
      long revision = RevisionOperation.revision(outcome);
      change.deletions().forEach((key, seen) -> now.remove(key, seen));
      if (outcome instanceof Outcome.Ok) {
        change.puts().keySet().forEach(key -> now.merge(key, revision, Math::max));
      }
      return new Writers(keys, nextValue, now, Math.max(latest, revision));
    }
  }

  /**
   * Changes and reads of settings that belong together.
   *
   * @param nextValue no two changes set the same
   */
  private record Changes(List<String> settings, long nextValue) implements Supply {

    private static final int ONE_IN = 10;
    private static final int CHANGES = 4;
    private static final int READS = 3;

    @Override
    public Draw draw(Context context, int thread) {
      int kind = context.random().nextInt(ONE_IN);
      Operation operation =
          kind < CHANGES
              ? change(context.random())
              : new RevisionOperation.ReadKeys(settings, kind >= CHANGES + READS);
      return new Draw(operation, new Changes(settings, kind < CHANGES ? nextValue + 1 : nextValue));
    }

    /** Draws a change of all settings or, as often, of all but one. */
    private Change change(RandomGenerator random) {
      List<String> changed = new ArrayList<>(settings);
      if (changed.size() > 2 && random.nextBoolean()) {
        changed.remove(random.nextInt(changed.size()));
      }
      Map<String, Long> puts = new LinkedHashMap<>();
      changed.forEach(setting -> puts.put(setting, nextValue));
      return new Change(puts, Map.of());
    }
  }
}
