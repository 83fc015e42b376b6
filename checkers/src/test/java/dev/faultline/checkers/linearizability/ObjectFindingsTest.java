package dev.faultline.checkers.linearizability;

import static dev.faultline.checkers.linearizability.ScriptCheck.check;
import static dev.faultline.checkers.linearizability.ScriptCheck.violation;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Hand-written violations of objects other than registers: what is said, and what is shown. */
class ObjectFindingsTest {

  private static final Budget BUDGET = new Budget(Duration.ofSeconds(10), 64 << 20);

  @Test
  void queueSwapsTwoValues() {
    Finding finding =
        violation(
            "queue",
            new Script()
                .did(0, "enqueue", "4")
                .did(0, "enqueue", "5")
                .did(1, "enqueue", "7")
                .did(2, "dequeue", "null", "4")
                .did(2, "dequeue", "null", "7"));
    Sentences.check(ObjectAnomaly.OUT_OF_ORDER_DELIVERY, finding);
    assertThat(finding.events()).containsExactly(2, 3, 4, 5, 8, 9);
  }

  @Test
  void queueMaySwapWhatALostDequeueTookFirst() {
    Script script =
        new Script()
            .did(0, "enqueue", "5")
            .did(1, "enqueue", "7")
            .invoke(3, "dequeue", "null")
            .info(3)
            .did(2, "dequeue", "null", "7");
    assertThat(check("queue", script).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void queueHandsOutAValueTwice() {
    Finding finding =
        violation(
            "queue",
            new Script()
                .did(0, "enqueue", "5")
                .did(1, "dequeue", "null", "5")
                .did(2, "dequeue", "null", "5"));
    Sentences.check(ObjectAnomaly.DUPLICATE_DELIVERY, finding);
    assertThat(finding.events()).containsExactly(0, 1, 2, 3, 4, 5);
  }

  @Test
  void stackTakesFromBelow() {
    Finding finding =
        violation(
            "stack",
            new Script().did(0, "push", "5").did(1, "push", "7").did(2, "pop", "null", "5"));
    Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, finding);
  }

  @Test
  void lockIsHeldTwice() {
    Finding finding =
        violation(
            "mutex",
            new Script()
                .did(0, "acquire", "null")
                .did(0, "release", "null")
                .did(1, "acquire", "null")
                .did(2, "acquire", "null"));
    Sentences.check(ObjectAnomaly.LOCK_NOT_FREE, finding);
    assertThat(finding.events()).containsExactly(4, 5, 6, 7);
  }

  @Test
  void tokenIsHandedOutTwice() {
    Finding finding =
        violation(
            "fenced-lock",
            new Script()
                .did(0, "acquire", "null", "5")
                .did(0, "release", "5")
                .did(1, "acquire", "null", "5"));
    Sentences.check(ObjectAnomaly.LOCK_NOT_FREE, finding);
    assertThat(finding.events()).containsExactly(0, 1, 4, 5);
  }

  @Test
  void tokenGoesBack() {
    Finding finding =
        violation(
            "fenced-lock",
            new Script()
                .did(0, "acquire", "null", "5")
                .did(0, "release", "5")
                .did(1, "acquire", "null", "4"));
    Sentences.check(ObjectAnomaly.LOCK_NOT_FREE, finding);
  }

  @Test
  void counterIsTooLow() {
    Finding finding =
        violation(
            "counter",
            new Script()
                .did(0, "add", "2")
                .did(1, "read", "2")
                .did(0, "add", "3")
                .did(1, "read", "2"));
    Sentences.check(ObjectAnomaly.COUNT_TOO_LOW, finding);
    assertThat(finding.events()).containsExactly(2, 3, 4, 5, 6, 7);
  }

  @Test
  void setLosesAnElement() {
    Finding finding =
        violation("set", new Script().did(0, "add", "1").did(0, "add", "2").did(1, "read", "[2]"));
    Sentences.check(ObjectAnomaly.MISSING_ELEMENT, finding);
    assertThat(finding.events()).containsExactly(0, 1, 4, 5);
  }

  @Test
  void twoReadsOfASetContradictEachOther() {
    Finding finding =
        violation(
            "set",
            new Script()
                .invoke(0, "add", "1")
                .invoke(1, "add", "2")
                .did(2, "read", "[1]")
                .did(3, "read", "[2]"));
    Sentences.check(ObjectAnomaly.MISSING_ELEMENT, finding);
  }

  @Test
  void aTransactionIsRefusedWhoseConditionHolds() {
    Finding finding =
        violation(
            "etcd-kv",
            new Script()
                .did(0, "txn", "[[\"put\",\"a\",1]]")
                .invoke(1, "txn", "[[\"if-value\",\"a\",1],[\"put\",\"a\",2]]")
                .fail(1, "compare-failed"));
    Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, finding);
    assertThat(finding.events()).containsExactly(0, 1, 2, 3);
  }

  /** A lock of a user's, whose refusals tell that somebody else had it. */
  private record TryLock() implements Model<Boolean> {

    @Override
    public String name() {
      return "try-lock";
    }

    @Override
    public Boolean initial() {
      return false;
    }

    @Override
    public @Nullable Boolean step(Boolean held, Call call) {
      if (call.answer() == Call.Answer.REFUSED) {
        return held ? held : null;
      }
      boolean acquires = call.f().equals("acquire");
      return held == acquires ? null : (Boolean) acquires;
    }

    @Override
    public boolean observesRefusals(Call call) {
      return call.f().equals("acquire");
    }

    @Override
    public boolean isReadOnly(Call call) {
      return false;
    }

    @Override
    public @Nullable String problem(Call call) {
      return null;
    }
  }

  @Test
  void aLockIsRefusedThatNobodyHas() {
    Script script =
        new Script()
            .did(0, "acquire", "null")
            .did(0, "release", "null")
            .invoke(1, "acquire", "null")
            .fail(1, "compare-failed");
    CheckResult result =
        new LinearizabilityChecker(new TryLock())
            .check(new Recording(script.history(), null), BUDGET);
    Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, result.findings().getFirst());
  }
}
