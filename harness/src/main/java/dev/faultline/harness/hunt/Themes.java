package dev.faultline.harness.hunt;

import static dev.faultline.harness.hunt.RunDraft.specs;
import static dev.faultline.harness.hunt.SearchSpace.LEADER_DISK_STALL;
import static dev.faultline.harness.hunt.SearchSpace.POWER_CUT;
import static dev.faultline.nemeses.fault.StandardFault.KILL;
import static dev.faultline.nemeses.fault.StandardFault.LOSSY;
import static dev.faultline.nemeses.fault.StandardFault.PARTITION;
import static dev.faultline.nemeses.fault.StandardFault.PAUSE;
import static dev.faultline.nemeses.fault.StandardFault.RESET;
import static dev.faultline.nemeses.fault.StandardFault.SLOW;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FailpointText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Gives each run of a Linux program a <em>theme</em>: faults, timings and a load that together
 * provoke one class of bugs. Choosing each option independently would rarely give such a
 * combination, and these runs take seconds each.
 */
final class Themes implements Strategy {

  /**
   * A class of runs.
   *
   * @param weight its frequency, relative to the other themes that apply
   */
  private record Theme(
      int weight, Predicate<RunDraft> applies, BiConsumer<RunDraft, RandomGenerator> configure) {}

  private static final List<Theme> THEMES =
      List.of(
          new Theme(4, run -> true, Themes::crashes),
          new Theme(3, run -> run.space().diskFaults().contains(POWER_CUT), Themes::powerCuts),
          new Theme(2, run -> run.space().allows(KILL), Themes::idleCrashes),
          new Theme(3, run -> isReplicated(run, RESET), Themes::badLinks),
          new Theme(2, run -> isReplicated(run, PAUSE), Themes::staleLeaders),
          new Theme(1, run -> isReplicated(run, KILL), Themes::elections),
          new Theme(1, Themes::hasLeases, Themes::leases));

  /**
   * The workloads, repeated according to their weight. Watches observe every change on every node,
   * so they notice the most.
   */
  private static final List<String> WORKLOADS =
      List.of(
          "watch",
          "watch",
          "watch",
          "watch",
          "watch",
          "watch",
          "watch",
          "register",
          "register",
          "register",
          "append",
          "requests",
          "requests",
          "discovery",
          "lock",
          "election",
          "queue");

  /** The workloads whose clients rely on leases. */
  private static final List<String> LEASE_WORKLOADS = List.of("discovery", "election", "lock");

  @Override
  public void apply(RunDraft run) {
    RandomGenerator random = run.random("theme");
    run.choose(ClusterSettings.NODES, random, 3, 3, 3, 5);
    run.chooseWorkload(random, WORKLOADS);
    run.choose(LoadSettings.RATE, random, 100.0, 200.0);
    run.choose(LoadSettings.DURATION, random, ofSeconds(6), ofSeconds(6), ofSeconds(8));
    run.chooseClientsPerNode(random, 2, 4, 4);
    run.choose(ClusterSettings.ELECTION, random, ofMillis(500), ofMillis(500), ofSeconds(1));
    run.heartbeatsPerTimeout = RunDraft.pickOne(List.of(5, 5, 10), random);
    List<Theme> weighted = new ArrayList<>();
    THEMES.stream()
        .filter(theme -> theme.applies().test(run))
        .forEach(theme -> weighted.addAll(Collections.nCopies(theme.weight(), theme)));
    RunDraft.pickOne(weighted, random).configure().accept(run, random);
  }

  private static boolean isReplicated(RunDraft run, FaultKind allowedFault) {
    return !run.hasOneNode() && run.space().allows(allowedFault);
  }

  /** Nodes crash and stay down long enough to miss updates. */
  private static void crashes(RunDraft run, RandomGenerator random) {
    run.chooseFaults(random, specs(KILL), specs(KILL), specs(KILL, PAUSE), specs(KILL, PARTITION));
    run.choose(FaultSettings.EVERY, random, ofSeconds(1), ofSeconds(2));
    run.choose(FaultSettings.FAULT_DURATION, random, ofMillis(500), ofSeconds(1));
  }

  /**
   * Nodes crash often under a light load. Under a heavier one, the next request would overwrite the
   * intermediate state of background work, such as a compaction.
   */
  private static void idleCrashes(RunDraft run, RandomGenerator random) {
    run.isNearlyIdle = true;
    if (random.nextInt(4) > 0) { // Only this workload compacts often.
      run.chooseWorkload(random, List.of("watch"));
    }
    run.choose(LoadSettings.RATE, random, 20.0, 40.0);
    run.set(ClusterSettings.ELECTION, ofMillis(200));
    run.setFaults(specs(KILL));
    run.set(FaultSettings.EVERY, ofMillis(700));
    run.set(FaultSettings.FAULT_DURATION, ofMillis(100));
    run.heartbeatsPerTimeout = 5;
  }

