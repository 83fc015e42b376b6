package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.search.Search;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Holds the algorithms for single objects against all permutations on small histories, and against
 * the search on longer ones; what they name as a contradiction must be one by itself.
 *
 * <p>The system property {@code faultline.oracle.histories} changes how many histories there are.
 */
class ObjectAlgorithmTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.histories", 2_000);
  private static final int PARTS = 8;

  @Test
  void valuesPutOnceAgreeWithAllPermutations() {
    Sequence model = Sequence.QUEUE;
    int invalid = IntStream.range(0, PARTS).parallel().map(part -> invalidOf(model, part)).sum();
    assertThat(invalid).isGreaterThan(HISTORIES / 50);
  }

  /** Compares a part of the histories; returns how many of them have no order. */
  private static int invalidOf(Sequence model, int part) {
    Random random = new Random(model.name().hashCode() * 31L + part);
    int invalid = 0;
    for (int i = 0; i < HISTORIES / PARTS; i++) {
      List<TimedOperation> operations =
          RowHistories.next(
              model,
              random,
              1 + random.nextInt(7),
              2 + random.nextInt(4),
              random.nextInt(3) * 0.25,
              random.nextInt(3) * 0.12,
              random.nextInt(4) == 0 ? 0.1 : 0);
      boolean expected = Permutations.anyFits(model, operations);
      invalid += expected ? 0 : 1;
      holds(model, operations, expected);
    }
    return invalid;
  }

  @Test
  void valuesPutMoreThanOnceAgreeWithAllPermutations() {
    Sequence model = Sequence.QUEUE;
    Random random = new Random(model.name().hashCode());
    int decided = 0;
    for (int i = 0; i < HISTORIES / 10; i++) {
      double infos = random.nextInt(3) == 0 ? 0.2 : 0;
      List<TimedOperation> operations =
          RowHistories.next(model, random, 4 + random.nextInt(5), 3, 0.1, infos, 0.5);
      decided += holds(model, operations, Permutations.anyFits(model, operations)) ? 1 : 0;
    }
    assertThat(decided).isGreaterThan(HISTORIES / 10 / 2);
  }

  @Test
  void aFewValuesPutAgainLeaveThousandsOfOperationsDecided() {
    Sequence model = Sequence.QUEUE;
    for (int seed = 0; seed < 8; seed++) {
      assertThat(ofThousands(model, seed, 0)).isInstanceOf(ObjectAlgorithm.Ordered.class);
      assertThat(ofThousands(model, seed, 0.02)).isInstanceOf(ObjectAlgorithm.Contradiction.class);
    }
  }

  private static ObjectAlgorithm.Conclusion ofThousands(Sequence model, int seed, double lies) {
    Random random = new Random(seed);
    return Linearization.decideWithoutSearch(
        OperationEncoder.encode(
            model, RowHistories.next(model, random, 2000, 6, lies, 0.01, 0.01)));
  }

  @Test
  void longerHistoriesAgreeWithTheSearch() {
    Sequence model = Sequence.QUEUE;
    Random random = new Random(model.name().hashCode());
    int undecided = 0;
    for (int i = 0; i < HISTORIES / 200; i++) {
      List<TimedOperation> operations =
          RowHistories.next(
              model,
              random,
              8 + random.nextInt(8),
              4,
              random.nextInt(3) * 0.05,
              random.nextInt(2) * 0.1,
              0);
      SearchResult searched = Search.run(OperationEncoder.encode(model, operations), limits());
      assertThat(searched).isNotInstanceOf(SearchResult.BudgetExceeded.class);
      undecided += holds(model, operations, searched instanceof SearchResult.Linearizable) ? 0 : 1;
    }
    assertThat(undecided).isLessThan(HISTORIES / 200 / 20 + 1);
  }

  /** Tells whether the algorithm decided; if it did, it must have said {@code expected}. */
  private static boolean holds(Sequence model, List<TimedOperation> operations, boolean expected) {
    Operations encoded = OperationEncoder.encode(model, operations);
    return switch (Linearization.decideWithoutSearch(encoded)) {
      case ObjectAlgorithm.Ordered _ -> {
        assertThat(expected).as(operations::toString).isTrue();
        yield true;
      }
      case ObjectAlgorithm.Contradiction(List<Integer> witness, var _) -> {
        assertThat(expected).as(operations::toString).isFalse();
        List<TimedOperation> part = witness.stream().sorted().map(operations::get).toList();
        assertThat(Search.run(OperationEncoder.encode(model, part), limits()))
            .as(() -> part + " of " + operations)
            .isInstanceOf(SearchResult.NotLinearizable.class);
        yield true;
      }
      case ObjectAlgorithm.Undecided _ -> {
        List<Json> put =
            operations.stream()
                .filter(operation -> operation.call().f().equals(model.put()))
                .map(operation -> operation.call().argument())
                .toList();
        if (put.stream().distinct().count() == put.size()) {
          assertThat(operations)
              .anyMatch(take -> take.isIndeterminate() && take.call().f().equals(model.take()));
        }
        yield false;
      }
    };
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "mutex",
        "owned-mutex",
        "reentrant-mutex",
        "semaphore",
        "semaphore=2",
        "owned-semaphore",
        "owned-semaphore=2",
        "unordered-queue",
        "at-least-once-queue",
        "unique-ids",
        "bank",
        "overdraft-bank",
        "fenced-lock",
        "counter",
        "set",
        "growing-set",
        "versioned-register",
        "etcd-kv"
      })
  void otherObjectsAgreeWithAllPermutations(String vocabulary) {
    Model<?> model =
        Models.named(vocabulary.equals("growing-set") ? "set" : vocabulary).orElseThrow();
    int decided =
        IntStream.range(0, PARTS)
            .parallel()
            .map(part -> decidedOf(model, vocabulary, new Random(vocabulary.hashCode() + part)))
            .sum();
    // One-sided algorithms decide only some of the invalid ones.
    assertThat(decided).isGreaterThan(HISTORIES / 150);
  }

  private static int decidedOf(Model<?> model, String vocabulary, Random random) {
    int decided = 0;
    for (int i = 0; i < HISTORIES / PARTS; i++) {
      List<TimedOperation> operations =
          Vocabulary.of(vocabulary)
              .history(
                  model,
                  random,
                  1 + random.nextInt(6),
                  2 + random.nextInt(4),
                  random.nextInt(3) * 0.2,
                  random.nextInt(3) * 0.15);
      Operations encoded = OperationEncoder.encode(model, operations);
      ObjectAlgorithm.Conclusion conclusion = Linearization.decideWithoutSearch(encoded);
      if (!(conclusion instanceof ObjectAlgorithm.Undecided)) {
        decided++;
        assertThat(conclusion instanceof ObjectAlgorithm.Ordered)
            .as(operations::toString)
            .isEqualTo(Permutations.anyFits(model, operations));
      }
      if (conclusion instanceof ObjectAlgorithm.Contradiction(List<Integer> witness, var _)
          && !witness.isEmpty()) {
        List<TimedOperation> part = witness.stream().sorted().map(operations::get).toList();
        assertThat(Permutations.anyFits(model, part))
            .as(() -> part + " of " + operations)
            .isFalse();
      }
    }
    return decided;
  }

  /**
   * What is blamed is the first completion with which nothing explains what is known by then,
   * unless the algorithm is undecided there.
   */
  @ParameterizedTest
  @ValueSource(strings = {"queue", "stack", "mutex", "growing-set"})
  void theFirstCompletionThatContradictsIsBlocked(String vocabulary) {
    Model<?> model =
        Models.named(vocabulary.equals("growing-set") ? "set" : vocabulary).orElseThrow();
    Random random = new Random(vocabulary.hashCode());
    int violations = 0;
    for (int i = 0; i < HISTORIES / 20; i++) {
      List<TimedOperation> operations =
          model instanceof Sequence sequence
              ? RowHistories.next(sequence, random, 6, 4, 0.3, 0.1, 0)
              : Vocabulary.of(vocabulary).history(model, random, 6, 4, 0.3, 0.1);
      Operations encoded = OperationEncoder.encode(model, operations);
      if (Linearization.decideWithoutSearch(encoded) instanceof ObjectAlgorithm.Contradiction
          && Linearization.decide(encoded, limits())
              instanceof SearchResult.NotLinearizable(int blocked, long _, long _)) {
        violations++;
        assertThat(Permutations.anyFits(model, knownAt(model, operations, blocked)))
            .as(() -> blocked + " in " + operations)
            .isFalse();
        operations.stream()
            .mapToInt(TimedOperation::completion)
            .filter(completion -> completion < blocked)
            .filter(earlier -> isDecided(encoded.prefixUpTo(earlier)))
            .forEach(earlier ->
                assertThat(Permutations.anyFits(model, knownAt(model, operations, earlier)))
                    .as(() -> earlier + " before " + blocked + " in " + operations)
                    .isTrue());
      }
    }
    assertThat(violations).isPositive();
  }

  private static boolean isDecided(Operations operations) {
    return !(Linearization.decideWithoutSearch(operations) instanceof ObjectAlgorithm.Undecided);
  }

  private static List<TimedOperation> knownAt(
      Model<?> model, List<TimedOperation> operations, int event) {
    List<TimedOperation> known = new ArrayList<>();
    for (TimedOperation operation : operations) {
      TimedOperation then =
          operation.completion() <= event ? operation : operation.asIndeterminate();
      if (operation.invocation() < event
          && !(then.isIndeterminate() && model.isReadOnly(then.call()))) {
        known.add(then);
      }
    }
    return known;
  }

  private static Limits limits() {
    return new Limits(System.nanoTime() + Duration.ofMinutes(1).toNanos(), 256 << 20);
  }
}
