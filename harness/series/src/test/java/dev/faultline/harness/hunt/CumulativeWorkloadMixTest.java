package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class CumulativeWorkloadMixTest {
  @TempDir Path directory;

  private List<String> workloads(String moreKeys) throws IOException {
    Path file =
        Files.writeString(
            Files.createTempFile(directory, "store", ".yaml"),
            """
            name: store
            program: sh
            peers: direct
            http:
              read: GET /{key}
              write: PUT /{key} {value}
            """
                + moreKeys);
    ScenarioGenerator generator =
        ScenarioGenerator.of(GivenOptions.NONE.with(Scenario.keyNamed("system"), file.toString()));
    return LongStream.range(0, 40)
        .mapToObj(seed -> generator.generate(new Seed(seed)).value(Workloads.WORKLOAD))
        .toList();
  }

  @Test
  void mostRunsUseWhatTheStoreOffers() throws IOException {
    assertThat(workloads("  append: POST /{key} {value}"))
        .containsOnly("register", "write-once", "ordered-list")
        .filteredOn("register"::equals)
        .hasSizeLessThan(20);
  }

  @Test
  void theWeightsOfTheFileTakePrecedence() throws IOException {
    assertThat(workloads("hunt: {workloads: {register: 1}}")).containsOnly("register");
  }

  @Test
  void aStoreWithALeaderMostlyGetsLists() throws IOException {
    List<String> workloads =
        workloads(
            """
              append: POST /{key} {value}
              increment: {send: "POST /add/{key} {value}", capture: {sum: /sum}}
              leads: GET /leader
            run: {nodes: 3}
            """);
    assertThat(workloads).filteredOn("ordered-list"::equals).hasSizeGreaterThan(11);
    assertThat(workloads).filteredOn("unique-ids"::equals).hasSizeLessThan(5);
  }
}
