package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.HistoryFile;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file is judged like its history, and with better places for what is wrong in it. */
class TransactionFileTest {

  private static final String WRITE_SKEW =
      """
      {"index":0,"time":1000000,"process":0,"type":"invoke","f":"txn","value":[["append","x",1],["r","y",null]]}
      {"index":1,"time":2000000,"process":1,"type":"invoke","f":"txn","value":[["append","y",1],["r","x",null]]}
      {"index":2,"time":3000000,"process":"nemesis","type":"info","f":"start","value":{"id":"f1"}}
      {"index":3,"time":4000000,"process":0,"type":"ok","f":"txn","value":[["append","x",1],["r","y",[]]],"node":"n1"}
      {"index":4,"time":5000000,"process":1,"type":"ok","f":"txn","value":[["append","y",1],["r","x",[]]]}
      {"index":5,"time":6000000,"process":2,"type":"invoke","f":"txn","value":[["r","x",null],["r","y",null]]}
      {"index":6,"time":7000000,"process":2,"type":"ok","f":"txn","value":[["r","x",[1]],["r","y",[1]]]}
      {"index":7,"time":8000000,"process":3,"type":"invoke","f":"txn","value":[["append","x",-7]]}
      """;

  @TempDir Path directory;

  @Test
  void explainsWriteSkewEdgeByEdge() throws IOException {
    CheckResult result = sameBothWays(WRITE_SKEW);
    assertThat(result.verdict().word()).isEqualTo("INVALID");
    assertThat(result.summary()).endsWith("G2-item × 1, which rules out repeatable-read");
    assertThat(result.findings()).hasSize(1);
    assertThat(result.findings().getFirst().events()).containsExactly(0, 1, 3, 4);
    assertThat(result.findings().getFirst().lines())
        .containsExactly(
            "T1 = client 0, #0, 0.001 s – 0.004 s: [append x 1] [r y []] ok",
            "T2 = client 1, #1, 0.002 s – 0.005 s: [append y 1] [r x []] ok",
            "T1 must precede T2, because T1 read the initial state of y and missed T2's append of 1"
                + " to y",
            "but T2 must precede T1, because T2 read the initial state of x and missed T1's append of 1 to x");
  }

  @Test
  void readsWhatIsNotEveryday() throws IOException {
    for (String unusual :
        new String[] {
          WRITE_SKEW.replace("[1]", "[\"one\"]"),
          WRITE_SKEW.replace(",", ", "),
          WRITE_SKEW.replace("[\"append\",\"x\",-7]", "[\"append\",\"\\u0078\",1.5]"),
          WRITE_SKEW.replace("\"index\":7,", ""),
          WRITE_SKEW.stripTrailing(),
          WRITE_SKEW.replace("\"type\":\"ok\"", "\"type\":\"info\""),
        }) {
      sameBothWays(unusual);
    }
  }

  /** By the times, the read was over before what it saw was appended. */
  @Test
  void provesNothingByADoubtfulOrder() throws IOException {
    CheckResult result =
        check(
            """
            {"time":9,"process":0,"type":"invoke","f":"txn","value":[["append","x",1]]}
            {"time":1,"process":1,"type":"invoke","f":"txn","value":[["r","x",null]]}
            {"time":10,"process":0,"type":"ok","f":"txn","value":[["append","x",1]]}
            {"time":2,"process":1,"type":"ok","f":"txn","value":[["r","x",[1]]]}
            """);
    assertThat(result.verdict().word()).isEqualTo("UNKNOWN");
    assertThat(result.summary()).contains("line 2: time goes back", "--ordered-by time");
  }

  @Test
  void reportsThatTheFileIsCutOff() throws IOException {
    String torn = WRITE_SKEW.substring(0, WRITE_SKEW.length() - 9);
    assertThat(sameBothWays(torn).details().members())
        .containsEntry(TransactionChecker.CUT_OFF_AFTER, Json.of(6));
    assertThat(sameBothWays(WRITE_SKEW).details().members())
        .doesNotContainKey(TransactionChecker.CUT_OFF_AFTER);
  }

  @Test
  void namesLineAndOperationOfWhatIsMalformed() throws IOException {
    CheckResult unknown =
        sameBothWays(WRITE_SKEW.replace("[\"append\",\"x\",-7]", "[\"cas\",\"z\",-7]"));
    assertThat(unknown.verdict().word()).isEqualTo("UNKNOWN"); // It may have changed any key.
    assertThat(String.valueOf(unknown.details().members().get("problems")))
        .contains(
            "line 8, column 74: unknown micro-operation (workload append has r and append)"
                + " [\"cas\",\"z\",-7]");
    CheckResult sameKey =
        sameBothWays(WRITE_SKEW.replace("\"append\",\"x\",-7", "\"cas\",\"x\",-7"));
    assertThat(sameKey.verdict().word()).isEqualTo("UNKNOWN"); // It may have emptied x.
  }

