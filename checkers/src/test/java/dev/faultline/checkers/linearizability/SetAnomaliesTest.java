package dev.faultline.checkers.linearizability;

import static dev.faultline.checkers.linearizability.ScriptCheck.violation;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What is wrong with a large set is told by its few operations. */
class SetAnomaliesTest {

  private static final int MANY = 10_000;

  private final Script script = new Script();

  @Test
  void aStrayElementAmongMany() {
    adds().did(1, "read", elements(MANY + 1));
    Sentences.check(ObjectAnomaly.GARBAGE_READ, violation("set", script));
  }

  @Test
  void anElementAmongManyThatIsReadTwice() {
    adds().did(1, "read", elements(MANY).replace("]", ",7]"));
    Sentences.check(ObjectAnomaly.DUPLICATE_ELEMENT, violation("set", script));
  }

  @Test
  void anElementAmongManyThatIsAddedLaterAndAgain() {
    adds().did(1, "read", elements(MANY + 1));
    script.did(0, "add", "" + MANY).did(0, "add", "" + MANY);
    Sentences.check(ObjectAnomaly.FUTURE_READ, violation("set", script));
    assertThat(violation("set", script).events())
        .containsExactly(2 * MANY, 2 * MANY + 1, 2 * MANY + 2, 2 * MANY + 3);
  }

  @Test
  void anElementThatOneOfTwoLargeReadsMisses() {
    adds().did(1, "read", elements(MANY)).did(2, "read", elements(MANY - 1));
    Sentences.check(ObjectAnomaly.MISSING_ELEMENT, violation("set", script));
  }

  @Test
  void aReadThatIsWrongByItselfIsShownAlone() {
    script.invoke(1, "read", "null").did(0, "add", "2").invoke(0, "add", "1");
    assertThat(violation("set", script.ok(1, "[1,1]")).events()).containsExactly(0, 4);
    Script stray = new Script().invoke(1, "read", "null").did(0, "add", "2").ok(1, "[3]");
    assertThat(violation("set", stray).events()).containsExactly(0, 3);
  }

  @Test
  void ofSeveralElementsThatAreMissingTheOneThatWasThereBeforeIsShown() {
    script.invoke(0, "add", "4").invoke(1, "read", "null").did(2, "add", "9");
    script.invoke(3, "read", "null").ok(1, "[4]").ok(3, "[]");
    Sentences.check(ObjectAnomaly.MISSING_ELEMENT, violation("set", script));
    assertThat(violation("set", script).events()).containsExactly(2, 3, 4, 6);
  }

  private Script adds() {
    for (int i = 0; i < MANY; i++) {
      script.did(0, "add", "" + i);
    }
    return script;
  }

  private static String elements(int count) {
    return IntStream.range(0, count)
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(",", "[", "]"));
  }
}
