package dev.faultline.checkers.history;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonEventsTest {

  private static final List<String> EVENTS =
      List.of(
          "{\"index\":4,\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":\"}\\\"]\"}",
          "{\"index\":9,\"process\":1,\"type\":\"invoke\",\"f\":\"read\",\"time\":null,\"node\":2}",
          "{\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"value\":\"}\\\"]\"}");

  @TempDir Path directory;

  @Test
  void readsEventsInAnArrayOrOverSeveralLines() throws IOException {
    String indented =
        EVENTS.stream().map(event -> event.replace(",\"", ",\n  \"")).collect(joining("\n"));
    for (String text :
        List.of(
            "[" + String.join(",", EVENTS) + "]",
            "\n[\n " + String.join("\r\n ,\n", EVENTS) + "\n]\n\n",
            indented.replace("{\"", "{\n\""))) {
      History history = read(text);
      assertThat(history.size()).as(text).isEqualTo(3);
      assertThat(history.value(0)).isEqualTo(Json.of("}\"]"));
      assertThat(history.value(1)).isEqualTo(Json.NULL);
      assertThat(history.node(1)).isEqualTo("2");
      assertThat(history.counterpart(2)).isZero();
      assertThat(history.isCutOff()).isFalse();
    }
  }

  @Test
  void aWriterMayHaveBeenKilledAnywhere() throws IOException {
    String whole = "[" + String.join(",", EVENTS) + "]";
    for (int length = 20; length < whole.length(); length++) {
      History history = read(whole.substring(0, length));
      assertThat(history.isCutOff()).isTrue();
      assertThat(history.size()).isBetween(0, 3);
    }
  }

  @Test
  void saysWhereSomethingIsWrong() {
    assertThatThrownBy(() -> read("[" + EVENTS.getFirst() + ",\n  {\"process\":0,\n \"type\":7}]"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("h:3:9: type is 7; it must be invoke, ok, fail or info");
    assertThatThrownBy(() -> read("[" + EVENTS.getFirst() + ",\n  17]"))
        .hasMessageContaining("h:2:3: expected an object");
    assertThatThrownBy(() -> read("[" + EVENTS.getFirst() + "]\nthe end\n"))
        .hasMessageContaining("h:2:1: unrecognized token");
  }

  @Test
  void takesOneRecordForAnOperation() throws IOException {
    History history =
        read(
            """
            {"ClientId":1,"Input":{"op":"read","key":"x"},"Call":5,"Output":3,"Return":9}
            {"ClientId":1,"Input":{"op":"write","key":"x","value":3},"Call":1,"Output":null,"Return":6}
            {"ClientId":2,"Input":{"op":"write","key":"x","value":4},"Call":7,"Return":9223372036854775807}
            {"ClientId":2,"Input":{"op":"cas","key":"x","value":[3,5]},"Call":20,"Output":false,"Return":21}
            """);
    assertThat(describe(history))
        .containsExactly(
            "1: 1 invoke write x 3",
            "5: 0 invoke read x null",
            "6: 1 ok write x null",
            "7: 2 invoke write x 4",
            "9: 0 ok read x 3",
            "20: 2 info write x 4",
            "20: 2 invoke cas x [3,5]",
            "21: 2 ok cas x false");
    assertThatThrownBy(() -> read("{\"Input\":{\"op\":1},\"Call\":5,\"Output\":{},\"Return\":9}"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("is not the name of a function");
  }

  @Test
  void takesReportsOfEtcdsRobustnessTests() throws IOException {
    History history =
        read(
            record(
                    1,
                    "\"Type\":\"txn\",\"Range\":null,\"Txn\":{\"Conditions\":[{\"Key\":\"a\","
                        + "\"ExpectedRevision\":7,\"ExpectedVersion\":0}],\"OperationsOnSuccess\":["
                        + "{\"Type\":\"put-operation\",\"Put\":{\"Key\":\"a\",\"Value\":{\"Value\":\"5\"}}}],"
                        + "\"OperationsOnFailure\":null}",
                    "\"Txn\":{\"Failure\":false,\"Results\":[{\"KVs\":null}]},\"Revision\":8")
                + record(
                    10,
                    "\"Type\":\"range\",\"Range\":{\"Start\":\"a\",\"End\":\"\",\"Revision\":0},\"Txn\":null",
                    "\"Range\":{\"KVs\":[{\"Key\":\"a\",\"Value\":{\"Value\":\"5\"},\"ModRevision\":8,"
                        + "\"Version\":2}],\"Count\":1},\"Revision\":8,\"Error\":\"\"")
                + record(
                    20, "\"Type\":\"defragment\",\"Range\":null,\"Txn\":null", "\"Revision\":8")
                + record(
                    30,
                    "\"Type\":\"range\",\"Range\":{\"Start\":\"a\",\"End\":\"b\",\"Revision\":0},\"Txn\":null",
                    "\"Error\":\"timeout\""));
    assertThat(describe(history))
        .containsExactly(
            "1: 9 invoke txn null [[\"if-mod\",\"a\",7],[\"put\",\"a\",\"5\"]]",
            "2: 9 ok txn null [[\"if-mod\",\"a\",7],[\"put\",\"a\",\"5\"]]",
            "10: 9 invoke txn null [[\"get\",\"a\",null]]",
            "11: 9 ok txn null [[\"get\",\"a\",[\"5\",2,8]]]",
            "30: 9 invoke txn null [[\"range\",{\"start\":\"a\",\"end\":\"b\"},null]]",
            "31: 9 info txn null [[\"range\",{\"start\":\"a\",\"end\":\"b\"},null]]");
    assertThat(history.meta(1)).isEqualTo(JsonReader.parse("{\"revision\":8}"));
  }

  private static String record(int call, String input, String output) {
    return "{\"ClientId\":9,\"Input\":{%s},\"Call\":%d,\"Output\":{%s},\"Return\":%d}\n"
        .formatted(input, call, output, call + 1);
  }

  private static List<String> describe(History history) {
    return java.util.stream.IntStream.range(0, history.size())
        .mapToObj(history::event)
        .map(event ->
            "%d: %d %s %s %s %s"
                .formatted(
                    event.timeNanos(),
                    event.process(),
                    event.type().word(),
                    event.f(),
                    event.key(),
                    JsonWriter.toString(event.value())))
        .toList();
  }

  private History read(String content) throws IOException {
    return HistoryImport.read(Files.writeString(directory.resolve("h"), content), Optional.empty());
  }
}