  @Test
  void findsTheColumnInLinesOfAnyShape() throws IOException {
    String spaced =
        """
        { "value" : [ ["append", "ü", 1] , ["r"], ["append","y",1] ], "process" : 0,\
         "type" : "invoke", "f" : "txn" }
        """;
    CheckResult result = check(spaced);
    assertThat(result.summary()).contains("line 1, column 37: malformed micro-operation");
    assertThat(
            check("{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"value\":null}\n").summary())
        .contains("line 1, column 49: operation read is not a transaction");
    assertThat(check("{\"process\":0,\"type\":\"invoke\",\"f\":\"txn\",\"value\":7}\n").summary())
        .contains("line 1, column 48: expected a list of micro-operations");
  }

  @Test
  void findsTheColumnBehindOtherMembersAndSpace() throws IOException {
    assertThat(
            check(
                    "\t { \"type\":\"invoke\",\"f\" : \"txn\" ,\t\"process\":0,\"error\":{\"value\":7}, "
                        + "\"value\"\t:\t[\t7]}\n")
                .summary())
        .contains("line 1, column 80: malformed micro-operation 7");
  }

  @Test
  void showsTheFirstProblemsAndCountsAll() throws IOException {
    CheckResult result = check("{\"process\":0,\"type\":\"invoke\",\"f\":\"txn\",\"value\":[7]}\n");
    assertThat(result.summary()).startsWith("the history has 1 problem; the first: line 1,");
    StringBuilder text = new StringBuilder();
    for (int process = 0; process < 25; process++) {
      text.append("{\"process\":").append(process);
      text.append(",\"type\":\"invoke\",\"f\":\"txn\",\"value\":[7]}\n");
    }
    CheckResult many = check(text.toString());
    assertThat(many.summary()).startsWith("the history has 25 problems; the first: line 1,");
    assertThat(many.details().members().get("problems"))
        .isInstanceOfSatisfying(
            Json.Array.class, problems -> assertThat(problems.values()).hasSize(20));
  }

  /** Clients that were told nothing have nothing to write down but what they asked for. */
  @Test
  void aCompletionMayOmitTheMicroOperations() throws IOException {
    String lines =
        """
        {"process":0,"type":"invoke","f":"txn","value":[["append","x",1]]}
        {"process":0,"type":"info","f":"txn","value":null}
        {"process":1,"type":"invoke","f":"txn","value":[["append","x",2]]}
        {"process":1,"type":"fail","f":"txn","value":null}
        {"process":2,"type":"invoke","f":"txn","value":[["r","x",null]]}
        {"process":2,"type":"ok","f":"txn","value":[["r","x",[1]]]}
        """;
    CheckResult result = sameBothWays(lines);
    assertThat(result.verdict().word()).isEqualTo("VALID");
    Sentences.check(
        Anomaly.G1A, sameBothWays(lines.replace("[[\"r\",\"x\",[1]]]", "[[\"r\",\"x\",[2]]]")));
    assertThat(sameBothWays(lines.replace("\"info\"", "\"ok\"")).summary())
        .contains("line 2, column 44: expected a list of micro-operations in transaction null");
    assertThat(sameBothWays(lines.replace("\"value\":null", "\"value\":[]")).summary())
        .startsWith("the history has 2 problems")
        .contains(
            "the completion has a different number of micro-operations than the invocation in transaction []");
  }

  /** One who has no file but a history is told the event. */
  @Test
  void namesTheEventWhereThereIsNoFile() throws IOException {
    Path file =
        Files.writeString(directory.resolve("history.ndjson"), WRITE_SKEW.replace("-7", "null"));
    CheckResult result =
        HistoryFile.open(file)
            .check(new TransactionChecker(Workload.APPEND, TransactionOptions.standard()));
    assertThat(result.summary()).contains("event #7: a write of null");
  }

