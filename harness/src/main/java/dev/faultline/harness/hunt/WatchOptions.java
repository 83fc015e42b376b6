package dev.faultline.harness.hunt;

import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import java.util.random.RandomGenerator;

/**
 * Chooses how the clients of the {@code watch} workload behave. Watchers and traffic are chosen
 * together: a watch from a compacted revision needs compactions, and a watch that has to survive a
 * long partition must not be cancelled by one.
 */
final class WatchOptions implements Strategy {

  static final ScenarioKey<?> STYLES = Scenario.key("watch-styles").orElseThrow();
  static final ScenarioKey<?> TRAFFIC = Scenario.key("watch-traffic").orElseThrow();

  @Override
  public void apply(RunDraft run) {
    RandomGenerator random = run.random("watch options");
    boolean needsSnapshot = run.get(FaultSettings.UNTIL).isPresent();
    if (needsSnapshot && random.nextInt(4) > 0) {
      keepHistory(run, random);
    } else if (run.isNearlyIdle) {
      compactDeletions(run, random);
    } else {
      switch (random.nextInt(8)) {
        case 0 -> run.choose(TRAFFIC, random, "standard", "deletes,frequent-compaction");
        case 1, 2 -> keepHistory(run, random);
        case 3, 4, 5 -> overloadStreams(run, random);
        default -> compactDeletions(run, random);
      }
    }
  }

  private static void keepHistory(RunDraft run, RandomGenerator random) {
    run.choose(STYLES, random, "long-lived", "long-lived,future", "long-lived,shared,future");
    run.choose(TRAFFIC, random, "no-compaction", "no-compaction", "deletes,no-compaction");
  }

  private static void overloadStreams(RunDraft run, RandomGenerator random) {
    run.choose(STYLES, random, "long-lived,slow,shared,past", "long-lived,slow,past,future");
    run.choose(
        TRAFFIC,
        random,
        "varied-sizes,frequent-compaction",
        "deletes,varied-sizes,frequent-compaction");
  }

  private static void compactDeletions(RunDraft run, RandomGenerator random) {
    run.choose(STYLES, random, "past", "long-lived,past");
    run.choose(TRAFFIC, random, "deletes,frequent-compaction", "fresh-keys,frequent-compaction");
  }
}
