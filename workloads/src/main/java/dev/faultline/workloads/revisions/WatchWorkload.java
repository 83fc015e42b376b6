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
 * The workloads in which some clients write a few keys and others watch them. See the package
 * documentation.
 */
public final class WatchWorkload {

  /** The factory of the {@code watch} workload. */
  public static final WorkloadFactory FACTORY =
      new WorkloadFactory(
          "watch",
          "Write keys and watch them. Checks that watchers receive every change exactly once, atomically and in order.",
          List.of(Option.KEYS, WatchedWorkload.BOOKMARKS),
          chosen -> of(chosen.of(Option.KEYS), chosen.of(WatchedWorkload.BOOKMARKS)));

  /**
   * The factory of the {@code configuration} workload, in which settings are updated together, and
   * many clients read and watch them.
   *
   * <p>No client may see a partial update, whether it reads or watches. A linearizable read must
   * not be older than anything that any client observed before the read began. A local read, served
   * by a single node, only has to be atomic.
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
   * Generates changes to a few keys forever, on any free thread: mostly single puts, some multi-key
   * puts, some deletions, and occasional compactions that keep the latest revisions.
   *
   * @param nextValue the next value to write, which is unique to each write
   * @param present the mod revision of each key that is believed to exist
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

    /** Tracks which keys exist, so that they can be chosen for deletion. */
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
   * Generates atomic updates and reads of a group of settings.
   *
   * @param nextValue the next value to write, which is unique to each update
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

    /**
     * Returns an update of all settings or, with equal probability if there are more than two, of
     * all but one.
     */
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