  /** Nodes lose the writes that they have not synced, which a killed process does not. */
  private static void powerCuts(RunDraft run, RandomGenerator random) {
    run.chooseFaults(
        random, List.of(POWER_CUT), List.of(POWER_CUT), List.of(POWER_CUT, PARTITION.any()));
    run.choose(FaultSettings.EVERY, random, ofSeconds(1), ofSeconds(2));
    run.choose(FaultSettings.FAULT_DURATION, random, ofMillis(200), ofMillis(500));
    run.set(CommonOptions.READERS, 0);
    run.set(LoadSettings.RATE, 300.0); // A power cut matters only while a write is in progress.
    if (run.choosesFaults() && random.nextInt(4) > 0) {
      run.set(FaultSettings.EVERY, ofSeconds(3)); // Leaves time to recover between the cuts.
      run.set(FaultSettings.FAILPOINT, cutsDuringSyncs(random));
    }
  }

  /** A power cut at a random time seldom meets a sync, because that takes a millisecond or so. */
  private static List<FailpointText> cutsDuringSyncs(RandomGenerator random) {
    Failpoint powerLoss =
        new Failpoint(
            Action.POWER_LOSS,
            Timing.DURING,
            SitePattern.any(SiteCall.FSYNC),
            1,
            /* isOptional= */ true);
    return IntStream.range(0, 3)
        .mapToObj(cut -> ofMillis(2_000L * cut + random.nextInt(200, 1_200)))
        .map(from -> new FailpointText(powerLoss, "", from, ofMillis(200)))
        .toList();
  }

  /** Messages are delayed, lost with their connection, and sent again. */
  private static void badLinks(RunDraft run, RandomGenerator random) {
    run.chooseFaults(
        random,
        specs(RESET, SLOW),
        specs(RESET, PARTITION),
        specs(SLOW, PARTITION),
        specs(LOSSY, PARTITION),
        specs(PARTITION));
    run.set(FaultSettings.EVERY, ofSeconds(2));
    run.choose(FaultSettings.FAULT_DURATION, random, ofSeconds(1), ofSeconds(2));
  }

  /** A node resumes after a pause, and then receives messages that were sent long ago. */
  private static void staleLeaders(RunDraft run, RandomGenerator random) {
    run.chooseWorkload(random, List.of("register"));
    run.choose(CommonOptions.READERS, random, 50, 90);
    run.chooseFaults(random, specs(PAUSE, SLOW), specs(PAUSE, PARTITION), specs(PAUSE, LOSSY));
    run.set(FaultSettings.EVERY, ofSeconds(1));
    run.choose(FaultSettings.FAULT_DURATION, random, ofMillis(700), ofSeconds(1));
    run.choose(LoadSettings.TIMEOUT, random, ofSeconds(1), ofSeconds(10));
  }

  /** Nodes restart so quickly that the election in which they voted is still in progress. */
  private static void elections(RunDraft run, RandomGenerator random) {
    run.set(ClusterSettings.ELECTION, ofMillis(200));
    run.chooseFaults(
        random, List.of(KILL.any(), new FaultSpec(SLOW, Target.ALL)), specs(KILL, PARTITION));
    run.set(FaultSettings.EVERY, ofMillis(500));
    run.set(FaultSettings.FAULT_DURATION, ofMillis(200));
    run.set(LoadSettings.DURATION, ofSeconds(4));
    run.heartbeatsPerTimeout = 5;
  }

  private static boolean hasLeases(RunDraft run) {
    return !run.hasOneNode()
        && run.space().diskFaults().contains(LEADER_DISK_STALL)
        && LEASE_WORKLOADS.stream().anyMatch(run.space().workloads()::containsKey);
  }

  /**
   * The leader stalls for longer than a lease lasts, another node takes over, and then the old
   * leader continues.
   */
  private static void leases(RunDraft run, RandomGenerator random) {
    run.chooseWorkload(random, LEASE_WORKLOADS);
    run.set(ClusterSettings.NODES, 3);
    run.setClientsPerNode(2);
    run.set(LoadSettings.RATE, 100.0);
    run.set(LoadSettings.DURATION, ofSeconds(20));
    run.chooseFaults(
        random,
        List.of(LEADER_DISK_STALL),
        List.of(LEADER_DISK_STALL),
        List.of(LEADER_DISK_STALL, PAUSE.any()));
    run.set(FaultSettings.EVERY, ofSeconds(8));
    run.set(FaultSettings.FAULT_DURATION, ofSeconds(5));
  }
}
