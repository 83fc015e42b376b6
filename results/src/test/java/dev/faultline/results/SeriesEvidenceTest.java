package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SeriesEvidenceTest {

  @Test
  void aCrashIsEvidenceOnlyIfTheRunAlsoTestedTheWorkload() {
    SeriesEvidence early = crashed(Verdict.unknown("no operation succeeded"));

    assertThat(early.describeGap(List.of()))
        .contains("no run was conclusive: no operation succeeded");
    assertThat(early.merge(crashed(Verdict.valid())).describeGap(List.of())).isEmpty();
    assertThat(crashed(Verdict.valid()).describeGap(List.of("kill"))).isPresent();
  }

  @Test
  void aGapForbidsValidButHidesNoViolation() {
    assertThat(SeriesEvidence.verdict(List.of(ExitCode.VALID), true)).isEqualTo(ExitCode.UNKNOWN);
    assertThat(SeriesEvidence.verdict(List.of(ExitCode.INVALID), true)).isEqualTo(ExitCode.INVALID);
  }

  private static SeriesEvidence crashed(Verdict stats) {
    return SeriesEvidence.of(
        new HistoryBuilder().build(),
        List.of(
            result("recovery", Verdict.unknown("not checked")),
            result("logs", Verdict.invalid()),
            result("stats", stats)));
  }

  private static CheckResult result(String checker, Verdict verdict) {
    return new CheckResult(checker, verdict, "", List.of(), new Json.Obj(Map.of()), 0, 0);
  }
}
