package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.linearizability.Counter.Answer;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Ordered;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the sums tell that additions are answered with, also where some answers were lost. */
class SumOrderTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.histories", 2_000);
  private static final Counter COUNTER = new Counter(Answer.SUM_AFTER);

  @ParameterizedTest
  @ValueSource(strings = {"sums", "different-sums"})
  void theyAgreeWithAllPermutations(String words) {
    Vocabulary vocabulary = Vocabulary.of(words);
    int[] decided =
        IntStream.range(0, HISTORIES)
            .parallel()
            .map(seed -> decided(vocabulary, new Random(seed)))
            .toArray();
    long ordered = IntStream.of(decided).filter(each -> each > 0).count();
    long refuted = IntStream.of(decided).filter(each -> each < 0).count();
    assertThat(List.of(ordered, refuted)).allMatch(count -> count > HISTORIES / 10);
    if (words.equals("sums")) {
      assertThat(ordered + refuted)
          .as("all that have an addition")
          .isGreaterThan(HISTORIES * 3 / 5);
    }
  }

  private static int decided(Vocabulary vocabulary, Random random) {
    List<TimedOperation> all =
        vocabulary.history(
            COUNTER,
            random,
            1 + random.nextInt(7),
            1 + random.nextInt(4),
            random.nextInt(2) * 0.2,
            random.nextInt(3) * 0.2);
    Operations operations = OperationEncoder.encode(COUNTER, all);
    return switch (COUNTER.decide(operations)) {
      case Ordered(var order) -> {
        assertThat(Permutations.anyFits(COUNTER, all)).as(all::toString).isTrue();
        assertThat(operations.isLinearization(order.get(), Limits.NONE)).as(all::toString).isTrue();
        yield 1;
      }
      case Contradiction _ -> {
        assertThat(Permutations.anyFits(COUNTER, all)).as(all::toString).isFalse();
        yield -1;
      }
      case ObjectAlgorithm.Undecided _ -> 0;
    };
  }

  @Test
  void twoAdditionsWithTheSameResultAreAViolation() {
    Script script = new Script().invoke(0, "add", "1").invoke(1, "add", "1").ok(0, "1").ok(1, "1");
    assertThat(OneKey.conclusion(COUNTER, script)).isEqualTo("[0, 1]");
  }

  @Test
  void nothingWasSeenInTheMiddleOfAnAddition() {
    Script script = new Script().invoke(0, "add", "5").invoke(1, "read", "null").ok(0, "5");
    assertThat(OneKey.conclusion(COUNTER, script.ok(1, "3"))).isEqualTo("[0, 1]");
  }

  @Test
  void aGapIsFilledByWhatBeganInTime() {
    Script lost = new Script().invoke(2, "add", "1").info(2).did(0, "add", "1", "2");
    assertThat(OneKey.conclusion(COUNTER, lost)).isEqualTo("ordered");
    Script late = new Script().invoke(1, "add", "1").did(0, "add", "1", "2");
    late.invoke(2, "add", "1").ok(1, "3").did(0, "add", "1", "5");
    assertThat(OneKey.conclusion(COUNTER, late)).isNotEqualTo("ordered");
  }
}
