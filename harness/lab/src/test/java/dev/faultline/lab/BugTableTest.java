package dev.faultline.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class BugTableTest {
  private static final BenchmarkProgram PROGRAM =
      new BenchmarkProgram(
          Path.of("store"),
          false,
          List.of(),
          List.of(),
          List.of(
              new BenchmarkBug(
                  "bug",
                  List.of(),
                  Optional.empty(),
                  Optional.empty(),
                  Pattern.compile("stale-read"),
                  false)),
          List.of());

  private final BugTable table = new BugTable();

  @Test
  void aMissCountsAsTheWholeBudgetInTheGeometricMean() {
    table.add("current", PROGRAM, triggered(Map.of("bug", 4.0)));
    table.add("current", PROGRAM, triggered(Map.of()));
    table.add("random", PROGRAM, triggered(Map.of()));

    assertThat(table.toMarkdown())
        .contains("| store/bug | 20 s, 1 of 2 | triggered |", "| Mean CPU time | 20 s | 100 s |");
  }

  @Test
  void onlyAListedKindInAControlIsAFalseAlarm() {
    table.add("current", PROGRAM, control("recovery: not recovered"));
    assertThat(table.hasFalseAlarm()).isFalse();

    table.add("current", PROGRAM, control("linearizable: stale-read"));
    assertThat(table.hasFalseAlarm()).isTrue();
    assertThat(table.otherFindings()).hasSize(2);
  }

  private static HuntScore triggered(Map<String, Double> reported) {
    Map<String, Double> early = Map.of("bug", 1.0);
    return new HuntScore(List.of("bug"), 100, 100, 10, early, early, reported, List.of());
  }

  private static HuntScore control(String kind) {
    return new HuntScore(List.of(), 100, 100, 10, Map.of(), Map.of(), Map.of(), List.of(kind));
  }
}
