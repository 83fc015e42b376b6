package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A value that was there once cannot be changed twice. */
class UniqueValueExplanationTest {

  private final Script script = new Script();
  private final Model<?> model = OneKey.model("cas-register");

  @Test
  void twoThatChangedItRefuteTheHistoryWithTheOneThatMadeIt() {
    script.did(0, "write", "5").did(0, "cas", "[5,1]").did(2, "read", "1").did(1, "cas", "[1,2]");
    assertThat(refuting("[1,3]")).containsExactly(2, 6, 8);
  }

  @Test
  void theInitialValueNeedsNoWriter() {
    script.did(0, "read", "null").did(1, "cas", "[null,2]");
    assertThat(refuting("[null,3]")).containsExactly(2, 4);
  }

  @Test
  void aValueThatWasNeverWrittenIsInexplicable() {
    script.did(0, "write", "5").did(0, "cas", "[1,1]").did(1, "cas", "[1,2]");
    assertThat(refuting("[1,3]")).containsExactly(6);
  }

  @Test
  void itMayHaveBeenThereTwice() {
    script.did(0, "write", "1").invoke(7, "write", "1").info(7).did(1, "cas", "[1,2]");
    assertThat(refuting("[1,3]")).isEmpty();
  }

  @Test
  void orAgainAfterTheBeginning() {
    script.invoke(7, "cas", "[5,null]").did(1, "cas", "[null,2]");
    assertThat(refuting("[null,3]")).isEmpty();
  }

  @Test
  void aCasToTheSameValueIsNotAWrite() {
    script.did(0, "write", "1").did(0, "cas", "[1,1]").did(0, "read", "1").did(0, "write", "2");
    assertThat(refuting("[1,3]")).isEmpty();
    assertThat(refuting("[1,1]")).isEmpty();
    assertThat(refuting("[1,4]")).as("made once, changed to 3 and 4").containsExactly(0, 8, 12);
  }

  @Test
  void anIndeterminateCasIsNotEvidenceOfAChange() {
    script.did(0, "write", "1").invoke(7, "cas", "[1,2]").info(7);
    assertThat(refuting("[1,3]")).isEmpty();
  }

  @Test
  void anOperationWithoutAnObservationIsNotExplained() {
    script.did(0, "write", "1");
    assertThat(refuting(OneKey.operations(script), 0)).isEmpty();
  }

  /** What is kept has no order even if the value could have been made at any time. */
  @Test
  void agreesWithAllPermutations() {
    Random random = new Random(7);
    int pairs = 0;
    int histories = Integer.getInteger("faultline.oracle.histories", 2_000);
    for (int i = 0; i < histories; i++) {
      List<TimedOperation> operations =
          Vocabulary.of("cas-register").history(model, random, 3 + random.nextInt(4), 4, 0.3, 0.2);
      for (int at = 0; at < operations.size(); at++) {
        TimedOperation blocked = operations.get(at);
        List<TimedOperation> few = blocked.isIndeterminate() ? List.of() : refuting(operations, at);
        if (!few.isEmpty()) {
          pairs += few.size() > 1 ? 1 : 0;
          assertThat(Permutations.anyFits(model, operations)).as(operations::toString).isFalse();
          assertThat(Permutations.anyFits(model, withFreeMaker(few, blocked)))
              .as(few::toString)
              .isFalse();
        }
      }
    }
    assertThat(pairs).isGreaterThan(histories / 400);
  }

  /** Returns {@code few} with whoever made the value a write that may happen at any time. */
  private List<TimedOperation> withFreeMaker(List<TimedOperation> few, TimedOperation blocked) {
    Json value = Objects.requireNonNull(needs(blocked));
    Call write = new Call("write", value, Json.NULL, Call.Answer.UNKNOWN);
    return few.stream()
        .map(o -> value.equals(needs(o)) ? o : new TimedOperation(-1, Operations.NEVER, write))
        .toList();
  }

  private @Nullable Json needs(TimedOperation operation) {
    return Objects.requireNonNull(model.access(operation.call())).needs();
  }

  /** Returns the invocations of what refutes that {@code pair} comes next. */
  private List<Integer> refuting(String pair) {
    script.did(9, "cas", pair);
    List<TimedOperation> operations = OneKey.operations(script);
    return refuting(operations, operations.size() - 1).stream()
        .map(TimedOperation::invocation)
        .toList();
  }

  private List<TimedOperation> refuting(List<TimedOperation> operations, int blocked) {
    int[] few = Shrinker.uniqueValueWitness(OperationEncoder.encode(model, operations), blocked);
    return IntStream.of(few).mapToObj(operations::get).toList();
  }
}
