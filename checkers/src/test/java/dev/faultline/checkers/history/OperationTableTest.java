package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OperationTableTest {

  private static final String EVENTS =
      """
      process,type,f,key,value,time
      0,invoke,write,x,1,10
      0,ok,write,x,1,20
      1,invoke,read,x,,30
      1,ok,read,x,1,40
      """;

  @TempDir Path directory;

  @Test
  void aRowCanBeAnOperation() throws IOException {
    String rows = "client,op,key,value,call,return\n1,write,x,1,100,200\n1,write,x,2,300,400\n";
    assertThat(of(rows).read().size()).isEqualTo(4);
    assertThat(of(rows + "2,read,x,,500,\n").judged("model: register")).startsWith("VALID");
  }

  @Test
  void namesMayHaveAnyCase() throws IOException {
    String header = "Process,TYPE,F,Key,Value,Time\n";
    assertThat(of(EVENTS.replaceFirst(".*\n", header)).read().timeNanos(1)).isEqualTo(20);
  }

  @Test
  void aCellThatMayMeanNoValueNeedsADeclaration() throws IOException {
    String table = EVENTS.replace("1,40", "None,40");
    assertRefused(table, ":5:5: 'None' in the column value may be a string or no value");
    assertThat(of(table).read("absent: []").value(3)).isEqualTo(Json.of("None"));
    assertThat(of(table).read("absent: [None]").value(3)).isEqualTo(Json.NULL);
  }

  @ParameterizedTest
  @ValueSource(strings = {",", ";", "\t", "|", " ; "})
  void theDelimiterIsFoundOut(String delimiter) throws IOException {
    History history = of(EVENTS.replace(",", delimiter)).read();
    assertThat(history.event(3))
        .isEqualTo(new Event(40, 1, EventType.OK, "read", "x", Json.of(1), null, null, null));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sep=,\n%s", "Run of 3 May\n\n%s", "\n%s\n,,,,,\n\n", "\ufeff%s"})
  void linesAroundTheTableAreLeftOut(String page) throws IOException {
    assertThat(of(page.formatted(EVENTS)).read().size()).isEqualTo(4);
  }

  @Test
  void cellsAreQuotedWhereTheyHaveTo() throws IOException {
    History history =
        of("""
        "process","type","f","value"
        "0","invoke","txn","[[""append"",""x"",1]]"
        "0","ok","txn","[[""append"",""x"",1]]"
        "1","invoke","write","two
        lines, and a "" quote"
        "1","ok","write",007
        """)
            .read();
    assertThat(history.value(0)).isEqualTo(JsonReader.parse("[[\"append\",\"x\",1]]"));
    assertThat(history.value(2)).isEqualTo(Json.of("two\nlines, and a \" quote"));
    assertThat(history.value(3)).isEqualTo(Json.of("007"));
  }

  @Test
  void linesCanEndAsOnAMac() throws IOException {
    assertThat(of(EVENTS.replace('\n', '\r')).read().size()).isEqualTo(4);
  }

  @Test
  void aRowThatWasCutOffIsDropped() throws IOException {
    History history = of(EVENTS + "1,invo").read();
    assertThat(history.size()).isEqualTo(4);
    assertThat(history.isCutOff()).isTrue();
    assertThat(of(EVENTS.stripTrailing()).read().isCutOff()).isFalse();
  }

  @Test
  void errorsNameTheirLine() {
    assertRefused(EVENTS + "2,begin,read,x,,50\n", ":6:2: type is \"begin\"");
    assertRefused(
        EVENTS + "\n2,invoke,read,x,,50,7\n", ":7:7: '7' is in a column that has no header");
    assertRefused(EVENTS + "2,invoke,write,x,\"1,50\n", ":6:5: unterminated quoted field");
    assertRefused(EVENTS.replace("key", "f"), ":1:3: two columns are named 'f'");
  }

  private void assertRefused(String content, String message) {
    assertThatThrownBy(() -> of(content).read())
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("table.csv" + message);
  }

  private ForeignFile of(String content) throws IOException {
    return ForeignFile.of(directory, "table.csv", content);
  }
}
