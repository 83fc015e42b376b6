package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryReaderTest {

  private static final String INVOKE =
      "{\"process\":3,\"type\":\"invoke\",\"f\":\"write\",\"key\":\"k\",\"value\":1,\"time\":5}\n";

  private static final List<EventType> COMPLETIONS =
      List.of(EventType.OK, EventType.FAIL, EventType.INFO);

  @TempDir private Path directory;

  @Test
  void readsBackEveryMemberOfEveryEvent() throws IOException {
    History original = randomHistory(new Random(1), 3_000);
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < original.size(); i++) {
      HistoryLines.append(lines, i, original.event(i));
    }
    for (byte[] content :
        new byte[][] {lines.toString().getBytes(UTF_8), gzip(lines.toString().getBytes(UTF_8))}) {
      History read = HistoryReader.read(file(content));
      assertThat(read.size()).isEqualTo(original.size());
      for (int i = 0; i < original.size(); i++) {
        assertThat(read.event(i)).isEqualTo(original.event(i));
        assertThat(read.counterpart(i)).isEqualTo(original.counterpart(i));
      }
    }
  }

  @Test
  void needsOnlyFourMembersAndIgnoresAnnotations() throws IOException {
    History history =
        read(
            "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"value\":null,\"debug\":{\"x\":[1]}}\n");
    assertThat(history.event(0))
        .isEqualTo(new Event(0, 0, EventType.INVOKE, "read", null, Json.NULL, null, null, null));
    assertThat(history.counterpart(0)).isEqualTo(-1);
  }

  /** Names of enumerations, and large numbers as Protocol Buffers have them in JSON. */
  @Test
  void readsTypesInUpperCaseAndTimesInQuotes() throws IOException {
    History history =
        read(
            """
            {"process":"0","type":"INVOKE","f":"write","value":"1","time":"1766073600000000001"}
            {"process":"0","type":"Ok","f":"write","value":"1","time":"1766073600000000002"}
            """);
    assertThat(history.timeNanos(1)).as("since the beginning, not since 1970").isEqualTo(1);
    assertThat(history.counterpart(0)).isOne();
    assertThat(history.value(0)).as("no number").isEqualTo(Json.of("1"));
  }

  /** As editors, shells and recorders in other languages leave them. */
  @Test
  void readsBlankLinesNamesForProcessesAndNumbersForNodes() throws IOException {
    History history =
        read(
            """

            {"process":"client-7","type":"invoke","f":"write","value":1,"node":3,"time":null}
             \t\r
            {"process":"b","type":"invoke","f":"read","node":null}
            {"process":"client-7","type":"ok","f":"write","value":1}

            """);
    assertThat(history.size()).isEqualTo(3);
    assertThat(history.process(0)).isEqualTo(7);
    assertThat(history.node(0)).isEqualTo("3");
    assertThat(history.value(1)).isEqualTo(Json.NULL);
    assertThat(history.counterpart(2)).isZero();
    assertThat(history.isCutOff()).isFalse();
    assertThatThrownBy(() -> read("\n" + INVOKE + "\nhello\n")).hasMessageContaining(":4:1: ");
  }

  @Test
  void readsShortReadsAndUnnamedFunctionsOfTransactions() throws IOException {
    History history =
        read(
            """
            {"process":0,"type":"invoke","value":[["r","x"],["append","y",1]]}
            {"process":0,"type":"ok","value":[["r","x",[]],["append","y",1]]}
            """);
    assertThat(history.f(0)).isEqualTo("txn");
    assertThat(history.value(0))
        .isEqualTo(JsonReader.parse("[[\"r\",\"x\",null],[\"append\",\"y\",1]]"));
  }

  @Test
  void nemesisEventsArePairedWithNothing() throws IOException {
    History history =
        read(
            "{\"process\":\"nemesis\",\"type\":\"info\",\"f\":\"start\",\"value\":{\"id\":\"f1\"}}\n");
    assertThat(history.process(0)).isEqualTo(Event.NEMESIS);
    assertThat(history.counterpart(0)).isEqualTo(-1);
  }

  @Test
  void dropsAndReportsATornLastLine() throws IOException {
    String second =
        "{\"process\":3,\"type\":\"ok\",\"f\":\"write\",\"key\":\"k\",\"value\":1,\"time\":9}";
    for (int length = 0; length < second.length(); length++) {
      History history = read(INVOKE + second.substring(0, length));
      assertThat(history.size()).isEqualTo(1);
      assertThat(history.isCutOff()).isEqualTo(length > 0);
    }
    History whole = read(INVOKE + second);
    assertThat(whole.size()).isEqualTo(2);
    assertThat(whole.isCutOff()).isFalse();
  }

  @Test
  void aNumberOfWhichHalfIsLeftIsNotJudged() throws IOException {
    History history = read(INVOKE.replace("{", "{\"index\":11,") + "{\"index\":1");
    assertThat(history.size()).isEqualTo(1);
    assertThat(history.isCutOff()).isTrue();
  }

  @Test
  void readsWhatIsLeftOfATornGzipFile() throws IOException {
    StringBuilder lines = new StringBuilder();
    History original = randomHistory(new Random(2), 2_000);
    for (int i = 0; i < original.size(); i++) {
      HistoryLines.append(lines, i, original.event(i));
    }
    byte[] whole = gzip(lines.toString().getBytes(UTF_8));
    History history = HistoryReader.read(file(Arrays.copyOf(whole, whole.length / 2)));
    assertThat(history.size()).isBetween(100, original.size() - 100);
    assertThat(history.event(50)).isEqualTo(original.event(50));
    assertThat(history.isCutOff()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"process\":4,\"type\":\"ok\",\"f\":\"write\",\"value\":1} | 12"
            + " | process 4 completes an operation that it did not invoke",
        "{\"process\":3,\"type\":\"invoke\",\"f\":\"read\",\"value\":1} | 12"
            + " | process 3 invokes again although its operation of event 0 has not completed",
        "{\"process\":3,\"type\":\"ok\",\"f\":\"read\",\"value\":1} | 30"
            + " | process 3 completes read but invoked write",
        "{\"process\":3,\"type\":\"ok\",\"f\":\"write\",\"key\":\"z\",\"value\":1} | 44"
            + " | process 3 completes an operation on key z but invoked it on k",
        "{\"time\":4,\"process\":3,\"type\":\"ok\",\"f\":\"write\",\"value\":1} | 9"
            + " | time decreases from 5 to 4",
        "{\"process\":3,\"type\":\"over\",\"f\":\"write\",\"value\":1} | 21 | type is \"over\"",
        "{\"process\":-2,\"type\":\"ok\",\"f\":\"write\",\"value\":1} | 12 | process is -2",
        "{\"process\":3,\"type\":\"ok\",\"f\":\"write\",\"value\":} | 46"
            + " | unexpected character ('}'): expected a value",
        "[1] | 2 | expected an object",
        "hello | 1 | unrecognized token 'hello'",
      })
  void refusesWhatIsNoHistory(String line, int column, String problem) throws IOException {
    Path file = file((INVOKE + line + "\n").getBytes(UTF_8));
    assertThatThrownBy(() -> HistoryReader.read(file))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining(file + ":2:" + column + ": " + problem + "; ");
  }

  /** The completion may tell it; if it does not, it was forgotten. */
  @Test
  void aWriteHasAValue() throws IOException {
    String write = "{\"process\":5,\"type\":\"%s\",\"f\":\"write\"%s}\n";
    String invocation = write.formatted("invoke", "");
    assertThat(read(invocation + write.formatted("ok", ",\"value\":7")).value(0))
        .isEqualTo(Json.of(7));
    assertThat(read(invocation).doubt()).isPresent();
    assertThatThrownBy(() -> read(invocation + write.formatted("ok", "")))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining(":2:1: member \"value\" is missing; ");
  }

  @Test
  void aMemberIsGivenOnce() {
    assertThatThrownBy(() -> read("{\"f\":\"read\",\"f\":\"write\"}\n"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining(":1:13: member \"f\" appears twice; remove one of them");
  }

  /** A history that was cut has gaps; one whose lines changed places tells another story. */
  @Test
  void anIndexMayLeaveGapsAndNotGoBack() throws IOException {
    String read = "{\"index\":%d,\"process\":%d,\"type\":\"invoke\",\"f\":\"read\"}\n";
    assertThat(read(read.formatted(7, 0) + read.formatted(9, 1)).size()).isEqualTo(2);
    assertThatThrownBy(() -> read(read.formatted(9, 0) + read.formatted(7, 1)))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining(":2:10: index is 7 after 9; events must be in the order");
  }

  /** It is ours, and no mistake of the file. */
  @Test
  void aDefectOfATakerIsNotTakenForAMistakeOfTheFile() throws IOException {
    Path file = file(INVOKE.getBytes(UTF_8));
    assertThatThrownBy(() ->
            EventFile.ofNative(file)
                .read(
                    false,
                    (_, _, _) -> {
                      throw new IllegalArgumentException("a defect");
                    }))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("a defect");
  }

  @Test
  void garbageInsteadOfAFileIsAFormatError() throws IOException {
    byte[] garbage = new byte[10_000];
    new Random(3).nextBytes(garbage);
    Path file = file(garbage);
    assertThatThrownBy(() -> HistoryReader.read(file)).isInstanceOf(HistoryFormatException.class);
  }

  @Test
  void anEmptyFileIsAnEmptyHistory() throws IOException {
    assertThat(read("").size()).isZero();
  }

  private History read(String content) throws IOException {
    return HistoryReader.read(file(content.getBytes(UTF_8)));
  }

  private Path file(byte[] content) throws IOException {
    return Files.write(directory.resolve("history.ndjson"), content);
  }

  private static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
      gzip.write(content);
    }
    return out.toByteArray();
  }

  private static History randomHistory(Random random, int events) {
    HistoryBuilder builder = new HistoryBuilder();
    @Nullable String[] open = new @Nullable String[8];
    for (int i = 0; i < events; i++) {
      int process = random.nextInt(open.length + 1) - 1;
      long time = builder.lastTimeNanos() + random.nextInt(1000);
      Json value = randomValue(random);
      if (process == Event.NEMESIS) {
        builder.append(
            new Event(time, process, EventType.INFO, "phase", null, value, null, null, null));
        continue;
      }
      String f = open[process];
      boolean invokes = f == null;
      String name = f == null ? "f" + random.nextInt(4) : f;
      open[process] = invokes ? name : null;
      EventType type =
          invokes ? EventType.INVOKE : COMPLETIONS.get(random.nextInt(COMPLETIONS.size()));
      builder.append(
          new Event(
              time,
              process,
              type,
              name,
              "k" + process % 3,
              value,
              random.nextBoolean() ? "n" + process : null,
              type == EventType.FAIL ? new OperationError("c" + process, "é \"x\"", true) : null,
              random.nextInt(3) == 0 ? meta(random) : null));
    }
    return builder.build();
  }

  private static Json.Obj meta(Random random) {
    Map<String, Json> members = new LinkedHashMap<>();
    members.put("revision", Json.of(random.nextInt()));
    if (random.nextBoolean()) {
      members.put("other", randomValue(random));
    }
    return new Json.Obj(members);
  }

  private static Json randomValue(Random random) {
    return switch (random.nextInt(6)) {
      case 0 -> Json.NULL;
      case 1 -> Json.of(random.nextBoolean());
      case 2 -> Json.of(random.nextLong() >> random.nextInt(64));
      case 3 ->
          Json.array(
              Json.of(random.nextLong() >> (24 + random.nextInt(40))),
              Json.of(random.nextLong() >> (24 + random.nextInt(40))));
      case 4 -> JsonReader.parse("[[\"append\",\"x\",1],[\"r\",\"x\",null]]");
      default -> Json.of("text");
    };
  }
}
