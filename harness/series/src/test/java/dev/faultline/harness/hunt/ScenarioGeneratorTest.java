package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.Maps;
import dev.faultline.harness.Seed;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.results.migration.EarlierOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The generated options give a valid run, whichever options the user gave. */
@Tag("nightly")
class ScenarioGeneratorTest {

  private static final int DRAWS = 100;

  static List<Map<String, String>> fixed() {
    return List.of(
        Map.of(),
        Map.of("nodes", "1"),
        Map.of("faults", "corrupt"),
        Map.of("concurrency", "1"),
        Map.of("election", "300ms"),
        Map.of("heartbeat", "900ms"),
        Map.of("heartbeat", "10ms", "election", "50ms"),
        Map.of("workload", "append"),
        Map.of("values", "small"));
  }

  @ParameterizedTest
  @MethodSource("fixed")
  void generatedOptionsFitTheGivenOnes(Map<String, String> fixed) throws Exception {
    Map<ScenarioKey<?>, String> options = new HashMap<>();
    fixed.forEach((word, text) -> options.put(Scenario.key(word).orElseThrow(), text));
    GivenOptions given = GivenOptions.ofOptions(options);
    ScenarioGenerator generator = ScenarioGenerator.of(given);
    for (int i = 0; i < DRAWS; i++) {
      Map<ScenarioKey<?>, String> drawn = generator.generate(new Seed(i)).texts();
      assertThat(drawn).doesNotContainKeys(options.keySet().toArray(ScenarioKey<?>[]::new));
      Scenario scenario = Scenario.resolve(given.overlaidWith(GivenOptions.ofOptions(drawn)));
      assertThat(scenario.unusedWarnings(drawn.keySet())).isEmpty();
      RunSetup.of(scenario).close(); // Else refused.
    }
  }

  /**
   * A hunt executes the typed values, whereas its workers and reproduce commands have their text.
   */
  @Test
  void typedOptionsAndTheirTextGiveTheSameScenario() {
    ScenarioGenerator generator = ScenarioGenerator.of(GivenOptions.NONE);
    for (int i = 0; i < DRAWS; i++) {
      GivenOptions typed = generator.generate(new Seed(i));
      Scenario scenario = Scenario.resolve(typed);
      assertThat(scenario)
          .isEqualTo(Scenario.resolve(GivenOptions.ofOptions(scenario.texts())))
          .isEqualTo(Scenario.resolve(GivenOptions.ofOptions(typed.texts())));
    }
  }

  @Test
  void everyOptionHasSeveralValues() throws Exception {
    ScenarioGenerator generator = ScenarioGenerator.of(GivenOptions.NONE);
    Set<String> values = new HashSet<>();
    for (int i = 0; i < DRAWS; i++) {
      generator
          .generate(new Seed(i))
          .texts()
          .forEach((key, value) -> values.add(key + " " + value));
    }
    assertThat(values)
        .contains("keys 1", "keys 12", "readers 0", "readers 90", "heartbeat 20ms")
        .contains("arguments --max-batch-bytes 1", "arguments --max-inflight 1", "nodes 5")
        .contains(
            "workload append", "workload watch", "workload lock", "duration 5m", "timeout 10s")
        .contains(
            "workload requests",
            "with idle-clients",
            "with crash-after-write",
            "with concurrent-reconfiguration")
        .contains("with leader-churn")
        .contains("without power-loss,disk-errors,bit-rot");
  }

  @Test
  void runDefaultsOfTheSystemFileRestrictTheHunt(@TempDir Path directory) throws Exception {
    Scenario alone = drawnFor(directory, "{nodes: 1, faults: none}").getFirst();
    assertThat(alone.cluster().nodes()).isEqualTo(1);
    assertThat(alone.faults().kinds()).isEmpty();

    List<Scenario> killed = drawnFor(directory, "{nodes: 3, faults: ['kill:one', pause]}");
    assertThat(killed)
        .allSatisfy(scenario ->
            assertThat(scenario.faults().kinds())
                .extracting(FaultSpec::toString)
                .isNotEmpty()
                .isSubsetOf("kill:one", "pause"))
        .as("what is replicated may have more nodes")
        .anyMatch(scenario -> scenario.cluster().nodes() == 5);
    assertThat(killed)
        .extracting(scenario -> scenario.simulatorFaults().enabled())
        .as("each optional fault of Java servers is enabled in some runs, but not in all")
        .satisfies(runs -> {
          for (SimulatorFault fault :
              List.of(
                  SimulatorFault.THREAD_STALLS,
                  SimulatorFault.CRASH_AFTER_WRITE,
                  SimulatorFault.HALF_OPEN_CONNECTIONS)) {
            assertThat(runs.stream().map(enabled -> enabled.contains(fault))).contains(true, false);
          }
        });
  }

