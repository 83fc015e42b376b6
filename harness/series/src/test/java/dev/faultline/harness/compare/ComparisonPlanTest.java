package dev.faultline.harness.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComparisonPlanTest {

  @Test
  void systemsMayDifferInFaultsThatWereNotRequested() throws Exception {
    assertThat(plan(GivenOptions.NONE, "raft", "paxos", "etcd").systemNames())
        .containsExactly("raft", "paxos", "etcd");
  }

  @Test
  void everySystemMustSufferWhatWasAskedFor() {
    GivenOptions clocks = GivenOptions.ofOptions(Map.of(FaultSettings.FAULTS, "kill,clock"));

    assertThatThrownBy(() -> plan(clocks, "raft", "etcd"))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("clock");
  }

  /** What a system's file says of its runs would else hold for that system alone. */
  @Test
  void theRunDefaultsOfOneSystemApplyToAll(@TempDir Path directory) throws Exception {
    Path mine = directory.resolve("mine.yaml");
    Files.writeString(
        mine, "name: mine\nprogram: sh\npeers: direct\nrun: {nodes: 3, faults: kill}\n");

    ComparisonPlan plan = plan(GivenOptions.NONE, "etcd", mine.toString());

    assertThat(plan.options().text(ClusterSettings.NODES)).contains("3");
    assertThat(plan.options().text(FaultSettings.FAULTS)).contains("kill");
  }

  /** Each round is one of a hunt, whatever nodes and faults the systems' files ask for. */
  @Test
  void serversThatAreSimulatedAsReleasedGetTheSameRounds(@TempDir Path directory) throws Exception {
    Path java = directory.resolve("java.yaml");
    Files.writeString(
        java,
        """
        name: java
        program: '{java}'
        arguments: [-cp, db.jar, Main]
        peers: direct
        run: {nodes: 3, faults: kill, cas: 0}
        """);
    ComparisonPlan plan =
        plan(
            GivenOptions.NONE.with(ClusterSettings.CLUSTER, "simulated").with(Scenario.SEED, "1"),
            "raft",
            "slow=raft-server --fsync-delay 100",
            java.toString());

    assertThat(plan.variesScenarios()).isTrue();
    Set<Integer> nodes = new HashSet<>();
    for (int round = 1; round <= 8; round++) {
      List<Scenario> runs = new ArrayList<>();
      for (String system : plan.systemNames()) {
        try (RunSetup run = plan.prepareRun(plan.seedOf(round), system, directory)) {
          runs.add(run.request().scenario());
        }
      }
      assertThat(runs).extracting(run -> run.cluster().nodes()).containsOnly(nodes(runs));
      assertThat(runs).extracting(Scenario::faults).containsOnly(runs.getFirst().faults());
      assertThat(runs)
          .extracting(run -> run.cluster().options().arguments())
          .containsExactly(List.of(), List.of("--fsync-delay", "100"), List.of());
      nodes.add(nodes(runs));
    }
    assertThat(nodes).hasSizeGreaterThan(1);
  }

  private static int nodes(List<Scenario> runs) {
    return runs.getFirst().cluster().nodes();
  }

  @Test
  void holdersOfLocksSleepOnlyIfThatIsAskedFor() throws Exception {
    ScenarioKey<?> sleepers = Scenario.key("stalled-holders").orElseThrow();
    GivenOptions lock = GivenOptions.NONE.with(Scenario.key("workload").orElseThrow(), "lock");

    assertThat(plan(lock, "raft", "etcd").options().text(sleepers)).isEmpty();
    assertThat(plan(lock.with(sleepers, "20"), "raft", "etcd").options().text(sleepers))
        .contains("20");
  }

  private static ComparisonPlan plan(GivenOptions options, String... systems) {
    List<ComparedSystem> compared = new ArrayList<>();
    for (String system : systems) {
      compared.add(ComparedSystem.parse(system));
    }
    return ComparisonPlan.of(compared, options);
  }
}
