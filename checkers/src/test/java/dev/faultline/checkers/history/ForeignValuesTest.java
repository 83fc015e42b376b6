package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values in the forms that other programs use never get a wrong verdict. */
class ForeignValuesTest {

  @TempDir Path directory;

  /** Each operation is a function, an argument and a result in EDN, separated by slashes. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          UNKNOWN | write/1/1; cas/{:expected 1 :new 2}/true; read/nil/2
          UNKNOWN | write/1/1; read/nil/{:value 1 :found true}
          VALID   | write/{:exists false}/{:exists false}; read/nil/{:exists false}
          UNKNOWN | add/1/1; add/2/2; read/nil/{:ids [1]}
          UNKNOWN | write/1/1; read/nil/"1"
          UNKNOWN | write/"a"/"a"; read/nil/"b'a'"
          UNKNOWN | write/1.1/1.1; read/nil/"1.10"
          INVALID | write/1/1; read/nil/"2"
          UNKNOWN | append/"a"/0; append/"b"/0
          VALID   | enqueue/1/1; enqueue/2/2; read/nil/[1 2]; dequeue/nil/1; read/nil/[2]
          UNKNOWN | enqueue/1/1; enqueue/2/2; read/nil/[2 1]
          INVALID | enqueue/1/1; read/nil/[1 3]
          INVALID | enqueue/1/1; read/nil/[1]; dequeue/nil/2
          """)
  void areChecked(String verdict, String operations) throws IOException {
    StringBuilder edn = new StringBuilder();
    for (String operation : operations.split("; ", -1)) {
      String[] parts = operation.split("/", -1);
      edn.append("{:process 0 :type :invoke :f :%s :value %s}\n".formatted(parts[0], parts[1]));
      edn.append("{:process 0 :type :ok :f :%s :value %s}\n".formatted(parts[0], parts[2]));
    }
    assertThat(ForeignFile.of(directory, "h.edn", edn.toString()).judged()).startsWith(verdict);
  }

  @Test
  void oversizedRowsAreRejectedAtALimit() {
    String header = "process,type,f,value\n0,invoke,write,";
    assertRejected(header + '"' + "x".repeat(17 << 20), "over 16 MB");
    assertRejected(header + '"' + "0,ok,write,1\n".repeat(2_000), "unterminated quoted field");
  }

  private void assertRejected(String table, String limit) {
    assertThatThrownBy(() -> ForeignFile.of(directory, "h.csv", table).read())
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContainingAll("h.csv:2:", limit);
  }
}
