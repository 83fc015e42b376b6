package dev.faultline.harness.run.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionRuleTest {

  @ParameterizedTest
  @CsvSource({
    "'system: etcd', true",
    "'system: raft', true",
    "'program: db', false",
    "'program: db, arguments: [\"{heartbeat.ms}\"]', true"
  })
  void aHuntSetsTheHeartbeatIfAnyRoleUsesIt(String role, boolean isUsed, @TempDir Path directory)
      throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("app.yaml"),
            "{clients: app, roles: {app: {program: app}, db: {" + role + "}}}");
    Scenario scenario =
        Scenario.resolve(GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString()));

    assertThat(IgnoredOptions.unusedSettings(scenario).contains(ClusterSettings.HEARTBEAT))
        .isNotEqualTo(isUsed);
  }

  @ParameterizedTest
  @CsvSource({
    "lost-renames, none, loss, 1",
    "write-reordering, kill, power-loss, 1",
    "lost-renames, disk:slow, power-loss, 1",
    "lost-renames, kill, loss, 0",
    "lost-renames, disk:lost-writes, power-loss, 0",
    "'lost-renames,crash-after-write', kill, power-loss, 0"
  })
  void theEffectsOfAPowerLossNeedOne(String with, String faults, String without, int warnings) {
    GivenOptions given =
        GivenOptions.NONE
            .with(ClusterSettings.SYSTEM, "raft-server")
            .with(ClusterSettings.CLUSTER, "simulated")
            .with(FaultSettings.FAULTS, faults)
            .with(SimulatorFaultOptions.WITH, with)
            .with(SimulatorFaultOptions.WITHOUT, without);

    try (RunSetup setup = RunSetup.of(Scenario.resolve(given))) {
      assertThat(IgnoredOptions.check(given, setup.request()))
          .hasSize(warnings)
          .allMatch(warning -> warning.contains("no node loses power"));
    }
  }
}
