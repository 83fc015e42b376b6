package dev.faultline.harness.run.report;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.faults.StateSample;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.checkers.replicas.ReplicaChecker;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioSequences;
import dev.faultline.results.text.SecretMask;
import dev.faultline.workloads.commands.CommandsWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The checkers applied to a run: the workload's checker ({@code workloadChecker}) and the general
 * ones, with a time limit for checking.
 */
public record CheckerSuite(
    Checker workloadChecker, List<Checker> generalCheckers, Duration checkTime) {

  /** Returns the checkers for a run of {@code scenario}, whose workload has {@code checker}. */
  public static CheckerSuite of(Checker checker, Scenario scenario) {
    List<String> required = new ArrayList<>(scenario.faults().requestedKinds());
    // A history lists only the planned kinds of fault, so the stats checker reports these as
    // missing.
    new ScenarioSequences(scenario)
        .omitted()
        .forEach(each -> required.add("sequence " + each.label()));
    return new CheckerSuite(
        scenario.workload().equals(CommandsWorkload.NAME)
            ? new CommandsChecker(/* expectsCommands= */ true)
            : checker,
        Checkers.generalCheckers(required),
        scenario.checkTime());
  }

  /**
   * Runs all checkers and returns their results. Those of the assertions and replicas checkers are
   * omitted if they had nothing to check, or nothing to add.
   */
  public List<CheckResult> check(Recording recording, ExecutionCheck execution) {
    Budget budget = new Budget(checkTime, Budget.standard().memoryBytes());
    CheckResult main = checkWorkload(recording, budget);
    boolean isInvalid = main.verdict() instanceof Verdict.Invalid;
    List<CheckResult> results =
        Stream.concat(
                Stream.of(main),
                generalCheckers.stream()
                    .map(checker -> checker.checkWithEvidence(recording, budget))
                    .filter(result -> !ReplicaChecker.isEmpty(result))
                    .filter(result -> !(isInvalid && ReplicaChecker.isOnlyOutOfOrder(result)))
                    .map(result ->
                        result.checker().equals(ReplicaChecker.NAME)
                            ? withSymptoms(result, recording)
                            : result))
            .filter(result -> !AssertionsChecker.isEmpty(result))
            .map(CheckerSuite::withMaskedLines)
            .toList();
    return execution.complete(
        withCauseBeforeRecovery(results, recording.history()), recording.history());
  }

  private CheckResult checkWorkload(Recording recording, Budget budget) {
    StartupAnswers startup = StartupAnswers.in(recording.history());
    if (startup.events().isEmpty()) {
      return withSymptoms(workloadChecker.checkWithEvidence(recording, budget), recording);
    }
    Recording rest = new Recording(startup.asFailures(), recording.logDirectory());
    return Property.add(
        withSymptoms(workloadChecker.checkWithEvidence(rest, budget), rest),
        List.of(startup.property()));
  }

  private static CheckResult withMaskedLines(CheckResult result) {
    List<Finding> findings =
        result.findings().stream()
            .map(finding -> finding.withLines(SecretMask.OUTPUT.maskLines(finding.lines())))
            .toList();
    return new CheckResult(
        result.checker(),
        result.verdict(),
        result.summary(),
        findings,
        result.details(),
        result.elapsedNanos(),
        result.peakBytes());
  }

  /**
   * Moves a violation in the nodes' sampled states ahead of a later failure to recover, which it
   * may have caused. All other results keep their order, because the first violation identifies a
   * finding.
   */
  private static List<CheckResult> withCauseBeforeRecovery(
      List<CheckResult> results, History history) {
    List<String> names = results.stream().map(CheckResult::checker).toList();
    int recovery = names.indexOf(RecoveryChecker.NAME);
    int replicas = names.indexOf(ReplicaChecker.NAME);
    if (recovery < 0 || replicas < recovery) {
      return results;
    }
    int event = provingEvent(results.get(replicas));
    if (event < 0
        || event > provingEvent(results.get(recovery))
        || !history.f(event).equals(StateSample.FUNCTION)) {
      return results;
    }
    List<CheckResult> reordered = new ArrayList<>(results);
    reordered.add(recovery, reordered.remove(replicas));
    return List.copyOf(reordered);
  }

  /** Returns the last event of the first violation in {@code result}, or -1 if there is none. */
  private static int provingEvent(CheckResult result) {
    return result.violations().stream()
        .limit(1)
        .flatMap(finding -> finding.events().stream())
        .reduce(-1, Math::max);
  }

  /**
   * Adds the symptoms that the workload's checker recognizes to the violations in {@code result}.
   */
  private CheckResult withSymptoms(CheckResult result, Recording recording) {
    String summary = result.summary();
    List<Finding> findings = new ArrayList<>();
    for (Finding finding : result.findings()) {
      boolean isViolation = finding.severity() == Finding.Severity.VIOLATION;
      findings.add(isViolation ? workloadChecker.classify(finding, recording.history()) : finding);
      if (findings.size() == 1) {
        summary = summary.replace(finding.claim(), findings.getFirst().claim());
      }
    }
    return new CheckResult(
        result.checker(),
        result.verdict(),
        summary,
        findings,
        result.details(),
        result.elapsedNanos(),
        result.peakBytes());
  }
}
