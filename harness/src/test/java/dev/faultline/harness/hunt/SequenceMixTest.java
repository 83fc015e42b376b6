package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.plan.FaultSequence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class SequenceMixTest {
  private static final String LEADS = ", leads: GET /leader";

  @TempDir Path directory;

  /** Returns the sequences of some runs, after checking that each of those runs is valid. */
  private Set<FaultSequence> sequences(String httpKeys, String keys, String... excluded)
      throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("store.yaml"),
            "name: store\npeers: java\nprogram: '{java}'\narguments: [Store]\napi: http\nhttp: {read: 'GET /{key}', write: 'PUT /{key} {value}'%s}\n%s"
                .formatted(httpKeys, keys));
    GivenOptions given = GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString());
    ScenarioGenerator generator = ScenarioGenerator.of(given, List.of(excluded));
    Set<FaultSequence> all = EnumSet.noneOf(FaultSequence.class);
    for (int seed = 0; seed < 60; seed++) {
      Scenario scenario =
          Scenario.resolve(
              given.overlaidWith(
                  GivenOptions.ofOptions(generator.generate(new Seed(seed)).texts())));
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
                "snapshot-after: {writes: 50}\nmembers: {list: [echo], listed: '{node}', remove: [echo], promote: [echo]}"))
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
}
