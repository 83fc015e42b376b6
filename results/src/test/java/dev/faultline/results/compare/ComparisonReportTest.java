package dev.faultline.results.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.results.Runs;
import dev.faultline.results.Terminals;
import dev.faultline.results.Wording;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ScreenText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ComparisonReportTest {

  private static final Path DIRECTORY = Path.of("results/compare");

  private static String render(SystemComparison comparison) {
    return new ComparisonReport(comparison).screen(ScreenStyle.STORED, DIRECTORY);
  }

  private static ComparedRun judged(
      String system, int round, RunStatistics statistics, ServerMetrics metrics) {
    return Comparisons.judged(system, round, Comparisons.valid(), statistics, metrics, Map.of());
  }

  @Test
  void twoSystemsFitAScreen() {
    String screen = render(Comparisons.twoSystems());

    assertThat(screen.lines()).allMatch(line -> line.length() <= ScreenText.WIDTH);
    assertThat(screen.lines().count()).isLessThanOrEqualTo(50);
    Wording.check("compared: two systems, the screen", screen);
  }

  @Test
  void aBrokenPromiseComesWithItsProofBeforeAnyFigure() {
    Wording.check("compared: a broken promise", render(Comparisons.brokenPromise()));
  }

  @Test
  void thePageShowsTheSystemsSettings() {
    Map<String, String> settings = Map.of("workload", "lock", "faults", "no faults");
    List<ComparedRun> runs = new ArrayList<>();
    for (String system : List.of("raft", "etcd")) {
      runs.add(
          Comparisons.judged(
              system,
              1,
              Comparisons.valid(),
              Comparisons.statistics(1, 400),
              Comparisons.NO_METRICS,
              settings));
    }

    Wording.check(
        "compared: what they were given",
        new ComparisonReport(SystemComparison.of(runs, SlowdownLimits.NONE)).sentences().getLast());
  }

  @Test
  void explainsWhyASystemNeverStarted() {
    String why = "no image named faultline/etcd:3.5, and the registry did not answer within 30 s";
    List<ComparedRun> runs = new ArrayList<>();
    for (int round = 1; round <= 2; round++) {
      runs.add(judged("raft", round, Comparisons.statistics(round, 400), Comparisons.NO_METRICS));
      runs.add(new ComparedRun.NotStarted("etcd", round, why, Map.of()));
    }

    Wording.check(
        "compared: a system that never started",
        render(SystemComparison.of(runs, SlowdownLimits.NONE)));
  }

  @Test
  void noSuccessInTheOnlyRunIsShownAsSuch() {
    RunStatistics none =
        RunStatistics.of(
            new HistoryScript()
                .phase(0, "main")
                .fail(1, "write", 10, 20, "not-connected", true)
                .fault("f1", "kill", "effective", 100, 200)
                .info(1, "write", 150, 900, "timeout")
                .phase(1_000, "heal")
                .build(),
            Duration.ofMillis(5));
    ComparedRun run =
        Comparisons.judged(
            "raft",
            1,
            List.of(
                Runs.result(
                    "stats", Verdict.unknown("no operation succeeded"), "nothing was tested")),
            none,
            Comparisons.LOUD,
            Map.of());

    Wording.check(
        "compared: no success", render(SystemComparison.of(List.of(run), SlowdownLimits.NONE)));
  }

  @Test
  void fourSystemsStayInTheirColumnsWhateverTheyAreCalled() {
    List<ComparedRun> runs = new ArrayList<>();
    for (String system :
        List.of("raft", "etcd-3.4", "etcd-3.5", "a-system-with-quite-a-long-name-of-its-own")) {
      for (int round = 1; round <= 4; round++) {
        runs.add(
            Comparisons.judged(
                system,
                round,
                Comparisons.valid(),
                Comparisons.statistics(round, 400),
                Comparisons.LOUD,
                Comparisons.settings(system, "100 ms")));
      }
    }

    String screen = render(SystemComparison.of(runs, SlowdownLimits.NONE));

    assertThat(screen.lines()).allMatch(line -> line.length() <= ScreenText.WIDTH);
    assertThat(screen).contains("a-system-with-qu");
  }

  @ParameterizedTest
  @ValueSource(ints = {60, 80, 200})
  void fitsTheTerminal(int width) {
    String screen =
        new ComparisonReport(Comparisons.twoSystems())
            .screen(new ScreenStyle(width, false), DIRECTORY);

    assertThat(screen.lines()).allMatch(line -> line.length() <= width);
  }

  @Test
  void aSmallTerminalEndsWithTheVerdictAndTheReport() {
    String screen =
        new ComparisonReport(Comparisons.brokenPromise())
            .screen(new ScreenStyle(80, false), DIRECTORY);

    assertThat(Terminals.visible(screen))
        .contains("\nINVALID  raft passed all 3 rounds; etcd had violations in 1 of 3 rounds")
        .endsWith("results/compare/compare.html");
  }

  @Test
  void aSettingThatNoSystemReportsIsNoDifference() {
    List<ComparedRun> runs = new ArrayList<>();
    for (String system : List.of("old", "new")) {
      runs.add(
          new ComparedRun.NotStarted(
              system, 1, "", Map.of("version", SystemComparison.UNREPORTED)));
    }

    assertThat(render(SystemComparison.of(runs, SlowdownLimits.NONE)))
        .doesNotContain("differ", "version");
  }

  @Test
  void colourTakesNoRoom() {
    SystemComparison comparison = Comparisons.brokenPromise();
    String painted =
        new ComparisonReport(comparison)
            .screen(new ScreenStyle(ScreenText.WIDTH, Integer.MAX_VALUE, true), DIRECTORY);

    assertThat(painted)
        .startsWith("\u001b[1;31mINVALID\u001b[0m")
        .contains("\u001b[1;31mINVALID\u001b[0m 1");
    assertThat(painted.replaceAll("\u001b\\[[0-9;]*m", "")).isEqualTo(render(comparison));
  }

  /** GitHub makes no table of rows whose cells are not as many as the heads. */
  private static void assertTablesAreWhole(String text) {
    int expected = -1;
    for (String line : text.lines().toList()) {
      if (!line.startsWith("|")) {
        expected = -1;
        continue;
      }
      int cells = line.replace("\\\\", "").replace("\\|", "").split("\\|", -1).length;
      expected = expected < 0 ? cells : expected;
      assertThat(cells).as(line).isEqualTo(expected);
    }
  }

  @Test
  void theMarkdownHoldsEveryTable() {
    String text = new ComparisonReport(Comparisons.twoSystems()).markdown();
    assertTablesAreWhole(text);
    Wording.check("compared: two systems, the Markdown", text);
  }

  @Test
  void systemOutputIsEscapedAndStaysInItsCell() {
    Finding nasty =
        new Finding(
            Finding.Severity.VIOLATION,
            "read `a|b`\n<script> *x* | y\\",
            null,
            List.of(),
            List.of());
    SystemComparison comparison =
        SystemComparison.of(
            List.of(
                Comparisons.judged(
                    "a|b",
                    1,
                    List.of(Runs.result("linearizable", Verdict.invalid(), "broken", nasty)),
                    Comparisons.statistics(1, 400),
                    Comparisons.LOUD,
                    Map.of("flags", "--x=|")),
                new ComparedRun.NotStarted("c", 1, "port | taken\nby <pid>", Map.of())),
            SlowdownLimits.NONE);
    String text = new ComparisonReport(comparison).markdown();
    assertTablesAreWhole(text);
    assertThat(text)
        .contains("read \\`a\\|b\\` \\<script\\> \\*x\\* \\| y\\\\")
        .contains("NOT STARTED: port \\| taken by \\<pid\\> |")
        .doesNotContain("<script>");
  }
}
