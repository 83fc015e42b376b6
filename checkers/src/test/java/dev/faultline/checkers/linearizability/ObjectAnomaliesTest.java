package dev.faultline.checkers.linearizability;

import static dev.faultline.checkers.linearizability.ScriptCheck.check;
import static dev.faultline.checkers.linearizability.ScriptCheck.violation;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Each way in which an object other than a register can be wrong, in the words for it. */
class ObjectAnomaliesTest {

  private final Script script = new Script();

  @Nested
  class ALock {

    @Test
    void mayHandOutTokensToTwoAtOnceInEitherOrder() {
      script.invoke(0, "acquire", "null").did(1, "acquire", "null", "4");
      script.did(1, "release", "4").ok(0, "5");
      assertThat(verdict("fenced-lock")).isEqualTo("VALID");
    }
  }

  @Nested
  class ACounter {

    @Test
    void isTooLowFromTheBeginning() {
      script.did(0, "add", "2").did(1, "read", "1");
      Sentences.check(ObjectAnomaly.COUNT_TOO_LOW, violation("counter", script));
    }

    @Test
    void wasNeverBelowNothing() {
      script.did(1, "read", "-1");
      Sentences.check(ObjectAnomaly.COUNT_TOO_LOW, violation("counter", script));
    }

    @Test
    void goesDown() {
      script.invoke(0, "add", "3").did(1, "read", "3").did(2, "read", "2");
      Sentences.check(ObjectAnomaly.COUNT_TOO_LOW, violation("counter", script));
    }

    @Test
    void isTooHighSinceItWasSeen() {
      script.did(0, "add", "2").did(1, "read", "2").invoke(0, "add", "3").did(2, "read", "6");
      Sentences.check(ObjectAnomaly.COUNT_TOO_HIGH, violation("counter", script));
    }

    @Test
    void isTooHighForWhatWasAddedInFlight() {
      script.invoke(0, "add", "2").info(0).did(3, "add-and-get", "4").did(2, "read", "9");
      Sentences.check(ObjectAnomaly.COUNT_TOO_HIGH, violation("counter", script));
    }

    @Test
    void leavesOutWhatOneAddedItself() {
      script.did(0, "add", "2").invoke(1, "add-and-get", "3").ok(1, "4");
      Sentences.check(ObjectAnomaly.COUNT_TOO_LOW, violation("counter", script));
    }