  @Test
  void corruptionIsChosenOnlyIfTheSystemFileListsIt(@TempDir Path directory) throws Exception {
    assertThat(drawnFor(directory, "{nodes: 3}")).noneMatch(ScenarioGeneratorTest::corrupts);
    assertThat(drawnFor(directory, "{nodes: 1, faults: [kill, corrupt]}"))
        .noneMatch(ScenarioGeneratorTest::corrupts);
    assertThat(drawnFor(directory, "{nodes: 3, faults: ['corrupt:truncate']}"))
        .allMatch(ScenarioGeneratorTest::corrupts);
    assertThat(drawnFor(directory, "{faults: [kill, corrupt]}\nvariants: {nodes: [1, 3]}"))
        .filteredOn(ScenarioGeneratorTest::corrupts)
        .hasSizeBetween(DRAWS / 8, DRAWS / 2)
        .allMatch(scenario -> scenario.cluster().nodes() == 3);
  }

  private static boolean corrupts(Scenario scenario) {
    return scenario.faults().kinds().stream()
        .anyMatch(spec -> spec.kind().label().equals("corrupt"));
  }

  private static List<Scenario> drawnFor(Path directory, String run) throws Exception {
    Path file = directory.resolve("store.yaml");
    Files.writeString(
        file,
        "name: store\nprogram: '{java}'\narguments: [Store]\npeers: java\nrun: " + run + "\n");
    GivenOptions given = GivenOptions.ofOptions(Map.of(ClusterSettings.SYSTEM, file.toString()));
    ScenarioGenerator generator = ScenarioGenerator.of(given);
    List<Scenario> scenarios = new ArrayList<>();
    for (int i = 0; i < DRAWS; i++) {
      scenarios.add(
          Scenario.resolve(
              given.overlaidWith(GivenOptions.ofOptions(generator.generate(new Seed(i)).texts()))));
    }
    return scenarios;
  }

  @Test
  void membersAreReplacedWhereThatIsPossible() throws Exception {
    assertThat(runsThatReplaceMembers(Map.of())).isBetween(DRAWS / 10, DRAWS / 4);
    assertThat(runsThatReplaceMembers(Map.of(ClusterSettings.SYSTEM, "paxos"))).isZero();
    assertThat(runsThatReplaceMembers(Map.of(ClusterSettings.NODES, "1"))).isZero();
  }

  @Test
  void concurrentReconfigurationIsChosenWhereItIsPossible() throws Exception {
    assertThat(runs(Map.of(), SimulatorFaultOptions.WITH, "concurrent-reconfiguration"))
        .isBetween(DRAWS / 6, DRAWS / 3);
    assertThat(
            runs(
                Map.of(ClusterSettings.SYSTEM, "paxos"),
                SimulatorFaultOptions.WITH,
                "concurrent-reconfiguration"))
        .isZero();
  }

  private static int runsThatReplaceMembers(Map<ScenarioKey<?>, String> fixed) throws Exception {
    return runs(fixed, FaultSettings.FAULTS, "member");
  }

  private static int runs(Map<ScenarioKey<?>, String> fixed, ScenarioKey<?> key, String word)
      throws Exception {
    ScenarioGenerator generator = ScenarioGenerator.of(GivenOptions.ofOptions(fixed));
    int runs = 0;
    for (int i = 0; i < DRAWS; i++) {
      if (generator.generate(new Seed(i)).texts().getOrDefault(key, "").contains(word)) {
        runs++;
      }
    }
    return runs;
  }

