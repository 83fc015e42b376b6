package dev.faultline.harness.confirm;

import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.PlanSource;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.Branch;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Generates variations of a run: the same workload and faults, with other random choices and
 * slightly different timing.
 *
 * <p>Every variation diverges from the original at time zero. One that replayed the beginning of
 * the original would fail far more often on the original build than on any other, whether or not
 * the other has the bug.
 *
 * @param scenario the scenario of the original run
 * @param plan its fault plan
 */
public record NearbyRuns(Scenario scenario, FaultPlan plan) {

  /** The maximum shifts of a fault, used in turn. */
  private static final List<Duration> SHIFTS =
      List.of(Duration.ZERO, Duration.ofMillis(30), Duration.ofMillis(300));

  /** Omits faults that the run ends before, which would make every passing variation UNKNOWN. */
  public NearbyRuns {
    plan = plan.withoutSteps(plan.stepsDueAfter(scenario.load().duration()));
  }

  /**
   * Returns the options that turn the original into the variation {@code number}. Even numbers keep
   * the seed, and with it the client operations and the rates of background faults.
   */
  public GivenOptions options(int number) {
    Seed fresh = seed(number);
    boolean keepsSeed = number % 2 == 0;
    GivenOptions options =
        GivenOptions.NONE.withValue(Scenario.SEED, keepsSeed ? scenario.seed() : fresh);
    if (scenario.cluster().kind() == ClusterKind.SIMULATED) {
      options =
          options.withValue(
              SimulatorFaultOptions.BRANCH, List.of(new Branch(Duration.ZERO, fresh)));
    }
    return options.withValue(
        FaultSettings.PLAN, Optional.of(new PlanSource.Inline(shiftedPlan(number))));
  }

  /** Returns the variation {@code number} for the build that has the options {@code build}. */
  public Candidate candidate(GivenOptions build, int number) {
    return new Candidate(build.overlaidWith(options(number)), shiftedPlan(number));
  }

  /**
   * Returns the number of the {@code n}th variation that keeps the seed and shifts the faults most.
   */
  public static int withLargestShift(int n) {
    return 2 * SHIFTS.size() * n + SHIFTS.size() - 1;
  }

  private Seed seed(int variationNumber) {
    return scenario.seed().fork("nearby run " + variationNumber);
  }

  private FaultPlan shiftedPlan(int variationNumber) {
    Duration maxShift = SHIFTS.get(variationNumber % SHIFTS.size());
    RandomGenerator random = seed(variationNumber).fork("shifts").random();
    return new FaultPlan(
        plan.steps().stream().map(step -> shiftRandomly(step, maxShift, random)).toList());
  }

  /**
   * Moves the start of {@code step}. A delay after an event changes by at most half, because a
   * short delay is usually what makes the step effective.
   */
  private static FaultStep shiftRandomly(
      FaultStep step, Duration maxShift, RandomGenerator random) {
    Trigger trigger =
        switch (step.trigger()) {
          case Trigger.At(Duration time) -> new Trigger.At(shiftRandomly(time, maxShift, random));
          case Trigger.After(Trigger.Event event, Duration delay) ->
              new Trigger.After(event, shiftRandomly(delay, maxShift, random));
        };
    return step.withTrigger(trigger);
  }

  private static Duration shiftRandomly(Duration time, Duration maxShift, RandomGenerator random) {
    long maxMillis = Math.min(maxShift.toMillis(), time.toMillis() / 2);
    return time.plusMillis(random.nextLong(-maxMillis, maxMillis + 1));
  }
}
