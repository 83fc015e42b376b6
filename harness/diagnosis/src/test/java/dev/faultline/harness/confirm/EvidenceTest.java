package dev.faultline.harness.confirm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Verdict;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.PlanJson;
import dev.faultline.results.FindingKinds;
import java.util.List;
import org.junit.jupiter.api.Test;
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
    CheckResult recovery =
        Property.attach(
            new CheckOutcome(List.of(), "recovered", null).toResult("recovery", 0),
            List.of(Property.notShown("progress", Cause.RARE, "progress was not required")));

    Verdict verdict =
        Evidence.verdictAbout(FindingKinds.parse(kind), Verdict.valid(), List.of(recovery));

    assertThat(verdict instanceof Verdict.Valid).isEqualTo(isPass);
  }

  @Test
  void onlyACallFaultOfTheSameKindAndLinkStandsInForAnother() {
    FaultPlan plan =
        new PlanJson()
            .read(
                """
                {"version": 1, "steps": [
                  {"id": "a", "at": "1s", "for": "1s", "fault": "lost-reply:app-db", "exchange": 1},
                  {"id": "b", "at": "2s", "for": "1s", "fault": "kill:all"},
                  {"id": "c", "at": "4s", "for": "1s", "fault": "lost-reply:app-db", "exchange": 2},
                  {"id": "d", "at": "5s", "for": "1s", "fault": "lost-reply:worker-db", "exchange": 1},
                  {"id": "e", "at": "6s", "for": "1s", "fault": "failed-call:app-db", "exchange": 1},
                  {"id": "f", "at": "7s", "for": "1s", "fault": "kill:all"}]}
                """,
                "plan");
    assertThat(Evidence.coveredSteps(plan, plan.steps().subList(0, 2)))
        .containsExactly("a", "b", "c");
  }
}
