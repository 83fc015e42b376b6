package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.nemeses.plan.PlanJson;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunSummary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is left of a finding, and what is told of it. */
class ShrinkCommandTest {

  @TempDir Path directory;

  @Tag("nightly")
  @ParameterizedTest
  @CsvSource("paxos, accept-below-promise, ' sent Prepare with ballot '")
  void aFindingIsMadeSmallAndStillShows(String system, String bug, String step) throws Exception {
    Ran found =
        run(
            "hunt",
            "--system=" + system,
            "--deviation=" + bug,
            "--workload=register",
            "--until-found",
            "--runs=100",
            "--seed=1",
            "--threads=1",
            "--out=" + directory);
    assertThat(found.status()).as(found.out()).isEqualTo(1);

    Ran shrunk = run("shrink", "latest", "--time-limit", "2m", "--out", directory.toString());
    assertThat(shrunk.status()).as(shrunk.err()).isEqualTo(1);
    RunDirectory small = RunDirectory.open(directory.resolve("latest"));
    String plan = Files.readString(small.planJson());
    assertThat(new PlanJson().read(plan, "plan").steps()).hasSizeLessThanOrEqualTo(2);
    String story = Files.readString(small.path().resolve("story.txt"));
    assertThat(shrunk.out()).containsIgnoringWhitespaces(story); // The screen wraps long lines.
    assertThat(story).contains(step, "=> ");
    assertThat(lines(story)).isBetween(4, 30);

    Ran again = run("run", "-f", small.scenarioYaml().toString(), "--out", directory + "/again");
    assertThat(again.status()).isEqualTo(1);
    assertThat(headline(again)).isEqualTo(headline(shrunk));

    assertThat(shrunk.out())
        .contains("  reproduce  ./faultline run -f " + small.scenarioYaml() + "\n");
    assertThat(shrunk.err()).doesNotContain("replay differs");
    String command = RunSummary.read(small.runJson()).reproduceCommands().getFirst();
    assertThat(command).contains(" --plan '{").doesNotContain(directory.toString());
    List<String> words = new ArrayList<>();
    Matcher word = Pattern.compile("'([^']*)'|(\\S+)").matcher(command);
    while (word.find()) {
      words.add(word.group(1) == null ? word.group(2) : word.group(1));
    }
    words.removeFirst();
    words.addAll(List.of("--out", directory + "/typed"));
    assertThat(headline(run(words.toArray(String[]::new)))).isEqualTo(headline(shrunk));
  }

  /** This one takes five times as long. */
  @Test
  @Tag("scheduled")
  void aStaleReadIsShrunkAndItsStoryNamesTheLeader() throws Exception {
    aFindingIsMadeSmallAndStillShows("raft", "leader-local-read", " became leader of term ");
  }

  private static int lines(String text) {
    return (int) text.lines().count();
  }

  private static String headline(Ran ran) {
    List<String> lines = ran.out().lines().toList();
    return lines.stream().filter(line -> line.startsWith("INVALID")).findFirst().orElseThrow();
  }

  @Test
  @Tag("nightly")
  void aRunWithoutAFindingIsRefused() {
    Ran valid =
        run(
            "run",
            "--cluster=simulated",
            "--duration=1s",
            "--faults=none",
            "--seed=1",
            "--progress=none",
            "--out=" + directory);
    assertThat(valid.status()).as(valid.out()).isZero();
    Ran shrunk = run("shrink", "latest", "--out", directory.toString());
    assertThat(shrunk.status()).isEqualTo(254);
    assertThat(shrunk.err()).contains("only an INVALID run can be minimized");
  }

  @Test
  void aDirectoryThatIsNoRunIsRefused() {
    Ran shrunk = run("shrink", directory.toString());
    assertThat(shrunk.status()).isEqualTo(254);
    assertThat(shrunk.err()).contains("is not a run's directory");
  }
}