  @Test
  void runsOfALinuxProgramAreSpreadOverFaultsAndWorkloads() throws Exception {
    GivenOptions given = GivenOptions.ofOptions(Map.of(ClusterSettings.SYSTEM, "etcd"));
    assumeTrue(
        RunSetup.hasSimulator(Scenario.resolve(given), Simulator::runsPrograms),
        "etcd cannot be simulated");
    ScenarioGenerator generator = ScenarioGenerator.of(given);
    Map<String, Integer> runs = new HashMap<>();
    for (int i = 0; i < 2 * DRAWS; i++) {
      Map<ScenarioKey<?>, String> drawn = generator.generate(new Seed(i)).texts();
      if (i < DRAWS / 2) {
        RunSetup.of(Scenario.resolve(given.overlaidWith(GivenOptions.ofOptions(drawn)))).close();
      }
      runs.merge(drawn.get(option("workload")), 1, Integer::sum);
      for (String fault : drawn.getOrDefault(SimulatorFaultOptions.WITH, "").split(",", -1)) {
        runs.merge(fault, 1, Integer::sum);
      }
      if (drawn.containsKey(FaultSettings.FINAL_RESTART)) {
        runs.merge("final-restart", 1, Integer::sum);
        assertThat(drawn.get(FaultSettings.FAULTS)).doesNotContain("member");
      }
      for (String fault : drawn.getOrDefault(FaultSettings.FAULTS, "").split(",", -1)) {
        runs.merge(fault, 1, Integer::sum);
        if (fault.equals("disk:stall-leader")) {
          assertThat(drawn.get(option("workload"))).isIn("discovery", "election", "lock");
        }
      }
    }
    assertThat(runs)
        .containsKeys(
            "disk:lost-writes",
            "reset",
            "slow",
            "partition",
            "pause",
            "compact",
            "defragment",
            "final-restart");
    assertThat(runs.get("lock-stalls"))
        .isEqualTo(runs.get("access-stalls"))
        .isBetween(DRAWS / 4, DRAWS);
    assertThat(runs.get("disk:stall-leader")).isBetween(1, DRAWS / 4);
    assertThat(runs.get("watch")).isGreaterThan(DRAWS / 2);
  }

  /** The published detection rates and the seeds in the manual depend on these runs. */
  @Test
  void runsOfTheBundledServerDoNotChange() {
    ScenarioGenerator generator = ScenarioGenerator.of(GivenOptions.NONE);
    StringBuilder runs = new StringBuilder();
    for (int i = 0; i < 1_000; i++) {
      runs.append(
          Maps.transformEntries(
              generator.generate(new Seed(i)).texts(),
              (key, text) -> EarlierOptions.originalValue(key.word(), text)));
    }
    assertThat(runs.toString().hashCode()).isEqualTo(1068729800);
  }

  /** A client that stalls beyond its lease would violate the guarantee by itself. */
  @Test
  void lockHoldersNeverStall() throws Exception {
    ScenarioGenerator generator =
        ScenarioGenerator.of(GivenOptions.ofOptions(Map.of(option("workload"), "lock")));
    assertThat(generator.generate(new Seed(1)).texts())
        .containsEntry(option("stalled-holders"), "0");
  }

  @Test
  void onlyWorkloadsThatUseTheGivenOptionsAreChosen() throws Exception {
    ScenarioGenerator generator =
        ScenarioGenerator.of(GivenOptions.ofOptions(Map.of(option("readers"), "10")));
    for (int i = 0; i < DRAWS; i++) {
      assertThat(
              generator.generate(new Seed(i)).texts().getOrDefault(option("workload"), "register"))
          .isEqualTo("register");
    }
  }

  private static ScenarioKey<?> option(String word) {
    return Scenario.key(word).orElseThrow();
  }

  @Test
  void givingOneOptionDoesNotChangeTheOthers() throws Exception {
    Map<ScenarioKey<?>, String> free =
        ScenarioGenerator.of(GivenOptions.NONE).generate(new Seed(1)).texts();
    Map<ScenarioKey<?>, String> bound =
        ScenarioGenerator.of(GivenOptions.ofOptions(Map.of(LoadSettings.RATE, "7")))
            .generate(new Seed(1))
            .texts();
    free.remove(LoadSettings.RATE);
    assertThat(bound).isEqualTo(free).containsKey(ClusterSettings.NODES);
  }
}
