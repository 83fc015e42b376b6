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

import com.google.common.collect.ImmutableMultiset;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.system.HuntProfile;
import dev.faultline.harness.system.HuntProfile.Theme;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.Variant.Target;
import dev.faultline.nemeses.plan.FailpointText;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives each run a <em>theme</em>: faults, timings and a load that together provoke one class of
 * bugs. Choosing each option independently would rarely give such a combination, and runs of
 * unmodified servers take seconds each. The weights and timings come from the system's profile.
 */
record Themes(HuntProfile profile) implements Strategy {

  // Changing a default changes the runs that a seed gives for every system that relies on it.

  private static final List<Theme> DEFAULT_THEMES =
      ImmutableMultiset.<Theme>builder()
          .addCopies(Theme.CRASHES, 4)
          .addCopies(Theme.POWER_CUTS, 3)
          .addCopies(Theme.IDLE_CRASHES, 2)
          .addCopies(Theme.BAD_LINKS, 3)
          .addCopies(Theme.STALE_LEADERS, 2)
          .addCopies(Theme.ELECTIONS, 1)
          .addCopies(Theme.LEASES, 1)
          .build()
          .asList();

  /** Watches observe every change on every node, so they notice the most. */
  private static final List<String> DEFAULT_WORKLOADS =
      ImmutableMultiset.<String>builder()
          .addCopies("watch", 7)
          .addCopies("register", 3)
          .add("append")
          .addCopies("requests", 2)
          .add("discovery", "lock", "election", "queue")
          .build()
          .asList();

  private static final List<Integer> DEFAULT_RATES = List.of(100, 200);
  private static final List<Duration> DEFAULT_DURATIONS =
      Stream.of(6, 6, 8).map(Duration::ofSeconds).toList();
  private static final List<Duration> DEFAULT_ELECTION_TIMEOUTS =
      Stream.of(500, 500, 1_000).map(Duration::ofMillis).toList();
  private static final Duration DEFAULT_SHORT_ELECTION_TIMEOUT = Duration.ofMillis(200);

  /** The workloads whose clients rely on leases. */
  private static final List<String> LEASE_WORKLOADS = List.of("discovery", "election", "lock");

  @Override
  public void apply(RunDraft run) {
    RandomGenerator random = run.random("theme");
    run.choose(ClusterSettings.NODES, random, 3, 3, 3, 5);
    run.chooseWorkload(random, orDefault(profile.workloads(), DEFAULT_WORKLOADS));
    run.set(
        LoadSettings.RATE,
        RunDraft.pickOne(orDefault(profile.rates(), DEFAULT_RATES), random).doubleValue());
    run.set(
        LoadSettings.DURATION,
        RunDraft.pickOne(orDefault(profile.durations(), DEFAULT_DURATIONS), random));
    run.chooseClientsPerNode(random, 2, 4, 4);
    run.set(ClusterSettings.ELECTION, RunDraft.pickOne(electionTimeouts(profile), random));
    run.heartbeatsPerTimeout = RunDraft.pickOne(List.of(5, 5, 10), random);
    List<Theme> usable =
        orDefault(profile.themes(), DEFAULT_THEMES).stream()
            .filter(theme -> applies(theme, run))
            .toList();
    switch (usable.isEmpty() ? Theme.CRASHES : RunDraft.pickOne(usable, random)) {
      case CRASHES -> configureCrashes(run, random);
      case POWER_CUTS -> configurePowerCuts(run, random);
      case IDLE_CRASHES -> configureIdleCrashes(run, random);
      case BAD_LINKS -> configureBadLinks(run, random);
      case STALE_LEADERS -> configureStaleLeaders(run, random);
      case ELECTIONS -> configureElections(run, random);
      case LEASES -> configureLeases(run, random);
    }
  }

  /** Returns the usual election timeouts of a system. */
  static List<Duration> electionTimeouts(HuntProfile profile) {
    return orDefault(profile.electionTimeouts(), DEFAULT_ELECTION_TIMEOUTS);
  }

  private Duration shortElectionTimeout() {
    return profile.shortElectionTimeout().orElse(DEFAULT_SHORT_ELECTION_TIMEOUT);
  }

  private static <T> List<T> orDefault(List<T> declared, List<T> defaults) {
    return declared.isEmpty() ? defaults : declared;
  }

  private static boolean applies(Theme theme, RunDraft run) {
    return switch (theme) {
      case CRASHES -> true;
      case POWER_CUTS -> run.space().diskFaults().contains(POWER_CUT);
      case IDLE_CRASHES -> run.space().allows(KILL);
      case BAD_LINKS -> isReplicatedAndAllows(run, RESET);
      case STALE_LEADERS -> isReplicatedAndAllows(run, PAUSE);
      case ELECTIONS -> isReplicatedAndAllows(run, KILL);
      case LEASES -> canTestLeases(run);
    };
  }

