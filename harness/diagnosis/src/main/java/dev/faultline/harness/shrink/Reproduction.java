package dev.faultline.harness.shrink;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.results.text.NumberText;
import java.time.Duration;
import java.util.List;

/** A run that reproduced the finding, with its resolved scenario. */
record Reproduction(RunOutcome outcome, Scenario scenario) {

  Reproduction(RunOutcome outcome) {
    this(outcome, outcome.candidate().scenario());
  }

  Candidate candidate() {
    return outcome.candidate();
  }

  History history() {
    return outcome.history();
  }

  List<CheckResult> results() {
    return outcome.results();
  }

  /**
   * Returns the cost that shrinking minimizes, which measures the run's complexity for a reader and
   * for the next run. One fault weighs as much as a hundred operations.
   */
  long cost() {
    List<FaultStep> faults = candidate().plan().steps();
    int simulatorFaultCount =
        scenario.cluster().kind() == ClusterKind.SIMULATED
            ? SimulatorFault.values().length - scenario.simulatorFaults().disabled().size()
            : 0;
    return 100L * faults.size()
        + 30L * (scenario.cluster().nodes() + simulatorFaultCount)
        + 10L * scenario.load().concurrency()
        + operations()
        + (scenario.load().duration().toMillis()
                + timeToFinding().toMillis()
                + faults.stream().mapToLong(step -> step.duration().toMillis()).sum())
            / 100;
  }

  /** Describes the size of the run up to the point where the finding was established. */
  String describeSize() {
    return "%s, %s, %s, %s in %s"
        .formatted(
            NumberText.count(candidate().plan().steps().size(), "fault"),
            NumberText.count(scenario.cluster().nodes(), "node"),
            NumberText.count(scenario.load().concurrency(), "client"),
            NumberText.count(operations(), "operation"),
            Times.duration(timeToFinding().toNanos()));
  }

  /** Returns the number of operations invoked before the finding was established. */
  int operations() {
    int operations = 0;
    int last = lastEvidenceEventIndex();
    for (int i = 0; i <= last; i++) {
      if (history().process(i) >= 0 && history().type(i) == EventType.INVOKE) {
        operations++;
      }
    }
    return operations;
  }

  /** Returns the time from the start of the main phase until the finding was established. */
  Duration timeToFinding() {
    long beginNanos = FaultWindows.of(history()).phase(Phase.MAIN).map(Phase::timeNanos).orElse(0L);
    return Duration.ofNanos(history().timeNanos(lastEvidenceEventIndex()) - beginNanos);
  }

  private int lastEvidenceEventIndex() {
    return violation().lastEvent();
  }

  Violation violation() {
    return Violation.first(history(), results()).orElseThrow();
  }

  /** Returns the ids of the plan's steps that had not begun when the violation was complete. */
  List<String> stepsAfterViolation() {
    return candidate().stepsAfter(history(), lastEvidenceEventIndex());
  }
}
