package dev.faultline.harness.explain;

import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.Branch;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.harness.vary.Variation;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.explain.FailureRate;
import dev.faultline.results.explain.Tally;
import java.time.Duration;
import java.util.stream.Stream;

/** The runs that branch from the explained run at one time, with their outcomes. */
final class Branches implements Variation {

  static final int MAX_RUNS = 20;

  /** The number of runs that is enough if all of them have the same outcome. */
  private static final int UNANIMOUS_RUNS = 10;

  private final Candidate candidate;
  private final NodeWatch watch;
  private final long branchNanos;
  private final boolean removesFault;
  private int lostRuns;
  private Tally tally = Tally.EMPTY;

  private Branches(Candidate candidate, NodeWatch watch, long branchNanos, boolean removesFault) {
    this.candidate = candidate;
    this.watch = watch;
    this.branchNanos = branchNanos;
    this.removesFault = removesFault;
  }

  /** Returns the variation that changes only the random choices from {@code branchNanos} on. */
  static Branches at(Candidate original, long branchNanos) {
    return new Branches(original, NodeWatch.NONE, branchNanos, false);
  }

  /**
   * Returns a variation that lacks a fault. Its first run keeps the original random choices, and
   * the others branch at {@code branchNanos}.
   *
   * @param watch suppresses the fault, unless {@code candidate} already lacks it
   */
  static Branches withoutFault(Candidate candidate, NodeWatch watch, long branchNanos) {
    return new Branches(candidate, watch, branchNanos, true);
  }

  @Override
  public Candidate run(int number) {
    if (removesFault && number == 0) {
      return candidate;
    }
    Scenario scenario = candidate.scenario();
    Duration at = Duration.ofNanos(branchNanos);
    Branch added = new Branch(at, scenario.seed().fork("branch " + number + " at " + branchNanos));
    return candidate.with(
        SimulatorFaultOptions.BRANCH,
        Stream.concat(
                scenario.simulatorFaults().branches().stream()
                    .filter(each -> each.at().compareTo(at) < 0),
                Stream.of(added))
            .toList());
  }

  @Override
  public NodeWatch watch() {
    return watch;
  }

  /** Returns the simulator's time from which the runs differ. */
  long branchNanos() {
    return branchNanos;
  }

  boolean removesFault() {
    return removesFault;
  }

  void recordOutcome(boolean reproducedViolation, RunOutcome outcome) {
    tally =
        tally.plus(reproducedViolation, outcome.verdict(), FindingKinds.allIn(outcome.results()));
  }

  FailureRate rate() {
    return tally.rate();
  }

  /** Returns the number of runs that had only violations of other kinds. */
  int otherViolations() {
    return tally.otherViolations();
  }

  void countLoss() {
    lostRuns++;
  }

  /** Returns the least number of further runs that this variation needs. */
  int minRemainingRuns() {
    boolean isUnanimous = tally.failed() == 0 || tally.failed() == tally.runs();
    return (isUnanimous ? UNANIMOUS_RUNS : MAX_RUNS) - tally.runs() - lostRuns;
  }
}
