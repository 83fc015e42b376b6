package dev.faultline.harness.shrink;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.Variants;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import dev.faultline.workloads.Option;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Searches for a small run that reproduces a finding. It removes or reduces one thing at a time,
 * and keeps each change that still reproduces the finding. When no change succeeds, it retries them
 * all with more runs each, because a rare finding seldom reproduces on the first attempt.
 */
final class ShrinkSearch {

  /**
   * The number of runs with which each change is tried.
   *
   * @param first the initial number
   * @param max the maximum, to which the number grows while no change succeeds
   */
  record Attempts(int first, int max) {
    private static final int GROWTH = 4;
  }

  /**
   * The time kept after the last event that proves the finding, since later events may be part of
   * it.
   */
  private static final Duration MARGIN = Duration.ofMillis(100);

  private static final Duration MIN_RUN_DURATION = Duration.ofMillis(500);
  private static final long ROUNDING_MILLIS = 100;

  /**
   * The earliest time for the first fault, by which clients have written data that could be lost.
   */
  private static final Duration EARLIEST_FAULT_TIME = Duration.ofMillis(200);

  private static final Duration MIN_FAULT_DURATION = Duration.ofMillis(50);
  private static final int MIN_NODES = 3;
  private static final List<Integer> CLIENT_COUNTS = List.of(1, 2, 3, 4, 6, 8, 12);
  private static final List<Double> RATES = List.of(5.0, 10.0, 20.0, 50.0, 100.0, 200.0);
  private static final double SMALL_RATE = 50;
  private static final int SMALL_CONCURRENCY = 6;
  private static final ScenarioKey<Integer> KEYS_OPTION = Workloads.keyOf(Option.KEYS);
  private static final List<Integer> KEY_COUNTS = List.of(1, 2);

  private final Reproducer reproducer;
  private final Attempts attempts;
  private final TimeLimit limit;
  private final Consumer<String> progress;
  private final List<Integer> nodeCounts;
  private Reproduction smallestReproduction;
  private int runsPerCandidate;

  /**
   * Creates a search.
   *
   * @param reproduction the run to start from
   */
  ShrinkSearch(
      Reproduction reproduction,
      Reproducer reproducer,
      Attempts attempts,
      TimeLimit limit,
      Consumer<String> progress) {
    this.smallestReproduction = reproduction;
    this.reproducer = reproducer;
    this.attempts = attempts;
    this.limit = limit;
    this.progress = progress;
    this.runsPerCandidate = attempts.first();
    this.nodeCounts = nodeCounts(reproduction.scenario());
  }

  /**
   * Returns the sizes to which the cluster may shrink, in ascending order. If the system declares
   * sizes, another one may fail for a reason of its own, such as a shard without a replica.
   */
  static List<Integer> nodeCounts(Scenario scenario) {
    List<Integer> declared =
        Stream.concat(
                GivenOptions.NONE
                    .withDefaultsOf(scenario.system())
                    .text(ClusterSettings.NODES)
                    .stream(),
                RunSetup.querySystem(scenario, SystemDescription::huntVariants).settings().stream()
                    .filter(each ->
                        !each.isArgument() && each.names().contains(ClusterSettings.NODES.word()))
                    .flatMap(each -> each.values().stream()))
            .filter(value -> !value.equals(Variants.DEFAULT))
            .map(Integer::valueOf)
            .toList();
    return declared.isEmpty()
        ? List.of(MIN_NODES)
        : declared.stream().filter(count -> count >= MIN_NODES).distinct().sorted().toList();
  }

  /**
   * Searches until nothing more can be removed or the time limit is reached, and returns the
   * smallest run.
   */
  Reproduction search() throws IOException, EnvironmentException {
    dropLateFaults();
    while (hasTime()) {
      long before = smallestReproduction.cost();
      tryEachReductionOnce();
      if (smallestReproduction.cost() == before) {
        if (runsPerCandidate >= attempts.max()) {
          break;
        }
        runsPerCandidate = Math.min(runsPerCandidate * Attempts.GROWTH, attempts.max());
      }
    }
    dropLateFaults();
    return smallestReproduction;
  }

  /** Returns whether another reduction leaves time for the two runs that remove late faults. */
  private boolean hasTime() {
    return !limit.expiresWithin(
        smallestReproduction.stepsAfterViolation().isEmpty()
            ? 0
            : 2 * reproducer.lastReproductionNanos());
  }

  /** Removes the faults that begin after the violation, which cannot have caused it. */
  private void dropLateFaults() throws IOException, EnvironmentException {
    for (List<String> late = smallestReproduction.stepsAfterViolation();
        !late.isEmpty() && !limit.isExpired();
        late = smallestReproduction.stepsAfterViolation()) {
      Candidate candidate = smallestReproduction.candidate();
      boolean isDropped =
          isSimulated()
              ? accept(reproducer.replay(candidate.withoutSteps(late)))
                  || accept(reproducer.replay(candidate.withoutStepsInSameSetup(late)))
              : accept(
                  reproducer.reproduce(
                      candidate.withoutSteps(late), runsPerCandidate, smallestReproduction.cost()));
      if (!isDropped) {
        return;
      }
    }
  }

