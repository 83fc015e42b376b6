package dev.faultline.harness.hunt;

import static dev.faultline.harness.hunt.RunDraft.specs;
import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.PARTITION;
import static dev.faultline.nemeses.fault.StandardFault.PAUSE;
import static dev.faultline.nemeses.fault.StandardFault.SLOW;

import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.Workloads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Chooses a first value for every option that hunts vary. The order of the random draws determines
 * the runs that a hunt's seed produces, so it must not change.
 */
final class CommonOptions implements Strategy {

  static final ScenarioKey<?> PROGRESS_REQUESTS = Scenario.key("bookmarks").orElseThrow();
  static final ScenarioKey<?> KEYS = Scenario.key("keys").orElseThrow();
  static final ScenarioKey<?> OPS_PER_KEY = Scenario.key("ops-per-key").orElseThrow();
  static final ScenarioKey<?> READERS = Scenario.key("readers").orElseThrow();
  static final ScenarioKey<?> LOCKING = Scenario.key("locking").orElseThrow();

  /**
   * The option for lock holders that stall beyond their lease. Such clients violate lock guarantees
   * on their own.
   */
  static final ScenarioKey<?> STALLED_HOLDERS = Scenario.key("sleepers").orElseThrow();

  /**
   * The workloads, repeated according to their weight. Registers find most consensus bugs fastest,
   * but bugs in deletions, watches, leases and locks need the other workloads.
   */
  private static final List<String> WORKLOADS =
      Stream.concat(
              Collections.nCopies(8, "register").stream(),
              Stream.of(
                  "append", "append", "watch", "watch", "discovery", "lock", "election", "queue"))
          .toList();

  /** The workload that exercises etcd's entire API. */
  private static final String REQUESTS = "requests";

  private static final int REQUESTS_ONE_IN = 8;

  /** Every workload that a strategy may choose. */
  static final List<String> ALL_WORKLOADS =
      Stream.concat(WORKLOADS.stream(), Stream.of(REQUESTS)).distinct().toList();

  /** One in this many runs of the bundled server is a {@linkplain #configureLongRun long} one. */
  private static final int LONG_ONE_IN = 24;

  @Override
  public void apply(RunDraft run) {
    SearchSpace space = run.space();
    RandomGenerator random = run.random("scenario");
    run.choose(ClusterSettings.NODES, random, "3", "3", "5");
    run.choose(LoadSettings.CONCURRENCY, random, "2n", "4n", "6n");
    run.choose(LoadSettings.CLIENTS, random, "pinned", "pinned", "roaming");
    run.choose(LoadSettings.RATE, random, "50", "200", "400", "1000");
    run.choose(LoadSettings.DURATION, random, "10s", "20s", "30s");
    run.choose(ClusterSettings.ELECTION, random, "200ms", "500ms", "1s", "2s");
    run.setFaults(subset(SearchSpace.FAULTS, random));
    run.choose(FaultSettings.EVERY, random, "1s", "2s", "4s", "8s");
    run.choose(FaultSettings.FAULT_DURATION, random, "100ms", "500ms", "1s", "3s");
    run.choose(READERS, random, "0", "50", "50", "90");
    run.set(
        ClusterSettings.ARGUMENTS,
        space.isBundledServer() ? RunDraft.pickOne(space.tuningArguments(), random) : "");
    run.heartbeatsPerTimeout =
        RunDraft.pickOne(List.of(5, 10, 10, 25), random); // etcd requires at least five.
    run.concurrentKeys = RunDraft.pickOne(List.of(1, 4, 4, 12), random);
    run.set(Workloads.WORKLOAD, RunDraft.pickOne(WORKLOADS, random));
    if (space.workloads().containsKey(REQUESTS)
        && run.random(REQUESTS).nextInt(REQUESTS_ONE_IN) == 0) {
      run.set(Workloads.WORKLOAD, REQUESTS);
    }
    if (!space.isBundledServer()) {
      focusOnCrashes(run, random);
    } else if (random.nextInt(LONG_ONE_IN) == 0) {
      configureLongRun(run);
    }
    // Some clients wait until the server times out, and so receive its error.
    run.choose(LoadSettings.TIMEOUT, random, "1s", "1s", "1s", "10s");
    run.choose(LOCKING, random, "service", "recipe");
    run.set(STALLED_HOLDERS, "0");
  }

  /**
   * Configures a run of several minutes with few restarts, because leaks take time to show and a
   * crash resets them. Heartbeats are slow, since they would otherwise dominate the cost of such a
   * run.
   */
  private static void configureLongRun(RunDraft run) {
    run.isLong = true;
    run.set(LoadSettings.DURATION, "5m");
    run.set(LoadSettings.RATE, "100");
    run.set(ClusterSettings.ELECTION, "2s");
    run.setFaults(specs(PARTITION, PAUSE, SLOW));
    run.set(FaultSettings.EVERY, "30s");
    run.set(FaultSettings.FAULT_DURATION, "3s");
    run.set(SimulatorFaultOptions.WITHOUT, "flicker,outage,decay");
  }

  /**
   * Narrows the options to those that most bugs in unmodified servers need, since their runs cost a
   * thousand times as much as others. Nodes are restarted and stay down long enough to miss
   * updates. Most clusters are large enough to lose two nodes at once. Keys are retired early,
   * because the next write would hide that the previous one was lost.
   */
  private static void focusOnCrashes(RunDraft run, RandomGenerator random) {
    run.choose(ClusterSettings.NODES, random, "3", "5", "5", "5");
    run.choose(LoadSettings.RATE, random, "200", "400");
    run.choose(LoadSettings.DURATION, random, "10s", "20s");
    run.choose(OPS_PER_KEY, random, "10", "20", "150");
    run.choose(FaultSettings.EVERY, random, "1s", "2s", "4s");
    run.choose(FaultSettings.FAULT_DURATION, random, "1s", "2s");
    run.chooseFaults(random, specs(KILL), specs(KILL), specs(KILL, PAUSE), specs(KILL, PARTITION));
    // Often off, because a wrong progress notification to a watcher would mask other bugs.
    run.choose(PROGRESS_REQUESTS, run.random("leases"), "yes", "no", "no");
  }

  /**
   * Returns a non-empty random subset, in which each element is included with probability one half.
   */
  private static <T> List<T> subset(List<T> all, RandomGenerator random) {
    List<T> chosen = new ArrayList<>();
    for (T candidate : all) {
      if (random.nextBoolean()) {
        chosen.add(candidate);
      }
    }
    return chosen.isEmpty() ? List.of(RunDraft.pickOne(all, random)) : chosen;
  }
}
