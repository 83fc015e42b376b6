package dev.faultline.harness.hunt;

import static dev.faultline.workloads.revisions.WatchStyle.FUTURE;
import static dev.faultline.workloads.revisions.WatchStyle.LONG_LIVED;
import static dev.faultline.workloads.revisions.WatchStyle.PAST;
import static dev.faultline.workloads.revisions.WatchStyle.SHARED;
import static dev.faultline.workloads.revisions.WatchStyle.SLOW;
import static dev.faultline.workloads.revisions.WatchTraffic.DELETES;
import static dev.faultline.workloads.revisions.WatchTraffic.FREQUENT_COMPACTION;
import static dev.faultline.workloads.revisions.WatchTraffic.FRESH_KEYS;
import static dev.faultline.workloads.revisions.WatchTraffic.NO_COMPACTION;
import static dev.faultline.workloads.revisions.WatchTraffic.VARIED_SIZES;

import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.workloads.revisions.WatchStyle;
import dev.faultline.workloads.revisions.WatchTraffic;
import java.util.EnumSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Chooses how the clients of the {@code watch} workload behave. Watchers and traffic are chosen
 * together: a watch from a compacted revision needs compactions, and a watch that has to survive a
 * long partition must not be cancelled by one.
 */
final class WatchOptions implements Modifier {

  static final ScenarioKey<Set<WatchStyle>> STYLES = Workloads.keyOf(WatchStyle.OPTION);
  static final ScenarioKey<Set<WatchTraffic>> TRAFFIC = Workloads.keyOf(WatchTraffic.OPTION);

  @Override
  public void apply(RunDraft run) {
    if (!run.get(Workloads.WORKLOAD).orElse("").equals("watch") || !run.draws("watch-options")) {
      return;
    }
    RandomGenerator random = run.random("watch options");
    boolean needsSnapshot = run.hasEndCondition();
    if (needsSnapshot && random.nextInt(4) > 0) {
      useLongWatchesWithoutCompaction(run, random);
    } else if (run.isNearlyIdle) {
      watchPastRevisionsWithCompaction(run, random);
    } else {
      switch (random.nextInt(8)) {
        case 0 -> run.choose(TRAFFIC, random, Set.of(), EnumSet.of(DELETES, FREQUENT_COMPACTION));
        case 1, 2 -> useLongWatchesWithoutCompaction(run, random);
        case 3, 4, 5 -> useSlowWatchers(run, random);
        default -> watchPastRevisionsWithCompaction(run, random);
      }
    }
  }

  private static void useLongWatchesWithoutCompaction(RunDraft run, RandomGenerator random) {
    run.choose(
        STYLES,
        random,
        EnumSet.of(LONG_LIVED),
        EnumSet.of(LONG_LIVED, FUTURE),
        EnumSet.of(LONG_LIVED, SHARED, FUTURE));
    run.choose(
        TRAFFIC,
        random,
        EnumSet.of(NO_COMPACTION),
        EnumSet.of(NO_COMPACTION),
        EnumSet.of(DELETES, NO_COMPACTION));
  }

  private static void useSlowWatchers(RunDraft run, RandomGenerator random) {
    run.choose(
        STYLES,
        random,
        EnumSet.of(LONG_LIVED, SLOW, SHARED, PAST),
        EnumSet.of(LONG_LIVED, SLOW, PAST, FUTURE));
    run.choose(
        TRAFFIC,
        random,
        EnumSet.of(VARIED_SIZES, FREQUENT_COMPACTION),
        EnumSet.of(DELETES, VARIED_SIZES, FREQUENT_COMPACTION));
  }

  private static void watchPastRevisionsWithCompaction(RunDraft run, RandomGenerator random) {
    run.choose(STYLES, random, EnumSet.of(PAST), EnumSet.of(LONG_LIVED, PAST));
    run.choose(
        TRAFFIC,
        random,
        EnumSet.of(DELETES, FREQUENT_COMPACTION),
        EnumSet.of(FRESH_KEYS, FREQUENT_COMPACTION));
  }
}
