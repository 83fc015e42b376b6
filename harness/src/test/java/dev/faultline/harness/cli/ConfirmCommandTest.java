package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ConfirmCommandTest {

  private static final String BUG = "--deviation=follower-local-read";

  @TempDir Path directory;
  private Path original;

  @BeforeEach
  void findTheBug() {
    Ran found =
        run(
            "run",
            BUG,
            "--cluster=simulated",
            "--nodes=3",
            "--keys=1",
            "--faults=none",
            "--duration=1s",
            "--seed=1",
            "--out=" + directory);
    assertThat(found.status()).as(found.out()).isEqualTo(1);
    original = latest();
  }

  private Path latest() {
    return RunDirectory.resolvePointer(directory.resolve("latest"));
  }

  private Ran confirm(String... options) {
    List<String> words = new ArrayList<>(List.of("confirm", "latest", "--out=" + directory));
    words.addAll(List.of(options));
    return run(words.toArray(String[]::new));
  }

  @Tag("nightly")
  @Test
  void aFixIsConfirmed() {
    Ran confirmed = confirm("--deviation=");
    assertThat(confirmed.out())
        .startsWith("VALID")
        .contains("Fixed", "of 20 runs", "less than 5.0 %");
    assertThat(confirmed.status()).isZero();
    assertThat(latest()).isEqualTo(original);
  }

  @Tag("nightly")
  @Test
  void fewRunsAreWeakEvidence() {
    Ran weak = confirm("--deviation=", "--runs=2");
    assertThat(weak.out()).contains("Weak evidence");
    assertThat(weak.status()).isEqualTo(2);
  }

  @Tag("nightly")
  @Test
  void aChangeThatKeepsTheBugIsRefutedWithAReproducibleRun() {
    Ran refuted = confirm("--arguments=--entries-in-heartbeats", "--runs=4", "--json");
    assertThat(refuted.status()).as(refuted.err()).isEqualTo(1);
    JsonNode result = new JsonMapper().readTree(refuted.out());
    assertThat(result.at("/oldBuild/runs").asInt()).isEqualTo(4);
    assertThat(result.at("/newBuild/failed").asInt()).isPositive();
    Path failure = Path.of(result.get("failure").asString());
    assertThat(failure).isNotEqualTo(original).isEqualTo(latest());
    Ran again = run("run", "-f", failure + "/scenario.yaml", "--out=" + directory);
    assertThat(again.status()).as(again.err()).isEqualTo(1);
  }

  @Test
  @Tag("nightly")
  void anUnchangedBuildIsRefused() {
    Ran refused = confirm();
    assertThat(refused.err()).containsIgnoringWhitespaces("name the new build with --program");
    assertThat(refused.status()).isEqualTo(254);
  }

  @Tag("nightly")
  @Test
  void theMinimizedRunReplacesItsOriginal() {
    assertThat(run("shrink", "latest", "--out=" + directory).status()).isEqualTo(1);
    Path minimized = latest();
    Ran ran = run("confirm", original.toString(), "--deviation=", "--runs=1", "--out=" + directory);
    assertThat(ran.err()).containsIgnoringWhitespaces("using the minimized run");
    assertThat(ran.out()).containsIgnoringWhitespaces(minimized.getFileName() + "/report.html");
  }

  @Tag("nightly")
  @Tag("scheduled")
  @Test
  void aMinimizedRunWithoutItsOriginalConfirmsNoFixEvenIfItIsMinimizedAgain() throws IOException {
    assertThat(run("shrink", "latest", "--out=" + directory).status()).isEqualTo(1);
    Files.delete(latest().resolve("unminimized.json"));
    assertThat(run("shrink", "latest", "--out=" + directory).status()).isEqualTo(1);

    Ran weak = confirm("--deviation=");

    assertThat(weak.out()).containsIgnoringWhitespaces("name the original run");
    assertThat(weak.status()).isEqualTo(2);
  }
}
