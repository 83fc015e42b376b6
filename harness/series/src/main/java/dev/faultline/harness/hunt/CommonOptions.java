package dev.faultline.harness.hunt;

import static dev.faultline.harness.hunt.RunDraft.specs;
import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.PARTITION;
import static dev.faultline.nemeses.fault.StandardFault.PAUSE;
import static dev.faultline.nemeses.fault.StandardFault.SLOW;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import dev.faultline.harness.interpreter.InterpreterSettings.ClientRouting;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.coordination.ExclusiveResourceWorkload;
import dev.faultline.workloads.register.RegisterWorkload;
import dev.faultline.workloads.revisions.WatchWorkload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Chooses a first value for every option that hunts vary. The order of the random draws determines
 * the runs that a hunt's seed produces, so it must not change.
 */
final class CommonOptions implements Modifier {

  static final ScenarioKey<Boolean> PROGRESS_REQUESTS =
      Workloads.keyOf(WatchWorkload.PROGRESS_REQUESTS);
  static final ScenarioKey<Integer> KEYS = Workloads.keyOf(Option.KEYS);
  static final ScenarioKey<Integer> OPS_PER_KEY = Workloads.keyOf(Option.OPERATIONS_PER_KEY);
  static final ScenarioKey<Integer> READERS = Workloads.keyOf(RegisterWorkload.READER_PERCENT);
  static final ScenarioKey<Boolean> USE_LOCK_SERVICE =
      Workloads.keyOf(ExclusiveResourceWorkload.USE_LOCK_SERVICE);

  /**
   * The option for lock holders that stall beyond their lease. Such clients violate lock guarantees
   * on their own.
   */
  static final ScenarioKey<Optional<Integer>> STALLED_HOLDERS =
      Workloads.keyOf(ExclusiveResourceWorkload.STALL_PERCENT);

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

  /** The workload that exercises etcd's KV and Lease services. */
  private static final String REQUESTS_WORKLOAD = "requests";

  /** One in this many runs uses the {@code requests} workload, if the system supports it. */
  private static final int REQUESTS_ONE_IN = 8;

  /** One in this many in-process runs is a {@linkplain #configureLongRun long} one. */
  private static final int LONG_ONE_IN = 24;

  @Override
  public void apply(RunDraft run) {
    SearchSpace space = run.space();
    RandomGenerator random = run.random("scenario");
    run.choose(ClusterSettings.NODES, random, 3, 3, 5);
    run.chooseClientsPerNode(random, 2, 4, 6);
    run.choose(
        LoadSettings.CLIENTS,
        random,
        ClientRouting.PINNED,
        ClientRouting.PINNED,
        ClientRouting.ROAMING);
    run.choose(LoadSettings.RATE, random, 50.0, 200.0, 400.0, 1000.0);
    run.choose(LoadSettings.DURATION, random, ofSeconds(10), ofSeconds(20), ofSeconds(30));
    run.choose(
        ClusterSettings.ELECTION, random, ofMillis(200), ofMillis(500), ofSeconds(1), ofSeconds(2));
    run.setFaults(subset(SearchSpace.DEFAULT_FAULTS, random));
    run.choose(FaultSettings.EVERY, random, ofSeconds(1), ofSeconds(2), ofSeconds(4), ofSeconds(8));
    run.choose(
        FaultSettings.FAULT_DURATION,
        random,
        ofMillis(100),
        ofMillis(500),
        ofSeconds(1),
        ofSeconds(3));
    run.choose(READERS, random, 0, 50, 50, 90);
    run.setText(
        ClusterSettings.ARGUMENTS,
        space.isInProcess() ? RunDraft.pickOne(space.tuningArguments(), random) : "");
    run.heartbeatsPerTimeout =
        RunDraft.pickOne(List.of(5, 10, 10, 25), random); // Servers commonly reject fewer.
    run.concurrentKeys = RunDraft.pickOne(List.of(1, 4, 4, 12), random);
    run.set(Workloads.WORKLOAD, RunDraft.pickOne(WORKLOADS, random));
    if (space.workloads().containsKey(REQUESTS_WORKLOAD)
        && run.random(REQUESTS_WORKLOAD).nextInt(REQUESTS_ONE_IN) == 0) {
      run.set(Workloads.WORKLOAD, REQUESTS_WORKLOAD);
    }
    if (!space.isInProcess()) {
      focusOnCrashes(run, random);
    } else if (random.nextInt(LONG_ONE_IN) == 0) {
      configureLongRun(run);
    }
    // Some clients wait until the server times out, and so receive its error.
    run.choose(
        LoadSettings.TIMEOUT, random, ofSeconds(1), ofSeconds(1), ofSeconds(1), ofSeconds(10));
    run.choose(USE_LOCK_SERVICE, random, true, false);
    run.set(STALLED_HOLDERS, Optional.of(0));
  }

  /**
   * Configures a run of several minutes with few restarts, because leaks take time to show and a
   * crash resets them. Heartbeats are slow, since they would otherwise dominate the cost of such a
   * run.
   */
  private static void configureLongRun(RunDraft run) {
    run.isLong = true;
    run.set(LoadSettings.DURATION, ofMinutes(5));
    run.set(LoadSettings.RATE, 100.0);
    run.set(ClusterSettings.ELECTION, ofSeconds(2));
    run.setFaults(specs(PARTITION, PAUSE, SLOW));
    run.set(FaultSettings.EVERY, ofSeconds(30));
    run.set(FaultSettings.FAULT_DURATION, ofSeconds(3));
    run.set(
        SimulatorFaultOptions.WITHOUT,
        List.of(SimulatorFault.POWER_LOSS, SimulatorFault.DISK_ERRORS, SimulatorFault.BIT_ROT));
  }

  /**
   * Narrows the options to those that most bugs in unmodified servers need, since their runs cost a
   * thousand times as much as others. Nodes are restarted and stay down long enough to miss
   * updates. Most clusters are large enough to lose two nodes at once. Keys are retired early,
   * because the next write would hide that the previous one was lost.
   */
  private static void focusOnCrashes(RunDraft run, RandomGenerator random) {
    run.choose(ClusterSettings.NODES, random, 3, 5, 5, 5);
    run.choose(LoadSettings.RATE, random, 200.0, 400.0);
    run.choose(LoadSettings.DURATION, random, ofSeconds(10), ofSeconds(20));
    run.choose(OPS_PER_KEY, random, 10, 20, 150);
    run.choose(FaultSettings.EVERY, random, ofSeconds(1), ofSeconds(2), ofSeconds(4));
    run.choose(FaultSettings.FAULT_DURATION, random, ofSeconds(1), ofSeconds(2));
    run.chooseFaults(random, specs(KILL), specs(KILL), specs(KILL, PAUSE), specs(KILL, PARTITION));
    // Often off, because a wrong progress notification to a watcher would mask other bugs.
    run.choose(PROGRESS_REQUESTS, run.random("leases"), true, false, false);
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
