package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.results.RunResults.ErrorRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredFilesTest {

  private static final Finding STALE_READ =
      Runs.staleRead().with(About.NOTHING.withRevisions(41, 42).withValue("k3", Json.of(17)));

  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void name() {
    file = directory.resolve("run.json");
  }

  @Test
  void aSummaryComesBackAsItWas() throws IOException {
    RunSummary valid = Runs.summary("VALID", null, 0);
    RunSummary broken = Runs.deviating(Runs.summary("UNKNOWN", "no \"time\"\n", 2), "acks-early");

    RunSummary full =
        Runs.with(
            valid, new WallClockAnchor(valid.started(), 7), new RunSummary.RetainedData(3, 4));

    for (RunSummary run : List.of(Runs.inDocker(valid, "3.5.16"), full, valid, broken)) {
      run.write(file);
      assertThat(RunSummary.read(file)).isEqualTo(run);
    }
    assertThat(Files.readString(file))
        .startsWith("{\n")
        .contains("\"version\" : 1")
        .contains("\"started\" : \"2026-11-23T02:14:07Z\"")
        .contains("\"leaderChanges\" : null")
        .endsWith("}\n");
  }

  @Test
  void resultsComeBackAsTheyWere() throws IOException {
    RunResults results =
        RunResults.of(
            List.of(
                Runs.result("linearizable", Verdict.invalid(), "broken", STALE_READ),
                Runs.result("stats", Verdict.unknown("no operation succeeded"), "vacuous")),
            List.of(new ErrorRow("UNAVAILABLE", "", false, "unavailable", false, "may be sent")));

    results.write(file);

    assertThat(RunResults.read(file)).isEqualTo(results);
    assertThat(results.checks().getFirst().milliseconds()).isEqualTo(1400);
    assertThat(results.checks().getLast().reason()).isEqualTo("no operation succeeded");
  }

  /** Earlier releases have stored neither what a finding is nor what it is about. */
  @Test
  void findingsOfEarlierReleasesHaveNoKind() throws IOException {
    CheckResult result = Runs.result("linearizable", Verdict.invalid(), "broken", STALE_READ);
    RunResults.of(List.of(result), List.of()).write(file);
    String stored = Files.readString(file);
    assertThat(stored).contains("\"kind\" : \"stale-read\"", "\"revisions\" : [ 41, 42 ]");
    Files.writeString(
        file,
        stored
            .replaceAll("\"kind\" : [^,]*,\\s*", "")
            .replaceAll("(?s)\"about\" : \\{.*?\\{.*?\\}\\s*\\},\\s*", ""));

    Finding read = RunResults.read(file).checks().getFirst().findings().getFirst();

    assertThat(read.kind()).isEmpty();
    assertThat(read.about()).isEqualTo(About.NOTHING);
    assertThat(read.claim()).isEqualTo(STALE_READ.claim());
  }

  @Test
  void anUnknownMemberIsNamedWithItsPlace() throws IOException {
    corrupt("  \"seed\" :", "  \"sede\" : 7,\n  \"seed\" :");

    assertThatThrownBy(() -> RunSummary.read(file))
        .isInstanceOf(StoredResultsException.class)
        .hasMessageStartingWith(file + ":4:")
        .hasMessageContaining("unknown member sede; known here: [")
        .hasMessageContaining("seed");
  }

  @Test
  void aSummaryOfAnOlderReleaseIsStillRead() throws IOException {
    RunSummary run = Runs.summary("VALID", null, 0);
    Runs.inDocker(run, "3.5.16").write(file);
    String text = Files.readString(file);
    String older =
        text.replaceAll("  \"(systemVersion|cluster|links)\" : [^\n]*\n", "")
            .replaceAll(",\\s+\"clock\" : null,\\s+\"data\" : null", "");
    assertThat(older.lines()).hasSize((int) text.lines().count() - 5);
    Files.writeString(file, older);

    assertThat(RunSummary.read(file)).isEqualTo(run);
  }

  @Test
  void aMissingMemberIsNamed() throws IOException {
    corrupt("  \"seed\" : \"0x9e3779b97f4a7c15\",\n", "");

    assertThatThrownBy(() -> RunSummary.read(file))
        .isInstanceOf(StoredResultsException.class)
        .hasMessageContaining("member seed is missing");
  }

  @Test
  void aForbiddenNullIsNamed() throws IOException {
    corrupt("\"seed\" : \"0x9e3779b97f4a7c15\"", "\"seed\" : null");

    assertThatThrownBy(() -> RunSummary.read(file))
        .isInstanceOf(StoredResultsException.class)
        .hasMessageContaining("seed");
  }

  @Test
  void aWrongTypeIsNamedWithItsPlace() throws IOException {
    corrupt("\"ok\" : 23804", "\"ok\" : \"many\"");

    assertThatThrownBy(() -> RunSummary.read(file))
        .isInstanceOf(StoredResultsException.class)
        .hasMessageStartingWith(file.toString())
        .hasMessageContaining("operations.ok")
        .hasMessageContaining("many");
  }

  @Test
  void aTornFileIsAnErrorWithItsPlace() throws IOException {
    Runs.summary("VALID", null, 0).write(file);
    String whole = Files.readString(file);
    for (int length = 0; length < whole.length() - 2; length += 61) {
      Files.writeString(file, whole.substring(0, length));
      assertThatThrownBy(() -> RunSummary.read(file))
          .as("the first %s characters", length)
          .isInstanceOf(StoredResultsException.class)
          .message()
          .matches("(?s)" + Pattern.quote(file.toString()) + ":\\d+:\\d+: .+");
    }
  }

  @Test
  void trailingContentIsAnError() throws IOException {
    Runs.summary("VALID", null, 0).write(file);
    Files.writeString(file, Files.readString(file) + "{}");

    assertThatThrownBy(() -> RunSummary.read(file)).isInstanceOf(StoredResultsException.class);
  }

  @Test
  void aNewerVersionIsDistinguishedFromGarbage() throws IOException {
    corrupt("\"version\" : 1,", "\"version\" : 2, \"wonder\" : {},");

    assertThatThrownBy(() -> RunSummary.read(file))
        .isInstanceOf(StoredResultsException.class)
        .hasMessageContaining("version 2 of this file; this Faultline reads version 1");
  }

  @Test
  void checkPrintsOneObjectOnOneLine() throws Exception {
    String line =
        CheckJson.line(
            Path.of("a \"b\".ndjson"),
            false,
            OptionalLong.empty(),
            Runs.result("linearizable", Verdict.invalid(), "broken", Runs.staleRead()));

    assertThat(line).doesNotContain("\n");
    Map<String, Json> members = ((Json.Obj) JsonReader.parse(line)).members();
    assertThat(members.keySet())
        .containsExactly(
            "file",
            "checker",
            "verdict",
            "valid",
            "keys",
            "milliseconds",
            "peakBytes",
            "details",
            "counterexample");
    assertThat(members)
        .containsEntry("file", Json.of("a \"b\".ndjson"))
        .containsEntry("verdict", Json.of("INVALID"))
        .containsEntry("valid", Json.of(false))
        .containsEntry("milliseconds", Json.of(1400));
    assertThat(members.get("counterexample"))
        .isInstanceOfSatisfying(
            Json.Obj.class,
            shown -> assertThat(shown.members()).containsEntry("key", Json.of("k3")));
  }

  @Test
  void checkGivesTheReasonForUnknownOnly() throws Exception {
    String line =
        CheckJson.line(
            Path.of("h"),
            false,
            OptionalLong.empty(),
            Runs.result("linearizable", Verdict.unknown("no time left"), "none"));

    assertThat(((Json.Obj) JsonReader.parse(line)).members())
        .containsEntry("reason", Json.of("no time left"))
        .doesNotContainKey("counterexample");
  }

  private void corrupt(String target, String replacement) throws IOException {
    Runs.summary("VALID", null, 0).write(file);
    String text = Files.readString(file);
    assertThat(text).contains(target);
    Files.writeString(file, text.replace(target, replacement));
  }
}
