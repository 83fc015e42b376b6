package dev.faultline.checkers.assertions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.assertions.Assertion.Outcome;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class AssertionReaderTest {

  @TempDir private Path directory;

  private final AssertionReader reader = new AssertionReader();

  @Test
  void aLineOfTheSdkForJavaIsUnderstood() {
    String line =
        "{\"antithesis_assert\":{\"condition\":false,\"message\":\"no debts\",\"location\":"
            + "{\"class\":\"com.example.Bank\",\"function\":\"pay\",\"file\":\"Bank.java\","
            + "\"begin_line\":12,\"begin_column\":0},\"hit\":true,\"id\":\"no debts\","
            + "\"details\":{\"x\":-1},\"assert_type\":\"always\",\"display_type\":\"Always\","
            + "\"must_hit\":true}}";
    Assertion told =
        new Assertion(
            "n1",
            Assertion.Type.ALWAYS,
            "no debts",
            Outcome.FAILED,
            "com.example.Bank.pay (Bank.java:12)",
            JsonReader.parse("{\"x\":-1}"));
    assertThat(Assertion.parse("n1", line)).contains(told);
    assertThat(Assertion.of(told.json())).contains(told);
  }

  @ParameterizedTest
  @CsvSource(
      nullValues = "-",
      value = {
        "always,       Always,              true,  true,  true,  REACHED",
        "always,       Always,              true,  false, true,  FAILED",
        "always,       Always,              false, false, true,  DECLARED",
        "always,       AlwaysOrUnreachable, false, false, false, -",
        "sometimes,    Sometimes,           true,  true,  true,  REACHED",
        "sometimes,    Sometimes,           true,  false, true,  DECLARED",
        "reachability, Reachable,           true,  true,  true,  REACHED",
        "reachability, Reachable,           false, true,  true,  DECLARED",
        "reachability, Unreachable,         true,  false, false, FAILED",
        "reachability, Unreachable,         false, false, false, -",
        "reachability, Never,               true,  false, false, FAILED",
        "reachability, Somewhere,           true,  true,  true,  REACHED",
      })
  void eachAssertionTypeHasItsOwnOutcome(
      String type,
      String shown,
      boolean hit,
      boolean condition,
      boolean mustHit,
      @Nullable Outcome outcome) {
    String line =
        "{\"antithesis_assert\":{\"assert_type\":\"%s\",\"display_type\":\"%s\",\"hit\":%s,\"condition\":%s,\"must_hit\":%s,\"message\":\"m\"}}"
            .formatted(type, shown, hit, condition, mustHit);
    assertThat(Assertion.parse("n1", line).map(Assertion::outcome))
        .isEqualTo(Optional.ofNullable(outcome));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "numeric | true  | {'left':98.0,'right':100.0}   | 98 of 100",
        "numeric | false | {'left':0.5,'right':0}        | down to 0.5 of 0",
        "boolean | true  | {'a':true,'b':false,'c':true} | 2 of 3",
        "boolean | false | {'a':true,'b':false,'c':true} | down to 2 of 0",
        "json    | true  | {'a':1}                       | ",
        "numeric | true  | {'left':1e999,'right':1}      | ",
      })
  void howNearAProgramCameIsUnderstood(
      String type, boolean maximize, String data, @Nullable String words) {
    assertThat(
            Assertion.parse("n1", guidance(type, maximize, data))
                .flatMap(Assertion::guidanceValue)
                .map(GuidanceValue::toString))
        .isEqualTo(Optional.ofNullable(words));
  }

  private static String guidance(String type, boolean maximize, String data) {
    return "{\"antithesis_guidance\":{\"guidance_type\":\"%s\",\"maximize\":%s,\"hit\":true,\"guidance_data\":%s,\"message\":\"queue\"}}"
        .formatted(type, maximize, data.replace('\'', '"'));
  }

  @Test
  void onlyTheLatestImprovementOfANumericAssertionIsReported() throws IOException {
    Path file = file("n1");
    write("n1", "");
    List<String> told = new ArrayList<>();
    for (List<Integer> lengths : List.of(List.of(3, 7, 5), List.of(6, 7), List.of(9, 8))) {
      for (int length : lengths) {
        String line = guidance("numeric", true, "{'left':" + length + ",'right':10}");
        Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
      }
      reader.readNew(Map.of("n1", file)).stream()
          .map(Assertion::json)
          .flatMap(json -> Assertion.of(json).orElseThrow().guidanceValue().stream())
          .forEach(nearness -> told.add(nearness.toString()));
    }
    assertThat(told).containsExactly("7 of 10", "9 of 10");
  }

  @Test
  void aPlaceThatTheSdkDoesNotKnowIsNone() {
    String line =
        "{\"antithesis_assert\":{\"assert_type\":\"reachable\",\"message\":\"m\",\"location\":"
            + "{\"class\":\"class\",\"function\":\"function\",\"file\":\"file\",\"begin_line\":0}}}";
    assertThat(Assertion.parse("n1", line).orElseThrow().location()).isEmpty();
  }

  @Test
  void aScriptNeedNotSayMuch() {
    Assertion told =
        Assertion.parse(
                "n1", "{\"antithesis_assert\":{\"assert_type\":\"unreachable\",\"message\":\"m\"}}")
            .orElseThrow();
    assertThat(told.outcome()).isEqualTo(Outcome.FAILED);
    assertThat(told.details()).isEqualTo(Json.NULL);
  }

  @Test
  void linesThatAreNotAssertionsAreSkipped() throws IOException {
    write("n1", "{\"antithesis_sdk\":{}}\nantithesis\n[1]\n\n");
    assertThat(next()).isEmpty();
  }

  @Test
  void aFileIsReadWhileItGrows() throws IOException {
    assertThat(next()).isEmpty();
    String line = line("always", false, "a");
    write("n1", line + line("always", false, "b").substring(0, 30));
    assertThat(next()).extracting(Assertion::message).containsExactly("a");
    assertThat(next()).isEmpty();
    write("n1", line("always", false, "b").substring(30) + line);
    assertThat(next()).extracting(Assertion::message).containsExactly("b");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5})
  void aRewrittenFileIsReadFromItsStartAndMayHaveLostReports(int lines) throws IOException {
    write("n1", line("always", false, "a") + line("always", false, "b"));
    assertThat(next()).hasSize(2);
    Files.writeString(file("n1"), line("always", false, "c").repeat(lines));
    assertThat(last())
        .extracting(Assertion::outcome)
        .containsExactly(Outcome.UNREADABLE, Outcome.FAILED);
  }

  @Test
  void aRenamedFileIsReadToItsEnd() throws IOException {
    write("n1", line("always", false, "a"));
    assertThat(next()).hasSize(1);
    write("n1", line("always", false, "b"));
    Files.move(file("n1"), file("n1").resolveSibling("assertions-1.jsonl"));
    write("n1", line("always", false, "c"));
    Files.writeString(file("n1").resolveSibling("sdk.jsonl"), line("always", false, "d"));
    assertThat(next()).extracting(Assertion::message).containsExactlyInAnyOrder("b", "c", "d");
  }

  static Stream<String> awkwardDetails() {
    return Stream.of(
        "{\"rate\": NaN, \"s\": \"}\\\"\"}",
        "-Infinity",
        "{\"a\":1,\"a\":2}",
        "1e999",
        "[".repeat(2000) + "]".repeat(2000),
        "[".repeat(254) + "]".repeat(254),
        "\"" + "x".repeat(1_100_000) + "\"");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("awkwardDetails")
  void detailsCannotHideAFailure(String details) throws IOException {
    write(
        "n1",
        "{\"antithesis_assert\": {\"details\": %s, \"assert_type\":\"always\",\"condition\":false}}\n"
            .formatted(details));
    Assertion report = next().getFirst();
    assertThat(report.outcome()).isEqualTo(Outcome.FAILED);
    assertThat(report.message()).isEqualTo("(no message)");
    assertThat(((Json.Text) report.details()).value())
        .startsWith(details.substring(0, 5))
        .hasSizeLessThan(1000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "antithesis_assert",
        "{'antithesis_assert':{'assert_type':'always','condition':false,'mess",
        "{'antithesis_assert':{'assert_type':'always','condition':False,'message':'m'}}",
        "{'antithesis_assert':{'assert_type':'always','condition':'false','message':'m'}}",
        "{'antithesis_assert':{'assert_type':'never','message':'m'}}",
        "{'antithesis_assert':{'assert_type':'reachability','message':'m'}}",
        "{'antithesis_assert':[]}"
      })
  void aMalformedAssertionIsReported(String line) throws IOException {
    write("n1", line.replace('\'', '"') + "\n");
    assertThat(next()).extracting(Assertion::outcome).containsExactly(Outcome.UNREADABLE);
  }

  @Test
  void aKillMayCutALineAtAnyByte() throws IOException {
    String cut = line("always", true, "cut").strip();
    for (int length = 0; length < cut.length(); length++) {
      write("n1", cut.substring(0, length) + line("always", false, "m" + length));
      write("n2", "");
      Files.writeString(file("n2"), cut.substring(0, length));
      assertThat(last()).extracting(Assertion::message).containsExactly("m" + length);
    }
  }

  @Test
  void aLastLineNeedsNoLineEnd() throws IOException {
    write("n1", line("always", false, "a").strip() + line("always", false, "b").strip());
    assertThat(next()).isEmpty();
    assertThat(last()).extracting(Assertion::message).containsExactly("a", "b");
  }

  @Test
  void failuresAreReportedPerNodeAndSuccessesOnce() throws IOException {
    write("n1", line("sometimes", true, "s") + line("always", false, "a"));
    write("n2", line("sometimes", true, "s") + line("always", false, "a"));
    assertThat(next())
        .extracting(told -> told.node() + " " + told.message())
        .containsExactly("n1 s", "n1 a", "n2 a");
  }

  @Test
  void aLineWithoutEndIsLeftOut() throws IOException {
    write("n1", "x".repeat(3 << 20));
    assertThat(next()).isEmpty();
    write("n1", "\n" + line("always", false, "a"));
    assertThat(next()).extracting(Assertion::message).containsExactly("a");
  }

  private static String line(String type, boolean condition, String message) {
    return "{\"antithesis_assert\":{\"assert_type\":\"%s\",\"condition\":%s,\"message\":\"%s\"}}\n"
        .formatted(type, condition, message);
  }

  private Path file(String node) {
    return directory.resolve(node).resolve(AssertionReader.FILE);
  }

  private void write(String node, String text) throws IOException {
    Files.createDirectories(directory.resolve(node));
    Files.writeString(file(node), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private List<Assertion> next() throws IOException {
    return reader.readNew(files());
  }

  private List<Assertion> last() throws IOException {
    return reader.readRemaining(files());
  }

  private Map<String, Path> files() {
    return new TreeMap<>(Map.of("n1", file("n1"), "n2", file("n2")));
  }
}
