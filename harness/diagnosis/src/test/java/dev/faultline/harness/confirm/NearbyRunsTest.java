package dev.faultline.harness.confirm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.PlanJson;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class NearbyRunsTest {
  @Test
  void variationsOmitFaultsThatAreDueAfterTheRun() {
    GivenOptions options =
        GivenOptions.NONE.withValue(LoadSettings.DURATION, Duration.ofSeconds(1));
    FaultPlan plan =
        new PlanJson()
            .read(
                """
                {"version": 1, "steps": [
                  {"id": "early", "at": "500ms", "for": "2s", "fault": "kill:one"},
                  {"id": "late", "at": "1100ms", "for": "1s", "fault": "pause:one"}]}
                """,
                "plan");

    NearbyRuns nearby = new NearbyRuns(Scenario.resolve(options), plan);

    assertThat(nearby.candidate(options, 2).plan().steps())
        .map(FaultStep::id)
        .containsExactly("early");
  }
}
