package dev.faultline.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.hunt.RunIndex;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class PartTableTest {
  private static BenchmarkBug bug(String kind) {
    return new BenchmarkBug(
        kind, List.of(), Optional.empty(), Optional.empty(), Pattern.compile(kind), false);
  }

  /** Per unit of cost, the three recipes fail at the rates 0, 1 and 2, and get equal time. */
  @Test
  void recoversTheRatesAtWhichRunsWereGenerated() {
    Random random = new Random(1);
    List<RunIndex.Line> runs = new ArrayList<>();
    for (int number = 0; number < 60_000; number++) {
      int rate = List.of(0, 1, 1, 1, 1, 2).get(number % 6);
      long cost = rate == 1 ? 1 : 4;
      runs.add(
          new RunIndex.Line(
              number,
              new LinkedHashMap<>(),
              List.of("rate-" + rate, "always"),
              cost,
              List.of(random.nextInt(10) < rate * cost ? "stale" : "unrelated")));
    }
    PartTable table = new PartTable();

    table.add("store", List.of(bug("stale"), bug("never")), runs);

    assertThat(table.toMarkdown())
        .contains(
            "| rate-0 | 10000 | 0 | 0.0 |",
            "| rate-1 | 40000 | 1 | 1.0 |",
            "| rate-2 | 10000 | 1 | 2.0 |",
            "| always | 60000 | 1 | 1.0 |");
  }
}
