package dev.faultline.checkers.history;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryImportTest {

  @TempDir Path directory;

  @Test
  void takesAJepsenHistory() throws IOException {
    History history =
        read(
            """
            {:process :nemesis, :type :info, :f :start, :value nil, :time 5}
            {:process 0, :type :invoke, :f :cas, :value [1 2], :time 6, :index 1}
            {:process 0, :type :fail, :f :cas, :value [1 2], :time 7, :error :precondition}
            {:process 1, :type :invoke, :f :read, :value nil, :time 8}
            {:process 1, :type :info, :f :read, :value nil, :time 9, :error [:timeout "x"]}
            """);
    assertThat(history.size()).isEqualTo(5);
    assertThat(history.process(0)).isEqualTo(Event.NEMESIS);
    assertThat(history.value(1)).isEqualTo(JsonReader.parse("[1,2]"));
    assertThat(history.timeNanos(2)).isEqualTo(7);
    assertThat(history.error(2))
        .isEqualTo(new OperationError("precondition", "precondition", true));
    assertThat(history.error(4)).isEqualTo(new OperationError("timeout", "x", false));
    assertThat(history.counterpart(3)).isEqualTo(4);
    assertThat(history.key(1)).isNull();
  }

  @Test
  void findsTheKeysOfIndependentRegisters() throws IOException {
    History history =
        read(
            """
            [{:process 0, :type :invoke, :f :read, :value [3 nil]}
             {:process 0, :type :ok, :f :read, :value [3 7]}
             {:process 0, :type :invoke, :f :cas, :value [4 [1 2]]}
             {:process 0, :type :info, :f :cas, :value nil}]
            """);
    assertThat(history.key(0)).isEqualTo("3");
    assertThat(history.value(1)).isEqualTo(Json.of(7));
    assertThat(history.key(2)).isEqualTo("4");
    assertThat(history.value(2)).isEqualTo(JsonReader.parse("[1,2]"));
  }

  @Test
  void anOperationWithoutKeyThatDidNothingKeepsNoKeysFromBeingFound() throws IOException {
    String keyed =
        """
        {:process 0, :type :invoke, :f :write, :value [1 5]}
        {:process 0, :type :ok, :f :write, :value [1 5]}
        {:process 1, :type :invoke, :f :read, :value nil}
        """;
    History stopped = read(keyed + "{:process 1, :type :fail, :f :read, :value nil}");
    assertThat(stopped.key(0)).isEqualTo("1");
    assertThat(stopped.value(0)).isEqualTo(Json.of(5));
    History answered = read(keyed + "{:process 1, :type :ok, :f :read, :value [1 5]}");
    assertThat(answered.key(0)).isNull();
  }

  @Test
  void aTaggedTupleAlwaysDeterminesTheKey() throws IOException {
    History history =
        read(
            """
            {:process 0, :type :invoke, :f :write, :value #jepsen.independent.Tuple [1 5]}
            {:process 0, :type :ok, :f :write, :value #jepsen.independent.Tuple [1 5]}
            {:process 0, :type :invoke, :f :write, :value 6}
            {:process 0, :type :ok, :f :write, :value 6}
            """);
    assertThat(history.key(0)).isEqualTo("1");
    assertThat(history.key(2)).isNull();
    assertThat(history.value(3)).isEqualTo(Json.of(6));
  }

  @Test
  void aNumberAndItsDigitsMayBeTwoKeys() throws IOException {
    History history =
        read(
            """
            {:process 0, :type :invoke, :f :write, :value [1 7]}
            {:process 0, :type :ok, :f :write, :value [1 7]}
            {:process 0, :type :invoke, :f :read, :value ["1" nil]}
            {:process 0, :type :ok, :f :read, :value ["1" nil]}
            """);
    assertThat(history.key(1)).isEqualTo("1");
    assertThat(history.doubt().orElseThrow().what()).contains("may be one key or two");
  }

  @Test
  void twoMicroOperationsOrTwoValuesOfACompareAndSetAreNoKeyAndValue() throws IOException {
    History txns =
        read(
            """
            {:process 0, :type :invoke, :f :txn, :value [[:w :x 1] [:w :y 2]]}
            {:process 0, :type :ok, :f :txn, :value [[:w :x 1] [:w :y 2]]}
            """);
    assertThat(txns.key(0)).isNull();
    History cas = read("{:process 0, :type :invoke, :f :cas, :value [0 1]}");
    assertThat(cas.key(0)).isNull();
    assertThat(cas.value(0)).isEqualTo(JsonReader.parse("[0,1]"));
  }

  @Test
  void saysWhereEventsDoNotGoTogether() {
    assertThatThrownBy(() ->
            read(
                """
                {:process 0, :type :invoke, :f :write, :value 1}
                 {:process 0, :type :invoke, :f :write, :value 2}
                {:process 1, :type :invoke, :f :write, :value 3}
                """))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining(":2:2: ");
    assertThatThrownBy(() -> read("{:process 3000000000, :type :invoke, :f :read}"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining(":1:1: ")
        .hasMessageContaining("3000000000");
    assertThatThrownBy(() -> read("INFO  jepsen.util - 99999999999 :invoke :read nil"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining(
            ":1:21: process is 99999999999; it must be a number from 0 to 2147483647, or a name");
    assertThatThrownBy(() -> read("INFO  jepsen.util - 0 :invoke :write [1"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining(":1:")
        .hasMessageContaining("the file ends within a list");
  }

  @Test
  void takesAJepsenLogAsPorcupineDoes() throws IOException {
    History history =
        read(
            """
            INFO  jepsen.core - Starting
            INFO  jepsen.util - :nemesis\t:info\t:start\tnil
            INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2]
            INFO  jepsen.util - 1\t:invoke\t:read\tnil
            INFO  jepsen.util - 0\t:fail\t:cas\t[1 2]
            INFO  jepsen.util - 1\t:fail\t:read\t:timed-out
            """);
    assertThat(history.size()).isEqualTo(5);
    assertThat(history.process(0)).isEqualTo(Event.NEMESIS);
    assertThat(history.type(3)).isEqualTo(EventType.FAIL);
    assertThat(history.error(3)).extracting(OperationError::code).isEqualTo("compare-failed");
    assertThat(history.type(4)).isEqualTo(EventType.INFO);
  }

  /** In all layouts since, what failed did not happen, whatever the reason. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "INFO [2018-02-04 22:13:53,085] jepsen worker 2 - jepsen.util ",
        "\u001b[32mINFO\u001b[0m [2018-02-04 22:13:53,085] jepsen worker 2 - jepsen.util ",
        "2022-07-28 07:53:02,859{GMT}\tINFO\t[jepsen worker 2] jepsen.util: ",
        ""
      })
  void takesTheLogsAndTheTextThatJepsenWritesToday(String before) throws IOException {
    String noise =
        before.isEmpty()
            ? ""
            : before.replace("jepsen.util", "jepsen.core") + "Running test {:name \"x\"}\n";
    String operations =
        """
        :nemesis\t:info\t:kill\t{"n1" :killed}
        2\t:invoke\t:write\t[0 3]
        2\t:ok\t:write\t[0 3]
        3\t:invoke\t:cas\t[0 [3 4]]
        3\t:fail\t:cas\t[0 [3 4]]\t[:not-leader "n2 leads"]
        3\t:invoke\t:read\t[0 nil]
        3\t:info\t:read\t[0 nil]\t:timeout
        """;
    History history =
        read(noise + operations.lines().map(line -> before + line + "\r\n").collect(joining()));
    assertThat(history.size()).isEqualTo(7);
    assertThat(history.f(0)).isEqualTo("kill");
    assertThat(history.key(1)).isEqualTo("0");
    assertThat(history.value(2)).isEqualTo(Json.of(3));
    assertThat(history.type(4)).isEqualTo(EventType.FAIL);
    assertThat(history.error(4)).isEqualTo(new OperationError("not-leader", "n2 leads", true));
    assertThat(history.error(6)).extracting(OperationError::code).isEqualTo("timeout");
    assertThat(history.hasTimes()).isFalse();
  }

  @Test
  void anErrorInALogMayQuoteBytesThatAreNoText() throws IOException {
    Path log = directory.resolve("jepsen.log");
    String line = "INFO  jepsen.util - 0\t%s\t:read\tnil%s\n";
    Files.writeString(
        log,
        line.formatted(":invoke", "") + line.formatted(":info", "\t\"\u00e9\""),
        StandardCharsets.ISO_8859_1);
    assertThat(HistoryImport.read(log, Optional.empty()).size()).isEqualTo(2);
    Files.writeString(log, line.formatted(":ok", "\u00e9"), StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> HistoryImport.read(log, Optional.empty()))
        .hasMessageContaining("it is not UTF-8");
  }

  @Test
  void refusesWhatLooksLikeAHistoryAndIsNone() {
    assertThatThrownBy(() -> read("\n [{\"process\": 0, \"type\": \"invoke\"}]"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("h:2:3: member \"f\" is missing");
    for (String blank : new String[] {"", "\n", " \r\n".repeat(1_000)}) {
      assertThatThrownBy(() -> read(blank))
          .isInstanceOf(HistoryFormatException.class)
          .hasMessageContaining("h: the file is empty; a history must be JSON");
    }
    assertThatThrownBy(() -> read("process: 0\ntype: invoke\n"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("h: it is neither in a named format nor a table");
  }

  @Test
  void aMapWithStringsForKeysIsEdn() throws IOException {
    assertThat(read("[{\"process\" 0, \"type\" :invoke, \"f\" :read, \"value\" nil}]").size())
        .isEqualTo(1);
  }

  @Test
  void aMisspeltTypeInALogIsNotSkipped() {
    assertThatThrownBy(() ->
            read(
                """
                INFO  jepsen.util - 0\t:invoke\t:read\tnil
                INFO  jepsen.util - 2\t:invke\t:write\t4
                """))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("h:2:23: unknown type :invke; it must be :invoke");
  }

  @Tag("nightly")
  @Test
  void theLastLineOfALogThatIsCutOffMayHaveBeenLonger() throws IOException {
    StringBuilder log = new StringBuilder();
    for (int i = 0; i < 5_000; i++) {
      log.append("INFO  jepsen.util - ").append(i).append("\t:invoke\t:write\t123456789\n");
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
      gzip.write(log.toString().getBytes(StandardCharsets.UTF_8));
    }
    for (int missing = 100; missing < 200; missing += 9) {
      byte[] cut = Arrays.copyOf(bytes.toByteArray(), bytes.size() - missing);
      History history =
          HistoryImport.read(Files.write(directory.resolve("h"), cut), Optional.empty());
      assertThat(history.isCutOff()).isTrue();
      assertThat(history.value(history.size() - 1)).isEqualTo(Json.of(123456789));
    }
  }

  /** Builds, loggers, JVMs and continuous integration speak first on a console. */
  @Test
  @Tag("nightly")
  void aConsoleMayBeginWithAnything() throws IOException {
    String operations =
        """
        INFO  jepsen.print - 0\t:invoke\t:write\t1
        INFO  jepsen.print - 0\t:ok\t:write\t1
        """;
    for (String first :
        List.of(
            "lein test jepsen.etcd-test",
            "[main] INFO org.eclipse.jetty - logging",
            "SLF4J: Failed to load class",
            "OpenJDK 64-Bit Server VM warning: sharing is off",
            "#12 building",
            "(cd etcd; lein run)")) {
      String console = first + "\n" + "noise\n".repeat(10_000) + operations;
      assertThat(read(console).size()).as(first).isEqualTo(2);
      String timed = console.replaceAll("(?m)^", "2026-01-02T10:00:00.123Z ");
      assertThat(read(timed).size()).as(timed.substring(0, 60)).isEqualTo(2);
    }
  }

  /** The words of JSON that Clojure, Go or a person wrote. */
  @Test
  void understandsHowOthersWriteAnEvent() throws IOException {
    for (String event :
        List.of(
            "{\"process\":%d,\"type\":\":invoke\",\"f\":\":write\",\"value\":1}",
            "{\"process\":%d,\"type\":\"invoke \",\"f\":\" write\",\"value\":1}",
            "{\"Process\":%d,\"Type\":\"Invoke\",\"F\":\"write\",\"Value\":1}",
            "{\"index\":7,\"process\":%d,\"type\":\"invoke\",\"f\":\"write\",\"value\":1}",
            "{:process %d, :type :invoke, :f :write, :value 1}")) {
      History history = read(event.formatted(3) + "\n");
      assertThat(history.event(0)).as(event).isEqualTo(Event.invoke(3, "write", null, Json.of(1)));
    }
    String numbered = "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\n";
    assertThat(read(numbered + numbered.replace("0", "\"1\"")).process(1)).isEqualTo(1);
    assertThat(read(numbered.replace("0", "\"1\"") + numbered).process(1)).isZero();
  }

  @Test
  void readsOurOwnFormatAndGzip() throws IOException {
    String ours = "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"value\":null}\n";
    assertThat(read(ours).size()).isEqualTo(1);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
      gzip.write("{:process 0, :type :invoke, :f :read}".getBytes(StandardCharsets.UTF_8));
    }
    Path file = Files.write(directory.resolve("h"), bytes.toByteArray());
    assertThat(HistoryImport.read(file, Optional.empty()).size()).isEqualTo(1);
  }

  @Test
  void saysWhereAHistoryIsMalformed() {
    assertThatThrownBy(() -> read("[{:process 0, :type :invoke, :f :read}\n 17]"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("h:2:2: 17 is not an operation; expected a map");
    assertThatThrownBy(
            () -> read("{:process 0, :type :invoke, :f :read}\n{:process 0, :type :begin}"))
        .hasMessageContaining("h:2:1: type is \"begin\"; it must be invoke, ok, fail or info");
    assertThatThrownBy(() -> read("{:type :invoke, :f :read} {:type :invoke, :f :read}"))
        .hasMessageContaining("member \"process\" is missing");
    assertThatThrownBy(() -> read("{:process 0, :type :invoke}"))
        .hasMessageContaining("member \"f\" is missing");
    assertThatThrownBy(
            () -> read("{:process 1, :type :invoke, :f :read} {:process 0, :type :ok, :f :read}"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("completes an operation that it did not invoke");
    assertThatThrownBy(() -> read("{:process 0, :type :invoke, :f :write, :value \\"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining(
            "h:1:48: the file ends within a character; expected a character after");
    assertThatThrownBy(() -> read("[{:process 0, :type :invoke, :f :read}]\n[{:process 1}]"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining(
            "h:2:1: unexpected text after the list; expected the end of the file");
    assertThatThrownBy(() -> read("INFO nothing\n"))
        .hasMessageContaining("the log contains no operations");
  }

  /** A file must not pass for one that was torn within its first event. */
  @Test
  void severalEventsOnOneLineAreNotATornLine() throws IOException {
    String read = "{\"process\":%d,\"type\":\"invoke\",\"f\":\"read\"}";
    assertThat(read(read.formatted(0) + "\r" + read.formatted(1) + "\r").size()).isEqualTo(2);
    assertThat(read(read.formatted(0) + " " + read.formatted(1)).size()).isEqualTo(2);
  }

  @Test
  void anOddLiteralCountsOnlyWhereACheckerReadsIt() throws IOException {
    String odd =
        """
        {:process :nemesis, :type :info, :f :bump, :value {:n1 1/3, "n1" 10.0.0.1, :at #<Date x>}}
        {:process 0, :type :invoke, :f :write, :value 1, :node n1, :debug [##Nan #"a\\" b"]}
        """;
    assertThat(read(odd).size()).isEqualTo(2);
    assertThatThrownBy(() -> read(odd + "{:process 1, :type :invoke, :f :write, :value 12x}"))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("h:3:50: '12x' is not a number");
  }

  @Test
  void processesMayHaveNames() throws IOException {
    History history =
        read(
            """
            {:process "client-7", :type :invoke, :f :write, :value 1, :node 3}
            {:process :monitor, :type :info, :f :start}
            {:process "b", :type :invoke, :f :read}
            {:process "client-7", :type :ok, :f :write, :value 1}
            """);
    assertThat(history.process(0)).isEqualTo(7);
    assertThat(history.node(0)).isEqualTo("3");
    assertThat(history.process(1)).isEqualTo(Event.NEMESIS);
    assertThat(history.process(2)).isNotNegative().isNotEqualTo(7);
    assertThat(history.counterpart(3)).isZero();
  }

  @Test
  void aTransactionNeedsNoFunction() throws IOException {
    History history =
        read(
            """
            {:process 1 :type :invoke, :value [[:append 1 1]]}
            {:process 1 :type :info}
            {:process 2 :type :invoke, :value [[:r 1 nil]]}
            """);
    assertThat(history.f(0)).isEqualTo("txn");
    assertThat(history.counterpart(1)).isZero();
    assertThatThrownBy(() -> read("{:process 1 :type :invoke, :value 7}"))
        .hasMessageContaining("member \"f\" is missing");
  }

  private History read(String content) throws IOException {
    return HistoryImport.read(Files.writeString(directory.resolve("h"), content), Optional.empty());
  }
}
