package dev.faultline.harness.shrink;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.HumanDuration;
import dev.faultline.nemeses.plan.Trigger;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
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
  private static final long STEP_MILLIS = 100;

  /**
   * The earliest time for the first fault, by which clients have written data that could be lost.
   */
  private static final Duration FIRST_FAULT = Duration.ofMillis(200);

  private static final Duration MIN_FAULT_DURATION = Duration.ofMillis(50);
  private static final List<Integer> NODES = List.of(3);
  private static final List<Integer> PROCESSES = List.of(1, 2, 3, 4, 6, 8, 12);
  private static final List<Integer> RATES = List.of(5, 10, 20, 50, 100, 200);
  private static final int SMALL_RATE = 50;
  private static final int SMALL_CONCURRENCY = 6;
  private static final ScenarioKey<?> KEYS_AT_ONCE = Scenario.key("keys").orElseThrow();
  private static final List<Integer> KEYS = List.of(1, 2);

  private final Trials trials;
  private final Attempts attempts;
  private final TimeLimit limit;
  private final Consumer<String> progress;
  private Reproduction best;
  private int runsPerCandidate;

  /**
   * Creates a search.
   *
   * @param shown the run to start from
   */
  ShrinkSearch(
      Reproduction shown,
      Trials trials,
      Attempts attempts,
      TimeLimit limit,
      Consumer<String> progress) {
    this.best = shown;
    this.trials = trials;
    this.attempts = attempts;
    this.limit = limit;
    this.progress = progress;
    this.runsPerCandidate = attempts.first();
  }

  /**
   * Searches until nothing more can be removed or the time limit is reached, and returns the
   * smallest run.
   */
  Reproduction search() throws IOException, EnvironmentException {
    dropLateFaults();
    while (!limit.isOver()) {
      long before = best.cost();
      reduceOnce();
      if (best.cost() == before) {
        if (runsPerCandidate >= attempts.max()) {
          break;
        }
        runsPerCandidate = Math.min(runsPerCandidate * Attempts.GROWTH, attempts.max());
      }
    }
    dropLateFaults();
    return best;
  }

  /**
   * Removes the faults that begin after the violation, which cannot have caused it. In simulation
   * this takes one or two runs, so it is done even after the time limit.
   */
  private void dropLateFaults() throws IOException, EnvironmentException {
    for (List<String> late = best.lateSteps();
        !late.isEmpty() && !limit.isStopped();
        late = best.lateSteps()) {
      Candidate candidate = best.candidate();
      boolean isDropped =
          isSimulated()
              ? accept(trials.replay(candidate.withoutSteps(late)))
                  || accept(trials.replay(candidate.withoutStepsInSameSetup(late)))
              : reproduces(candidate.withoutSteps(late));
      if (!isDropped) {
        return;
      }
    }
  }

  private void reduceOnce() throws IOException, EnvironmentException {
    shorten();
    reduceAll();
    reduce(LoadSettings.RATE, RATES);
    if (best.scenario().cluster().services().isEmpty()) { // Named Compose services are kept.
      reduce(ClusterSettings.NODES, NODES);
    }
    reduce(KEYS_AT_ONCE, KEYS);
    reduce(LoadSettings.CONCURRENCY, PROCESSES);
    smallest(
        best.candidate().plan().steps(),
        steps -> reproduces(best.candidate().with(new FaultPlan(steps))));
    startFaultsEarlier();
    shorten();
    if (isSimulated()) {
      smallest(
          backgroundFaults()
              .filter(fault -> !best.scenario().world().spared().contains(fault))
              .toList(),
          faults ->
              reproduces(best.candidate().with(SimulatorFaultOptions.WITHOUT, allBut(faults))));
    }
    shortenFaults();
    reproduces(best.candidate()); // Another seed may give a smaller run.
  }

  /**
   * Tries to end the run right after the finding is established, or else to halve its duration.
   * Repeats while either succeeds.
   */
  private void shorten() throws IOException, EnvironmentException {
    Duration now = best.scenario().load().duration();
    Duration enough = rounded(best.timeToFinding().plus(MARGIN));
    if (enough.compareTo(now) < 0 && reproduces(withDuration(enough))) {
      shorten();
    } else if (now.compareTo(MIN_RUN_DURATION) > 0
        && reproduces(withDuration(rounded(now.dividedBy(2))))) {
      shorten();
    }
  }

  private Candidate withDuration(Duration duration) {
    return best.candidate().with(LoadSettings.DURATION, HumanDuration.format(duration));
  }

  private static Duration rounded(Duration duration) {
    return Duration.ofMillis(Math.ceilDiv(duration.toMillis(), STEP_MILLIS) * STEP_MILLIS);
  }

  /**
   * Tries to move the first fault to the earliest allowed time, shifting the others by the same
   * amount.
   */
  private void startFaultsEarlier() throws IOException, EnvironmentException {
    List<FaultStep> steps = best.candidate().plan().steps();
    Duration wait =
        steps.stream()
            .flatMap(
                step -> step.trigger() instanceof Trigger.At(Duration at) ? Stream.of(at) : null)
            .min(Comparator.naturalOrder())
            .orElse(Duration.ZERO)
            .minus(FIRST_FAULT);
    if (wait.isPositive()) {
      reproduces(
          best.candidate()
              .with(new FaultPlan(steps.stream().map(step -> earlier(step, wait)).toList())));
    }
  }

  private static FaultStep earlier(FaultStep step, Duration by) {
    return step.trigger() instanceof Trigger.At(Duration at)
        ? step.withTrigger(new Trigger.At(at.minus(by)))
        : step;
  }

  private void shortenFaults() throws IOException, EnvironmentException {
    for (int i = 0; i < best.candidate().plan().steps().size(); i++) {
      List<FaultStep> steps = new ArrayList<>(best.candidate().plan().steps());
      FaultStep step = steps.get(i);
      Duration half = Duration.ofMillis(step.duration().toMillis() / 2);
      if (half.compareTo(MIN_FAULT_DURATION) >= 0) {
        steps.set(i, step.withDuration(half));
        reproduces(best.candidate().with(new FaultPlan(steps)));
      }
    }
  }

  /** Sets {@code key} to the smallest of {@code numbers} that still reproduces the finding. */
  private void reduce(ScenarioKey<?> key, List<Integer> numbers)
      throws IOException, EnvironmentException {
    double now = Double.parseDouble(best.candidate().options().text(key).orElse(key.defaultText()));
    for (int number : numbers) {
      if (number < now && reproduces(best.candidate().with(key, number).withPlanThatFits())) {
        return;
      }
    }
  }

  /**
   * Tries a small load and cluster in one step. A finding that needs a large load rarely reproduces
   * at intermediate sizes.
   */
  private void reduceAll() throws IOException, EnvironmentException {
    if (best.scenario().load().rate() > SMALL_RATE) {
      reproduces(
          best.candidate()
              .with(LoadSettings.RATE, SMALL_RATE)
              .with(ClusterSettings.NODES, NODES.getFirst())
              .with(KEYS_AT_ONCE, KEYS.getLast())
              .with(LoadSettings.CONCURRENCY, SMALL_CONCURRENCY)
              .withPlanThatFits());
    }
  }

  private boolean isSimulated() {
    return best.scenario().cluster().kind() == ClusterKind.SIMULATED;
  }

  private Stream<SimulatorFault> backgroundFaults() {
    return Arrays.stream(SimulatorFault.values())
        .filter(fault ->
            !SimulatorFault.ASKED_FOR.contains(fault)
                || best.scenario().world().added().contains(fault));
  }

  private String allBut(List<SimulatorFault> faults) {
    return backgroundFaults()
        .filter(fault -> !faults.contains(fault))
        .map(SimulatorFault::word)
        .collect(Collectors.joining(","));
  }

  private boolean reproduces(Candidate candidate) throws IOException, EnvironmentException {
    if (limit.isOver()) {
      return false;
    }
    return accept(trials.reproduce(candidate, runsPerCandidate, best.cost()));
  }

  /** Makes a successful trial the best run so far, and returns whether it was successful. */
  private boolean accept(Optional<Reproduction> shown) {
    shown.ifPresent(smaller -> {
      String before = best.size();
      best = smaller;
      if (!best.size().equals(before)) {
        progress.accept(best.size() + " (run " + trials.runs() + ")");
      }
    });
    return shown.isPresent();
  }

  /** Tests whether a sublist is sufficient to reproduce the finding. */
  interface Trial<T> {
    boolean suffices(List<T> part) throws IOException, EnvironmentException;
  }

  /**
   * Returns {@code all} without the elements that {@code trial} does not need. Large chunks are
   * removed first, as in delta debugging (Zeller and Hildebrandt, 2002).
   */
  static <T> List<T> smallest(List<T> all, Trial<T> trial)
      throws IOException, EnvironmentException {
    List<T> left = all;
    for (int size = all.size(); size > 0; size /= 2) {
      int from = 0;
      while (from < left.size()) {
        List<T> rest = new ArrayList<>(left);
        rest.subList(from, Math.min(from + size, left.size())).clear();
        if (trial.suffices(rest)) {
          left = rest;
        } else {
          from += size;
        }
      }
    }
    return left;
  }
}
