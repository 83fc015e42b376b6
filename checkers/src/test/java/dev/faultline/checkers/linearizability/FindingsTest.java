package dev.faultline.checkers.linearizability;

import static dev.faultline.checkers.linearizability.ScriptCheck.check;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Hand-written violations of the common shapes: what is said of them, and what is shown. */
class FindingsTest {

  @Test
  void staleRead() {
    Finding finding =
        violation(
            busy(new Script())
                .did(0, "write", "17")
                .at(12_380)
                .invoke(1, "write", "18")
                .at(12_388)
                .ok(1)
                .at(12_402)
                .did(2, "read", "17")
                .did(3, "read", "18"));
    Sentences.check(ObjectAnomaly.STALE_READ, finding);
    assertThat(finding.key()).isEqualTo("k");
    // Write 17, write 18 and the read; the forty operations around them are left out.
    assertThat(finding.events()).containsExactly(40, 41, 42, 43, 44, 45);
  }

  @Test
  void aViolationOutranksACallOfAnotherKeyThatIsNotUnderstood() {
    Script script =
        new Script().did(0, "write", "1").did(1, "read", "2").key("j").did(0, "frob", "1");
    CheckResult result = check("cas-register", script);
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    assertThat(result.summary())
        .contains("read k=2")
        .contains("; also, ")
        .contains("does not support the operation frob");
  }

  @Test
  void anIntegerBeyondALongIsNotItsNeighbour() {
    Finding finding =
        violation(
            new Script()
                .did(0, "write", "18446744073709551614")
                .did(1, "read", "18446744073709551615"));
    Sentences.check(ObjectAnomaly.GARBAGE_READ, finding);
  }

  @Test
  void aHistoryWithoutObservationsIsNotValid() {
    Script script = new Script().invoke(0, "read", "null").info(0);
    assertThat(check("cas-register", script).verdict()).isEqualTo(Report.NOTHING_TESTED);
  }

  @Test
  void aGetThatFoundNoStringIsNotUnderstood() {
    Script script = new Script().did(0, "get", "null", "42");
    assertThat(check("append-kv", script).summary())
        .contains("get must return a string or null, not 42");
  }

  @Test
  void valueThatNobodyWrote() {
    Finding finding = violation(busy(new Script()).did(2, "read", "99"));
    Sentences.check(ObjectAnomaly.GARBAGE_READ, finding);
    assertThat(finding.events()).containsExactly(40, 41);
  }

  @Test
  void valueOfACompareAndSetThatWasRefused() {
    Finding finding =
        violation(
            busy(new Script())
                .invoke(0, "cas", "[98,99]")
                .fail(0, "compare-failed")
                .did(2, "read", "99"));
    Sentences.check(ObjectAnomaly.ABORTED_READ, finding);
    assertThat(finding.events()).containsExactly(40, 41, 42, 43);
  }

  @Test
  void valueOfAWriteThatDefinitelyFailed() {
    Finding finding =
        violation(
            busy(new Script())
                .invoke(0, "write", "99")
                .fail(0, "leader-changed")
                .did(2, "read", "99"));
    Sentences.check(ObjectAnomaly.ABORTED_READ, finding);
    assertThat(finding.events()).containsExactly(40, 41, 42, 43);
  }

  @Test
  void valueFromTheFuture() {
    Finding finding = violation(new Script().did(2, "read", "7").at(10).did(0, "write", "7"));
    Sentences.check(ObjectAnomaly.FUTURE_READ, finding);
    assertThat(finding.events()).containsExactly(0, 1, 2, 3);
  }

  @Test
  void acknowledgedWriteThatWasLost() {
    Finding finding =
        violation(
            new Script()
                .did(0, "write", "1")
                .did(1, "write", "2")
                .did(2, "read", "1")
                .did(3, "read", "1"));
    Sentences.check(ObjectAnomaly.LOST_WRITE, finding);
    assertThat(finding.events()).containsExactly(0, 1, 2, 3, 4, 5);
  }

  @Test
  void writeThatTookEffectTwice() {
    Finding finding =
        violation(
            new Script()
                .did(0, "write", "1")
                .did(1, "write", "2")
                .did(2, "read", "2")
                .did(3, "read", "1")
                .did(2, "read", "1"));
    Sentences.check(ObjectAnomaly.REVIVED_VALUE, finding);
    assertThat(finding.events()).contains(0, 1, 2, 3, 6, 7);
  }