  private void tryEachReductionOnce() throws IOException, EnvironmentException {
    shortenRun();
    reduceAll();
    reduce(LoadSettings.RATE, RATES);
    reduce(ClusterSettings.NODES, nodeCounts);
    reduce(KEYS_OPTION, KEY_COUNTS);
    reduce(LoadSettings.CONCURRENCY, CLIENT_COUNTS);
    minimize(smallestReproduction.candidate().plan().steps(), this::tryOnlySteps);
    startFaultsEarlier();
    shortenRun();
    if (isSimulated()) {
      minimize(
          defaultAndOptedInSimulatorFaults()
              .filter(fault ->
                  !smallestReproduction.scenario().simulatorFaults().disabled().contains(fault))
              .toList(),
          faults ->
              adoptIfSmallerReproduction(
                  smallestReproduction
                      .candidate()
                      .with(SimulatorFaultOptions.WITHOUT, backgroundFaultsExcept(faults))));
    }
    tryHalvingEachFault();
    adoptIfSmallerReproduction(
        smallestReproduction.candidate()); // Another seed may give a smaller run.
  }

  /**
   * Tries to end the run right after the finding is established, or else to halve its duration.
   * Repeats while either succeeds.
   */
  private void shortenRun() throws IOException, EnvironmentException {
    Duration current = smallestReproduction.scenario().load().duration();
    Duration sufficient = roundedUp(smallestReproduction.timeToFinding().plus(MARGIN));
    if (sufficient.compareTo(current) < 0 && adoptIfSmallerReproduction(withDuration(sufficient))) {
      shortenRun();
    } else if (current.compareTo(MIN_RUN_DURATION) > 0
        && adoptIfSmallerReproduction(withDuration(roundedUp(current.dividedBy(2))))) {
      shortenRun();
    }
  }

  /** Tries to remove all steps other than {@code kept}, along with those that depend on them. */
  private boolean tryOnlySteps(List<FaultStep> kept) throws IOException, EnvironmentException {
    Candidate current = smallestReproduction.candidate();
    List<String> removed =
        new ArrayList<>(current.plan().steps().stream().map(FaultStep::id).toList());
    kept.forEach(step -> removed.remove(step.id()));
    return removed.isEmpty() || adoptIfSmallerReproduction(current.withoutSteps(removed));
  }

  private Candidate withDuration(Duration duration) {
    return smallestReproduction.candidate().shortenedTo(duration);
  }

  private static Duration roundedUp(Duration duration) {
    return Duration.ofMillis(Math.ceilDiv(duration.toMillis(), ROUNDING_MILLIS) * ROUNDING_MILLIS);
  }

  /**
   * Tries to move the first fault to the earliest allowed time, shifting the others by the same
   * amount.
   */
  private void startFaultsEarlier() throws IOException, EnvironmentException {
    List<FaultStep> steps = smallestReproduction.candidate().plan().steps();
    Duration shift =
        steps.stream()
            .flatMap(
                step -> step.trigger() instanceof Trigger.At(Duration at) ? Stream.of(at) : null)
            .min(Comparator.naturalOrder())
            .orElse(Duration.ZERO)
            .minus(EARLIEST_FAULT_TIME);
    if (shift.isPositive()) {
      adoptIfSmallerReproduction(
          smallestReproduction
              .candidate()
              .with(
                  new FaultPlan(
                      steps.stream().map(step -> withEarlierStart(step, shift)).toList())));
    }
  }

  private static FaultStep withEarlierStart(FaultStep step, Duration shift) {
    return step.trigger() instanceof Trigger.At(Duration at)
        ? step.withTrigger(new Trigger.At(at.minus(shift)))
        : step;
  }

  private void tryHalvingEachFault() throws IOException, EnvironmentException {
    for (int i = 0; i < smallestReproduction.candidate().plan().steps().size(); i++) {
      List<FaultStep> steps = new ArrayList<>(smallestReproduction.candidate().plan().steps());
      FaultStep step = steps.get(i);
      Duration half = Duration.ofMillis(step.duration().toMillis() / 2);
      if (half.compareTo(MIN_FAULT_DURATION) >= 0) {
        steps.set(i, step.withDuration(half));
        adoptIfSmallerReproduction(smallestReproduction.candidate().with(new FaultPlan(steps)));
      }
    }
  }

