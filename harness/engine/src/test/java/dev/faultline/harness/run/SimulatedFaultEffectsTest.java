package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In simulation, the messages that a network fault hits show its effect when probes do not. */
class SimulatedFaultEffectsTest {

  @ParameterizedTest
  @ValueSource(strings = {"reset", "lossy", "partition"})
  @Tag("nightly")
  void aFaultThatIsTooShortForProbesIsEffectiveIfItHitsMessages(String fault) throws Exception {
    GivenOptions options = GivenOptions.NONE;
    for (String option :
        List.of(
            "cluster=simulated",
            "nodes=3",
            "rate=400",
            "duration=6s",
            "every=500ms",
            "fault-duration=150ms",
            "seed=5",
            "faults=" + fault)) {
      String[] parts = option.split("=", 2);
      options = options.with(Scenario.keyNamed(parts[0]), parts[1]);
    }

    SimulatedRun run;
    try (RunSetup setup = RunSetup.of(Scenario.resolve(options))) {
      run = SimulatedRun.of(setup.request());
    }

    List<FaultWindow> faults = FaultWindows.of(run.history()).windows();
    assertThat(faults).extracting(FaultWindow::effect).doesNotContain(Effect.INEFFECTIVE);
    assertThat(faults)
        .anyMatch(one ->
            one.effect() == Effect.EFFECTIVE
                && run.history().event(one.stopEvent()).value().toString().contains("it hit "));
    assertThat(run.verdict()).isInstanceOf(Verdict.Valid.class);
  }
}
