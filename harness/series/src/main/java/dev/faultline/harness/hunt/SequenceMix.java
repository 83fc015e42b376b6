package dev.faultline.harness.hunt;

import com.google.common.collect.Comparators;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioSequences;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.HuntProfile;
import dev.faultline.harness.system.Variants.SnapshotRule;
import dev.faultline.nemeses.plan.EndCondition;
import dev.faultline.nemeses.plan.FaultSequence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The recipes whose faults are {@link FaultSequence}s. */
final class SequenceMix {
  static final String LONG_SEQUENCES = "long-sequences";
  private static final String SHORT_ELECTIONS = "short-elections";

  private static final int SEQUENCES_PER_RUN = 3;

  /** The duration of a run in election timeouts, which is usually enough for its sequences. */
  private static final int RUN_TIMEOUTS = 26;

  /**
   * The extra election timeouts for replacing a member, which takes as long as two other sequences.
   */
  private static final int MEMBERSHIP_TIMEOUTS = 8;

  /** A shorter run would end during the first election of a sequence. */
  private static final Duration MIN_DURATION = Duration.ofSeconds(3);

  private static final Duration MAX_DURATION = Duration.ofMinutes(1);

  private SequenceMix() {}

  static List<Recipe> recipes(SearchSpace space, Weights weights) {
    List<FaultSequence> usable = space.usableSequences();
    List<FaultSequence> named =
        usable.stream().filter(each -> weights.of(each.label()) > 0).toList();
    return List.of(
        Recipe.of(
            "sequences",
            run -> !named.isEmpty() && suits(run),
            (run, random) -> planNamed(run, named, random)),
        Recipe.of(
            "generated-chains",
            run -> usable.contains(FaultSequence.GENERATED) && suits(run),
            (run, random) -> {
              run.set(FaultSettings.SEQUENCES, List.of(FaultSequence.GENERATED));
              chooseElectionTimeout(run);
              configure(run, drawRounds(run), random);
            }));
  }

  /** Returns the recipe for the sequences that the user has named. */
  static Recipe givenSequences() {
    return new Recipe(
        "sequences",
        _ -> 1,
        (run, random) -> {
          if (run.requireNodes(FaultSequence.MIN_NODES)) {
            chooseElectionTimeout(run);
            configure(run, 1, random);
          }
        });
  }

  private static boolean suits(RunDraft run) {
    return run.choosesFaults() && run.canFailOver() && !isTooShort(run) && !run.hasEndCondition();
  }

  /**
   * Starting the nodes and the final checks cost as much as a sequence, so long runs are cheaper.
   */
  private static int drawRounds(RunDraft run) {
    boolean isAffordable = !run.isSmall || run.parts().contains(SHORT_ELECTIONS);
    return isAffordable && run.draws(LONG_SEQUENCES) ? 2 : 1;
  }

  private static void planNamed(RunDraft run, List<FaultSequence> usable, RandomGenerator random) {
    chooseElectionTimeout(run);
    int rounds = drawRounds(run);
    List<FaultSequence> drawn =
        Stream.generate(() -> Weights.pick(usable, each -> run.weights().of(each.label()), random))
            .limit((long) rounds * SEQUENCES_PER_RUN)
            .toList();
    run.set(
        FaultSettings.SEQUENCES,
        drawn.stream()
            .filter(each -> !(mayOverrun(each) && drawn.contains(FaultSequence.MEMBERSHIP)))
            .sorted(Comparator.comparing(SequenceMix::testsCatchingUp))
            .toList());
    configure(run, rounds, random);
  }

  /**
   * Such a sequence could keep a node from learning of a removal before the removed node's data is
   * erased. That can break a correct system.
   */
  private static boolean mayOverrun(FaultSequence sequence) {
    return sequence == FaultSequence.QUORUM_SWAP
        || sequence == FaultSequence.CRASH_AFTER_REPAIR
        || sequence == FaultSequence.GENERATED;
  }

