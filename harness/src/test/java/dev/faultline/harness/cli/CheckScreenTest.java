package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class CheckScreenTest {

  @Test
  void saysOfWhichKeysItFoundNoOrder() {
    CheckResult result =
        new CheckResult(
            "linearizable",
            Verdict.valid(),
            "fine",
            List.of(),
            new Json.Obj(
                Map.of(
                    "orders", new Json.Obj(Map.of("a", new Json.Array(List.of(Json.of(4))))),
                    "keysWithoutOrder", new Json.Array(List.of(Json.of("b"))))),
            1,
            1);
    StringWriter out = new StringWriter();
    new CheckScreen(new PrintWriter(out), CheckScreen.UNLIMITED_WIDTH).showOrders(result, null);
    assertThat(out.toString().lines())
        .containsExactly(
            "  order of a: [4]",
            "  order of b: one exists, but it was not found within the time and memory limits");
  }

  @Test
  void sentencesKeepToTheWidthOfTheScreen() {
    CheckResult result =
        new CheckResult(
            "linearizable",
            Verdict.valid(),
            "linearizable as cas-register: 3,644 operations on 1 key",
            List.of(),
            new Json.Obj(Map.of()),
            1,
            1);
    StringWriter out = new StringWriter();
    new CheckScreen(new PrintWriter(out), 60)
        .show(
            Path.of("my  own.ndjson"),
            new HistoryCheck.Result(OptionalLong.empty(), result, null, 7_287),
            "a hint");
    assertThat(out.toString().lines())
        .containsExactly(
            "VALID  my  own.ndjson: linearizable as cas-register: 3,644",
            "       operations on 1 key; the file is truncated after",
            "       event 7287, so later events were not checked",
            "  a hint");
  }
}
