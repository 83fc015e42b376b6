package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.HarnessProcess.Ended;
import dev.faultline.harness.docker.NeedsDocker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs Compose files whose services and test commands check what Docker guarantees them. */
@NeedsDocker
@Tag("nightly")
@Tag("deterministic")
class SimulatedComposeIT {
  private static final Path FILES =
      Path.of("src/test/resources/simulated-compose").toAbsolutePath();

  @TempDir Path directory;

  private Ended run(String file, String out, String... options) throws Exception {
    List<String> words =
        new ArrayList<>(
            List.of(
                "run",
                "--system=" + FILES.resolve(file),
                "--seed=1",
                "--out=" + directory.resolve(out)));
    words.addAll(List.of(options));
    return HarnessProcess.toItsEnd(words);
  }

  private Path assertGuaranteesHold(String cluster, String out) throws Exception {
    Ended ended = run("guarantees.yaml", out, "--cluster=" + cluster);

    assertThat(ended.status()).as(ended.screen()).isZero();
    Path run = directory.resolve(out).resolve("latest");
    assertThat(run.resolve("logs/tests/checked")).hasContent("all");
    assertThat(run.resolve("checksums.txt")).content().contains("commands/eventually_read");
    return run.resolve("history.ndjson");
  }

  @Test
  void theSimulatorGivesTheGuaranteesOfDocker() throws Exception {
    Path history = assertGuaranteesHold("simulated", "runs");

    assertThat(history).content().contains("kill");
    assertThat(CommandLineFixture.run("analyze", "" + history.getParent()).out())
        .containsIgnoringWhitespaces("images match their sources: Faultline did not build db;")
        .contains("unchecked  file permissions");
  }

  @Test
  @Tag("scheduled")
  void dockerGivesThemToo() throws Exception {
    assertThat(assertGuaranteesHold("docker", "runs")).content().contains("kill");
  }

  @Test
  void aSeedDeterminesTheHistory() throws Exception {
    assertThat(assertGuaranteesHold("simulated", "first"))
        .hasSameTextualContentAs(assertGuaranteesHold("simulated", "second"));
  }

  @ParameterizedTest
  @Tag("scheduled")
  @CsvSource({
    "RESTART=always, VALID, 0",
    "RESTART=always CRASHES=99, keeps exiting with code 7, 1",
    "RESTART=on-failure:1, code 7, 1",
    "JOB_CODE=5, code 5, 4"
  })
  void anExitIsReportedUnlessARestartPolicyCoversIt(String variable, String message, int status)
      throws Exception {
    Ended ended = run("exits.yaml", "runs", "--cluster=simulated", "--arguments=" + variable);

    assertThat(ended.status()).as(ended.screen()).isEqualTo(status);
    assertThat(ended.screen()).containsIgnoringWhitespaces(message);
  }
}
