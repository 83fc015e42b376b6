package dev.faultline.harness.series;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.results.series.Conditions;
import dev.faultline.results.series.Reproducer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ConfigurationsTest {
  private static final GivenOptions COMMON =
      GivenOptions.NONE
          .with(ClusterSettings.CLUSTER, "simulated")
          .with(FaultSettings.FAULTS, "disk:lost-writes,pause");

  @Test
  @Tag("nightly")
  void aReplayWithoutPowerLossesStillRestartsTheNodes() {
    assertThat(kindsWithout("power-loss")).containsExactly("kill", "pause");
    assertThat(kindsWithout("kill")).containsExactly("pause");
    assertThat(kindsWithout("pause")).containsExactly("disk");
    assertThat(kindsWithout("all")).isEmpty();
  }

  private static List<String> kindsWithout(String kind) {
    Reproducer run = Reproducer.of("c", Map.of("seed", "1")).varied(Conditions.of(kind), 0);
    try (RunSetup setup =
        new Configurations(Map.of("c", COMMON)).candidate(run).prepare(Path.of(""))) {
      return setup.request().plan().kinds().stream().map(FaultKind::label).toList();
    }
  }
}
