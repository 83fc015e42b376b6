package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportCommandTest {

  @TempDir Path scratch;

  @Test
  void historiesWhoseNamesDifferOnlyInExtensionGetSeparateReports() throws IOException {
    String history =
        """
        {"client":0,"op":"write","value":1,"call":1,"return":2}
        {"client":0,"op":"read","value":%s,"call":3,"return":4}
        """;
    Path invalid = Files.writeString(scratch.resolve("h.jsonl"), history.formatted("null"));
    Path valid = Files.writeString(scratch.resolve("h.ndjson"), history.formatted(1));

    run("report", "--model", "register", invalid.toString(), valid.toString());

    assertThat(scratch.resolve("h.html")).content().contains("<title>INVALID");
    assertThat(scratch.resolve("h.ndjson.html")).content().contains("<title>VALID");
  }

  @Tag("nightly")
  @Test
  void writesThePageOfAStoredRunAgainAndKeepsItsVerdict() throws IOException {
    run(
        "run",
        "--cluster",
        "simulated",
        "--seed",
        "7",
        "--duration",
        "5s",
        "--progress",
        "none",
        "--out",
        scratch.toString());
    RunDirectory kept = RunDirectory.open(scratch.resolve("latest"));
    String page = Files.readString(kept.reportHtml());
    String results = Files.readString(kept.resultsJson());
    Files.delete(kept.reportHtml());

    Ran ran = run("report", kept.path().toString());

    assertThat(ran.status()).as(ran.err()).isZero();
    assertThat(ran.out()).isEqualToIgnoringNewLines(kept.reportHtml() + "\n");
    assertThat(kept.reportHtml()).content().isEqualTo(page);
    assertThat(kept.resultsJson()).content().isEqualTo(results);
  }

  @Test
  @Tag("nightly")
  void judgesARunThatWasNeverJudged() throws IOException {
    run(
        "run",
        "--cluster",
        "simulated",
        "--seed",
        "7",
        "--duration",
        "5s",
        "--progress",
        "none",
        "--out",
        scratch.toString());
    RunDirectory kept = RunDirectory.open(scratch.resolve("latest"));
    Files.delete(kept.reportHtml());
    Files.delete(kept.resultsJson());

    assertThat(run("report", kept.path().toString()).status()).isZero();

    assertThat(kept.reportHtml()).isNotEmptyFile();
    assertThat(kept.resultsJson()).isNotEmptyFile();
  }
}
