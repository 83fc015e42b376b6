package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code run} says when it repeats a stored run. */
@Tag("nightly")
class ReplayNotesTest {
  @TempDir Path runs;
  private RunDirectory stored;

  @BeforeEach
  void storeARun() {
    assertThat(runFromOptions().err()).doesNotContain("replay");
    stored = RunDirectory.open(runs.resolve("latest"));
  }

  private Ran runFromOptions() {
    return run(
        "run",
        "--cluster=simulated",
        "--nodes=1",
        "--duration=1s",
        "--rate=50",
        "--faults=none",
        "--seed=1",
        "--out=" + runs);
  }

  private String replay(String option) {
    return run(
            "run", "-f", stored.scenarioYaml().toString(), option, "--out=" + runs.resolve("again"))
        .err();
  }

  @Test
  void onlyARunWithTheSameSettingsIsAReplay() {
    assertThat(runFromOptions().err())
        .containsIgnoringWhitespaces("The replay matches the history of " + stored.path());
    assertThat(replay("--name=other")).contains("The replay matches");
    assertThat(replay("--rate=60")).doesNotContain("replay");
  }

  @Test
  void aDifferentHistoryIsReportedWithTheChangedProgram() throws IOException {
    Files.write(stored.historyNdjson(), Files.readAllLines(stored.historyNdjson()).subList(0, 10));
    Files.writeString(stored.checksums(), "0".repeat(64) + "  /opt/kv/server\n");

    assertThat(replay("--json"))
        .containsIgnoringWhitespaces(
            "(event 10)", "instead of no further event", "Changed inputs: /opt/kv/server.")
        .doesNotContain("confirm");

    Files.writeString(
        stored.runJson(),
        Files.readString(stored.runJson()).replaceFirst("(\"exitCode\" ?: ?)0", "$11"));
    assertThat(replay("--json")).as("a failing run that now passes").contains("confirm");
  }
}
