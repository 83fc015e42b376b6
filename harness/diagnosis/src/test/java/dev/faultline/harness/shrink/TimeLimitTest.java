package dev.faultline.harness.shrink;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.Experiment;
import dev.faultline.harness.vary.ExperimentRunner;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.harness.vary.Variation;
import dev.faultline.nemeses.plan.FaultPlan;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimeLimitTest {

  @Test
  void theRunInProgressIsAbandonedAtTheLimit() throws Exception {
    Candidate endless =
        new Candidate(GivenOptions.NONE, FaultPlan.EMPTY)
            .with(ClusterSettings.CLUSTER, ClusterKind.SIMULATED)
            .with(Scenario.SEED, new Seed(1))
            .with(LoadSettings.DURATION, Duration.ofMinutes(60));
    TimeLimit limit = new TimeLimit(Duration.ofMillis(300));
    var experiment =
        new Experiment<Variation>() {
          @Override
          public Optional<Variation> next() {
            return Optional.of(number -> endless);
          }

          @Override
          public void record(Variation variation, RunOutcome outcome) {
            throw new AssertionError("the run was not abandoned");
          }
        };

    assertThat(
            new ExperimentRunner(Optional.empty(), Workers.single(), limit.expiration())
                .run(experiment))
        .isFalse();
    assertThat(limit.isExpired()).isTrue();
  }
}
