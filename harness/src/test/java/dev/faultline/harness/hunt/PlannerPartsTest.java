package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("nightly")
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
class PlannerPartsTest {
  @TempDir Path directory;

  private List<RunPlan> runs(int count, String weights, String keys) throws IOException {
    Path file =
        Files.writeString(
            Files.createTempFile(directory, "store", ".yaml"),
            """
            name: store
            program: sh
            peers: direct
            replication: consensus
            snapshot-after: {writes: 50}
            http: {read: 'GET /{key}', write: 'PUT /{key} {value}', leads: GET /leader}
            """
                + keys);
    ScenarioGenerator generator =
        ScenarioGenerator.of(
            GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString()),
            List.of(),
            new Weights(weights));
    return LongStream.range(0, count)
        .mapToObj(seed -> generator.plan(new Seed(seed), Map.of(), /* isEarly= */ seed < 6))
        .toList();
  }

  @Test
  void zeroDisablesAPart() throws IOException {
    String keys = "variants: {nodes: [1, 3, 3]}";
    List<String> used =
        runs(40, "", keys).stream().flatMap(run -> run.parts().stream()).distinct().toList();
    assertThat(used).hasSizeGreaterThan(15);

    for (String part : used) {
      assertThat(runs(40, part + "=0", keys)).flatMap(RunPlan::parts).doesNotContain(part);
    }
  }

  @Test
  void aRunHasAllOfAThemeOrNothingOfIt() throws IOException {
    assertThat(runs(100, "", "hunt: {themes: {power-cuts: 1}}"))
        .anyMatch(run -> run.parts().contains("power-cuts"))
        .allSatisfy(run -> {
          String options = run.options().texts().toString();
          if (run.parts().contains("power-cuts")) {
            assertThat(options).contains("disk:lost-writes");
          } else {
            assertThat(options).doesNotContain("disk:lost-writes", "power-loss during");
          }
        });
  }

  @Test
  void sequencesGetALightLoadUnlessThreadsAreStalled() throws IOException {
    assertThat(runs(100, "", ""))
        .map(RunPlan::options)
        .filteredOn(run -> run.text(FaultSettings.SEQUENCES).isPresent())
        .filteredOn(run -> run.value(LoadSettings.RATE) < 100)
        .hasSizeGreaterThan(15)
        .noneMatch(
            run -> run.value(SimulatorFaultOptions.WITH).contains(SimulatorFault.LOCK_STALLS));
  }

  @Test
  void electionsAreShortenedOnlyIfTheProgramGetsTheirTimeout() throws IOException {
    String arguments = "arguments: ['{election.ms}']\n";
    assertThat(runs(20, "", arguments))
        .filteredOn(run -> run.parts().contains("short-elections"))
        .isNotEmpty()
        .allMatch(run -> run.options().value(ClusterSettings.ELECTION).toMillis() == 200);
    for (String keys :
        List.of(
            "", arguments + "run: {election: 1s}", arguments + "hunt: {election-timeouts: [1s]}")) {
      assertThat(runs(20, "", keys)).flatMap(RunPlan::parts).doesNotContain("short-elections");
    }
  }

  @Test
  void theFirstRunsAreSmallUnlessAVariantSetsTheirSize() throws IOException {
    assertThat(runs(6, "long-sequences=1", ""))
        .allMatch(run -> run.options().value(ClusterSettings.NODES) == 3)
        .flatMap(RunPlan::parts)
        .contains("sequences")
        .doesNotContain("long-sequences");
    assertThat(runs(6, "", "variants: {nodes: [5, 7]}"))
        .allMatch(run -> run.options().value(ClusterSettings.NODES) >= 5);
  }

  @Test
  void theSchedulerTurnsAwayFromExpensiveAndFailingRecipes() {
    RecipeScheduler scheduler = new RecipeScheduler(new Weights(""));
    for (int i = 0; i < 1_000; i++) {
      scheduler.add("cheap", 100, false);
      scheduler.add("expensive", 400, false);
      scheduler.add("failing", 100, true);
    }

    assertThat(scheduler.factors().get("cheap")).isBetween(1.9, 2.0);
    assertThat(scheduler.factors().get("expensive")).isBetween(0.45, 0.55);
    assertThat(scheduler.factors().get("failing")).isBetween(0.45, 0.55);
  }

  @ParameterizedTest
  @ValueSource(strings = {"brunch=0", "branch", "branch=-1", "branch=1/0"})
  void anInvalidOverrideIsRejected(String override) {
    assertThatThrownBy(() -> new Weights(override))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("branch");
  }

  @Test
  void theManualNamesEveryPart() throws IOException {
    String manual =
        Files.readString(Path.of("../docs/reference/hunt-strategy.md"))
            + Files.readString(Path.of("../docs/how-to/fault-sequences.md"));

    assertThat(new Weights("").parts()).allMatch(part -> manual.contains("`" + part + "`"));
  }
}