  /** Sets {@code key} to the smallest of {@code numbers} that still reproduces the finding. */
  private <N extends Number> void reduce(ScenarioKey<N> key, List<N> numbers)
      throws IOException, EnvironmentException {
    for (N number : numbers) {
      if (isReduction(key, number)
          && adoptIfSmallerReproduction(
              withValueIfSmaller(smallestReproduction.candidate(), key, number))) {
        return;
      }
    }
  }

  /** Returns whether {@code key} applies to the best run, and is greater than {@code number}. */
  private <N extends Number> boolean isReduction(ScenarioKey<N> key, N number) {
    return smallestReproduction.scenario().unusedWarnings(List.of(key)).isEmpty()
        && number.doubleValue()
            < smallestReproduction.candidate().options().value(key).doubleValue();
  }

  private <N extends Number> Candidate withValueIfSmaller(
      Candidate candidate, ScenarioKey<N> key, N number) {
    if (!isReduction(key, number)) {
      return candidate;
    }
    Candidate smaller = candidate.with(key, number);
    return key.equals(ClusterSettings.NODES) ? smaller.withPlanThatFits() : smaller;
  }

  /**
   * Tries a small load and cluster in one step. A finding that needs a large load rarely reproduces
   * at intermediate sizes.
   */
  private void reduceAll() throws IOException, EnvironmentException {
    if (isReduction(LoadSettings.RATE, SMALL_RATE)) {
      Candidate small =
          withValueIfSmaller(smallestReproduction.candidate(), LoadSettings.RATE, SMALL_RATE);
      small = withValueIfSmaller(small, KEYS_OPTION, KEY_COUNTS.getLast());
      small = withValueIfSmaller(small, LoadSettings.CONCURRENCY, SMALL_CONCURRENCY);
      adoptIfSmallerReproduction(
          nodeCounts.isEmpty()
              ? small
              : withValueIfSmaller(small, ClusterSettings.NODES, nodeCounts.getFirst()));
    }
  }

  private boolean isSimulated() {
    return smallestReproduction.scenario().cluster().kind() == ClusterKind.SIMULATED;
  }

  private Stream<SimulatorFault> defaultAndOptedInSimulatorFaults() {
    return Arrays.stream(SimulatorFault.values())
        .filter(fault ->
            !SimulatorFault.OPT_IN.contains(fault)
                || smallestReproduction.scenario().simulatorFaults().enabled().contains(fault));
  }

  private List<SimulatorFault> backgroundFaultsExcept(List<SimulatorFault> faults) {
    return defaultAndOptedInSimulatorFaults().filter(fault -> !faults.contains(fault)).toList();
  }

  private boolean adoptIfSmallerReproduction(Candidate candidate)
      throws IOException, EnvironmentException {
    if (!hasTime()) {
      return false;
    }
    return accept(reproducer.reproduce(candidate, runsPerCandidate, smallestReproduction.cost()));
  }

  /** Makes a successful trial the best run so far, and returns whether it was successful. */
  private boolean accept(Optional<Reproduction> reproduction)
      throws IOException, EnvironmentException {
    if (reproduction.isEmpty()) {
      return false;
    }
    Reproduction smaller = reproduction.get();
    if (needsControlRun(smaller.candidate()) && reproducer.hasOtherCause(smaller.candidate())) {
      smaller.outcome().discard();
      return false;
    }
    if (!smaller.describeSize().equals(smallestReproduction.describeSize())) {
      progress.accept(smaller.describeSize() + " (run " + reproducer.runs() + ")");
    }
    smallestReproduction.outcome().discard();
    smallestReproduction = smaller;
    return true;
  }

  /** Returns whether {@code smaller} changes the cluster or the load, or removes the last fault. */
  private boolean needsControlRun(Candidate smaller) {
    Candidate before = smallestReproduction.candidate();
    return (smaller.plan().steps().isEmpty() && !before.plan().steps().isEmpty())
        || Stream.of(
                ClusterSettings.NODES, LoadSettings.RATE, LoadSettings.CONCURRENCY, KEYS_OPTION)
            .anyMatch(key -> !smaller.options().text(key).equals(before.options().text(key)));
  }

  /** Tests whether a sublist is sufficient to reproduce the finding. */
  interface Trial<T> {
    boolean suffices(List<T> part) throws IOException, EnvironmentException;
  }

  /**
   * Returns {@code all} without the elements that {@code trial} does not need. Large chunks are
   * removed first, as in delta debugging (Zeller and Hildebrandt, 2002).
   */
  static <T> List<T> minimize(List<T> all, Trial<T> trial)
      throws IOException, EnvironmentException {
    List<T> remaining = all;
    for (int size = all.size(); size > 0; size /= 2) {
      int from = 0;
      while (from < remaining.size()) {
        List<T> rest = new ArrayList<>(remaining);
        rest.subList(from, Math.min(from + size, remaining.size())).clear();
        if (trial.suffices(rest)) {
          remaining = rest;
        } else {
          from += size;
        }
      }
    }
    return remaining;
  }
}
