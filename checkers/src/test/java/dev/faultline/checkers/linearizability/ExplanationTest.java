package dev.faultline.checkers.linearizability;

import static dev.faultline.checkers.linearizability.ScriptCheck.violation;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import org.junit.jupiter.api.Test;

/** A sentence says nothing that the history does not show. */
class ExplanationTest {

  @Test
  void aRemovedElementIsNotLost() {
    Script script = new Script().did(0, "add", "9").did(0, "remove", "9");
    script.invoke(1, "add", "1").did(2, "read", "[1]").ok(1, "false");
    Finding finding = violation("set", script);
    Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, finding);
    assertThat(finding.events()).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
  }

  @Test
  void aCounterThatGoesDownHasNoLeastCount() {
    Script script = new Script().did(0, "add", "5").invoke(1, "add", "-3").info(1);
    Finding finding = violation("counter", script.did(2, "read", "1"));
    Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, finding);
  }

  @Test
  void anElementEnqueuedTwiceMayBeDequeuedTwice() {
    Script script = new Script().did(0, "enqueue", "1").did(0, "enqueue", "2");
    script.did(0, "enqueue", "1").did(1, "dequeue", "null", "1");
    Finding finding = violation("queue", script.did(1, "dequeue", "null", "1"));
    Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, finding);
  }

  @Test
  void aQueueMayBeEmptyBeforeAnythingIsPutIn() {
    Script script = new Script().did(1, "dequeue", "null", "null");
    script.did(0, "enqueue", "1").did(0, "enqueue", "1").did(1, "dequeue", "null", "1");
    Finding finding = violation("queue", script.did(1, "dequeue", "null", "2"));
    Sentences.check(ObjectAnomaly.GARBAGE_READ, finding);
  }

  @Test
  void aReleaseIsNoAcquisition() {
    Script script = new Script().invoke(0, "acquire", "null").info(0);
    script.invoke(1, "acquire", "null").info(1).invoke(2, "acquire", "null").info(2);
    script.did(3, "acquire", "null", "1").did(3, "release", "7");
    Finding finding = violation("fenced-lock", script);
    Sentences.check(ObjectAnomaly.LOCK_NOT_HELD, finding);
  }

  @Test
  void anOperationThatIsImpossibleAloneIsReportedAlone() {
    Script script = new Script().invoke(0, "txn", "[[\"r\",\"x\",null]]");
    Finding finding = violation("multi-register", script.ok(0, "[[\"r\",\"x\",7]]"));
    Sentences.check(ObjectAnomaly.NOT_LINEARIZABLE, finding);
    assertThat(finding.events()).containsExactly(0, 1);
  }
}
