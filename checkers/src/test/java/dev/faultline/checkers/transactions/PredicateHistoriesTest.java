package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.automatic.AutomaticTransactionChecker;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deletes, scans and initial states. All transactions of a history here are concurrent. */
class PredicateHistoriesTest {
  private static final String HERMITAGE_TABLE = "{\"1\":10,\"2\":20}";
  private final Path file;

  PredicateHistoriesTest(@TempDir Path directory) {
    file = directory.resolve("history.edn");
  }

  /**
   * The predicate schedules of Martin Kleppmann's Hermitage, with and without their anomalies. A
   * result must satisfy the level that allows it, and violate the level that prevents it. A write
   * with a predicate is a scan followed by writes of its rows.
   */
  @ParameterizedTest(name = "{0} at {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PMP | monotonic-atomic-view | snapshot-isolation | Phantom read (PMP) | [:rp [:= 30] {}] [:rp [:mod 3 0] {3 30}]; [:insert 3 30]
          PMP | repeatable-read | read-atomic | Phantom read (PMP) | [:rp [:= 30] {}] [:rp [:mod 3 0] {3 30}]; [:insert 3 30]
          PMP | snapshot-isolation | | | [:rp [:= 30] {}] [:rp [:mod 3 0] {}]; [:insert 3 30]
          PMP of a write | monotonic-atomic-view | snapshot-isolation | Phantom read (PMP) | [:rp :true {1 10 2 20}] [:w 1 20] [:w 2 30]; [:rp [:= 20] {}] [:rp [:= 20] {1 20}]
          PMP of a write | snapshot-isolation | | | [:rp :true {1 10 2 20}] [:w 1 20] [:w 2 30]; fail [:rp [:= 20] nil] [:delete 2]; [:r 2 30]
          G-single | monotonic-atomic-view | snapshot-isolation | G-single | [:rp [:mod 5 0] {1 10 2 20}] [:rp [:mod 3 0] {1 12}]; [:rp [:= 10] {1 10}] [:w 1 12]
          G-single | snapshot-isolation | | | [:rp [:mod 5 0] {1 10 2 20}] [:rp [:mod 3 0] {}]; [:rp [:= 10] {1 10}] [:w 1 12]
          G-single of a write | monotonic-atomic-view | snapshot-isolation | Fractured read | [:r 1 10] [:rp [:= 20] {}]; [:rp :true {1 10 2 20}] [:w 1 12] [:w 2 18]
          G2 | snapshot-isolation | serializable | Phantom write skew (G2) | [:rp [:mod 3 0] {}] [:insert 3 30]; [:rp [:mod 3 0] {}] [:insert 4 42]; [:rp [:mod 3 0] {3 30 4 42}]
          G2 | serializable | | | [:rp [:mod 3 0] {}] [:insert 3 30]; fail [:rp [:mod 3 0] nil] [:insert 4 42]
          Fekete | snapshot-isolation | serializable | G2-item | [:rp :true {1 10 2 20}] [:w 1 0]; [:r 2 20] [:w 2 25]; [:rp :true {1 10 2 25}]
          Fekete | serializable | | | fail [:rp :true nil] [:w 1 0]; [:r 2 20] [:w 2 25]; [:rp :true {1 10 2 25}]
          """)
  void hermitage(
      String name,
      String allows,
      @Nullable String prevents,
      @Nullable String anomaly,
      String history)
      throws IOException {
    assertThat(check(allows, HERMITAGE_TABLE, history).verdict())
        .as(name)
        .isEqualTo(Verdict.valid());
    if (prevents != null) {
      CheckResult result = check(prevents, HERMITAGE_TABLE, history);
      assertThat(result.verdict()).isEqualTo(Verdict.invalid());
      assertThat(result.summary()).contains(anomaly);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"x":1} | [:r :x 1] [:w :x 2]; [:r :x 2] [:w :x 1] | VALID | already had a value
          {"x":1} | [:r :x nil]; [:w :x 2] | INVALID | saw nil in x
          {"x":1} | [:rp :true {}]; [:w :x 2] | INVALID | every version of x matches
          {"x":1} | [:rp :true {}]; fail [:delete :x] | INVALID | Dirty read (G1a)
          {"x":1} | [:rp [:= 2] {:x 1}] | INVALID | does not match
          {"x":[1]} | [:append :x 2]; [:r :x [1 2]] | VALID | already had a value
          {"x":[1]} | [:append :x 2]; [:r :x [2]] | INVALID | does not start with its initial elements
          {} | [:w :b 1]; [:scan [:a :b] {:b 1}] | UNKNOWN | a range excludes its end
          {} | [:w :a 1]; [:scan [:a nil] nil] | UNKNOWN | has no result
          {} | [:w :a 1]; [:scan [:b :a] {}] | UNKNOWN | ascending order
          {} | [:w :a 1]; [:scan [nil :b] [[:a 1] [:a 1]]] | INVALID | returned a twice
          {} | [:w :a 1]; [:rp [:< 3] {}] | UNKNOWN | unknown predicate
          {} | [:w 1 1] [:w "1" 2]; [:rp :true {1 1}] | UNKNOWN | use keys of one type
          {} | [:w :x 1] [:w :y 1]; [:delete :x 7]; [:r :x nil] [:r :y 1] | UNKNOWN | a delete with a value
          {} | [:w :x 1] [:w :y 1]; [:delete :z 7]; [:r :x nil] [:r :y 1] | INVALID | Read skew
          """)
  void specialCases(String initial, String history, String verdict, String text)
      throws IOException {
    CheckResult result = check("serializable", initial, history);
    assertThat(result.summary()).contains(text);
    assertThat(result.verdict().word()).isEqualTo(verdict);
  }

