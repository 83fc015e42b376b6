package dev.faultline.junit;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.Availability;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.run.report.RunMetadata;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.results.ExitCode;
import dev.faultline.results.FaultAvailability;
import dev.faultline.results.FinishedRun;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunSummary;
import dev.faultline.results.WallClockAnchor;
import dev.faultline.results.page.RunPage;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes {@code report.html} for a cluster that a test used with its own clients. The report shows
 * the faults, the node logs, the recorded operations and the results of the test's checks.
 *
 * @param request the cluster's configuration
 * @param directory the run directory
 * @param recorded the test's operations and the faults
 * @param exits a description of the nodes that exited unexpectedly; empty if none did
 */
record ClusterReport(
    RunRequest request, RunDirectory directory, RecordedHistory recorded, String exits) {

  void write() throws IOException {
    History history = recorded.history();
    List<CheckResult> results = recorded.checkResults();
    RunSummary summary = summary(history, results);
    RunPage.write(
        directory.reportHtml(), new FinishedRun(summary, history, results, directory.path()));
  }

  private Verdict overallVerdict(List<CheckResult> results) {
    if (!exits.isEmpty()) {
      return Verdict.invalid();
    }
    return results.isEmpty()
        ? Verdict.unknown("the test asserted nothing of what it recorded")
        : results.stream()
            .map(CheckResult::verdict)
            .reduce(Verdict.valid(), Verdict::and)
            .and(
                RecordedHistory.describeGap(recorded.history())
                    .<Verdict>map(Verdict::unknown)
                    .orElse(Verdict.valid()));
  }

  private @Nullable String verdictReason(Verdict verdict) {
    return verdict instanceof Verdict.Unknown(String reason)
        ? reason
        : exits.isEmpty() ? null : exits;
  }

  private RunSummary summary(History history, List<CheckResult> results) {
    Verdict verdict = overallVerdict(results);
    Scenario scenario = request.scenario();
    List<FaultAvailability> faults =
        FaultAvailability.of(Availability.of(history, FaultWindows.of(history)));
    return new RunSummary(
        RunSummary.VERSION,
        scenario.name(),
        scenario.seed().toString(),
        RunMetadata.VERSION,
        recorded.startTime(),
        Duration.between(recorded.startTime(), Instant.now()).toNanos(),
        new RunSummary.Deployment(
            request.system().name(),
            null,
            scenario.cluster().kind().label(),
            request.links().label(),
            scenario.cluster().options().deviation().orElse(null),
            scenario.cluster().nodeNames()),
        "clients of a test",
        faults.stream().map(FaultAvailability::fault).toList(),
        verdict.word(),
        verdictReason(verdict),
        ExitCode.of(verdict).status(),
        new RunSummary.Measurements(OutcomeCounts.of(history), history.keyCount() - 1L, null, null),
        new RunSummary.HarnessHealth(0, 0, 0),
        request.reproduceCommands(),
        ShellCommand.of(List.of("check", ShellCommand.portablePath(directory.historyNdjson()))),
        faults,
        new WallClockAnchor(recorded.startTime(), 0),
        null,
        RunProperties.of(results).all());
  }
}
