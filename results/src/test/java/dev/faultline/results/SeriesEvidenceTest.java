package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Property;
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

  @Test
  void aRareOperationIsJudgedOverTheSeries() {
    SeriesEvidence unlucky = with(Property.rare("cas succeeds", 30, "no cas succeeded"));
    SeriesEvidence twice = unlucky.merge(unlucky);

    assertThat(unlucky.describeGap(List.of())).isEmpty();
    assertThat(twice.describeGap(List.of())).isPresent();
    assertThat(
            twice.merge(with(Property.held("cas succeeds", 1))).merge(twice).describeGap(List.of()))
        .isEmpty();
  }

  private static SeriesEvidence with(Property property) {
    return SeriesEvidence.of(
        new HistoryBuilder().build(),
        List.of(Property.attach(result("stats", Verdict.valid()), List.of(property))));
  }

  private static SeriesEvidence crashed(Verdict stats) {
    return SeriesEvidence.of(
        new HistoryBuilder().build(),
        List.of(
            Property.withCause(result("recovery", Verdict.unknown("not checked")), Cause.VIOLATION),
            result("logs", Verdict.invalid()),
            result("stats", stats)));
  }

  private static CheckResult result(String checker, Verdict verdict) {
    return new CheckResult(checker, verdict, "", List.of(), new Json.Obj(Map.of()), 0, 0);
  }
}
