package dev.faultline.harness.run.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.PlanJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The options of upgrades and corruption, from the command line to the fault plan. */
class UpgradeSetupTest {
  @TempDir Path directory;

  @BeforeEach
  void writeSystems() throws IOException {
    String common =
        "name: store\nprogram: /bin/true\nimage: store:1\npeers: direct\napi: etcd-v3\n";
    Files.writeString(directory.resolve("plain.yaml"), common + "version: 1.0\n");
    Files.writeString(
        directory.resolve("versioned.yaml"),
        common + "version: 1.0\narguments: ['lib-{version}']\n");
    Files.writeString(
        directory.resolve("custom.yaml"),
        common + "faults:\n  upgrade: {begin: 'true'}\n  corrupt: {begin: 'true'}\n");
    Files.writeString(
        directory.resolve("compose.yaml"),
        """
        services:
          a: {image: 'app:1', expose: [2379]}
          b: {image: 'app:1', expose: [2379]}
          c: {image: 'app:1', expose: [2379]}
          db: {image: 'db:1', expose: [5432]}
        x-faultline: {api: etcd-v3, ports: {client: 2379}}
        """);
  }

  private RunRequest request(String options) {
    GivenOptions given = GivenOptions.NONE.with(Scenario.SEED, "1");
    for (String option : options.split(" ", -1)) {
      String[] parts = option.split("=", 2);
      String value = parts[1].endsWith(".yaml") ? directory.resolve(parts[1]).toString() : parts[1];
      given = given.with(Scenario.keyNamed(parts[0]), value);
    }
    try (RunSetup setup = RunSetup.of(Scenario.resolve(given))) {
      return setup.request();
    }
  }

  @Test
  void anUpgradeIsAddedToAnOtherwiseUnchangedPlan() {
    FaultPlan without = request("system=plain.yaml nodes=3").plan();
    RunRequest with = request("system=plain.yaml nodes=3 upgrade-to=/bin/false");
    assertThat(with.plan().steps())
        .containsAll(without.steps())
        .hasSize(without.steps().size() + 3);
    assertThat(with.upgrade().orElseThrow().options().program()).contains("/bin/false");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2.0", "store:2.0"})
  void aVersionNumberLoadsTheSystemFileAgain(String target) throws EnvironmentException {
    Upgrade upgrade = request("system=versioned.yaml upgrade-to=" + target).upgrade().orElseThrow();
    assertThat(
            upgrade
                .system()
                .process(
                    NodeProvisioning.placeholderAddresses(upgrade.system(), upgrade.nodes()),
                    upgrade.options())
                .words())
        .contains("lib-2.0");
    assertThat(List.of(upgrade.from(), upgrade.to())).containsExactly("1.0", "2.0");
  }

  @Test
  void onlyComposeServicesOfTheSameRepositoryAreUpgraded() {
    assertThat(
            request("system=compose.yaml services=a,b,db upgrade-to=app:2")
                .plan()
                .nodesOf(StandardFault.UPGRADE))
        .containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void corruptionSparesAServiceWithoutReplicas() {
    assertThat(
            request("system=compose.yaml services=a,b,c,db faults=corrupt duration=10m")
                .plan()
                .nodesOf(StandardFault.CORRUPT))
        .hasSize(1)
        .doesNotContain("db");
  }

  @ParameterizedTest
  @ValueSource(strings = {"upgrade", "upgrade:one", "corrupt", "corrupt:one"})
  void aCustomFaultKeepsItsName(String name) {
    FaultPlan plan = request("system=custom.yaml faults=" + name).plan();
    assertThat(plan.kinds()).containsExactly(new CustomFault(name.replace(":one", "")));
    assertThat(new PlanJson().read(new PlanJson().write(plan), "plan")).isEqualTo(plan);
  }

  @ParameterizedTest
  @CsvSource({
    "*.wal, member/wal/0.wal, true",
    "*.wal, member/snap/db, false",
    "wal/, member/wal/0.wal, true",
    "member/snap, member/snap/db, true",
    "db, member/snap/db.tmp, false"
  })
  void patternsSelectFilesInAnyDirectory(String pattern, String file, boolean isSelected) {
    assertThat(
            request("system=plain.yaml faults=corrupt corrupt-files=" + pattern)
                .restartSettings()
                .corruptible()
                .test(file))
        .isEqualTo(isSelected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "faults=upgrade | requires --upgrade-to",
        "system=plain.yaml upgrade-to=/no/such | Pass the path of an executable file to --upgrade-to",
        "system=plain.yaml upgrade-to=/bin | is a directory",
        "system=plain.yaml upgrade-to=2.0 | in the same way for every version",
        "system=plain.yaml upgrade-to=/bin/true faults=upgrade:rollback | only in a plan",
        "system=plain.yaml upgrade-to=/bin/true upgrade-rollback=mixd | not one of none, mixed, full",
        "system=plain.yaml upgrade-to=./new cluster=docker | not an image name",
        "system=compose.yaml services=a,b,db upgrade-to=other:2 | images are app:1, db:1",
        "upgrade-to=/bin/true cluster=simulated | --system raft-server",
        "upgrade-to=/bin/true cluster=ssh hosts=a,b | require --cluster process, docker or simulated",
        "system=etcd upgrade-to=/bin/true faults=member | upgrade cannot be combined with member",
        "faults=corrupt,member | corrupt cannot be combined with member",
        "faults=corrupt nodes=2 | not possible in a cluster of 2 nodes",
        "faults=corrupt:truncate nodes=2 | needs 3 nodes",
        "faults=corrupt:one | unknown variant of corrupt",
        "faults=corrupt:restore cluster=simulated | truncate or replace data files",
        "corrupt-files=../x | outside the node",
        "corrupt-files=[ | not a valid pattern"
      })
  void rejectsWhatCannotWork(String options, String message) {
    assertThatThrownBy(() -> request(options))
        .isInstanceOf(UserError.class)
        .hasMessageContaining(message);
  }
}