  @Test
  void theEvidenceCoversEachSourceOfAMissingRowAndNothingElse() throws IOException {
    CheckResult result =
        check(
            "serializable",
            "{}",
            "[:w :a 1] [:w :x 1]; [:r :x 1] [:scan [:a :c] {}] [:w :y 1]; [:r :y 1] [:delete :a]; [:w :b 1]");
    assertThat(result.violations()).hasSize(1);
    assertThat(String.join("\n", result.violations().getFirst().lines()))
        .contains(
            "[scan a..c {}]",
            "if T2 saw the initial state of a:",
            "T2's scan of a..c did not return a and missed T1's write of 1 to a",
            "if T2 saw T3's delete of a:")
        .doesNotContain("T4");
    assertThat(Diagram.of(result)).hasSize(1);
  }

  @Test
  void deletesThatRealTimeRulesOutAreNotListed() {
    List<String> lines = new ArrayList<>(Collections.nCopies(20, "0 ok [delete x]"));
    lines.addAll(10, List.of("1 ok [w x 1]", "2 ok [r x nil]"));
    Finding finding =
        TransactionScript.registers(
                ConsistencyModel.STRICT_SERIALIZABLE, lines.toArray(String[]::new))
            .violations()
            .getFirst();
    assertThat(finding.claim()).startsWith("Stale read");
    assertThat(finding.events()).containsExactly(18, 19, 20, 21, 22, 23);
    assertThat(finding.lines().getLast()).contains("had been overwritten");
  }

  @Test
  void aFailedExplanationKeepsTheAnomaly() {
    AnomalyCollector found =
        new AnomalyCollector(Txns.registers("0 ok w x 1").transactions().versions, 1);
    found.add(
        Anomaly.G1A,
        0,
        key -> {
          throw new IllegalStateException(key);
        },
        0);
    assertThat(found.kinds()).containsExactly(Anomaly.G1A);
    assertThat(found.instances().getFirst().text()).contains("explanation of this anomaly failed");
  }

  private CheckResult check(String model, String initial, String history) throws IOException {
    String[] transactions = history.split("; ", -1);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < 2 * transactions.length; i++) {
      String steps = transactions[i % transactions.length];
      String type = i < transactions.length ? "invoke" : steps.startsWith("fail") ? "fail" : "ok";
      text.append(
          "{:process %d :type :%s :f :txn :value [%s]}\n"
              .formatted(i % transactions.length, type, steps.replace("fail", "")));
    }
    TransactionOptions options = TransactionOptions.of(ConsistencyModel.named(model).orElseThrow());
    InitialState state = InitialState.of((Json.Obj) JsonReader.parse(initial));
    return new AutomaticTransactionChecker(
            workload -> new TransactionChecker(workload, options).withInitialState(state))
        .check(
            HistoryImport.read(Files.writeString(file, text), Optional.empty()), Budget.standard());
  }
}