  @Test
  void twoCompareAndSetsOfOneValue() {
    Finding finding =
        violation(new Script().did(0, "write", "1").did(1, "cas", "[1,2]").did(2, "cas", "[1,3]"));
    Sentences.check(ObjectAnomaly.LOST_UPDATE, finding);
    assertThat(finding.events()).containsExactly(0, 1, 2, 3, 4, 5);
  }

  @Test
  void twoCompareAndSetsOfOneValueAtOnceAfterALongChain() {
    Script script = new Script().did(0, "write", "0");
    for (int i = 0; i < 200; i++) {
      script
          .did(0, "cas", "[" + i + "," + (i + 1) + "]")
          .did(3, "cas", "[" + (i + 1) + "," + (i + 1) + "]");
    }
    script.invoke(1, "cas", "[200,201]").invoke(2, "cas", "[200,202]").ok(1).ok(2);
    Finding finding = violation(script);
    Sentences.check(ObjectAnomaly.LOST_UPDATE, finding);
    assertThat(finding.events()).containsExactly(798, 799, 802, 803, 804, 805);
  }

  @Test
  void newerValueSeenBeforeAnOlderOne() {
    Finding finding =
        violation(
            new Script()
                .did(0, "write", "1")
                .invoke(1, "write", "2")
                .did(2, "read", "2")
                .did(3, "read", "1"));
    Sentences.check(ObjectAnomaly.NONMONOTONIC_READ, finding);
  }

  @Test
  void refusalThatCannotBe() {
    Finding finding =
        violation(
            new Script()
                .did(0, "write", "1")
                .did(1, "read", "1")
                .invoke(2, "cas", "[1,2]")
                .fail(2, "compare-failed"));
    Sentences.check(ObjectAnomaly.FALSE_REFUSAL, finding);
    assertThat(finding.events()).containsExactly(0, 1, 4, 5);
  }

  @Test
  void anUnknownFunctionIsNotJudged() {
    CheckResult result = check(Models.names().getFirst(), new Script().did(0, "append", "1"));
    assertThat(result.verdict())
        .isEqualTo(
            Verdict.unknown("model cas-register does not support the operation append (event 0)"));
    assertThat(check("register", new Script().did(0, "cas", "[1,2]")).verdict())
        .isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void aHistoryOfNothingIsNotValid() {
    assertThat(check("register", new Script().phase("main")).verdict())
        .isEqualTo(Verdict.unknown("the history contains no client operations"));
  }

  @Test
  void keysAreIndependentAndTheEarliestViolationComesFirst() {
    Script script =
        new Script()
            .key("a")
            .did(0, "write", "1")
            .key("b")
            .did(0, "write", "2")
            .did(1, "read", "9");
    CheckResult result =
        check("cas-register", script.key("a").did(1, "read", "1").did(1, "read", "8"));
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    assertThat(result.findings()).extracting(Finding::key).containsExactly("b", "a");
    assertThat(result.summary()).endsWith("2 keys have violations");
  }

  @Test
  void tooLittleTimeOrMemoryIsUnknown() {
    Script script = new Script();
    for (int i = 0; i < 24; i++) {
      script.invoke(i, "write", Integer.toString(i % 20));
    }
    for (int i = 0; i < 12; i++) {
      script.invoke(100 + i, "cas", "[" + i + "," + (i + 7) % 20 + "]");
    }
    for (int i = 0; i < 24; i++) {
      script.ok(i);
    }
    script.did(50, "read", "1").did(50, "read", "2").did(50, "read", "1").did(50, "read", "2");
    script.did(50, "read", "1");
    Recording recording = new Recording(script.history(), null);
    LinearizabilityChecker checker =
        new LinearizabilityChecker(Models.named("cas-register").orElseThrow());
    CheckResult outOfTime = checker.check(recording, new Budget(Duration.ZERO, 1L << 30));
    assertThat(outOfTime.summary()).contains("out of time").contains("having ordered the first");
    CheckResult outOfMemory = checker.check(recording, new Budget(Duration.ofMinutes(1), 1 << 10));
    assertThat(outOfMemory.summary()).contains("out of memory");
    assertThat(outOfMemory.peakBytes()).isLessThan(2 << 20);
    assertThat(outOfMemory.verdict()).isInstanceOf(Verdict.Unknown.class);
  }

  /** Twenty operations that are fine, so that there is something to leave out. */
  private static Script busy(Script script) {
    for (int i = 0; i < 10; i++) {
      script.did(0, "write", Integer.toString(i)).did(1, "read", Integer.toString(i));
    }
    return script;
  }

  private static Finding violation(Script script) {
    return ScriptCheck.violation("cas-register", script);
  }
}
