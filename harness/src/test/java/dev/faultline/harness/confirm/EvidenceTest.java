package dev.faultline.harness.confirm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.results.FindingKind;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EvidenceTest {

  @ParameterizedTest
  @CsvSource({
    "recovery: stalled-majority, false",
    "replicas: stuck-replica, false",
    "linearizable: stale-read, true"
  })
  void anIncompleteProgressCheckIsNoPassForALivenessBug(String kind, boolean isPass) {
    HistoryBuilder history = new HistoryBuilder();
    history.append(
        NemesisEvents.event(
            0, StatsChecker.INCOMPLETE_CHECK_FUNCTION, Json.of("progress was not required")));
    CheckResult stats = new StatsChecker().check(history.build(), Budget.standard());

    Verdict verdict =
        Evidence.verdictAbout(FindingKind.parse(kind), Verdict.valid(), List.of(stats));

    assertThat(verdict instanceof Verdict.Valid).isEqualTo(isPass);
  }
}
