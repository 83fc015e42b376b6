package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whichever algorithm decides: the operation that is blocked is the first that has no place. */
class LinearizationTest {

  private final Script script = new Script();

  @Test
  void theFirstContradictionEndsTheLongestPrefixThatHasAnOrder() {
    script.invoke(0, "write", "9").invoke(7, "write", "8");
    script.did(1, "write", "1").did(1, "write", "2").did(2, "read", "1");
    script.did(1, "write", "3").did(2, "read", "2").ok(7).ok(0);
    assertThat(blocked("cas-register")).isEqualTo(7);
  }

  @Test
  void alsoWhereARefusalIsInTheWay() {
    script.did(0, "write", "1").invoke(1, "cas", "[1,5]").fail(1, "compare-failed");
    script.did(0, "write", "2").did(0, "read", "1");
    assertThat(blocked("cas-register")).isEqualTo(3);
  }

  @Test
  void elementsOfASetAreDecidedByThemselves() {
    script.did(0, "add", "1").did(0, "contains", "1", "true");
    script.did(0, "contains", "2", "true").did(0, "contains", "3", "true");
    SearchResult result = decide("set");
    assertThat(result).isInstanceOf(SearchResult.NotLinearizable.class);
    assertThat(blocked("set")).isEqualTo(5);
  }

  @Test
  void aSetThatIsReadIsDecidedAsAWhole() {
    script.did(0, "add", "1").did(0, "add", "2").did(0, "read", "[1,2]").did(0, "read", "[2]");
    assertThat(blocked("set")).isEqualTo(7);
  }

  @Test
  void apartTheElementsOfASetCostNoMoreThanOneAfterTheOther() {
    // As a whole, the sixteen elements in flight would make 2^16 states.
    for (int i = 0; i < 16; i++) {
      script.invoke(i, "add", Integer.toString(i));
    }
    for (int i = 0; i < 16; i++) {
      script.invoke(20 + i, "contains", Integer.toString(i)).ok(20 + i, "false");
    }
    for (int i = 0; i < 16; i++) {
      script.ok(i);
    }
    SearchResult result = decide("set");
    assertThat(result).isInstanceOf(SearchResult.Linearizable.class);
    assertThat(result.states()).isLessThan(100);
  }

  /** Of a hundred operations, {@code enough} must have completed before anything contradicts. */
  @ParameterizedTest
  @CsvSource({
    // Mostly it is the last of those that contradict each other.
    "71, 70, 2",
    "100, 99, 1",
    // Others did before; or one that is not among them rules out the last excuse.
    "70, 70, 3",
    "30, 70, 9",
    "60, 20, 7",
    "1, 0, 1",
    // Nobody is named.
    "71, -1, 7"
  })
  void theLastOfThoseThatContradictIsTriedFirst(int enough, int last, int runs) {
    List<Integer> witness = last < 0 ? List.of() : last == 0 ? List.of(0) : List.of(last, last / 2);
    Ticks ticks = new Ticks(enough, witness, new AtomicInteger());
    assertThat(blocked(ticks, Limits.NONE)).isEqualTo(2 * enough - 1);
    assertThat(ticks.runs).as("beside the one of all").hasValue(runs);
  }

  @Test
  void whereTheTimeEndsALaterOneMustDo() {
    Ticks ticks = new Ticks(30, List.of(70), new AtomicInteger());
    assertThat(blocked(ticks, new Limits(0, 0, () -> 0))).isEqualTo(199);
    assertThat(blocked(ticks, new Limits(1, 0, ticks.runs::get))).isEqualTo(141);
  }

  private static int blocked(Ticks ticks, Limits limits) {
    Call tick = new Call("tick", Json.NULL, Json.NULL, Call.Answer.OK);
    List<TimedOperation> operations =
        IntStream.range(0, 100).mapToObj(i -> new TimedOperation(2 * i, 2 * i + 1, tick)).toList();
    ticks.runs.set(-1);
    SearchResult result = Linearization.decide(OperationEncoder.encode(ticks, operations), limits);
    return ((SearchResult.NotLinearizable) result).completion();
  }

  /** An object whose algorithm knows of a contradiction once enough operations completed. */
  private record Ticks(int enough, List<Integer> witness, AtomicInteger runs)
      implements Model<Integer>, ObjectAlgorithm {

    @Override
    public ObjectAlgorithm.Conclusion decide(Operations operations) {
      runs.incrementAndGet();
      return operations.size() >= enough
          ? ObjectAlgorithm.Contradiction.of(witness.stream())
          : new ObjectAlgorithm.Ordered(() -> new int[0]);
    }

    @Override
    public String name() {
      return "ticks";
    }

    @Override
    public Integer initial() {
      return 0;
    }

    @Override
    public Integer step(Integer state, Call call) {
      return state + 1;
    }

    @Override
    public boolean isReadOnly(Call call) {
      return true; // What is in flight is not known.
    }

    @Override
    public @Nullable String problem(Call call) {
      return null;
    }
  }

  private int blocked(String model) {
    return decide(model) instanceof SearchResult.NotLinearizable(int blocked, long _, long _)
        ? blocked
        : -1;
  }

  private SearchResult decide(String model) {
    Limits limits = new Limits(System.nanoTime() + Duration.ofMinutes(1).toNanos(), 64 << 20);
    return Linearization.decide(OneKey.encoded(model, script), limits);
  }
}
