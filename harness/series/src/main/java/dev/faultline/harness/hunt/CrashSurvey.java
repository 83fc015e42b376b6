package dev.faultline.harness.hunt;

import com.google.common.collect.Comparators;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientRouting;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.plan.FaultSequence;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The recipe for a run without any faults but maintenance and a few crash points that every program
 * has. It finds the others, and is a cheap example from which {@link CrashPointSearch} can try
 * them.
 */
final class CrashSurvey {
  static final String PART = "crash-survey";

  /** The factors with which the planner chooses this recipe if it suits the system. */
  static final Map<String, Double> FORCED = Map.of(PART, 1e6);

  private static final List<CrashPoint> COMMON_POINTS =
      Stream.of(
              "power-loss after rename leaving old-data",
              "power-loss after unlink leaving old-data",
              "power-loss after write leaving old-data",
              "power-loss after write leaving last-write",
              "crash after write",
              "crash after rename")
          .map(CrashPoint::parse)
          .toList();

  private static final List<SimulatorFault> BACKGROUND_FAULTS =
      List.of(
          SimulatorFault.LOSS,
          SimulatorFault.DELAY,
          SimulatorFault.STALL,
          SimulatorFault.POWER_LOSS);

  /** In these, no later write hides a loss. */
  private static final List<String> WORKLOADS =
      List.of("ordered-list", "ordered-list", "write-once");

  /** For systems without those. Locks and leases store too little for a loss to show. */
  private static final List<String> FALLBACK_WORKLOADS =
      List.of("append", "append", "watch", "register");

  private static final Duration DURATION = Duration.ofSeconds(3);
  private static final Duration DURATION_WITH_MAINTENANCE = Duration.ofSeconds(10);
  private static final int ELECTION_TIMEOUTS = 6;

  private CrashSurvey() {}

  /** Returns whether {@code options} are those of a survey, perhaps with other crash points. */
  static boolean isCalm(GivenOptions options) {
    return options.value(SimulatorFaultOptions.WITHOUT).containsAll(BACKGROUND_FAULTS)
        && options.text(FaultSettings.SEQUENCES).isEmpty()
        && options.text(FaultSettings.UNTIL).isEmpty();
  }

  static Recipe recipe(SearchSpace space) {
    return Recipe.of(PART, run -> space.allowsCrashPoints(), CrashSurvey::plan);
  }

  private static void plan(RunDraft run, RandomGenerator random) {
    SearchSpace space = run.space();
    run.isCalm = true;
    run.setFaults(List.of());
    run.set(SimulatorFaultOptions.WITHOUT, BACKGROUND_FAULTS);
    run.chooseWorkload(
        random,
        WORKLOADS.stream().anyMatch(space.workloads()::containsKey)
            ? WORKLOADS
            : FALLBACK_WORKLOADS);
    if (run.isSmall) { // Only with few keys do the reads after a crash see the interrupted write.
      run.chooseWorkload(random, List.of("ordered-list"));
    }
    run.set(CommonOptions.READERS, 50);
    run.set(CommonOptions.OPS_PER_KEY, 100); // The reads after a crash must find the old keys.
    run.concurrentKeys = Math.min(run.concurrentKeys, 2);
    space.cheapSnapshots().ifPresent(rule -> rule.arguments().forEach(run::addArgument));
    boolean isReplicated = run.canFailOver();
    if (isReplicated) {
      if (space.variants().allows(ClusterSettings.NODES, String.valueOf(FaultSequence.MIN_NODES))) {
        run.replace(ClusterSettings.NODES, FaultSequence.MIN_NODES);
      }
      run.set(LoadSettings.CLIENTS, ClientRouting.ROAMING);
    }
    run.setClientsPerNode(isReplicated ? 2 : 4);
    run.set(LoadSettings.TIMEOUT, Duration.ofMillis(500));
    if (space.variants().profile().rates().isEmpty()) {
      run.set(LoadSettings.RATE, isReplicated ? 50.0 : 100.0);
    }
    Duration election = Collections.min(space.electionTimeouts());
    if (space.allowsShortElections()) {
      election = Comparators.min(election, space.shortElectionTimeout());
    }
    run.set(ClusterSettings.ELECTION, election);
    run.heartbeatsPerTimeout = 5;
    run.set(FaultSettings.EVERY, Duration.ofSeconds(1));
    run.set(
        LoadSettings.DURATION,
        Comparators.max(
            space.maintenance().isEmpty() ? DURATION : DURATION_WITH_MAINTENANCE,
            election.multipliedBy(ELECTION_TIMEOUTS)));
    boolean withBareMajority = isReplicated && space.allows(StandardFault.PARTITION);
    run.set(
        FaultSettings.FAILPOINT,
        COMMON_POINTS.stream()
            .filter(CrashPointSearch.allowedIn(space))
            .map(point -> point.failpoint(1, /* inRecovery= */ false, withBareMajority))
            .toList());
  }
}
