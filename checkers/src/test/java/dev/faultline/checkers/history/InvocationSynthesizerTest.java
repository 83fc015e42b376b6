package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.JsonReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InvocationSynthesizerTest {

  private static final String STALE =
      """
      {:process 0, :type :ok, :f :write, :value 1}
      {:process 0, :type :ok, :f :write, :value 2}
      {:process 1, :type :ok, :f :read, :value 2}
      {:process 1, :type :ok, :f :read, :value 1}
      """;

  @TempDir Path directory;

  @Test
  void aVerdictThatHoldsInEitherOrderIsDefinite() throws IOException {
    assertThat(of(STALE.replace("2}\n{:process 1, :type :ok, :f :read, :value 1", "2")).judged())
        .startsWith("VALID");
    assertThat(
            of(STALE
                    + "{:process 1 :type :ok :f :read :value 3} {:process 1 :type :ok :f :read :value 4}")
                .judged())
        .startsWith("INVALID");
  }

  @Test
  void aVerdictThatDependsOnTheOrderIsUnknown() throws IOException {
    ForeignFile file = of(STALE);
    assertThat(file.judged())
        .startsWith("UNKNOWN")
        .contains("no operation has a start time")
        .contains("--ordered-by");
    History inTurn =
        HistoryImport.read(file.path(), Optional.empty(), Optional.of(EventOrder.FILE));
    assertThat(inTurn.otherOrder()).isEmpty();
    assertThat(inTurn.size()).isEqualTo(8);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{:process 0, :type :ok, :f :txn, :value [[:append :x 1] [:r :y [1]]]}",
        "{\"process\": 0, \"type\": \"ok\", \"f\": \"txn\", \"value\":"
            + " [[\"append\",\"x\",1],[\"r\",\"y\",[1]]]}"
      })
  void aTransactionIsCalledWithoutWhatItRead(String completion) throws IOException {
    History history = of(completion).read();
    assertThat(history.type(0)).isEqualTo(EventType.INVOKE);
    assertThat(history.value(0))
        .isEqualTo(JsonReader.parse("[[\"append\",\"x\",1],[\"r\",\"y\",null]]"));
    assertThat(history.value(1))
        .isEqualTo(JsonReader.parse("[[\"append\",\"x\",1],[\"r\",\"y\",[1]]]"));
  }

  @Test
  void oneInvocationShowsThatTheOthersAreMissing() {
    String invoked = "{:process 2, :type :invoke, :f :read, :value nil}";
    assertThatThrownBy(() -> of(STALE + invoked).read())
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("completes an operation that it did not invoke");
  }

  private ForeignFile of(String content) throws IOException {
    return ForeignFile.of(directory, "h", content);
  }
}
