package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.campaign.CampaignFile;
import dev.faultline.harness.campaign.CampaignPlan;
import dev.faultline.harness.compare.ComparedSystem;
import dev.faultline.harness.compare.ComparisonPlan;
import dev.faultline.harness.hunt.ScenarioGenerator;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.results.campaign.CampaignCell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A fault that nobody named is left out if it is impossible, and a named one is refused. */
@Tag("nightly")
class DefaultFaultsTest {

  private static final String STORE =
      """
      name: store
      program: /bin/true
      image: store:1
      arguments: ["{client.port}", "{data}"]
      peers: direct
      http: {read: "GET /{key}", write: "PUT /{key} {value}", cas: "PUT /{key}?{expected} {value}"}
      """;

  @TempDir Path directory;

  @BeforeEach
  void writeFiles() throws IOException {
    Files.writeString(directory.resolve("store.yaml"), STORE);
    Files.writeString(directory.resolve("named.yaml"), STORE + "run: {faults: [partition, kill]}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nodes=1 cluster=process                    | [kill, pause]
          nodes=1 cluster=simulated                  | [kill, pause]
          nodes=1 cluster=docker                     | [kill, pause]
          nodes=1 cluster=ssh hosts=localhost        | [kill, pause]
          nodes=1 cluster=docker system=@/store.yaml | [kill, pause]
          nodes=1 cluster=docker system=etcd         | [kill, pause]
          nodes=2 cluster=process                    | [partition, kill, pause]
          nodes=2 cluster=simulated                  | [partition, kill, pause]
          nodes=2 cluster=docker system=@/store.yaml | [partition, kill, pause]
          nodes=2 system=@/store.yaml                | [kill, pause]
          """)
  void aRunGetsTheDefaultsThatFit(String options, String faults) {
    for (int seed = 1; seed <= 20; seed++) {
      assertThat(faultsOf(given(options + " seed=" + seed))).isEqualTo(faults);
    }
  }

  @Test
  void theFaultsOfABuiltInSystemAreDefaults() {
    assertThat(Scenario.resolve(given("system=zookeeper")).hasDefaultFaults()).isTrue();
    assertThat(Scenario.resolve(given("system=zookeeper faults=kill")).hasDefaultFaults())
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"faults=partition,kill,pause", "cluster=docker system=@/named.yaml"})
  void aNamedFaultIsRefused(String options) {
    assertThatThrownBy(() -> faultsOf(given("nodes=1 " + options)))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("partition is not possible");
  }

  @ParameterizedTest
  @ValueSource(strings = {"nodes=1", "nodes=2"})
  void everyRunOfAHuntIsPossible(String options) {
    ScenarioGenerator generator = ScenarioGenerator.of(given(options));
    for (int seed = 1; seed <= 300; seed++) {
      String faults = faultsOf(given(options).overlaidWith(generator.generate(new Seed(seed))));
      assertThat(options + faults).doesNotContainPattern("nodes=1.*(partition|slow|lossy)");
    }
  }

  /** The store has no proxies for partitions, and no known leader. */
  @ParameterizedTest
  @CsvSource({"1, raft", "3, @/store.yaml"})
  void aComparisonGetsTheDefaultsThatFitEverySystem(int nodes, String other) {
    ComparisonPlan plan =
        ComparisonPlan.of(
            Stream.of("a=raft", "b=" + other.replace("@", directory.toString()))
                .map(ComparedSystem::parse)
                .toList(),
            given("nodes=" + nodes));

    assertThat(plan.scenarios())
        .allSatisfy(each ->
            assertThat(each.faults().kinds().toString())
                .contains("kill", "pause")
                .doesNotContain("partition", "leader"));
  }

  @Test
  void aBuiltInCampaignLeavesOutWhatIsImpossible() throws IOException {
    var options = options("nodes=1 cluster=simulated");
    CampaignPlan.PlannedRuns plan =
        CampaignPlan.of(CampaignFile.read("nightly").withSeeds(1), options, new Seed(1));

    assertThat(plan.cells()).flatExtracting(CampaignCell::faults).containsOnly("kill", "pause");
    assertThat(plan.skipped().toString()).contains("register.partition");

    Path own =
        Files.writeString(directory.resolve("c.yaml"), "matrix: {faults: [partition, kill]}");
    assertThatThrownBy(() -> CampaignPlan.of(CampaignFile.read("" + own), options, new Seed(1)))
        .hasMessageContaining("partition is not possible");
  }

  private static String faultsOf(GivenOptions given) {
    try (RunSetup setup = RunSetup.of(Scenario.resolve(given))) {
      List<?> kinds = setup.request().scenario().faults().kinds();
      return kinds.toString();
    }
  }

  private GivenOptions given(String text) {
    return GivenOptions.ofOptions(options(text));
  }

  private Map<ScenarioKey<?>, String> options(String text) {
    Map<ScenarioKey<?>, String> options = new LinkedHashMap<>();
    for (String option : text.split(" ", -1)) {
      String[] parts = option.replace("@", directory.toString()).split("=", 2);
      options.put(Scenario.keyNamed(parts[0]), parts[1]);
    }
    return options;
  }
}
