package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.JsonReader;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DbcopSessionsTest {

  private static final String WRITES =
      """
      [{"events": [{"Write": {"variable": 0, "version": 1}},
                   {"Write": {"variable": 1, "version": 1}}], "committed": true}]\
      """;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"Read\": {\"variable\": 0, \"version\": 1}}, {\"Read\": {\"variable\": 1, \"version\":"
            + " 0}}",
        "{\"Read\": {\"variable\": 0, \"version\": 1}}, {\"Read\": {\"variable\": 1, \"version\":"
            + " null}}",
        "[\"r\", 0, 1], [\"r\", 1, null]",
        "{\"write\": false, \"variable\": 0, \"value\": 1, \"success\": true}, [\"r\", 1, 0]"
      })
  void aTransactionThatIsSeenInHalfIsAViolation(String reads) throws IOException {
    String sessions = "[" + WRITES + ", [{\"events\": [" + reads + "], \"committed\": true}]]";
    assertThat(of(sessions).judged()).startsWith("INVALID");
    assertThat(of("{\"params\": {\"id\": 1}, \"info\": \"\", \"data\": " + sessions + "}").judged())
        .startsWith("INVALID");
  }

  @Test
  void nothingIsTakenToHaveHappenedBefore() throws IOException {
    String read = "[{\"events\": [[\"r\", 0, 0]], \"committed\": true}]";
    assertThat(of("[" + WRITES + ", " + read + "]").judged()).startsWith("VALID");
  }

  @Test
  void anUncommittedTransactionIsIndeterminate() throws IOException {
    String lost = WRITES.replace("true", "false");
    String read = "[{\"events\": [[\"r\", 0, 1]], \"committed\": true}]";
    assertThat(of("[" + lost + ", " + read + "]").judged()).startsWith("VALID");
    assertThat(of("[" + lost + ", " + read + "]").read().type(2)).isEqualTo(EventType.INFO);
  }

  @Test
  void versionZeroIsThereAtFirstUnlessItIsWritten() throws IOException {
    String read = "[{\"events\": [[\"r\", 0, 0]], \"committed\": true}]";
    String write = "[{\"events\": [[\"w\", 0, 0]], \"committed\": true}]";
    assertThat(of("[" + read + "]").read().value(1))
        .isEqualTo(JsonReader.parse("[[\"r\",0,null]]"));
    assertThat(of("[" + read + "," + write + "]").read().value(2))
        .isEqualTo(JsonReader.parse("[[\"r\",0,0]]"));
  }

  @Test
  void refusesWhatIsDamaged() {
    assertThatThrownBy(() -> of("[" + WRITES + ",\n [{\"events\": [").read())
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("dbcop.json:3:");
    assertThatThrownBy(
            () -> of("[" + WRITES + ", [{\"events\": [[\"r\", 0]], \"committed\": true}]]").read())
        .hasMessageContaining("transaction 1 of session 2")
        .hasMessageContaining("[\"r\",0]");
  }

  private ForeignFile of(String content) throws IOException {
    return ForeignFile.of(directory, "dbcop.json", content);
  }
}