    @Test
    void mayGoDownByWhatIsAddedBeforeAnAnswer() {
      script.invoke(0, "add", "2").invoke(1, "add", "2").did(2, "add-and-get", "1", "1");
      script.invoke(2, "add-and-get", "1").invoke(3, "add-and-get", "1").ok(1);
      script.invoke(1, "add-and-get", "1").ok(2, "3").invoke(2, "add", "-1").ok(3, "1");
      Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, violation("counter", script));
    }
  }

  @Nested
  class ASet {

    @Test
    void losesWhatWasFound() {
      script.invoke(0, "add", "1").did(1, "contains", "1", "true");
      script.did(2, "contains", "1", "false");
      Sentences.check(ObjectAnomaly.MISSING_ELEMENT, violation("set", script));
    }

    @Test
    void hasWhatIsAddedLater() {
      script.did(1, "read", "[1]").did(0, "add", "1");
      Sentences.check(ObjectAnomaly.FUTURE_READ, violation("set", script));
    }

    @Test
    void hasWhatNobodyAdds() {
      script.did(0, "add", "1").did(1, "read", "[1,2]");
      Sentences.check(ObjectAnomaly.GARBAGE_READ, violation("set", script));
    }

    @Test
    void showsTwoReadersDifferentHalves() {
      script.invoke(0, "add", "1").invoke(1, "add", "2").invoke(2, "read", "null");
      script.invoke(3, "read", "null").ok(2, "[1]").ok(3, "[2]");
      Sentences.check(ObjectAnomaly.LONG_FORK, violation("set", script));
    }

    @Test
    void showsTwoReadersDifferentHalvesOfWhichOneIsAddedLater() {
      script.invoke(2, "add", "2").invoke(0, "read", "null").did(1, "read", "[2]");
      script.invoke(1, "add", "3").ok(0, "[3]");
      Sentences.check(ObjectAnomaly.LONG_FORK, violation("set", script));
    }

    @Test
    void reportsALongForkWhenBothReadsShareAnElement() {
      script.did(0, "add", "9").invoke(0, "add", "1").invoke(1, "add", "2");
      script.invoke(2, "read", "null").invoke(3, "read", "null").ok(2, "[9,1]").ok(3, "[9,2]");
      Sentences.check(ObjectAnomaly.LONG_FORK, violation("set", script));
    }
  }

  @Nested
  class AQueue {

    @Test
    void givesWhatNobodyPutIn() {
      script.did(0, "enqueue", "4").did(1, "dequeue", "null", "5");
      Sentences.check(ObjectAnomaly.GARBAGE_READ, violation("queue", script));
    }

    @Test
    void givesWhatIsPutInLater() {
      script.did(1, "dequeue", "null", "5").did(0, "enqueue", "5");
      Sentences.check(ObjectAnomaly.GARBAGE_READ, violation("queue", script));
    }

    @Test
    void givesWhatWasNotPutIn() {
      script.did(2, "enqueue", "4").invoke(0, "enqueue", "5").fail(0, "unavailable");
      script.did(1, "dequeue", "null", "5");
      Sentences.check(ObjectAnomaly.ABORTED_READ, violation("queue", script));
    }

    @Test
    void givesWhatWasNotPutInAmongOthersThatWereNot() {
      script.invoke(0, "enqueue", "4").fail(0, "unavailable").did(2, "enqueue", "6");
      script.invoke(0, "enqueue", "5").fail(0, "busy").did(1, "dequeue", "null", "5");
      Sentences.check(ObjectAnomaly.ABORTED_READ, violation("queue", script));
    }

    @Test
    void returnsAnElementWhoseLaterEnqueueFails() {
      script.did(1, "dequeue", "null", "5").invoke(0, "enqueue", "5").fail(0, "busy");
      Sentences.check(ObjectAnomaly.GARBAGE_READ, violation("queue", script));
    }

    @Test
    void givesOneAmongSeveralThatArePutInLater() {
      script.did(1, "dequeue", "null", "5").did(0, "enqueue", "4").did(0, "enqueue", "5");
      Sentences.check(ObjectAnomaly.GARBAGE_READ, violation("queue", script));
    }

    @Test
    void givesThreeTimesWhatWasPutInTwice() {
      script.did(0, "enqueue", "5").did(0, "enqueue", "5").did(0, "enqueue", "6");
      script.did(1, "dequeue", "null", "5").did(2, "dequeue", "null", "5");
      script.did(3, "dequeue", "null", "5");
      Sentences.check(ObjectAnomaly.DUPLICATE_DELIVERY, violation("queue", script));
    }

    @Test
    void givesTwiceWhatIsPutInAgainOnlyLater() {
      script.did(0, "enqueue", "5").did(0, "enqueue", "6").did(0, "enqueue", "6");
      script.did(1, "dequeue", "null", "5").did(2, "dequeue", "null", "5");
      script.did(0, "enqueue", "5");
      Sentences.check(ObjectAnomaly.DUPLICATE_DELIVERY, violation("queue", script));
    }

    @Test
    void isNeverEmptyThoughNothingStays() {
      script.did(0, "enqueue", "1").invoke(2, "dequeue", "null").did(0, "enqueue", "2");
      script.did(1, "dequeue", "null", "1").ok(2, "null");
      Sentences.check(ObjectAnomaly.NOT_EMPTY, violation("queue", script));
    }

    @Test
    void swapsWhatNobodyTookBefore() {
      script.did(0, "enqueue", "4").did(0, "enqueue", "5").invoke(1, "dequeue", "null");
      script.ok(1, "5").did(1, "dequeue", "null", "4");
      Sentences.check(ObjectAnomaly.OUT_OF_ORDER_DELIVERY, violation("queue", script));
    }
  }

  @Nested
  class AStack {

    @Test
    void givesAValueTwiceAndItsPushIsNoPop() {
      script.did(0, "push", "4", "4").did(1, "pop", "null", "4").did(2, "pop", "null", "4");
      Sentences.check(ObjectAnomaly.DUPLICATE_DELIVERY, violation("stack", script));
    }
  }

  @Nested
  class AVersion {

    @Test
    void isGivenTwice() {
      script.did(0, "write", "1", "[1,1]").did(1, "write", "2", "[1,2]");
      Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, violation("versioned-register", script));
    }

    @Test
    void hasTwoValues() {
      script.invoke(0, "write", "1").invoke(3, "write", "2").did(1, "read", "[1,1]");
      script.did(2, "read", "[1,2]");
      Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, violation("versioned-register", script));
    }

    @Test
    void goesBack() {
      script.invoke(0, "write", "1").invoke(3, "write", "2").did(1, "read", "[2,1]");
      script.did(2, "read", "[1,2]");
      Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, violation("versioned-register", script));
    }
  }

  @Nested
  class AConditionThatIsRefused {

    @Test
    void didHold() {
      script.did(0, "write", "1", "[1,1]").invoke(1, "cas", "[1,2]");
      script.fail(1, "compare-failed");
      Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, violation("versioned-register", script));
    }

    @Test
    void anUnconditionalWriteThatFailsConstrainsNothing() {
      script.did(0, "write", "1", "[1,1]").invoke(1, "write", "2");
      script.fail(1, "compare-failed").did(2, "read", "[1,1]");
      assertThat(verdict("versioned-register")).isEqualTo("VALID");
    }

    @Test
    void changesAVersionWhereItIsNot() {
      script.did(0, "write", "1", "[1,1]").did(1, "cas", "[1,2]", "[1,[1,2]]");
      Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, violation("versioned-register", script));
    }
  }

  @Nested
  class ATokenOrRevision {

    @Test
    void isGivenBackByWhoNeverHadIt() {
      script.did(0, "acquire", "null", "5").did(0, "release", "6");
      Sentences.check(ObjectAnomaly.LOCK_NOT_HELD, violation("fenced-lock", script));
    }

    @Test
    void isThatOfTwoTransactions() {
      String revision = "{\"revision\":2}";
      script.invoke(0, "txn", "[[\"put\",\"a\",1]]").ok(0, "[[\"put\",\"a\",1]]", revision);
      script.invoke(1, "txn", "[[\"put\",\"a\",2]]").ok(1, "[[\"put\",\"a\",2]]", revision);
      Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, violation("etcd-kv", script));
    }

    @Test
    void isNotThatOfADeleteThatShouldHaveMadeItsOwn() {
      script.invoke(0, "txn", "[[\"put\",\"a\",1]]");
      script.ok(0, "[[\"put\",\"a\",1]]", "{\"revision\":2}");
      script.invoke(1, "txn", "[[\"put\",\"b\",1]]");
      script.ok(1, "[[\"put\",\"b\",1]]", "{\"revision\":3}");
      script.invoke(2, "txn", "[[\"delete\",\"a\",null]]");
      script.ok(2, "[[\"delete\",\"a\",null]]", "{\"revision\":3}");
      Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, violation("etcd-kv", script));
    }
  }

  private String verdict(String model) {
    return check(model, script).verdict().word();
  }
}
