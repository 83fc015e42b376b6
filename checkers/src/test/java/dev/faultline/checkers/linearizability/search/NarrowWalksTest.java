package dev.faultline.checkers.linearizability.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.linearizability.OperationEncoder;
import dev.faultline.checkers.linearizability.Permutations;
import dev.faultline.checkers.linearizability.TimedOperation;
import dev.faultline.checkers.linearizability.UserModels;
import dev.faultline.checkers.linearizability.Vocabulary;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds each pass to its one promise where it is far too narrow to know everything: one that joins
 * never dies of a history that has an order, one that drops never arrives at the end of one that
 * has none. Joining makes configurations that nothing real has, such as one in which a
 * compare-and-set in flight may be used but need not; every reduction has to be right for them too.
 *
 * <p>The system property {@code faultline.oracle.passes} changes how many histories of each object
 * are tried.
 */
@Tag("nightly")
class NarrowWalksTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.passes", 500);
  private static final int PARTS = 4;
  private static final int MAX_OPERATIONS = 8;
  private static final int MAX_WIDTH = 3;
  private static final int UNBOUNDED = 1 << 20;

  private record Counts(int valid, int refuted) {
    Counts and(Counts other) {
      return new Counts(valid + other.valid, refuted + other.refuted);
    }
  }

  static Stream<Model<?>> models() {
    Stream<Model<?>> ours = Models.names().stream().map(name -> Models.named(name).orElseThrow());
    return Stream.concat(
        ours,
        Stream.of(
            new UserModels.Pool(),
            new UserModels.Incrementable(),
            new UserModels.ResettableCounter()));
  }

  @ParameterizedTest
  @MethodSource("models")
  void inexactPassesErrOnlyInTheirOwnDirection(Model<?> model) {
    Counts counts =
        IntStream.range(0, PARTS)
            .parallel()
            .mapToObj(part -> tryMany(model, new Random(model.name().hashCode() + 77L * part)))
            .reduce(new Counts(0, 0), Counts::and);
    // Promises are easily kept by passes that never tell anything.
    assertThat(counts.valid()).isBetween(HISTORIES / 25, HISTORIES * 24 / 25);
    assertThat(counts.refuted()).isGreaterThan((HISTORIES - counts.valid()) / 4);
  }

  private static Counts tryMany(Model<?> model, Random random) {
    Vocabulary vocabulary = Vocabulary.of(model.name());
    int valid = 0;
    int refuted = 0;
    for (int i = 0; i < HISTORIES / PARTS; i++) {
      List<TimedOperation> operations =
          vocabulary.history(
              model,
              random,
              2 + random.nextInt(MAX_OPERATIONS - 1),
              2 + random.nextInt(5),
              random.nextInt(3) * 0.35,
              random.nextInt(3) * 0.15);
      boolean hasOrder = Permutations.anyFits(model, operations);
      valid += hasOrder ? 1 : 0;
      refuted += tryOne(model, operations, hasOrder) ? 1 : 0;
    }
    return new Counts(valid, refuted);
  }

  /** Tells whether the narrowest refutation refutes. */
  private static boolean tryOne(Model<?> model, List<TimedOperation> operations, boolean hasOrder) {
    for (int width = 1; width <= MAX_WIDTH; width++) {
      assertThat(walk(model, operations, FrontierWalk.Policy.JOIN, width))
          .as("joining, width %s, of %s", width, operations)
          .isNotEqualTo(hasOrder ? FrontierWalk.Outcome.EMPTY_FRONTIER : null);
    }
    FrontierWalk.Outcome dropped = walk(model, operations, FrontierWalk.Policy.DROP, 1);
    assertThat(dropped == FrontierWalk.Outcome.REACHED_TARGET && !hasOrder)
        .as("dropping, of %s", operations)
        .isFalse();
    for (FrontierWalk.Policy policy : FrontierWalk.Policy.values()) {
      assertThat(walk(model, operations, policy, UNBOUNDED))
          .as("%s, of %s", policy, operations)
          .isEqualTo(
              hasOrder ? FrontierWalk.Outcome.REACHED_TARGET : FrontierWalk.Outcome.EMPTY_FRONTIER);
    }
    return walk(model, operations, FrontierWalk.Policy.JOIN, 1)
        == FrontierWalk.Outcome.EMPTY_FRONTIER;
  }

  private static FrontierWalk.Outcome walk(
      Model<?> model, List<TimedOperation> operations, FrontierWalk.Policy policy, int width) {
    Operations all = OperationEncoder.encode(model, operations);
    Timeline timeline = new Timeline(all);
    ConfigurationLayout layout = new ConfigurationLayout(timeline, false);
    Limits limits = new Limits(System.nanoTime() + Duration.ofMinutes(1).toNanos(), 256 << 20);
    FrontierWalk pass =
        new FrontierWalk(timeline, layout, policy, new BudgetMeter(limits, 0), null);
    pass.setWidth(width);
    return pass.advance(timeline.eventCount());
  }
}
