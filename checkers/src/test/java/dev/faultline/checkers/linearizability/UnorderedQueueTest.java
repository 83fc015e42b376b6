package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What comes out of a queue without an order, and what does not. */
class UnorderedQueueTest {

  private static final int HISTORIES = 3_000;

  @Test
  void orderIsFree() {
    assertThat(check(puts().did(1, "dequeue", "null", "2")).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void nothingComesOutTwice() {
    Script script = puts().did(1, "dequeue", "null", "2").did(3, "drain", "null", "[1,2]");
    Sentences.check(ObjectAnomaly.DUPLICATE_DELIVERY, check(script));
  }

  @Test
  void nothingComesOutThatWasNotPutIn() {
    Sentences.check(ObjectAnomaly.GARBAGE_READ, check(puts().did(1, "dequeue", "null", "3")));
  }

  @Test
  void anElementMissingFromTheDrainIsLost() {
    CheckResult result = check(puts().did(3, "drain", "null", "[1]"));
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    Sentences.check(ObjectAnomaly.LOST_MESSAGE, result.findings().getFirst());
    assertThat(result.findings().getFirst().events()).containsExactly(2, 3, 4, 5);
  }

  @Test
  void anElementThatAnUnansweredDequeueMayHaveTakenIsNotLost() {
    Script taken = puts().invoke(1, "dequeue", "null").info(1);
    assertThat(check(taken.did(3, "drain", "null", "[1]")).verdict()).isEqualTo(Verdict.valid());
    Script drained = puts().invoke(1, "drain", "null").info(1);
    assertThat(check(drained.did(3, "drain", "null", "[]")).verdict()).isEqualTo(Verdict.valid());
  }

  /** Several drain at once, as Jepsen's threads do in the end, each taking what it gets. */
  @Tag("nightly")
  @Test
  void aCorrectQueueIsValidAndOneLostMessageIsNot() {
    Random random = new Random(5);
    int losses = 0;
    for (int i = 0; i < HISTORIES; i++) {
      boolean loses = random.nextBoolean();
      Simulation simulation = new Simulation(random);
      boolean lost = simulation.run(loses);
      CheckResult result = check(simulation.script);
      assertThat(result.verdict())
          .as(() -> result.summary())
          .isEqualTo(lost ? Verdict.invalid() : Verdict.valid());
      losses += lost ? 1 : 0;
    }
    assertThat(losses).isGreaterThan(HISTORIES / 10);
  }

  /** A queue whose takes happen one by one while clients wait for the answers. */
  private static final class Simulation {
    private final Script script = new Script();
    private final List<Integer> inside = new ArrayList<>();
    private final Map<Integer, List<Integer>> got = new HashMap<>();
    private final Random random;

    Simulation(Random random) {
      this.random = random;
    }

    /** Returns whether an acknowledged message was lost. */
    boolean run(boolean loses) {
      for (int value = 0; value < 6; value++) {
        script.did(0, "enqueue", Integer.toString(value));
        inside.add(value);
        if (random.nextInt(3) == 0) {
          Integer taken = inside.remove(/* index */ random.nextInt(inside.size()));
          script.invoke(1, "dequeue", "null").ok(1, taken.toString());
        }
      }
      boolean lost = loses && !inside.isEmpty();
      if (lost) {
        var _ = inside.remove(/* index */ random.nextInt(inside.size()));
      }
      for (int process = 0; process < 3; process++) {
        script.invoke(process, "drain", "null");
        got.put(process, new ArrayList<>());
      }
      while (!inside.isEmpty()) {
        got.computeIfAbsent(random.nextInt(3), _ -> new ArrayList<>()).add(inside.removeLast());
      }
      got.forEach((process, values) -> script.ok(process, values.toString()));
      return lost;
    }
  }

  private static Script puts() {
    return new Script().did(0, "enqueue", "1").did(0, "enqueue", "2");
  }

  @Test
  void aRedeliveryIsCountedWhereItIsAllowed() {
    Script again = puts().did(1, "dequeue", "null", "1").did(2, "dequeue", "null", "1");
    assertThat(check(again).verdict()).isEqualTo(Verdict.invalid());
    CheckResult drained = atLeastOnce(again.did(3, "drain", "null", "[2]"));
    assertThat(drained.verdict()).isEqualTo(Verdict.valid());
    assertThat(drained.summary()).endsWith("1 value redelivered, which the model allows");
  }

  @Test
  void whereValuesMayComeAgainNoneMayBeLostOrComeFromNowhere() {
    Sentences.check(
        ObjectAnomaly.LOST_MESSAGE,
        atLeastOnce(
            puts()
                .did(1, "dequeue", "null", "1")
                .did(1, "dequeue", "null", "1")
                .did(1, "drain", "null", "[]")));
    Sentences.check(ObjectAnomaly.GARBAGE_READ, atLeastOnce(puts().did(1, "dequeue", "null", "3")));
  }

  private static CheckResult atLeastOnce(Script script) {
    return ScriptCheck.check("at-least-once-queue", script);
  }

  private static CheckResult check(Script script) {
    return ScriptCheck.check("unordered-queue", script);
  }
}
