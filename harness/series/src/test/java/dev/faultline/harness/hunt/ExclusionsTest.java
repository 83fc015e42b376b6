package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.history.History;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.Workloads;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExclusionsTest {

  private static List<Map<ScenarioKey<?>, String>> runs(GivenOptions given, String... excluded) {
    ScenarioGenerator generator = ScenarioGenerator.of(given, List.of(excluded));
    return IntStream.range(0, 100)
        .<Map<ScenarioKey<?>, String>>mapToObj(seed -> generator.generate(new Seed(seed)).texts())
        .toList();
  }

  @Test
  @Tag("nightly")
  void excludedWorkloadsAndFaultsAreNeverChosen() {
    List<Map<ScenarioKey<?>, String>> runs = runs(GivenOptions.NONE, "register", "kill", "member");
    assertThat(runs)
        .extracting(run -> run.get(Workloads.WORKLOAD))
        .contains("watch", "append")
        .doesNotContainNull()
        .doesNotContain("register");
    assertThat(runs)
        .extracting(run -> run.get(FaultSettings.FAULTS))
        .noneMatch(faults -> faults.contains("kill") || faults.contains("member"));
  }

  @Tag("nightly")
  @Test
  void anExcludedOperationIsSkippedInItsWorkloadOnly() throws Exception {
    GivenOptions given = GivenOptions.NONE.with(LoadSettings.DURATION, "2s");
    List<Map<ScenarioKey<?>, String>> runs =
        runs(given, "requests:txn").stream()
            .filter(run -> run.containsKey(LoadSettings.SKIP_OPERATIONS))
            .toList();
    assertThat(runs).extracting(run -> run.get(Workloads.WORKLOAD)).containsOnly("requests");

    Scenario scenario =
        Scenario.resolve(given.overlaidWith(GivenOptions.ofOptions(runs.getFirst())));
    try (RunSetup setup = RunSetup.of(scenario)) {
      History history =
          SimulatedRun.of(setup.request(), new CompletableFuture<>()).orElseThrow().history();
      assertThat(IntStream.range(0, history.size()).mapToObj(history::f))
          .contains("put", "get")
          .doesNotContain("txn");
    }
  }

  @ParameterizedTest
  @CsvSource({"regster, register", "register:txn, register:read", "register, no workload is left"})
  void mistakesAreRejected(String name, String message) {
    assertThatThrownBy(() -> runs(GivenOptions.NONE.with(Workloads.WORKLOAD, "register"), name))
        .isInstanceOf(UserError.class)
        .hasMessageContaining(message);
  }
}
