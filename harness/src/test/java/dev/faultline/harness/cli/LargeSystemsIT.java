package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.GalleryIT.assertValid;
import static dev.faultline.harness.cli.GalleryIT.letOthersIn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The built-in systems that only the scheduled job {@code .ci/systems} installs. */
@Tag("nightly")
class LargeSystemsIT {

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"consul", "mongodb", "patroni", "rabbitmq", "valkey-cluster"})
  void driversCompile(String name) {
    Scenario scenario = Scenario.resolve(GivenOptions.NONE.with(ClusterSettings.SYSTEM, name));
    assertThat(RunSetup.querySystem(scenario, SystemDescription::name)).isEqualTo(name);
  }

  @Test
  void rabbitmqDeliversEveryConfirmedMessage() throws IOException {
    assumeInstalled("rabbitmq-server");
    letOthersIn(directory);
    assertValid(directory, "rabbitmq", "--faults=none", "--duration=5s");
  }

  @Test
  void consulIsLinearizableWhenItsLeaderIsKilled() {
    assumeInstalled("consul");
    assertValid(
        directory,
        "consul",
        "--faults=kill:leader",
        "--every=5s",
        "--fault-duration=3s",
        "--duration=8s");
  }

  @Test
  void mongodbIsolatesSnapshotsAcrossElections() {
    assumeInstalled("mongod");
    assertValid(
        directory,
        "mongodb",
        "--workload=append",
        "--faults=step-up",
        "--every=4s",
        "--duration=8s");
  }

  @Test
  void aValkeyClusterIsLinearizableAcrossManualFailovers() {
    assumeInstalled("valkey-server");
    assertValid(directory, "valkey-cluster", "--faults=failover", "--every=4s", "--duration=6s");
  }

  @Test
  void patroniIsSerializable() throws IOException {
    assumeInstalled("patroni");
    assumeInstalled("etcd");
    letOthersIn(directory);
    assertValid(directory, "patroni", "--faults=none", "--duration=8s");
  }

  private static void assumeInstalled(String program) {
    assumeTrue(new Program(program, "").onPath().isPresent(), program + " is not installed");
  }
}
