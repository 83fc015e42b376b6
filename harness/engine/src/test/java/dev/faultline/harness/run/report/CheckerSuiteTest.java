package dev.faultline.harness.run.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckerSuiteTest {
  @TempDir Path directory;

  /** Checks a run in which two nodes lead one term, and which then does not recover. */
  private List<CheckResult> check(GivenOptions options) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("history.ndjson"),
            """
            {"index":0,"time":0,"process":"nemesis","type":"info","f":"phase","value":{"phase":"main"}}
            {"index":1,"time":1,"process":"nemesis","type":"info","f":"state-checks","value":{"nodes":["n1","n2"],"checks":["one-leader"]}}
            {"index":2,"time":2,"process":0,"type":"invoke","f":"write","key":"k","value":1}
            {"index":3,"time":3,"process":0,"type":"ok","f":"write","key":"k","value":1}
            {"index":4,"time":4,"process":"nemesis","type":"info","f":"node-state","value":{"node":"n1","role":"leader","term":2}}
            {"index":5,"time":5,"process":"nemesis","type":"info","f":"node-state","value":{"node":"n2","role":"leader","term":2}}
            {"index":6,"time":6,"process":"nemesis","type":"info","f":"phase","value":{"phase":"heal"}}
            {"index":7,"time":7,"process":"nemesis","type":"info","f":"phase","value":{"phase":"unrecovered"}}
            """);
    return CheckerSuite.of(new StatsChecker(), Scenario.resolve(options))
        .check(new Recording(HistoryReader.read(file), directory), ExecutionCheck.OF_HISTORY);
  }

  @Test
  void anEarlierViolationOfNodeStatesPrecedesAFailureToRecover() throws IOException {
    assertThat(check(GivenOptions.NONE))
        .filteredOn(result -> !result.violations().isEmpty())
        .map(CheckResult::checker)
        .containsExactly("replicas", "recovery");
  }

  @Test
  void aSequenceThatDoesNotFitIsInconclusive() throws IOException {
    GivenOptions options =
        GivenOptions.NONE
            .with(FaultSettings.FAULTS, "none")
            .with(FaultSettings.SEQUENCES, "leader-churn,voter-crash");
    Verdict tooShort =
        Verdict.unknown("--duration is too short for these faults: sequence voter-crash");

    assertThat(check(options.with(LoadSettings.DURATION, "2s")))
        .map(CheckResult::verdict)
        .contains(tooShort);
    assertThat(check(options.with(LoadSettings.DURATION, "2m")))
        .map(CheckResult::verdict)
        .doesNotContain(tooShort);
  }
}
