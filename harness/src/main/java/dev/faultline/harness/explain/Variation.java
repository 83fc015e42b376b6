package dev.faultline.harness.explain;

import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.shrink.Candidate;
import dev.faultline.harness.simulation.Branch;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.results.explain.FailureRate;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One way to vary the explained run, with the outcomes of the runs that have tried it. */
final class Variation {

  private static final int MAX_RUNS = 20;

  /** The number of runs that is enough if all of them have the same outcome. */
  private static final int UNANIMOUS_RUNS = 10;

  private final Candidate candidate;
  private final NodeWatch watch;
  private final long branchNanos;
  private final boolean removesFault;
  private int runs;
  private int failures;
  private int otherViolations;

  private Variation(Candidate candidate, NodeWatch watch, long branchNanos, boolean removesFault) {
    this.candidate = candidate;
    this.watch = watch;
    this.branchNanos = branchNanos;
    this.removesFault = removesFault;
  }

  /** Returns the variation that changes only the random choices from {@code branchNanos} on. */
  static Variation branch(Candidate original, long branchNanos) {
    return new Variation(original, NodeWatch.NONE, branchNanos, false);
  }

  /**
   * Returns a variation that lacks a fault. Its first run keeps the original random choices, and
   * the others branch at {@code branchNanos}.
   *
   * @param watch suppresses the fault, unless {@code candidate} already lacks it
   */
  static Variation without(Candidate candidate, NodeWatch watch, long branchNanos) {
    return new Variation(candidate, watch, branchNanos, true);
  }

  /** Returns the configuration of the next run. */
  Candidate nextRun() {
    if (removesFault && runs == 0) {
      return candidate;
    }
    Scenario scenario = candidate.scenario();
    Duration at = Duration.ofNanos(branchNanos);
    Branch added = new Branch(at, scenario.seed().fork("branch " + runs + " at " + branchNanos));
    return candidate.with(
        SimulatorFaultOptions.BRANCH,
        Stream.concat(
                scenario.world().branches().stream().filter(each -> each.at().compareTo(at) < 0),
                Stream.of(added))
            .map(Branch::toString)
            .collect(Collectors.joining(",")));
  }

  NodeWatch watch() {
    return watch;
  }

  /** Returns the simulator's time from which the runs differ. */
  long branchNanos() {
    return branchNanos;
  }

  boolean removesFault() {
    return removesFault;
  }

  /** Counts a run. {@code isInvalid} says whether it had a violation of any kind. */
  void count(boolean hasFailed, boolean isInvalid) {
    runs++;
    failures += hasFailed ? 1 : 0;
    otherViolations += isInvalid && !hasFailed ? 1 : 0;
  }

  FailureRate rate() {
    return FailureRate.of(failures, runs);
  }

  /** Returns the number of runs that had only violations of other kinds. */
  int otherViolations() {
    return otherViolations;
  }

  boolean needsRuns() {
    return runs < (failures == 0 || failures == runs ? UNANIMOUS_RUNS : MAX_RUNS);
  }
}