  @Test
  void bothReadersAgreeOnRevisions() throws IOException {
    // In etcd's order 2 came before 1, and the reader was done with 2 before 1 was read.
    String lines =
        """
        {"process":0,"type":"invoke","f":"txn","value":[["w","x",1],["w","y",1]]}
        {"process":0,"type":"ok","f":"txn","value":[["w","x",1],["w","y",1]],"meta":{"revision":9}}
        {"process":0,"type":"invoke","f":"txn","value":[["w","x",2]]}
        {"process":0,"type":"ok","f":"txn","value":[["w","x",2]],"meta":{"modRevision":[8]}}
        """;
    CheckResult result = sameBothWays(lines, Workload.WR);
    Sentences.check(Anomaly.G0_REALTIME, result);
    CheckResult silent = sameBothWays(lines.replaceAll(",\"meta\":\\{.*\\}\\}", "}"), Workload.WR);
    assertThat(silent.verdict().word()).isEqualTo("VALID");
    for (String unusual :
        new String[] {
          lines.replace("\"revision\":9", "\"revision\":9,\"raftTerm\":2"),
          lines.replace("[8]", "[8,9,10,11,12]"),
          lines.replace("[8]", "[]"),
          lines.replace("{\"revision\":9}", "{}"),
          lines.replace("{\"revision\":9}", "null"),
        }) {
      sameBothWays(unusual, Workload.WR);
    }
  }

  @Test
  void aTransactionWithoutItsWritesMakesNoGarbage() throws IOException {
    String lost =
        """
        {"process":0,"type":"invoke","f":"txn","value":[["append","x"]]}
        {"process":0,"type":"ok","f":"txn","value":[["append","x"]]}
        {"process":1,"type":"invoke","f":"txn","value":[["r","x",null]]}
        {"process":1,"type":"ok","f":"txn","value":[["r","x",[1]]]}
        """;
    assertThat(sameBothWays(lost).verdict().word()).isEqualTo("UNKNOWN");
    String garbage = lost.replace("[\"append\",\"x\"]", "[\"append\",\"y\",1]");
    CheckResult result =
        new TransactionChecker(Workload.APPEND, TransactionOptions.standard())
            .withInitialState(InitialState.EMPTY)
            .check(
                Files.writeString(directory.resolve("garbage.ndjson"), garbage), Budget.standard());
    assertThat(result.verdict().word()).isEqualTo("INVALID");
    Sentences.check(Anomaly.GARBAGE_READ, result);
  }

  /** Direct successors alone would lead from one to the other over all that lies between. */
  @Test
  void realTimeIsOneStepHoweverMuchLiesBetween() throws IOException {
    StringBuilder text = new StringBuilder();
    text.append(sequential("[\"append\",\"x\",1]", "[\"append\",\"x\",1]"));
    for (int i = 1; i <= 20; i++) {
      String append = "[\"append\",\"y\"," + i + "]";
      text.append(sequential(append, append));
    }
    text.append(sequential("[\"r\",\"x\",null]", "[\"r\",\"x\",null]"));
    CheckResult result = sameBothWays(text.toString());
    Sentences.check(Anomaly.G_SINGLE_ITEM_REALTIME, result);
    assertThat(result.findings().getFirst().events()).containsExactly(0, 1, 42, 43);
    assertThat(Diagram.of(result))
        .singleElement()
        .satisfies(diagram -> {
          assertThat(diagram.name()).isEqualTo("G-single-item-realtime-1");
          assertThat(diagram.illustrates(result.findings().getFirst())).isTrue();
          assertThat(diagram.svg()).startsWith("<svg xmlns").endsWith("</svg>");
        });
  }

  private static String sequential(String asked, String answered) {
    return "{\"process\":0,\"type\":\"invoke\",\"f\":\"txn\",\"value\":["
        + asked
        + "]}\n{\"process\":0,\"type\":\"ok\",\"f\":\"txn\",\"value\":["
        + answered
        + "]}\n";
  }

  private CheckResult check(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("history.ndjson"), text);
    return new TransactionChecker(Workload.APPEND, TransactionOptions.standard())
        .check(file, Budget.standard());
  }

  private CheckResult sameBothWays(String text) throws IOException {
    return sameBothWays(text, Workload.APPEND);
  }

  private CheckResult sameBothWays(String text, Workload workload) throws IOException {
    Path file = Files.writeString(directory.resolve("history.ndjson"), text);
    TransactionChecker checker = new TransactionChecker(workload, TransactionOptions.standard());
    CheckResult fast = checker.check(file, Budget.standard());
    CheckResult slow = HistoryFile.open(file).check(checker);
    assertThat(fast.verdict().word()).isEqualTo(slow.verdict().word());
    assertThat(withoutPlaces(fast.summary())).isEqualTo(withoutPlaces(slow.summary()));
    assertThat(fast.findings()).isEqualTo(slow.findings());
    assertThat(withoutPlaces(String.valueOf(fast.details())))
        .isEqualTo(withoutPlaces(String.valueOf(slow.details())));
    return fast;
  }

  /** A history that is no file has events where a file has lines. */
  private static String withoutPlaces(String text) {
    return text.replaceAll("(line \\d+, column \\d+|event #\\d+):", "there:");
  }
}
