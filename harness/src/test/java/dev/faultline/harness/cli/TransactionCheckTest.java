package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code check --workload}: histories of transactions. */
class TransactionCheckTest {

  /** Two transactions, one after the other; the second did not see the first. */
  private static final String STALE =
      """
      {"process":0,"type":"invoke","f":"txn","value":[["append","x",1]]}
      {"process":0,"type":"ok","f":"txn","value":[["append","x",1]]}
      {"process":1,"type":"invoke","f":"txn","value":[["r","x",null]]}
      {"process":1,"type":"ok","f":"txn","value":[["r","x",null]]}
      """;

  private static final String STALE_REGISTER =
      """
      {"process":0,"type":"invoke","f":"txn","value":[["w","x",1]]}
      {"process":0,"type":"ok","f":"txn","value":[["w","x",1]]}
      {"process":1,"type":"invoke","f":"txn","value":[["r","x",null]]}
      {"process":1,"type":"ok","f":"txn","value":[["r","x",null]]}
      """;

  private static final String LOST_IN_EDN =
      """
      {:process 0, :type :invoke, :f :txn, :value [[:w :x 1]]}
      {:process 0, :type :ok, :f :txn, :value [[:w :x 1]]}
      {:process 1, :type :invoke, :f :txn, :value [[:r :x nil]]}
      {:process 1, :type :ok, :f :txn, :value [[:r :x %s]]}
      """;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "--workload=append, 1",
    "--workload=append --consistency-model=strict-serializable, 1",
    "'--workload=append --consistency-model=serializable,PL-2', 0",
    "--workload=append --anomalies=G-single-realtime, 1",
    "--workload=append --anomalies=G1a, 0",
    "--workload=append --checker=transactions, 1",
    "--workload=append --fast-pass, 1",
    "--workload=append --fast-pass --consistency-model=serializable, 2",
  })
  void theModelDecidesWhetherAStaleReadIsAllowed(String options, int status) throws IOException {
    Ran ran = check(options, write("stale.ndjson", STALE));
    assertThat(ran.err()).isEmpty();
    assertThat(ran.status()).isEqualTo(status);
    if (status == 1) {
      assertThat(ran.out()).contains("G-single-item-realtime").contains("T1").contains("T2");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "lost-append-then-timeout.ndjson | --workload=append | 1 | must precede",
        "crossed-appends-around-timeout.edn | --consistency-model=serializable | 1 | Dirty write (G0)",
        "delete-null-fine.ndjson | --order | 0 | [delete k]",
        "delete-op-fine.ndjson | --order | 0 | [delete k]",
        "delete-null-lost.ndjson | --consistency-model=snapshot-isolation | 1 | Lost update",
        "predicate-skew.edn | --consistency-model=serializable | 1 | Phantom write skew (G2)",
        "predicate-skew.edn | --consistency-model=repeatable-read | 0 | repeatable-read",
        "predicate-fine.edn | --order | 0 | [scan all rows {a=5}]",
        "scan-skew.ndjson | --order | 1 | Phantom write skew (G2)",
        "preloaded-and-insert.ndjson | --order | 2 | --initial-state",
        "preloaded-and-insert.ndjson | --initial-state=any | 0 | already had a value",
        "preloaded-and-insert.ndjson | --initial-state={\"a\":100} | 0 | already had a value",
        "preloaded-and-insert.ndjson | --initial-state=empty | 1 | Garbage read",
        "flag-toggled.ndjson | --consistency-model=serializable | 0 | serializable",
        "fractured-after-both.ndjson | --order | 1 | Fractured read",
      })
  void deletesScansAndEarlierDataGetTheirVerdicts(
      String file, String options, int status, String text) {
    Ran ran = check(options, "src/test/resources/transactions/" + file);
    assertThat(ran.out()).contains(text).doesNotContain("bug in Faultline");
    assertThat(ran.status()).isEqualTo(status);
  }

  @Test
  void theOrderOfAValidHistoryIsPrinted() throws IOException {
    String file = write("stale.ndjson", STALE);
    String options = "--workload=append --consistency-model=serializable --order";
    assertThat(check(options, file).out())
        .containsSubsequence("order:", "[r x []]", "[append x 1]");
    assertThat(check(options + " --json", file).out()).contains("\"orders\":{\"\":[2,0]}");
    assertThat(check("--order", write("read.edn", LOST_IN_EDN.formatted("1"))).out())
        .containsSubsequence("order:", "[w x 1]", "[r x 1]");
  }

  /** The reader is behind the writer, which snapshot isolation allows. */
  @Test
  void aRunIsCheckedAgainstTheModelOfItsWorkload() throws IOException {
    Path run = Files.createDirectory(directory.resolve("run"));
    Files.writeString(run.resolve("history.ndjson"), STALE_REGISTER);
    assertThat(check("--json", run.toString()).status()).isEqualTo(1);
    Files.writeString(run.resolve("scenario.yaml"), "workload: long-fork\n");
    Ran held = check("--json", run.toString());
    assertThat(held.out()).contains("\"models\":[\"snapshot-isolation\"]");
    assertThat(held.status()).isEqualTo(0);
  }

  @Test
  void drawsWhatItFound() throws IOException {
    Path pictures = directory.resolve("pictures");
    Ran ran = check("--workload=append --svg=" + pictures, write("stale.ndjson", STALE));
    Path picture = pictures.resolve("G-single-item-realtime-1.svg");
    assertThat(ran.out()).contains("picture " + picture);
    assertThat(picture).content().startsWith("<svg");
  }

  @Test
  void readsEdn() throws IOException {
    Ran ran =
        check(
            "--workload=wr",
            write("good.edn", LOST_IN_EDN.formatted("1")),
            write("garbage.edn", LOST_IN_EDN.formatted("2")));
    assertThat(ran.out().lines()).anyMatch(line -> line.startsWith("VALID"));
    assertThat(ran.out().lines()).anyMatch(line -> line.startsWith("INVALID"));
    assertThat(ran.status()).isEqualTo(1);
  }

  @Test
  void printsWhatAScriptNeedsOneLineForEachFile() throws IOException {
    String good = write("good.edn", LOST_IN_EDN.formatted("1"));
    Ran ran = check("--workload=append --json", write("stale.ndjson", STALE), good);
    assertThat(ran.out().lines()).hasSize(2);
    JsonNode stale = JsonMapper.shared().readTree(ran.out().lines().findFirst().orElseThrow());
    assertThat(stale.path("valid").asBoolean(true)).isFalse();
    assertThat(stale.path("workload").asString()).isEqualTo("append");
    assertThat(stale.path("operations").asInt()).isEqualTo(2);
    assertThat(stale.path("not").toString()).isEqualTo("[\"strong-snapshot-isolation\"]");
    assertThat(stale.path("alsoNot").toString()).contains("strict-serializable");
    assertThat(stale.path("milliseconds").isNumber()).isTrue();
    assertThat(stale.path("peakBytes").asLong()).isPositive();
    JsonNode anomaly = stale.path("anomalies").path("G-single-item-realtime");
    assertThat(anomaly.path("count").asInt()).isEqualTo(1);
    assertThat(anomaly.path("examples").path(0).path("events").toString()).isEqualTo("[0,1,2,3]");
  }

  @Test
  void transactionsAreRecognisedWhateverTheyAreCalled() throws IOException {
    for (String history : List.of(STALE, STALE.replace("txn", "read"))) {
      Ran ran = run("check", write("stale.ndjson", history));
      assertThat(ran.status()).isEqualTo(1);
      assertThat(ran.out()).contains("G-single-item-realtime");
      assertThat(run("check", "--memory", "1k", write("stale.ndjson", history)).out())
          .isEqualTo(ran.out());
    }
  }

  @Test
  void exportsWhatElleReadsAndThisToolToo() throws IOException {
    String exported = directory.resolve("history.edn").toString();
    Ran ran = check("--workload=append --export " + exported, write("stale.ndjson", STALE));
    assertThat(ran.status()).isEqualTo(1);
    assertThat(Files.readString(Path.of(exported)))
        .contains(":f :txn, :value [[:append \"x\" 1]]", ":value [[:r \"x\" nil]]");
    assertThat(check("--workload=append", exported).out())
        .isEqualTo(ran.out().replace("stale.ndjson", "history.edn"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--workload=apend|append",
        "--workload=append --consistency-model=serialisable|serializable",
        "--workload=append --anomalies=G-singel|G-single",
        "--workload=append --wfr-keys|--workload wr",
        "--workload=append --model=register|--consistency-model",
        "--workload=append --keys=x|cannot be used when checking transactions",
        "--keys=x|cannot be used when checking transactions",
        "--checker=transactions|--workload",
      })
  void wrongOptionsAreAnsweredWithTheRemedy(String options, String remedy) throws IOException {
    Ran ran = check(options, write("stale.ndjson", STALE));
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains(remedy);
    assertThat(ran.out()).isEmpty();
  }

  private static Ran check(String options, String... files) {
    return run(("check " + options + " " + String.join(" ", files)).split(" "));
  }

  private String write(String name, String content) throws IOException {
    return Files.writeString(directory.resolve(name), content).toString();
  }
}
