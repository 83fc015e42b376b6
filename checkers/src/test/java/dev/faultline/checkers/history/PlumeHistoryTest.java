package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlumeHistoryTest {

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          VALID   | all of a transaction     | w(1,1,0,0) w(2,1,0,0) r(1,1,1,1) r(2,1,1,1)
          VALID   | the reader comes first   | r(1,1,1,1) w(1,1,0,0)
          VALID   | no real-time order       | w(1,1,0,0) r(1,0,1,1)
          INVALID | session order            | w(1,1,0,0) r(1,0,0,1)
          INVALID | fractured read           | w(1,1,0,0) r(1,1,1,1) w(2,1,0,0) r(2,0,1,1)
          INVALID | aborted read             | w(1,7,0,-1) r(1,7,1,1)
          INVALID | value from nowhere       | w(1,1,0,0) r(1,9,1,1)
          VALID   | an aborted reader        | w(1,1,0,0) r(1,9,0,-1) r(1,1,0,1)
          INVALID | explicit initial state   | w(1,0,5,0) w(1,1,0,1) r(1,0,0,2)
          VALID   | ids within each session  | w(1,1,0,0) r(1,0,1,0)
          VALID   | unsigned 64-bit hashes   | w(18446744073709551615,1,0,0) r(18446744073709551614,0,0,1)
          """)
  void checksWithSessionOrder(String verdict, String name, String lines) throws IOException {
    assertThat(file(lines).judged()).as(name).startsWith(verdict);
  }

  @Test
  void sessionsAreProcessesAndZeroIsTheInitialState() throws IOException {
    History history = file("r(1,0,40,3) w(1,5,40,3) w(1,6,41,-1)").read();
    assertThat(history.hasRealTimeOrder()).isFalse();
    assertThat(history.processName(history.process(0))).isEqualTo("session 40");
    assertThat(history.value(1)).isEqualTo(JsonReader.parse("[[\"r\",1,null],[\"w\",1,5]]"));
    assertThat(history.type(3)).isEqualTo(EventType.FAIL);
  }

  @Test
  void evidenceShowsZeroAndNoTimes() throws IOException {
    CheckResult result =
        new TransactionChecker(Workload.WR, TransactionOptions.of(ConsistencyModel.CAUSAL))
            .check(file("w(1,1,0,0) r(1,0,0,1)").read(), Budget.standard());

    assertThat(String.join("\n", result.violations().getFirst().lines()))
        .contains("client 0, #2: [r 1 0] ok")
        .doesNotContain("nil", "0.000 s");
  }

  @Test
  void realTimeModelsAreUndecided() throws IOException {
    CheckResult result =
        new TransactionChecker(
                Workload.WR, TransactionOptions.of(ConsistencyModel.STRICT_SERIALIZABLE))
            .check(file("w(1,1,0,0) r(1,0,1,1)").read(), Budget.standard());
    assertThat(result.verdict().word()).isEqualTo("UNKNOWN");
    assertThat(result.summary()).contains("no real-time order");
  }

  @Test
  void anExportDoesNotInventARealTimeOrder() throws IOException {
    Path exported = directory.resolve("exported.ndjson");
    HistoryExport.write(file("w(1,1,0,0) r(1,0,1,1)").read(), exported);
    assertThat(new ForeignFile(exported).judged()).startsWith("VALID");
  }

  @Test
  void aTruncatedFileProvesNoViolation() throws IOException {
    ForeignFile cut = ForeignFile.of(directory, "h.txt", "r(2,0,0,0)\nr(1,1,0,0)\nw(1,1,");
    assertThat(cut.read().isCutOff()).isTrue();
    assertThat(cut.judged()).startsWith("UNKNOWN");
  }

  @Test
  void rejectsAMalformedLine() {
    assertThatThrownBy(() -> file("w(1,1,0,0) w(1,x,0,0)").read())
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("h.txt:2:1");
  }

  private ForeignFile file(String lines) throws IOException {
    return ForeignFile.of(directory, "h.txt", lines.replace(" ", "\r\n") + "\r\n");
  }
}
