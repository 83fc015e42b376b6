package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Explains a run of the bundled server. {@link ExplainIT} does that for a Linux program. */
@Tag("nightly")
class ExplainCommandTest {

  private static final Path STORY = Path.of("src/test/resources/stories/acknowledge-before-flush");

  @TempDir Path runs;
  private Path run;

  @BeforeEach
  void storeAFailingRun() {
    Ran failed =
        run(
            "run",
            "-f",
            STORY.resolve("scenario.yaml").toString(),
            "--plan",
            STORY.resolve("plan.json").toString(),
            "--recovery=1s",
            "--progress=none",
            "--out=" + runs);
    assertThat(failed.status()).as(failed.out()).isEqualTo(1);
    run = RunDirectory.resolvePointer(runs.resolve("latest"));
  }

  private Explanation explain(String timeLimit) throws IOException {
    Ran explained =
        run(
            "explain",
            "latest",
            "--no-shrink",
            "--json",
            "--time-limit",
            timeLimit,
            "--out=" + runs);
    assertThat(explained.status()).as(explained.err()).isEqualTo(1);
    assertThat(run.resolve("explain.json")).hasContent(explained.out());
    return Explanation.read(run.resolve("explain.json"));
  }

  private void editScenario(String regex, String replacement) throws IOException {
    Path scenario = run.resolve("scenario.yaml");
    Files.writeString(scenario, Files.readString(scenario).replaceAll(regex, replacement));
  }

  @Test
  void replaysTheRunAndBranchesFromIt() throws IOException {
    Explanation explanation = explain("10m");

    assertThat(explanation.notes())
        .containsExactly("No fault precedes the violation, so none is necessary.");
    assertThat(Objects.requireNonNull(explanation.trace()).messages())
        .map(Message::type)
        .contains("AppendRequest");
    assertThat(explanation.branchPoints())
        .hasSize(1) // The violation occurs at time 0, so all branches start there.
        .allMatch(point -> point.rate().runs() == 10 && point.rate().failures() == 10);
    assertThat(explanation.story().getLast().text()).startsWith("=> Invariant violated");
    assertThat(run.resolve("trace.json")).content().startsWith("{\"traceEvents\":[");
  }

  @Test
  void reportsWhatItHasAtTheTimeLimit() throws IOException {
    Explanation explanation = explain("1ns");

    assertThat(explanation.notes()).singleElement().asString().contains("Raise --time-limit");
    assertThat(explanation.trace()).isNull();
    assertThat(explanation.story()).isNotEmpty();
  }

  @Test
  void doesNotExplainAReplayThatDiffersFromTheStoredRun() throws IOException {
    editScenario("seed: .*", "seed: 1");

    Explanation explanation = explain("10m");

    assertThat(explanation.notes()).singleElement().asString().contains("The replay differs");
    assertThat(explanation.trace()).isNull();
    assertThat(explanation.branchPoints()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "explain --no-shrink --time-limit=1ns",
        "shrink --time-limit=1ns",
        "inspect --at=0s"
      })
  void everyCommandThatReplaysTheRunNamesAChangedProgram(String command) throws IOException {
    Files.writeString(run.resolve("checksums.txt"), "0".repeat(64) + "  /opt/kv/server\n");

    Ran ran =
        run(
            Stream.concat(Stream.of(command.split(" ")), Stream.of("latest", "--out=" + runs))
                .toArray(String[]::new));

    assertThat(ran.out() + ran.err())
        .containsIgnoringWhitespaces("was recorded with a different server.");
  }

  @Test
  void aRunOfRealProcessesGetsThePartsThatNeedNoReplay() throws IOException {
    editScenario("cluster: simulated", "cluster: process");
    editScenario("without: .*\n", "");
    Files.writeString(
        Files.createDirectories(run.resolve("logs/n2")).resolve("node.log"),
        "panic: the log is too short\n\tlog.go:12\n");

    Ran explained = run("explain", run.toString());

    assertThat(explained.status()).as(explained.err()).isEqualTo(1);
    assertThat(explained.out())
        .containsIgnoringWhitespaces(
            "A run of real processes cannot be replayed",
            "n2 logged a panic or an uncaught exception: panic: the log is too short log.go:12")
        .doesNotContain("Messages");
  }
}
