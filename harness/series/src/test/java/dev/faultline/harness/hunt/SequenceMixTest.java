package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioSequences;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.nemeses.plan.FaultSequence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class SequenceMixTest {
  private static final String LEADS = ", leads: GET /leader";

  @TempDir Path directory;

  private GivenOptions store(String httpKeys, String keys) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("store.yaml"),
            "name: store\npeers: java\nprogram: '{java}'\narguments: [Store]\napi: http\nhttp: {read: 'GET /{key}', write: 'PUT /{key} {value}'%s}\n%s"
                .formatted(httpKeys, keys));
    return GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString());
  }

  /** Returns the disabled simulator faults of some runs that have sequences. */
  private static List<List<SimulatorFault>> disabledFaults(GivenOptions given, String... excluded) {
    ScenarioGenerator generator = ScenarioGenerator.of(given, List.of(excluded));
    return IntStream.range(0, 12)
        .mapToObj(seed -> given.overlaidWith(generator.generate(new Seed(seed))))
        .filter(run -> !run.value(FaultSettings.SEQUENCES).isEmpty())
        .map(run -> run.value(SimulatorFaultOptions.WITHOUT))
        .toList();
  }

  /** Returns the sequences of some runs, after checking that each of those runs is valid. */
  private Set<FaultSequence> sequences(String httpKeys, String keys, String... excluded)
      throws IOException {
    GivenOptions given = store(httpKeys, keys);
    ScenarioGenerator generator = ScenarioGenerator.of(given, List.of(excluded));
    Set<FaultSequence> all = EnumSet.noneOf(FaultSequence.class);
    for (int seed = 0; seed < 60; seed++) {
      Scenario scenario =
          Scenario.resolve(
              given.overlaidWith(
                  GivenOptions.ofOptions(generator.generate(new Seed(seed)).texts())));
      assertThat(new ScenarioSequences(scenario).omitted()).isEmpty();
      if (all.addAll(scenario.faults().sequences())) {
        RunSetup.of(scenario).close();
      }
    }
    return all;
  }

  @Test
  void aFileWithLeadsSnapshotsAndMembersGetsEverySequence() throws IOException {
    assertThat(
            sequences(
                LEADS,
                "maintenance: {transfer: POST /transfer}\nsnapshot-after: {writes: 50}\nmembers: {list: [echo], listed: '{node}', remove: [echo], promote: [echo]}"))
        .containsExactly(FaultSequence.values());
  }

  @Test
  void sequencesThatAreUnsupportedOrExcludedAreLeftOut() throws IOException {
    assertThat(sequences(LEADS, "", "leader-churn"))
        .isNotEmpty()
        .doesNotContain(
            FaultSequence.LEADER_CHURN, FaultSequence.SNAPSHOT, FaultSequence.MEMBERSHIP);
    assertThat(sequences(LEADS, "", "sequences")).isEmpty();
    assertThat(sequences(LEADS, "run: {faults: partition}")).isEmpty();
    assertThat(sequences("", "")).isEmpty();
    assertThat(sequences(LEADS, "run: {duration: 1s}")).isEmpty();
  }

  @Test
  void aJavaServerLosesPower() throws IOException {
    assertThat(disabledFaults(store(LEADS, "")))
        .isNotEmpty()
        .noneMatch(faults -> faults.contains(SimulatorFault.POWER_LOSS));
  }

  @Test
  void disablingAnotherFaultDoesNotUndoAnExclusion() throws IOException {
    GivenOptions given = store(LEADS, "").with(SimulatorFaultOptions.WITHOUT, "race");

    assertThat(disabledFaults(given, "disk"))
        .isNotEmpty()
        .allSatisfy(
            faults -> assertThat(faults).map(SimulatorFault::label).contains("race", "power-loss"));
  }

  @Test
  void aGivenFaultDurationRulesOutSequences() throws IOException {
    assertThat(disabledFaults(store(LEADS, "").with(FaultSettings.FAULT_DURATION, "2s"))).isEmpty();
  }

  @Test
  void runsAreExtendedForTheUsersSequences() throws IOException {
    GivenOptions given =
        store(LEADS, "").with(FaultSettings.SEQUENCES, "leader-churn,".repeat(6) + "recovery");
    Scenario run =
        Scenario.resolve(given.overlaidWith(ScenarioGenerator.of(given).generate(new Seed(1))));

    assertThat(run.faults().sequences()).hasSize(7);
    assertThat(new ScenarioSequences(run).omitted()).isEmpty();
  }

  @Test
  void namesTheFaultsThatOnlyAHuntAdds() throws IOException {
    GivenOptions given =
        store(LEADS, "members: {list: [echo], listed: '{node}', remove: [echo], promote: [echo]}");

    assertThat(ScenarioGenerator.addedFaultKinds(given)).containsExactly("disk", "member");
    assertThat(ScenarioGenerator.addedFaultKinds(given.with(FaultSettings.FAULTS, "kill")))
        .isEmpty();
  }

  @Test
  void onlyAConsensusSystemMustMakeProgress() throws IOException {
    assertThat(requiresProgress("replication: consensus")).isTrue();
    assertThat(requiresProgress("replication: consensus\nrun: {require-progress: false}"))
        .isFalse();
    assertThat(requiresProgress("replication: asynchronous")).isFalse();
    assertThat(requiresProgress("")).isFalse();
  }

  private boolean requiresProgress(String keys) throws IOException {
    ScenarioGenerator generator = ScenarioGenerator.of(store(LEADS, keys));
    return IntStream.range(0, 6)
        .anyMatch(seed -> generator.generate(new Seed(seed)).value(FaultSettings.REQUIRE_PROGRESS));
  }
}
