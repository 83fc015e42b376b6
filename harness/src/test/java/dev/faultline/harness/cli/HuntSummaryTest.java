package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** How {@code hunt} and {@code shrink} end, for people and with {@code --json}. */
class HuntSummaryTest {

  private static final String SHORT = "--duration=1s --rate=20 --nodes=3 --seed=1";
  private static final String BUGGY =
      "--deviation=follower-local-read --workload=register --duration=2s --rate=200 --nodes=3"
          + " --faults=none --seed=1 --until-found --runs=20";

  @TempDir Path directory;

  @Test
  @Tag("nightly")
  void countsWorkloadsAndFaultsAcrossResume() {
    hunt(
        "--duration=6s --rate=20 --seed=1 --workload=set --faults=kill --every=2s --fault-duration=500ms --runs=1");
    Ran resumed = hunt("--resume --runs=2");

    assertThat(resumed.out())
        .contains("workloads (runs): set 2\n", "faults (runs): kill 2\n")
        .containsPattern("coverage: \\d+ of \\d+ points reached");
    assertThat(lastRows(resumed)).contains("VALID    no violation found in 2 runs");
  }

  @Test
  @Tag("nightly")
  void runsThatTheTimeLimitPreventedAreNamed() {
    Ran cut = hunt(SHORT + " --faults=none --runs=1000000 --time-limit=2s");

    assertThat(cut.out().replaceAll("\\s+", " "))
        .containsPattern("; skipped [\\d,]+ runs for lack of time");
    assertThat(directory.resolve("junit.xml"))
        .content()
        .doesNotContain("skipped=\"0\"")
        .contains(">the time limit was reached</skipped>");

    assertThat(hunt(SHORT + " --faults=none --runs=2").out()).doesNotContain("skipped");
    assertThat(directory.resolve("junit.xml")).content().contains("skipped=\"0\"");
  }

  @Tag("nightly")
  @Test
  void optionsForRealNodesAreRefused() {
    assertThat(hunt(SHORT + " --runs=1 --faults=none --cluster=simulated").status()).isZero();
    assertThat(hunt("--hosts=a,b").err()).contains("hunts always run in simulation");
    assertThat(hunt("--cluster=docker").status()).isEqualTo(254);
  }

  @Tag("nightly")
  @Test
  void verdictAndReportAreVisibleOnASmallTerminal() {
    for (Ran ran : List.of(hunt(BUGGY), shrink())) {
      assertThat(ran.status()).as(ran.err()).isEqualTo(1);
      assertThat(lastRows(ran)).containsPattern("(?m)^INVALID +\\S").contains("report.html");
    }
  }

  @Tag("nightly")
  @Test
  void standardOutputIsOnlyJson() {
    Ran found = hunt(BUGGY + " --json");
    assertThat(found.status()).isEqualTo(1);
    assertThat(json(found).get("verdict").asString()).isEqualTo("INVALID");
    JsonNode finding = json(found).get("findings").get(0);
    assertThat(Path.of(finding.get("report").asString())).isRegularFile();
    assertThat(finding.get("again").get(0).asString()).contains(" run ", "--seed");

    Ran shrunk = shrink("--json");
    assertThat(shrunk.status()).isEqualTo(1);
    assertThat(json(shrunk).get("verdict").asString()).isEqualTo("INVALID");
  }

  @Tag("nightly")
  @Test
  void anAcceptedFindingIsCountedButDoesNotFailTheHunt() throws IOException {
    String options = BUGGY.replace("--runs=20", "--runs=2 --json");
    JsonNode first = json(hunt(options));
    String id = first.get("findings").get(0).get("ids").get(0).asString();
    assertThat(id)
        .as("as in a campaign")
        .isEqualTo(first.get("causes").get(0).get("id").asString());

    Path accepted = directory.resolve("known.yaml");
    assertThat(hunt(options + " --accepted=" + accepted).status()).isEqualTo(254);
    Files.writeString(accepted, "");
    Ran ran;
    do { // One bug can show as several kinds, each of which is reported until it is accepted.
      ran = hunt(options + " --accepted=" + accepted);
      for (JsonNode finding : json(ran).get("findings")) {
        String open = finding.get("ids").get(0).asString();
        assertThat(Files.readString(accepted)).doesNotContain(open);
        Files.writeString(accepted, open + ": known\n", StandardOpenOption.APPEND);
      }
    } while (ran.status() == 1);
    assertThat(ran.status()).isZero();
    assertThat(json(ran).get("runs").asInt()).isEqualTo(2);
    assertThat(json(ran).get("accepted").get(id).asInt()).isPositive();
    assertThat(hunt("--resume --runs=2 --accepted=" + accepted).out())
        .containsIgnoringWhitespaces("accepted finding", "no new violation found");
  }

  @Tag("nightly")
  @Test
  void acceptingWhatAHuntPrintedMakesItPass() throws IOException {
    String options = "--deviation=acknowledge-before-flush --seed=1 --runs=8";
    Ran first = hunt(options);
    assertThat(first.status()).isOne();
    assertThat(first.out().lines()).hasSizeLessThan(25);
    assertThat(directory.resolve("junit.xml")).content().contains("<failure");
    Path accepted =
        Files.write(
            directory.resolve("known.yaml"),
            first
                .out()
                .lines()
                .filter(line -> line.startsWith("F-"))
                .map(line -> line.replaceFirst(":", ": known"))
                .toList());

    assertThat(hunt("--resume --runs=8 --accepted=" + accepted).status()).isZero();
    assertThat(hunt(options + " --accepted=" + accepted).status()).isZero();
    assertThat(directory.resolve("junit.xml")).content().doesNotContain("<failure");
  }

  @Test
  @Tag("nightly")
  void aDamagedStateIsIgnored() throws IOException {
    hunt(SHORT + " --runs=1 --faults=none");
    for (Path file : MoreFiles.listFiles(directory.resolve("series-state"))) {
      Files.writeString(file, "{");
    }

    Ran next = hunt(SHORT + " --runs=1 --faults=none");

    assertThat(next.status()).isZero();
    assertThat(next.err()).contains("ignoring the state");
  }

  @Test
  @Tag("nightly")
  void exclusionsSurviveResume() {
    hunt(SHORT + " --runs=1 --exclude=register,append");
    JsonNode tried = json(hunt("--resume --runs=6 --json")).get("exercised");
    assertThat(tried.get("workloads").propertyNames()).doesNotContain("register", "append");
  }

  private Ran hunt(String options) {
    List<String> words = new ArrayList<>(List.of("hunt", "--threads=1", "--out=" + directory));
    words.add("--regressions=" + directory.resolve("regressions.txt"));
    words.addAll(List.of(options.split(" ")));
    return run(words.toArray(String[]::new));
  }

  private Ran shrink(String... options) {
    List<String> words =
        new ArrayList<>(List.of("shrink", "latest", "--time-limit=5s", "--out=" + directory));
    words.addAll(List.of(options));
    return run(words.toArray(String[]::new));
  }

  /** Parses the whole output; anything before or after the object is an error. */
  private static JsonNode json(Ran ran) {
    return JsonMapper.shared().readTree(ran.out());
  }

  /** Returns the lines that an 80x24 terminal shows above the next prompt. */
  private static String lastRows(Ran ran) {
    List<String> visible = new ArrayList<>();
    int rows = 0;
    for (String line : ran.out().lines().toList().reversed()) {
      rows += Math.max(1, Math.ceilDiv(line.length(), 80));
      if (rows < 24) {
        visible.addFirst(line);
      }
    }
    return String.join("\n", visible);
  }
}