  private static boolean isReplicatedAndAllows(RunDraft run, FaultKind allowedFault) {
    return !run.hasOneNode() && run.space().allows(allowedFault);
  }

  /** Nodes crash and stay down long enough to miss updates. */
  private static void configureCrashes(RunDraft run, RandomGenerator random) {
    run.chooseFaults(random, specs(KILL), specs(KILL), specs(KILL, PAUSE), specs(KILL, PARTITION));
    run.choose(FaultSettings.EVERY, random, ofSeconds(1), ofSeconds(2));
    run.choose(FaultSettings.FAULT_DURATION, random, ofMillis(500), ofSeconds(1));
  }

  /**
   * Nodes crash often under a light load. Under a heavier one, the next request would overwrite the
   * intermediate state of background work, such as a compaction.
   */
  private void configureIdleCrashes(RunDraft run, RandomGenerator random) {
    run.isNearlyIdle = true;
    if (random.nextInt(4) > 0) { // Only this workload compacts often.
      run.chooseWorkload(random, List.of("watch"));
    }
    run.choose(LoadSettings.RATE, random, 20.0, 40.0);
    run.set(ClusterSettings.ELECTION, shortElectionTimeout());
    run.setFaults(specs(KILL));
    run.set(FaultSettings.EVERY, ofMillis(700));
    run.set(FaultSettings.FAULT_DURATION, ofMillis(100));
    run.heartbeatsPerTimeout = 5;
  }

  /** Nodes lose the writes that they have not synced, which a killed process does not. */
  private static void configurePowerCuts(RunDraft run, RandomGenerator random) {
    run.chooseFaults(
        random, List.of(POWER_CUT), List.of(POWER_CUT), List.of(POWER_CUT, PARTITION.any()));
    run.choose(FaultSettings.EVERY, random, ofSeconds(1), ofSeconds(2));
    run.choose(FaultSettings.FAULT_DURATION, random, ofMillis(200), ofMillis(500));
    run.set(CommonOptions.READERS, 0);
    run.set(LoadSettings.RATE, 300.0); // A power cut matters only while a write is in progress.
    if (run.choosesFaults() && random.nextInt(4) > 0) {
      run.set(FaultSettings.EVERY, ofSeconds(3)); // Leaves time to recover between the cuts.
      run.set(FaultSettings.FAILPOINT, powerLossFailpointsDuringSyncs(random));
    }
  }

  /** A power cut at a random time seldom meets a sync, because that takes a millisecond or so. */
  private static List<FailpointText> powerLossFailpointsDuringSyncs(RandomGenerator random) {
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
  private static void configureBadLinks(RunDraft run, RandomGenerator random) {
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
  private static void configureStaleLeaders(RunDraft run, RandomGenerator random) {
    run.chooseWorkload(random, List.of("register"));
    run.choose(CommonOptions.READERS, random, 50, 90);
    run.chooseFaults(random, specs(PAUSE, SLOW), specs(PAUSE, PARTITION), specs(PAUSE, LOSSY));
    run.set(FaultSettings.EVERY, ofSeconds(1));
    run.choose(FaultSettings.FAULT_DURATION, random, ofMillis(700), ofSeconds(1));
    run.choose(LoadSettings.TIMEOUT, random, ofSeconds(1), ofSeconds(10));
  }

  /** Nodes restart so quickly that the election in which they voted is still in progress. */
  private void configureElections(RunDraft run, RandomGenerator random) {
    run.set(ClusterSettings.ELECTION, shortElectionTimeout());
    run.chooseFaults(
        random, List.of(KILL.any(), new FaultSpec(SLOW, Target.ALL)), specs(KILL, PARTITION));
    run.set(FaultSettings.EVERY, ofMillis(500));
    run.set(FaultSettings.FAULT_DURATION, ofMillis(200));
    run.set(LoadSettings.DURATION, ofSeconds(4));
    run.heartbeatsPerTimeout = 5;
  }

  private static boolean canTestLeases(RunDraft run) {
    return !run.hasOneNode()
        && run.space().diskFaults().contains(LEADER_DISK_STALL)
        && LEASE_WORKLOADS.stream().anyMatch(run.space().workloads()::containsKey);
  }

  /**
   * The leader stalls for longer than a lease lasts, another node takes over, and then the old
   * leader continues.
   */
  private static void configureLeases(RunDraft run, RandomGenerator random) {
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
