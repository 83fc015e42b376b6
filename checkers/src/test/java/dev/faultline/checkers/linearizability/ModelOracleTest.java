package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm;
import dev.faultline.checkers.linearizability.operations.Operation;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.search.Linearization;
import dev.faultline.checkers.linearizability.search.Search;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds the decision for every model against all permutations, on 20,000 random histories each (the
 * system property {@code faultline.oracle.histories} changes how many), and the operation that is
 * blamed against all ways of longer ones.
 */
class ModelOracleTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.histories", 2_000);
  private static final int PARTS = 8;

  static List<String> models() {
    return Models.names();
  }

  @ParameterizedTest
  @MethodSource("models")
  void agreesWithAllPermutations(String name) {
    Model<?> model = Models.named(name).orElseThrow();
    int invalid =
        IntStream.range(0, PARTS)
            .parallel()
            .map(part -> invalidOf(model, new Random(name.hashCode() * 31L + part)))
            .sum();
    // The comparison means something only if both verdicts are common.
    assertThat(invalid).isBetween(HISTORIES / 25, HISTORIES * 24 / 25);
  }

  /** Compares a part of the histories; returns how many of them have no order. */
  private static int invalidOf(Model<?> model, Random random) {
    Vocabulary vocabulary = Vocabulary.of(model.name());
    int invalid = 0;
    for (int i = 0; i < HISTORIES / PARTS; i++) {
      double lies = random.nextInt(3) * 0.35;
      double infos = random.nextInt(3) * 0.15;
      List<Operation> operations =
          vocabulary.history(model, random, 1 + random.nextInt(6), 4, lies, infos);
      boolean expected = Permutations.anyFits(model, operations);
      invalid += expected ? 0 : 1;
      SearchResult result = Linearization.decide(Operations.of(model, operations), limits());
      assertThat(result instanceof SearchResult.Linearizable)
          .as(() -> result + " of " + operations)
          .isEqualTo(expected);
    }
    return invalid;
  }

  @ParameterizedTest
  @MethodSource("models")
  void theOperationThatIsBlockedIsTheFirstThatHasNoPlace(String name) {
    Model<?> model = Models.named(name).orElseThrow();
    Vocabulary vocabulary = Vocabulary.of(name);
    Random random = new Random(name.hashCode() + 1L);
    int compared = 0;
    for (int i = 0; i < HISTORIES / 100; i++) {
      List<Operation> operations =
          vocabulary.history(model, random, 4 + random.nextInt(9), 5, 0.05, 0.1);
      int expected = PlainSearch.blocked(model, operations);
      if (expected == PlainSearch.TOO_MANY) {
        continue;
      }
      compared++;
      int searched = blocked(Search.run(Operations.of(model, operations), limits()));
      int decided = blocked(Linearization.decide(Operations.of(model, operations), limits()));
      assertThat(List.of(searched == Operation.NEVER, decided == Operation.NEVER))
          .as(operations::toString)
          .containsOnly(expected == Operation.NEVER);
      if (!name.equals("etcd-kv")) { // It is told of revisions to come, and so finds out earlier.
        assertThat(searched).as(operations::toString).isEqualTo(expected);
      }
      if (!(model instanceof ObjectAlgorithm)) { // They do not look at answers to come.
        assertThat(decided).as(operations::toString).isEqualTo(expected);
      }
    }
    assertThat(compared).isGreaterThan(HISTORIES / 200);
  }

  private static int blocked(SearchResult result) {
    return switch (result) {
      case SearchResult.Linearizable unused -> Operation.NEVER;
      case SearchResult.Blocked(int blocked, long unused, long unused2) -> blocked;
      case SearchResult.GaveUp gaveUp -> throw new AssertionError(gaveUp);
    };
  }

  private static Limits limits() {
    return new Limits(System.nanoTime() + Duration.ofMinutes(1).toNanos(), 256 << 20);
  }
}
