package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The events of simulated nodes, by which two runs are compared. */
class RunEventsTest {

  @TempDir Path directory;

  @Tag("nightly")
  @Test
  void aSeedLeadsToTheSameEvents() throws Exception {
    String events = events("7");
    assertThat(events.lines()).hasSizeGreaterThan(100);
    assertThat(events).contains(" n1 begins\n", " n2 sends VoteResponse of ");
    assertThat(events("7")).isEqualTo(events);
    assertThat(events("8")).isNotEqualTo(events);
  }

  private String events(String seed) throws Exception {
    Path file = directory.resolve("events.txt");
    Ran ran = simulated("simulated", seed, file);
    assertThat(ran.status()).as("the run is too short for its faults").isEqualTo(2);
    return Files.readString(file);
  }

  @Test
  void realNodesAreNotWatched() {
    Ran ran = simulated("process", "7", directory.resolve("events.txt"));
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("--events requires --cluster simulated");
    assertThat(directory.resolve("events.txt")).doesNotExist();
  }

  private Ran simulated(String cluster, String seed, Path events) {
    return run(
        "run",
        "--cluster",
        cluster,
        "--seed",
        seed,
        "--duration",
        "1s",
        "--progress",
        "none",
        "--out",
        directory.toString(),
        "--events",
        events.toString());
  }
}
