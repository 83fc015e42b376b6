package dev.faultline.workloads.revisions;

import dev.faultline.checkers.revisions.RevisionChecker;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.StandardWorkload;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Supply;
import dev.faultline.workloads.revisions.RevisionOperation.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The workloads in which some clients write a few keys and others watch them. See the package
 * documentation.
 */
public final class WatchWorkload {

  private static final String PREFIX = "w";

  /** The factory of the {@code watch} workload. */
  public static final WorkloadFactory FACTORY =
      new WorkloadFactory(
          "watch",
          "Write keys and watch them. Checks that watchers receive every change exactly once, atomically and in order.",
          List.of(Option.KEYS, WatchedWorkload.BOOKMARKS, WatchStyle.OPTION, WatchTraffic.OPTION),
          chosen ->
              of(
                  chosen.of(Option.KEYS),
                  chosen.of(WatchedWorkload.BOOKMARKS),
                  chosen.of(WatchStyle.OPTION),
                  chosen.of(WatchTraffic.OPTION)));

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

  static Workload of(
      int number, boolean bookmarks, Set<WatchStyle> styles, Set<WatchTraffic> traffic) {
    if (traffic.contains(WatchTraffic.FREQUENT_COMPACTION)
        && traffic.contains(WatchTraffic.NO_COMPACTION)) {
      throw new IllegalArgumentException(
          "--watch-traffic has both frequent-compaction and no-compaction; remove one of them");
    }
    List<String> keys = WatchedWorkload.numbered(PREFIX, number);
    RevisionOperation read =
        traffic.contains(WatchTraffic.FRESH_KEYS)
            ? new RevisionOperation.ListKeys(PREFIX)
            : new RevisionOperation.ReadKeys(keys, false);
    Writers writers = Writers.of(keys, traffic, read);
    StandardWorkload brief =
        new WatchedWorkload(PREFIX, read, bookmarks, writers)
            .named("watch", false, "write", "watch", "read", "compact");
    Set<Class<? extends Operation>> needs = new LinkedHashSet<>(brief.needs());
    List<String> functions = new ArrayList<>(brief.functions());
    if (traffic.contains(WatchTraffic.FRESH_KEYS)) {
      needs.add(RevisionOperation.ListKeys.class);
    }
    if (traffic.contains(WatchTraffic.VARIED_SIZES)) {
      needs.add(PaddedChange.class);
    }
    if (!styles.isEmpty()) {
      needs.add(PollWatches.class);
      functions.add(RevisionChecker.POLL_WATCHES);
    }
    return new StandardWorkload(
        brief.name(),
        needs,
        functions,
        brief.model(),
        brief.trustsClocks(),
        styles.isEmpty()
            ? brief.main()
            : (nodes, concurrency) ->
                new StreamingClients(
                    // One per node is enough, and leaves more clients to write.
                    Math.min(
                        WatchedWorkload.watcherThreads(concurrency), Math.max(2, nodes.size())),
                    styles,
                    PREFIX,
                    bookmarks,
                    new TreeMap<>(),
                    writers),
        brief.last());
  }

  private static WatchedWorkload watched(
      String prefix, List<String> keys, boolean bookmarks, Generator changes) {
    return new WatchedWorkload(
        prefix, new RevisionOperation.ReadKeys(keys, false), bookmarks, changes);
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
