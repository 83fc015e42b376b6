package dev.faultline.harness.vary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.nemeses.plan.FaultPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExperimentRunnerTest {
  /** Its forecasts are wrong at first, because the rate changes after the first run. */
  private static final class Adaptive implements Experiment<Variation>, Variation {
    final List<String> recorded = new ArrayList<>();

    @Override
    public Candidate run(int number) {
      return new Candidate(GivenOptions.NONE, FaultPlan.EMPTY)
          .with(ClusterSettings.CLUSTER, ClusterKind.SIMULATED)
          .with(ClusterSettings.NODES, 1)
          .with(LoadSettings.DURATION, Duration.ofMillis(200))
          .with(LoadSettings.RATE, recorded.isEmpty() ? 20.0 : 50.0)
          .withSeed(new Seed(number));
    }

    @Override
    public Optional<Variation> next() {
      return recorded.size() < 3 ? Optional.of(this) : Optional.empty();
    }

    @Override
    public List<Variation> forecast(int count) {
      return Collections.nCopies(count, this);
    }

    @Override
    public void record(Variation variation, RunOutcome outcome) {
      Scenario scenario = outcome.candidate().scenario();
      recorded.add(scenario.seed().value() + " at " + scenario.load().rate());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @Tag("nightly")
  void runsInAdvanceDoNotChangeAnExperiment(int count) throws Exception {
    Adaptive experiment = new Adaptive();
    try (Workers workers = new Workers(Optional.of(count), PatchedJvm.Compilers.FIRST, _ -> {})) {
      assertThat(
              new ExperimentRunner(Optional.empty(), workers, new CompletableFuture<>())
                  .run(experiment))
          .isTrue();
    }
    assertThat(experiment.recorded).containsExactly("0 at 20.0", "1 at 50.0", "2 at 50.0");
  }
}
