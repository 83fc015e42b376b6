package dev.faultline.workloads.revisions;

import dev.faultline.checkers.revisions.RevisionChecker;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.StandardWorkload;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.OnDemandGenerator;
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
  /** Whether watchers request progress notifications. */
  public static final Option<Boolean> PROGRESS_REQUESTS = WatchWorkloadTemplate.PROGRESS_REQUESTS;

  private static final String PREFIX = "w";

  /** The factory of the {@code watch} workload. */
  public static final WorkloadFactory FACTORY =
      new WorkloadFactory(
          "watch",
          "Write keys and watch them. Checks that watchers receive every change exactly once, atomically and in order.",
          List.of(
              Option.KEYS,
              WatchWorkloadTemplate.PROGRESS_REQUESTS,
              WatchStyle.OPTION,
              WatchTraffic.OPTION),
          options ->
              of(
                  options.of(Option.KEYS),
                  options.of(WatchWorkloadTemplate.PROGRESS_REQUESTS),
                  options.of(WatchStyle.OPTION),
                  options.of(WatchTraffic.OPTION)));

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
          List.of(Option.KEYS, WatchWorkloadTemplate.PROGRESS_REQUESTS),
          options -> {
            List<String> settings = WatchWorkloadTemplate.keyNames("c", options.of(Option.KEYS));
            return template(
                    "c",
                    settings,
                    options.of(WatchWorkloadTemplate.PROGRESS_REQUESTS),
                    new Changes(settings, 1))
                .toWorkload("configuration", false, "write", "read", "local-read", "watch");
          });

  private WatchWorkload() {}

  static Workload of(
      int keyCount, boolean requestsProgress, Set<WatchStyle> styles, Set<WatchTraffic> traffic) {
    if (traffic.contains(WatchTraffic.FREQUENT_COMPACTION)
        && traffic.contains(WatchTraffic.NO_COMPACTION)) {
      throw new IllegalArgumentException(
          "--watch-traffic has both frequent-compaction and no-compaction; remove one of them");
    }
    List<String> keys = WatchWorkloadTemplate.keyNames(PREFIX, keyCount);
    RevisionOperation read =
        traffic.contains(WatchTraffic.FRESH_KEYS)
            ? new RevisionOperation.ListKeys(PREFIX)
            : new RevisionOperation.ReadKeys(keys, false);
    Writers writers = Writers.of(keys, traffic, read);
    StandardWorkload base =
        new WatchWorkloadTemplate(PREFIX, read, requestsProgress, writers)
            .toWorkload("watch", false, "write", "watch", "read", "compact");
    Set<Class<? extends Operation>> needs = new LinkedHashSet<>(base.needs());
    List<String> functions = new ArrayList<>(base.functions());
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
        base.name(),
        needs,
        functions,
        base.model(),
        base.trustsClocks(),
        styles.isEmpty()
            ? base.mainPhaseFactory()
            : (nodes, concurrency) ->
                new StreamingClients(
                    // One per node is enough, and leaves more clients to write.
                    Math.min(
                        WatchWorkloadTemplate.watcherThreads(concurrency),
                        Math.max(2, nodes.size())),
                    styles,
                    PREFIX,
                    requestsProgress,
                    new TreeMap<>(),
                    writers),
        base.finalPhaseFactory());
  }

  private static WatchWorkloadTemplate template(
      String prefix, List<String> keys, boolean requestsProgress, Generator changes) {
    return new WatchWorkloadTemplate(
        prefix, new RevisionOperation.ReadKeys(keys, false), requestsProgress, changes);
  }

  /**
   * Generates atomic updates and reads of a group of settings.
   *
   * @param nextValue the next value to write, which is unique to each update
   */
  private record Changes(List<String> settings, long nextValue) implements OnDemandGenerator {

    private static final int TOTAL_WEIGHT = 10;
    private static final int CHANGE_WEIGHT = 4;
    private static final int READ_WEIGHT = 3;

    @Override
    public NextOperation draw(Context context, int thread) {
      int roll = context.random().nextInt(TOTAL_WEIGHT);
      Operation operation =
          roll < CHANGE_WEIGHT
              ? change(context.random())
              : new RevisionOperation.ReadKeys(settings, roll >= CHANGE_WEIGHT + READ_WEIGHT);
      return new NextOperation(
          operation, new Changes(settings, roll < CHANGE_WEIGHT ? nextValue + 1 : nextValue));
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