  /**
   * Adjusts a run's final options so that all its sequences start, since it would otherwise be
   * UNKNOWN. Drawn sequences that do not fit are dropped. For the user's sequences the run is
   * extended, unless the user has also set its duration.
   */
  static GivenOptions fit(GivenOptions given, GivenOptions generated) {
    if (given.overlaidWith(generated).value(FaultSettings.SEQUENCES).isEmpty()) {
      return generated;
    }
    Scenario scenario = Scenario.resolve(given.overlaidWith(generated));
    int omitted = new ScenarioSequences(scenario).omitted().size();
    if (omitted == 0) {
      return generated;
    }
    if (given.text(FaultSettings.SEQUENCES).isPresent()) {
      Duration longer =
          scenario
              .load()
              .duration()
              .plus(MIN_DURATION)
              .plus(scenario.cluster().options().electionTimeout());
      return given.text(LoadSettings.DURATION).isPresent()
          ? generated
          : fit(given, generated.withValue(LoadSettings.DURATION, longer));
    }
    List<FaultSequence> drawn = scenario.faults().sequences();
    GivenOptions trimmed =
        generated.withValue(FaultSettings.SEQUENCES, drawn.subList(0, drawn.size() - omitted));
    Scenario remaining = Scenario.resolve(given.overlaidWith(trimmed));
    return trimmed.withoutAll(key ->
        (key.equals(FaultSettings.UNTIL) || key.equals(FaultSettings.FAULT_DURATION))
            && !remaining.unusedWarnings(List.of(key)).isEmpty());
  }

  /** These come last in a run, because a later election would free a follower that is stuck. */
  private static boolean testsCatchingUp(FaultSequence sequence) {
    return sequence == FaultSequence.RECOVERY || sequence == FaultSequence.SNAPSHOT;
  }

  private static boolean isTooShort(RunDraft run) {
    return run.space().given().text(LoadSettings.DURATION).isPresent()
        && run.get(LoadSettings.DURATION).orElseThrow().compareTo(MIN_DURATION) < 0;
  }

  /** Requests and idle timers cost in proportion to the simulated time, which elections fill. */
  private static void chooseElectionTimeout(RunDraft run) {
    Duration usual = Collections.min(run.space().electionTimeouts());
    run.set(
        ClusterSettings.ELECTION,
        run.space().allowsShortElections() && run.draws(SHORT_ELECTIONS)
            ? Comparators.min(usual, run.space().shortElectionTimeout())
            : usual);
  }

  private static void configure(RunDraft run, int rounds, RandomGenerator random) {
    SearchSpace space = run.space();
    HuntProfile profile = space.variants().profile();
    run.setFaults(List.of());

    run.heartbeatsPerTimeout = 5;
    Duration election = run.get(ClusterSettings.ELECTION).orElseThrow();
    boolean replacesMember =
        run.get(FaultSettings.SEQUENCES).orElseThrow().contains(FaultSequence.MEMBERSHIP);
    int timeouts = rounds * RUN_TIMEOUTS + (replacesMember ? MEMBERSHIP_TIMEOUTS : 0);
    run.set(LoadSettings.DURATION, Comparators.min(election.multipliedBy(timeouts), MAX_DURATION));
    if (profile.rates().isEmpty()) {
      run.set(LoadSettings.RATE, 100.0);
    }
    // Some clients must be left for the new leader while others wait for the old one.
    run.setClientsPerNode(4);
    run.choose(LoadSettings.TIMEOUT, random, Duration.ofMillis(500), Duration.ofSeconds(1));
    run.choose(CommonOptions.READERS, random, 0, 50, 50);

    List<SimulatorFault> disabled = new ArrayList<>();
    if (random.nextInt(4) > 0) { // These would delay the status queries that detect events.
      disabled.addAll(List.of(SimulatorFault.LOSS, SimulatorFault.DELAY, SimulatorFault.STALL));
    }
    if (!space.diskFaults().contains(SearchSpace.POWER_CUT)) {
      disabled.add(SimulatorFault.POWER_LOSS);
    }
    run.set(SimulatorFaultOptions.WITHOUT, disabled);

    boolean needsSnapshots =
        run.get(FaultSettings.SEQUENCES).orElseThrow().contains(FaultSequence.SNAPSHOT);
    Optional<SnapshotRule> rule =
        needsSnapshots
            ? space.variants().snapshotRule()
            : space
                .cheapSnapshots()
                .filter(_ ->
                    random.nextInt(3) < (replacesMember ? 2 : 1)
                        || run.hasSequence(FaultSequence.QUORUM_SWAP));
    if (rule.isPresent()) {
      rule.get().arguments().forEach(run::addArgument);
      run.set(FaultSettings.UNTIL, Optional.of(new EndCondition.Writes(rule.get().writes())));
      run.set(FaultSettings.FAULT_DURATION, Duration.ofSeconds(space.lagSeconds(rule.get())));
    }
    if (random.nextInt(3) > 0) { // A restart would free a node that is stuck.
      run.pin(FaultSettings.FINAL_RESTART, false);
    }
  }
}
