package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.Report.KeyResult;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What is said of a whole history when each of its keys has been looked at. */
class ReportTest {

  private static final long MILLI = 1_000_000;

  private final AtomicLong nanos = new AtomicLong(40 * MILLI);
  private final Report report = new Report("linearizable", OneKey.model("register"), nanos::get);

  @Test
  void addsUpWhatWasFoundOfEachKey() {
    report.addResult(key("a", 3, new SearchResult.Linearizable(10, 500)));
    violated(key("b", 4, new SearchResult.NotLinearizable(7, 20, 900)), finding("b", 6, 7));
    report.addShrinkStats(0, 2, 5);
    report.addResult(key("c", 5, new SearchResult.NotLinearizable(9, 40, 700)));
    report.addShrinkStats(1, 3, 100); // No longer among those that are explained.
    gaveUp("d", false);
    nanos.set(60 * MILLI);
    CheckResult result = report.result();
    assertThat(result.checker()).isEqualTo("linearizable");
    assertThat(result.details())
        .isEqualTo(
            new Json.Obj(
                Map.of(
                    "model",
                    Json.of("register"),
                    "keys",
                    Json.of(4),
                    "operations",
                    Json.of(3 + 4 + 5 + 8),
                    "statesExplored",
                    Json.of(10 + 20 + 5 + 40 + 100 + 1_234),
                    "invalidKeys",
                    Json.of(2),
                    "violationCount",
                    new Json.Obj(Map.of("", Json.of(2))),
                    "unknownKeys",
                    Json.of(1),
                    "keptOperations",
                    Json.of(2))));
    assertThat(result.elapsedNanos()).isEqualTo(20 * MILLI);
    assertThat(result.peakBytes()).isEqualTo(900);
  }

  @Test
  void oneKeyIsNotSeveral() {
    report.markOperationCompleted();
    report.addResult(key(null, 1, new SearchResult.Linearizable(0, 0)));
    assertThat(report.result().verdict()).isEqualTo(Verdict.valid());
    assertThat(report.result().summary())
        .isEqualTo("linearizable as register: 1 operation on 1 key");
    report.addResult(key("b", 1_999, new SearchResult.Linearizable(0, 0)));
    assertThat(report.result().summary())
        .isEqualTo("linearizable as register: 2,000 operations on 2 keys");
    assertThat(report.result().findings()).isEmpty();
  }

  @Test
  void noObservationsIsNotValid() {
    report.addResult(key("a", 0, new SearchResult.Linearizable(0, 0)));
    assertThat(report.result().verdict()).isEqualTo(Report.NOTHING_TESTED);
  }

  @Test
  void theSameViolationsAreExplainedInWhateverOrderTheyAreFound() {
    for (int rank : List.of(7, 3, 6, 1, 5, 4, 2)) {
      KeyResult result = key("k" + rank, 4, new SearchResult.NotLinearizable(7, 20, 900));
      report.addResult(result);
      if (report.selectForExplanation(rank)) {
        report.addExplanation(finding("k" + rank, rank), rank);
      }
    }
    assertThat(report.result().findings().stream().map(Finding::key))
        .containsExactly("k1", "k2", "k3", "k4", "k5");
    assertThat(report.result().summary()).endsWith("7 keys have violations");
  }

  @Test
  void findingsAreSortedBySizeAndThenByTime() {
    for (Finding finding :
        List.of(
            finding("d", 1, 2, 3), finding("c", 8, 9), finding("b", 2, 5), finding("a", 3, 6))) {
      violated(key(finding.key(), 2, new SearchResult.NotLinearizable(3, 0, 0)), finding);
    }
    CheckResult result = report.result();
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    assertThat(result.findings()).extracting(Finding::key).containsExactly("b", "a", "c", "d");
    assertThat(result.summary()).isEqualTo("claim of b; 4 keys have violations");
  }

  @Test
  void aViolationOutranksWhateverElseIsUnknown() {
    gaveUp("a", true);
    report.addUnsupportedCall(new UnsupportedCallException(3, "no frob"));
    violated(key("b", 2, new SearchResult.NotLinearizable(3, 0, 0)), finding("b", 1, 2));
    assertThat(report.result().verdict()).isEqualTo(Verdict.invalid());
    assertThat(report.result().summary()).isEqualTo("claim of b; also, no frob (event 3)");
  }

  @Test
  void theFirstCallThatIsNotUnderstoodIsNamed() {
    gaveUp("a", true);
    report.addUnsupportedCall(new UnsupportedCallException(5, "no frob"));
    report.addUnsupportedCall(new UnsupportedCallException(3, "no nicate"));
    report.addUnsupportedCall(new UnsupportedCallException(4, "no brate"));
    assertThat(report.result().verdict()).isEqualTo(Verdict.unknown("no nicate (event 3)"));
    assertThat(report.result().summary()).isEqualTo("no nicate (event 3)");
  }

  @Test
  void givingUpSaysWhatRanOutAndHowFarItCame() {
    nanos.addAndGet(14 * MILLI);
    gaveUp("a", false);
    String reason =
        "a: the search ran out of time after 14 ms and 1,234 states, having ordered the first 5 of 8 operations; give the check more time, or use fewer operations per key";
    assertThat(report.result().verdict()).isEqualTo(Verdict.unknown(reason));
    gaveUp("b", true);
    report.addResult(key("c", 3, new SearchResult.Linearizable(10, 500)));
    assertThat(report.result().verdict())
        .isEqualTo(Verdict.unknown(reason + " (2 keys are undecided)"));
  }

  @Test
  void whereThereAreNoKeysNoneIsNamed() {
    gaveUp(null, true);
    assertThat(report.result().summary())
        .startsWith("the search ran out of memory after")
        .endsWith("give the check more memory, or use fewer operations per key");
  }

  @Test
  void ordersAreReportedByKey() {
    report.ordered("b", new int[] {2, 0});
    report.ordered(null, new int[] {1});
    assertThat(report.result().details().members().get("orders"))
        .isEqualTo(
            new Json.Obj(
                Map.of("", Json.array(Json.of(1)), "b", Json.array(Json.of(2), Json.of(0)))));
  }

  private void violated(KeyResult key, Finding finding) {
    report.addResult(key);
    int rank = report.findings().size();
    assertThat(report.selectForExplanation(rank)).isTrue();
    report.addExplanation(finding, rank);
  }

  private void gaveUp(@Nullable String name, boolean outOfMemory) {
    SearchResult.BudgetExceeded result =
        new SearchResult.BudgetExceeded(outOfMemory, 5, 1_234, 600);
    report.addResult(key(name, 8, result));
  }

  private static KeyResult key(@Nullable String name, int operations, SearchResult result) {
    return new KeyResult(name, operations, result);
  }

  private static Finding finding(String key, Integer... events) {
    return new Finding(
        Finding.Severity.VIOLATION, "claim of " + key, key, List.of(events), List.of());
  }
}
