package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.harness.cli.RunOutput.LiveProgress;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LiveLinesTest {

  private static final Pattern PIECE =
      Pattern.compile("\u001b\\[(\\d*)([AJ])|\n|[^\u001b\n]+", Pattern.DOTALL);

  private final StringWriter printed = new StringWriter();
  private final PrintWriter out = new PrintWriter(printed);

  /** Returns the rows that a terminal of {@code width} columns shows of what was printed. */
  private List<String> screen(int width) {
    List<String> rows = new ArrayList<>(List.of(""));
    int at = 0;
    Matcher piece = PIECE.matcher(printed.toString());
    while (piece.find()) {
      if (piece.group(2) == null) {
        String text = piece.group();
        if (text.equals("\n")) {
          at++;
        }
        while (rows.size() <= at) {
          rows.add("");
        }
        for (int i = 0; i < text.length() && text.charAt(0) != '\n'; i += width) {
          if (i > 0) {
            rows.add(++at, "");
          }
          rows.set(at, text.substring(i, Math.min(text.length(), i + width)));
        }
      } else if (piece.group(2).equals("A")) {
        at = Math.max(0, at - Integer.parseInt(piece.group(1)));
      } else {
        rows = new ArrayList<>(rows.subList(0, at));
        rows.add("");
      }
    }
    return rows.stream().filter(row -> !row.isEmpty()).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 60, 80, 200})
  void showsTheProgressOfARunOnceWhateverTheWidth(int width) {
    LiveProgress progress = new LiveProgress(out, () -> width);
    progress.phase("main phase");
    for (int second = 1; second <= 30; second++) {
      Duration now = Duration.ofSeconds(second);
      progress.event(now, "partition majorities-ring n1->n2, n2->n3, n3->n1 " + "x".repeat(150));
      progress.progress(
          new RunListener.Progress(
              now,
              Duration.ofSeconds(30),
              new OutcomeCounts(3507, 1137, 41),
              "n1 leads in term 12",
              "n1, n2, n3"));
    }

    assertThat(screen(width))
        .hasSize(8)
        .allMatch(row -> row.length() < width)
        .satisfiesOnlyOnce(row -> assertThat(row).contains("[###"));

    progress.ended();

    assertThat(screen(width)).isEmpty();
  }

  @Test
  void theBannerOfAKnownBugFitsATerminal() throws Exception {
    String longest = "snapshot-without-proposals";
    new RunOutput(out)
        .printHeader(
            Scenario.resolve(GivenOptions.ofOptions(Map.of(ClusterSettings.DEVIATION, longest))),
            List.of());

    assertThat(printed.toString().lines().limit(3))
        .anyMatch(line -> line.contains(longest))
        .allMatch(line -> line.length() <= TerminalWidth.DEFAULT_COLUMNS);
  }

  @Test
  void takesAwayTheRowsThatANarrowerTerminalMadeOfALine() {
    AtomicInteger width = new AtomicInteger(100);
    LiveLines lines = new LiveLines(out, width::get);
    lines.draw(List.of("x".repeat(99), "y"));
    printed.getBuffer().setLength(0);
    width.set(40);

    lines.erase();

    assertThat(printed).hasToString("\u001b[4A\u001b[J");
  }

  @Test
  void countsTheColumnsOfWideCharacters() {
    new LiveLines(out, () -> 6).draw(List.of("夜間検査", "nächtlich"));

    assertThat(printed).hasToString("夜間\nnächt\n");
  }
}
