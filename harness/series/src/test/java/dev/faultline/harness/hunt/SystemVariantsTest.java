package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.Workloads;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.system.Variants.SnapshotRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemVariantsTest {

  @TempDir Path directory;

  private GivenOptions system(String keys) throws IOException {
    Path file =
        Files.writeString(directory.resolve("store.yaml"), "name: store\npeers: java\n" + keys);
    return GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString());
  }

  private GivenOptions javaSystem(String keys) throws IOException {
    return system(
        "program: '{java}'\narguments: [Store]\napi: http\nhttp: {read: 'GET /{key}', write: 'PUT /{key} {value}'}\n"
            + keys);
  }

  private static List<Map<ScenarioKey<?>, String>> runs(GivenOptions given) {
    ScenarioGenerator generator = ScenarioGenerator.of(given);
    return IntStream.range(0, 60)
        .<Map<ScenarioKey<?>, String>>mapToObj(seed -> generator.generate(new Seed(seed)).texts())
        .toList();
  }

  @Test
  void flagsThatTheProgramRejectsAreLeftOut() throws IOException {
    Path program =
        Files.writeString(
            directory.resolve("store.sh"),
            "#!/bin/sh\ncase \"$*\" in --new*) exit 2;; *--version) exit 0;; esac\nexit 1\n");
    assertThat(program.toFile().setExecutable(true)).isTrue();
    GivenOptions given =
        system(
            """
            program: ./store.sh
            variants: {--new-a | --old-a: [1], --new-b: [2], --c: [default, 3]}
            variant-probe: [--version]
            snapshot-after:
              - {writes: 10, arguments: [--c=1, --new-b=1]}
              - {writes: 5000, arguments: [--c=1]}
            """);
    SystemVariants usable = SystemVariants.of(Scenario.resolve(given));
    assertThat(usable.settings())
        .flatExtracting(setting -> setting.names())
        .containsExactly("--old-a", "--c");
    assertThat(usable.snapshotRule()).contains(new SnapshotRule(5000, List.of("--c=1")));
  }

  @Test
  void runsGetEveryValueAndKeepTheArgumentsOfTheUser() throws IOException {
    GivenOptions given =
        javaSystem(
                """
                options: {sync: always}
                run: {nodes: 1}
                variants: {sync: [default, never], --batch: [1, 2], nodes: [1, 7]}
                """)
            .with(ClusterSettings.ARGUMENTS, "--batch 9");
    assertThat(runs(given))
        .extracting(
            run -> run.get(ClusterSettings.NODES) + " " + run.get(ClusterSettings.ARGUMENTS))
        .containsOnly("1 null", "7 null", "1 --batch 9 sync=never", "7 --batch 9 sync=never");
  }

  @Test
  void someRunsMakeANodeNeedASnapshotAndSomeHaveMaintenance() throws IOException {
    List<Map<ScenarioKey<?>, String>> runs =
        runs(
            javaSystem(
                """
                variants: {--count: [1000]}
                snapshot-after: {writes: 50, arguments: [--count=10]}
                maintenance: {vacuum: POST /vacuum, backup: ./backup.sh}
                """));
    assertThat(runs)
        .extracting(run -> run.get(FaultSettings.UNTIL) + " " + run.get(ClusterSettings.ARGUMENTS))
        .containsOnly("null --count=1000", "50 writes --count=10");
    assertThat(runs)
        .extracting(run -> run.get(FaultSettings.FAULTS))
        .contains("kill", "kill,vacuum")
        .as("a command cannot reach simulated nodes")
        .noneMatch(faults -> faults.contains("backup"));
  }

  @Test
  void aSystemThatToleratesNoFaultsGetsMaintenanceAndNothingElse() throws IOException {
    GivenOptions given = javaSystem("run: {faults: none}\nmaintenance: {vacuum: POST /vacuum}");
    List<Map<ScenarioKey<?>, String>> runs = runs(given);
    assertThat(runs).extracting(run -> run.get(FaultSettings.FAULTS)).containsOnly("vacuum", null);
    assertThat(runs)
        .allSatisfy(run -> {
          Scenario scenario = Scenario.resolve(given.overlaidWith(GivenOptions.ofOptions(run)));
          assertThat(scenario.simulatorFaults().enabled())
              .doesNotContain(SimulatorFault.CRASH_AFTER_WRITE);
          if (run.containsKey(FaultSettings.FAULTS)) {
            assertThat(scenario.simulatorFaults().disabled())
                .contains(SimulatorFault.POWER_LOSS, SimulatorFault.DELAY, SimulatorFault.STALL);
          }
        });
    assertThat(runs(given.with(FaultSettings.FAULTS, "none")))
        .as("the user has asked for no faults")
        .noneMatch(run -> run.containsKey(FaultSettings.FAULTS));
  }

  @Test
  void someRunsDelayASnapshotUntilTheSameNodeHasFallenBehindAgain() throws IOException {
    assertThat(runs(javaSystem("snapshot-after: {writes: 50}")))
        .filteredOn(run -> run.containsKey(FaultSettings.FAILPOINT))
        .isNotEmpty()
        .allSatisfy(run -> {
          assertThat(run.get(FaultSettings.FAILPOINT))
              .matches("stall before rename( call 2)? on n2 .*");
          assertThat(run.get(FaultSettings.FAULTS)).isEqualTo("partition:n2");
          assertThat(run.get(FaultSettings.UNTIL)).isEqualTo("50 writes");
        });
  }

  @Test
  void noSnapshotIsDelayedIfTheSystemDoesNotToleratePauses() throws IOException {
    assertThat(runs(javaSystem("snapshot-after: {writes: 50}\nrun: {faults: 'kill,partition'}")))
        .noneMatch(run -> run.containsKey(FaultSettings.FAILPOINT));
  }

  @ParameterizedTest
  @CsvSource({"node: [3], did you mean", "nodes: [30], 30"})
  void aWrongRunOptionIsReportedWithItsPosition(String variant, String message) {
    assertThatThrownBy(() -> runs(javaSystem("variants: {" + variant + "}")))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("store.yaml:7:")
        .hasMessageContaining(message);
  }

  @Test
  void runsHaveTheThemesAndTimingsOfTheSystemFile() throws IOException {
    GivenOptions given =
        javaSystem(
"""
hunt:
  themes: {bad-links: 2, elections: 1, crashes: 0}
  rates: 33
  durations: [11s]
  election-timeouts: [3s, 7s]
  short-election-timeout: 900ms
""");

    assertThat(runs(given))
        .extracting(run ->
            String.join(
                " ",
                run.get(LoadSettings.RATE),
                run.get(LoadSettings.DURATION),
                run.get(ClusterSettings.ELECTION)))
        .containsOnly("33 11s 3s", "33 11s 7s", "33 4s 900ms");
  }

  @Test
  @Tag("nightly")
  void noThemeChoosesAWorkloadThatTheSystemFileLeavesOut() throws IOException {
    GivenOptions given =
        system("program: '{java}'\narguments: [Store]\nhunt: {workloads: {append: 1, lock: 1}}");

    assertThat(runs(given))
        .extracting(run -> run.get(Workloads.WORKLOAD))
        .containsOnly("append", "lock");
  }

  @Test
  void aNodeLagsForAsLongAsTheSystemNeeds() throws IOException {
    assertThat(
            runs(
                javaSystem(
                    "snapshot-after: {writes: 50}\nhunt: {write-rate: 10, snapshot-gap: 20s}")))
        .filteredOn(run -> run.containsKey(FaultSettings.UNTIL))
        .extracting(
            run -> run.get(FaultSettings.FAULT_DURATION) + " every " + run.get(FaultSettings.EVERY))
        .containsOnly("6s every 6s", "6s every 20s");
  }

  @ParameterizedTest
  @CsvSource({
    "themes: {crash: 1}, is not one of crashes",
    "themes: {crashes: 0}, needs a weight above 0",
    "workloads: {bank: 1}, is not one of register",
    "workloads: {lock: 101}, from 0 to 100",
    "write-rate: 0, from 1 to",
    "durations: [soon], is not a duration",
    "snapshot-gap: 0s, is not a duration"
  })
  void anInvalidHuntProfileIsReportedWithItsPosition(String entry, String message) {
    assertThatThrownBy(() -> runs(javaSystem("hunt: {" + entry + "}")))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("store.yaml:7:")
        .hasMessageContaining(message);
  }
}
