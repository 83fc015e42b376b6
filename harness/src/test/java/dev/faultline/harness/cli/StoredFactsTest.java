package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Property;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunResults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code analyze} follows the answers that a run has stored, and not what the run made of them. */
@Tag("nightly")
class StoredFactsTest {
  @TempDir Path runs;

  @Test
  void aFailedRecoveryStaysInvalidWhateverThePhaseSays() throws IOException {
    storeUnrecoveredRun();

    edit(line -> line.replace("\"phase\":\"unrecovered\"", "\"phase\":\"recovered\""));
    assertThat(analyze().out()).containsIgnoringWhitespaces("INVALID").contains("No recovery");

    edit(line -> line.replace("\"missing\":\"", "\"doubt\":\"a reason\",\"missing\":\"made up; "));
    assertThat(analyze().out()).contains("No recovery").doesNotContain("made up", "a reason");
  }

  @Test
  void answersThatShowARecoveryOverruleThePhase() throws IOException {
    storeUnrecoveredRun();

    edit(line -> withAnswers(line, "n1", "n2", "n3"));
    assertThat(analyze().out()).doesNotContain("No recovery");
    assertThat(recovery()).isEqualTo(Property.Status.HELD);
  }

  @Test
  void theFindingNamesTheNodeThatTheAnswersLack() throws IOException {
    storeUnrecoveredRun();

    edit(line -> withAnswers(line, "n1", "n3"));
    assertThat(analyze().out()).containsIgnoringWhitespaces(": no answer from n2");
  }

  @Test
  void aRecoveryThatTheAnswersDoNotShowIsUnknown() throws IOException {
    assertThat(store("--faults=none").status()).isZero();

    edit(line -> withAnswers(line, "n1", "n3"));
    assertThat(analyze().out()).contains("UNKNOWN");
    assertThat(recovery()).isEqualTo(Property.Status.NOT_SHOWN);
  }

  private void storeUnrecoveredRun() {
    String plan =
        """
        {"version": 1, "steps": [
          {"id": "f1", "at": "1s", "for": "5s", "fault": "kill:all"}]}\
        """;
    assertThat(store("--plan=" + plan, "--election=10s", "--recovery=300ms").out())
        .contains("No recovery");
  }

  private Ran store(String... options) {
    String common = "run --cluster=simulated --nodes=3 --duration=2s --rate=50 --seed=1";
    return run(
        Stream.of(common.split(" "), options, new String[] {"--out=" + runs})
            .flatMap(Stream::of)
            .toArray(String[]::new));
  }

  /** Replaces the answers of a poll with those of nodes that follow n1 and have caught up. */
  private static String withAnswers(String line, String... nodes) {
    String answers =
        Stream.of(nodes)
            .map("{\"node\":\"%s\",\"leader\":\"n1\",\"applied\":1000000}"::formatted)
            .collect(Collectors.joining(","));
    return line.replaceFirst(
        "\"poll\":.*,\"index\"",
        "\"poll\":{\"nodes\":[\"n1\",\"n2\",\"n3\"],\"answers\":[" + answers + "]},\"index\"");
  }

  private RunDirectory stored() {
    return RunDirectory.open(runs.resolve("latest"));
  }

  private void edit(UnaryOperator<String> change) throws IOException {
    List<String> lines = Files.readAllLines(stored().historyNdjson());
    List<String> changed = lines.stream().map(change).toList();
    assertThat(changed).isNotEqualTo(lines);
    Files.write(stored().historyNdjson(), changed);
  }

  private Ran analyze() {
    return run("analyze", stored().path().toString());
  }

  private Property.Status recovery() throws IOException {
    return RunResults.read(stored().resultsJson()).checks().stream()
        .flatMap(check -> Property.allIn(check.result()).stream())
        .filter(property -> property.name().equals("recovery"))
        .findFirst()
        .orElseThrow()
        .status();
  }
}
