package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Histories that stand in a fence of a page, or in a member of an object. */
class HistoryWithinTextTest {

  private static final String EDN =
      """
      {:process 0, :type :invoke, :f :write, :value 3}
      {:process 0, :type :ok, :f :write, :value 3}
      """;

  private static final String JSON =
      """
      {"process": 0, "type": "invoke", "f": "write", "value": 3}
      {"process": 0, "type": "ok", "f": "write", "value": 3}
      """;

  private static final String ISSUE =
      """
      # A stale read, é

      ```sh
      ./run --nodes 3
      ```

      ```clj
      %s```

      Is it a bug?
      """;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        EDN,
        JSON,
        "[\n" + EDN + "]\n",
        "process,type,f,value\n0,invoke,write,3\n0,ok,write,3\n",
        "INFO  jepsen.util - 0\t:invoke\t:write\t3\nINFO  jepsen.util - 0\t:ok\t:write\t3\n"
      })
  void aFenceHoldsAnyHistory(String content) throws IOException {
    assertThat(of(ISSUE.formatted(content)).read().size()).isEqualTo(2);
    assertThat(of(ISSUE.formatted(content).replace("```", "~~~~")).read().size()).isEqualTo(2);
    assertThat(of(ISSUE.formatted(content).replace("\n", "\r\n")).read().size()).isEqualTo(2);
  }

  @Test
  void aFenceThatIsNotClosedGoesToTheEnd() throws IOException {
    assertThat(of("So:\n```\n" + EDN).read().size()).isEqualTo(2);
  }

  @Test
  void anErrorInACodeFenceHasItsPosition() {
    assertThatThrownBy(
            () -> of(ISSUE.formatted(EDN.replace(":f :write, :value 3}\n{", "}\n{"))).read())
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("h:8:1: ");
  }

  @Test
  void twoHistoriesAreNotMixed() {
    assertThatThrownBy(() -> of(ISSUE.formatted(EDN) + ISSUE.formatted(EDN)).read())
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("in the code blocks at lines 7 and 19");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"test\": \"é [1]\", \"nodes\": [\"n1\"], \"history\": [%s], \"valid\": [{}]}",
        "{\n  \"data\": {\n    \"events\": [\n%s\n    ]\n  }\n}\n",
        "{\"type\": \"register\", \"faults\": [{\"at\": 5}], \"history\": [%s]}"
      })
  void aMemberHoldsEvents(String object) throws IOException {
    String events = JSON.strip().replace("}\n", "},\n").replace("3}", "\"a [\\\" {\"}");
    ForeignFile file = of(object.formatted(events));
    assertThat(file.read(object.contains("data") ? "rows: .data.events" : "rows: .history").size())
        .isEqualTo(2);
  }

  @Test
  void aMemberHoldsEventsInEdn() throws IOException {
    assertThat(
            of("{:name \"x\", :history\n (" + EDN + ")\n :valid? true}")
                .read("rows: .history")
                .size())
        .isEqualTo(2);
  }

  @Test
  void aMemberHoldsOperations() throws IOException {
    String operation =
        "{\"ClientId\":1,\"Input\":{\"op\":\"write\",\"value\":3},\"Call\":1,\"Return\":2}";
    assertThat(of("{\"ops\":[" + operation + "]}").read("rows: .ops").size()).isEqualTo(2);
  }

  @Test
  void theValueOfAnEventIsNoMember() throws IOException {
    History history =
        of(JSON.replace("3", "[{\"type\": \"ok\"}]").replace("\"f\"", "\"debug\": 1, \"f\""))
            .read();
    assertThat(history.size()).isEqualTo(2);
    assertThat(history.f(0)).isEqualTo("write");
  }

  @Test
  void anErrorInAJsonMemberHasItsPosition() {
    assertThatThrownBy(() ->
            of("{\"é\": 1, \"history\": [{\"type\": \"invoke\", \"process\": 1}]}")
                .read("rows: .history"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("h:1:23: member \"f\" is missing");
  }

  @Test
  void anObjectThatIsCutOffIsReadAsFarAsItGoes() throws IOException {
    History history =
        of("{\"history\": [" + JSON.replace("}\n", "},\n") + "{\"process\": 1, \"ty")
            .read("rows: .history");
    assertThat(history.size()).isEqualTo(2);
    assertThat(history.isCutOff()).isTrue();
  }

  private ForeignFile of(String content) throws IOException {
    return ForeignFile.of(directory, "h", content);
  }
}
