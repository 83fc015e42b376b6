package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.JsonReader;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaToolOutputTest {

  private static final String STARTED =
      "{\"timestamp\":1700000000000,\"name\":\"startup_complete\"}\n";

  private static final String ASSIGNED =
      STARTED
          + "{\"timestamp\":2,\"name\":\"partitions_assigned\",\"partitions\":[{\"topic\":\"t\",\"partition\":0}]}\n";

  @TempDir Path directory;

  @Test
  void aMessageThatAConsumerPassedOverIsLost() throws IOException {
    String sent = STARTED + sent(0) + sent(1) + sent(2);
    assertThat(of(sent + ASSIGNED + given(0) + given(1) + given(2) + poll(3, 0, 2)).judged())
        .startsWith("VALID");
    assertThat(of(sent + ASSIGNED + given(0) + given(2) + poll(2, 0, 2)).judged())
        .startsWith("INVALID")
        .contains("Lost write: message \"m1\"");
    assertThat(of(ASSIGNED + given(0) + given(2) + poll(2, 0, 2) + sent).judged())
        .startsWith("INVALID");
  }

  @Test
  void answersToAProducerMayComeInAnyOrder() throws IOException {
    assertThat(
            of(STARTED + sent(2) + sent(0) + sent(1) + ASSIGNED + given(0) + poll(1, 0, 0))
                .judged())
        .startsWith("VALID");
  }

  @Test
  void aMessageThatNoProducerLoggedMayHaveBeenSent() throws IOException {
    String failed =
        """
        {"timestamp":1,"name":"producer_send_error","key":null,"value":"m1","topic":"t",\
        "exception":"class org.apache.kafka.common.errors.TimeoutException","message":"Expiring 1"}
        """;
    String polled = ASSIGNED + given(0) + given(1) + given(2) + poll(3, 0, 2);
    ForeignFile file = of(STARTED + sent(0) + failed + polled);
    assertThat(file.judged()).startsWith("VALID");
    History history = file.read();
    assertThat(history.type(6)).isEqualTo(EventType.INFO);
    assertThat(history.key(6)).isEqualTo("t-0"); // The consumer tells the partition.
    assertThat(history.error(6))
        .isEqualTo(new OperationError("TimeoutException", "Expiring 1", false));
    assertThat(history.processName(history.process(7))).isEqualTo("unknown producer");
    assertThat(of(polled).judged()).startsWith("VALID");
  }

  @Test
  void aPollWithoutItsMessagesGaveThoseBetweenItsOffsets() throws IOException {
    String sent = STARTED + sent(0) + sent(1) + sent(2) + sent(3);
    History history = of(sent + ASSIGNED + poll(3, 0, 2)).read();
    assertThat(history.value(history.size() - 1))
        .isEqualTo(JsonReader.parse("{\"t-0\":[[0,\"m0\"],[1,\"m1\"],[2,\"m2\"]]}"));
    assertThat(of(sent + ASSIGNED + poll(1, 0, 0) + poll(1, 3, 3)).judged())
        .startsWith("INVALID")
        .contains("Lost write");
    assertThatThrownBy(() -> of(sent + ASSIGNED + poll(3, 0, 3)).read())
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("received only 3 of the 4 messages")
        .hasMessageContaining("--verbose");
  }

  @Test
  void aConsumerGoesOnElsewhereAfterARebalance() throws IOException {
    String sent = STARTED + sent(0) + sent(1) + sent(2);
    String reassigned = ASSIGNED.substring(STARTED.length());
    assertThat(
            of(sent + ASSIGNED + given(0) + poll(1, 0, 0) + reassigned + given(2) + poll(1, 2, 2))
                .judged())
        .startsWith("VALID");
  }

  @Test
  void linesOfALogAndATornOneAreLeftOut() throws IOException {
    String log =
        "[2026-01-06 15:00:19,037] WARN a warning (org.apache.kafka.clients.NetworkClient)\n";
    assertThat(of(log + STARTED + log + sent(0) + "{\"timestamp\":17").read().size()).isEqualTo(2);
    assertThatThrownBy(() -> of(STARTED + "{\"timestamp\":17\n" + sent(0)).read())
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("h:2:");
  }

  @Test
  void interleavedOutputOfSeveralConsumersIsRefused() {
    assertThatThrownBy(() -> of(ASSIGNED + given(0) + given(7) + poll(1, 0, 0)).read())
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("h:5:1: ")
        .hasMessageContaining("a separate output file");
  }

  private static String sent(int offset) {
    return message("producer_send_success", offset);
  }

  private static String given(int offset) {
    return message("record_data", offset);
  }

  private static String message(String name, int offset) {
    return "{\"timestamp\":1,\"name\":\"%s\",\"key\":null,\"value\":\"m%s\",\"topic\":\"t\",\"partition\":0,\"offset\":%s}\n"
        .formatted(name, offset, offset);
  }

  private static String poll(int count, int first, int last) {
    return """
    {"timestamp":3,"name":"records_consumed","count":%1$s,"partitions":[{"topic":"t","partition":0,\
    "count":%1$s,"minOffset":%2$s,"maxOffset":%3$s}]}
    """
        .formatted(count, first, last);
  }

  private ForeignFile of(String content) throws IOException {
    return ForeignFile.of(directory, "h", content);
  }
}
