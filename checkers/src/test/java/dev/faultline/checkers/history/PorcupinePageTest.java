package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PorcupinePageTest {

  private static final String PAGE =
      """
      <!DOCTYPE html>
      <html>
        <head><title>Porcupine</title></head>
        <body><script>
            function render(data) {}
            const data = DATA

            render(data)
        </script></body>
      </html>
      """;

  @TempDir Path directory;

  @Test
  void readsOperationsOfAllPartitions() throws IOException {
    History history =
        page("""
        {"Partitions":[
         {"History":[{"ClientId":3,"Start":0,"OriginalStart":"1700000000000000001",
          "End":100,"OriginalEnd":"1700000000000000005","Description":"put('x', '1')"}],
          "PartialLinearizations":[[{"Index":0,"StateDescription":"1"}]],"Largest":{"0":0}},
         {"History":[{"ClientId":4,"Start":200,"OriginalStart":"1700000000000000006",
          "End":300,"OriginalEnd":"9223372036854775807",
          "Description":"get('y') -\\u003e ''"}]}],
         "Annotations":[{"ClientId":0,"Tag":"Test","Description":"partition"}]}
        """)
            .read();
    assertThat(history.size()).isEqualTo(3); // The second never returned.
    assertThat(history.event(0)).isEqualTo(Event.invoke(3, "write", "x", Json.of(1)));
    assertThat(history.recordedNanos(1)).isEqualTo(4);
    assertThat(history.key(2)).isEqualTo("y");
  }

  @Test
  void readsPagesFromBeforeThereWereAnnotations() throws IOException {
    History history =
        page("""
        [{"History":[{"ClientId":0,"Start":25,"End":75,"Description":"get() -\\u003e '100'"}],
          "PartialLinearizations":[],"Largest":{}}]
        """)
            .read();
    assertThat(history.value(1)).isEqualTo(Json.of(100));
    assertThat(history.timeNanos(1)).isEqualTo(75);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          get('x') -> 'a'                ; read   ; x ; null   ; "a"
          get("x") -> "a"                ; read   ; x ; null   ; "a"
          get(x) -> nil                  ; read   ; x ; null   ; null
          get() -> '7'                   ; read   ;   ; null   ; 7
          read() -> null                 ; read   ;   ; null   ; null
          write(3)                       ; write  ;   ; 3      ; 3
          set("x", "it's, so")           ; write  ; x ; "it's, so" ; "it's, so"
          put('x', '') -> 'OK'           ; write  ; x ; null   ; null
          cas(3, 4) -> ok                ; cas    ;   ; [3,4]  ; [3,4]
          """)
  void understandsWords(String said, String f, String key, String argument, String result)
      throws IOException {
    History history = of(said).read();
    assertThat(history.f(0)).isEqualTo(f);
    assertThat(history.key(0)).isEqualTo(key);
    assertThat(history.value(0)).isEqualTo(JsonReader.parse(argument));
    assertThat(history.type(1)).isEqualTo(EventType.OK);
    assertThat(history.value(1)).isEqualTo(JsonReader.parse(result));
  }

  @Test
  void knowsWhichCompareAndSetsWereRefusedOrUnknown() throws IOException {
    History history = of("cas(3, 4) -> fail", "cas(3, 5) -> unknown").read();
    assertThat(history.type(1)).isEqualTo(EventType.FAIL);
    assertThat(history.type(3)).isEqualTo(EventType.INFO);
  }

  @Test
  void judgesStoresThatAppend() throws IOException {
    assertThat(of("get('0') -> ''", "append('0', 'x 1 y')", "get('0') -> 'x 1 y'").judged())
        .startsWith("VALID");
    assertThat(of("put('0', '1')", "append('0', '2')", "get('0') -> '2'").judged())
        .startsWith("INVALID");
  }

  @Test
  void judgesStoresWhosePutsNameAVersion() throws IOException {
    String first = "put('k', 'a', '0') -> ('OK')";
    String second = "put('k', 'b', '1') -> ('OK')";
    String found = "get('k') -> ('b', '2', 'OK')";
    assertThat(of("get('k') -> ('', '0', 'ErrNoKey')", first, second, found).judged())
        .startsWith("VALID");
    assertThat(of(first, "put('k', 'b', '0') -> ('ErrVersion')", found).judged())
        .startsWith("INVALID");
    assertThat(of(first, "put('k', 'b', '1') -> ('ErrMaybe')", found).judged()).startsWith("VALID");
    assertThat(of(first, "put('k', 'b', '0') -> ('OK')").judged()).startsWith("INVALID");
  }

  @Test
  void refusesPagesWithoutAUsableHistory() {
    assertThatThrownBy(() -> of("{0 x a} -> {}").read())
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("\"{0 x a} -> {}\"")
        .hasMessageContaining("DescribeOperation");
    assertThatThrownBy(() ->
            ForeignFile.of(directory, "timeline.html", "<html><body>ops</body></html>").read())
        .hasMessageContaining("not a Porcupine visualization; pass the history");
    assertThatThrownBy(() -> page("[{\"History\":").read())
        .hasMessageContaining("the operations in this Porcupine visualization are malformed");
  }

  /** Returns the page of operations that one client did one after the other. */
  private ForeignFile of(String... descriptions) throws IOException {
    List<String> operations = new ArrayList<>();
    for (String description : descriptions) {
      int start = 2 * operations.size() + 1;
      operations.add(
          "{\"ClientId\":0,\"Start\":%s,\"End\":%s,\"Description\":\"%s\"}"
              .formatted(start, start + 1, description.replace("\"", "\\\"")));
    }
    return page("[{\"History\":" + operations + "}]");
  }

  private ForeignFile page(String data) throws IOException {
    return ForeignFile.of(directory, "page.html", PAGE.replace("DATA", data.replace("\n", "")));
  }
}
