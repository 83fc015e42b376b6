package dev.faultline.nemeses.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.PlanException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EndConditionTest {

  @ParameterizedTest
  @ValueSource(strings = {"5000 writes", "5,000 writes", "5000-writes", " 5_000 Writes "})
  void parsesANumberOfWrites(String text) {
    assertThat(EndCondition.parse(text)).isEqualTo(new EndCondition.Writes(5000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "5000", "0 writes", "-1 writes", "99999999999 writes", "5 reads"})
  void rejectsOtherText(String text) {
    assertThatThrownBy(() -> EndCondition.parse(text))
        .isInstanceOf(PlanException.class)
        .hasMessageContaining("is not a condition");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1 write", "300 writes", "other-leader"})
  void survivesBeingStoredInAPlan(String condition) {
    FaultPlan plan = planUntil(condition);
    assertThat(plan.steps().getFirst().until()).map(String::valueOf).contains(condition);
    assertThat(new PlanJson().read(new PlanJson().write(plan), "copy")).isEqualTo(plan);
  }

  @Test
  void waitingForAnotherLeaderNeedsASystemThatReportsIt() {
    assertThat(planUntil("other-leader").requiredCapabilities(3)).contains(Capability.LEADER);
    assertThat(planUntil("9 writes").requiredCapabilities(3)).doesNotContain(Capability.LEADER);
  }

  private static FaultPlan planUntil(String condition) {
    return new PlanJson()
        .read(
            """
            {"version": 1, "steps": [
              {"id": "f1", "at": "1s", "for": "9s", "until": "%s", "fault": "kill:one", "nodes": ["n1"]}]}
            """
                .formatted(condition),
            "plan");
  }
}
