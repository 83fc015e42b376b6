package dev.faultline.checkers.linearizability.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.OneKey;
import dev.faultline.checkers.linearizability.RandomHistories;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.time.Duration;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The two passes together answer what one that is wide enough answers, for less. */
class SearchTest {

  private static final Limits AMPLE =
      new Limits(System.nanoTime() + Duration.ofHours(1).toNanos(), 1 << 28);

  private final Random random = new Random(1);

  @Test
  void agreesWithOneWalkThatIsWideEnough() {
    int invalid = 0;
    for (int i = 0; i < 60; i++) {
      History history = new RandomHistories(random, 8, 4, 0.01, 0.02, true).next(150);
      Operations operations = OneKey.encoded(history);
      Timeline timeline = new Timeline(operations);
      FrontierWalk wide =
          new FrontierWalk(
              timeline,
              new ConfigurationLayout(timeline, false),
              FrontierWalk.Policy.DROP,
              new BudgetMeter(AMPLE, 0),
              null);
      wide.setWidth(1 << 20);
      FrontierWalk.Outcome ending = wide.advance(timeline.eventCount());
      assertThat(wide.isExact()).isTrue();
      SearchResult result = Search.run(operations, AMPLE);
      if (ending == FrontierWalk.Outcome.REACHED_TARGET) {
        assertThat(result).isInstanceOf(SearchResult.Linearizable.class);
        assertHasOrder(operations);
      } else {
        invalid++;
        int blocked = operations.completion(timeline.operationAt(wide.position()));
        assertThat(result)
            .isInstanceOfSatisfying(
                SearchResult.NotLinearizable.class,
                found -> assertThat(found.completion()).isEqualTo(blocked));
      }
    }
    assertThat(invalid).isBetween(15, 45);
  }

  @Tag("nightly")
  @Test
  void agreesFarFromTheBeginning() {
    int invalid = 0;
    for (int seed = 0; seed < 120; seed++) {
      Random far = new Random(seed);
      Operations operations =
          OneKey.encoded(new RandomHistories(far, 5, 4, 0, 0.002, true).next(1_200));
      operations = withStaleRead(operations, far);
      Timeline timeline = new Timeline(operations);
      FrontierWalk wide = pass(timeline, FrontierWalk.Policy.DROP);
      wide.setWidth(1 << 20);
      FrontierWalk.Outcome ending = wide.advance(timeline.eventCount());
      assertThat(wide.isExact()).isTrue();
      assertThat(ending)
          .isIn(FrontierWalk.Outcome.REACHED_TARGET, FrontierWalk.Outcome.EMPTY_FRONTIER);
      SearchResult result = Search.run(operations, AMPLE);
      if (ending == FrontierWalk.Outcome.REACHED_TARGET) {
        assertThat(result).isInstanceOf(SearchResult.Linearizable.class);
        continue;
      }
      invalid++;
      int blocked = operations.completion(timeline.operationAt(wide.position()));
      assertThat(result)
          .isInstanceOfSatisfying(
              SearchResult.NotLinearizable.class,
              found -> assertThat(found.completion()).isEqualTo(blocked));
    }
    assertThat(invalid).isBetween(20, 100);
  }

  /** Lets a read in the later half of the history see what is likely not there any more. */
  private static Operations withStaleRead(Operations operations, Random far) {
    int[] calls = new int[operations.size()];
    for (int i = 0; i < calls.length; i++) {
      calls[i] = operations.call(i);
    }
    int read = calls.length * 3 / 4;
    while (!operations.isReadOnly(read) || operations.isIndeterminate(read)) {
      read++;
    }
    int other = far.nextInt(read);
    while (!operations.isReadOnly(other)) {
      other = far.nextInt(read);
    }
    calls[read] = calls[other];
    int[] all = IntStream.range(0, calls.length).toArray();
    return new Operations(
        operations.space(),
        IntStream.of(all).map(operations::invocation).toArray(),
        IntStream.of(all).map(operations::completion).toArray(),
        calls,
        operations.limits());
  }

  private static FrontierWalk pass(Timeline timeline, FrontierWalk.Policy policy) {
    return new FrontierWalk(
        timeline,
        new ConfigurationLayout(timeline, false),
        policy,
        new BudgetMeter(AMPLE, 0),
        null);
  }

  @Test
  void moreMayBeInFlightThanAWordHasBits() {
    for (int i = 0; i < 5; i++) {
      Operations operations =
          OneKey.encoded(new RandomHistories(random, 150, 4, 0, 0.02, true).next(300));
      assertThat(new Timeline(operations).slotCount).isGreaterThan(Long.SIZE);
      assertHasOrder(operations);
    }
  }

  /** The order that a search remembers is one. */
  private static void assertHasOrder(Operations operations) {
    int[] order = Search.order(operations, AMPLE).orElseThrow();
    assertThat(operations.isLinearization(order, AMPLE)).isTrue();
  }

  @Test
  void crowdsCostNoMoreThanTheyDid() {
    long states = 0;
    for (int i = 0; i < 20; i++) {
      Operations operations =
          OneKey.encoded(new RandomHistories(random, 40, 4, 0.02, 0.03, true).next(250));
      SearchResult result = Search.run(operations, AMPLE);
      assertThat(result).isNotInstanceOf(SearchResult.BudgetExceeded.class);
      states += result.states();
    }
    // What it was when this was written, and a little more: a pruning that no longer prunes is
    // seen.
    assertThat(states).isLessThan(19_500);
  }

  @Tag("nightly")
  @Test
  void givingUpSaysHowFarItCame() {
    Script script = new Script();
    for (int i = 0; i < 2_000; i++) {
      script.did(0, "write", Integer.toString(i % 3));
    }
    Operations operations = OneKey.encoded(script);
    assertThat(Search.run(operations, new Limits(System.nanoTime(), 1 << 28)))
        .isInstanceOfSatisfying(
            SearchResult.BudgetExceeded.class,
            result -> {
              assertThat(result.outOfMemory()).isFalse();
              assertThat(result.completionsPassed()).isZero();
              assertThat(result.states()).isEqualTo(1);
            });
    Operations busy =
        OneKey.encoded(new RandomHistories(random, 8, 4, 0.01, 0.02, false).next(1_500));
    long before = new Timeline(busy).memoryBytes();
    int furthest = 0;
    for (long room = 0; room < 1 << 20; room += 1 << 13) {
      Limits tight = new Limits(AMPLE.deadlineNanos(), before + room);
      if (Search.run(busy, tight) instanceof SearchResult.BudgetExceeded gaveUp) {
        assertThat(gaveUp.outOfMemory()).isTrue();
        furthest = Math.max(furthest, gaveUp.completionsPassed());
      }
    }
    assertThat(furthest).isPositive();
  }

  @Test
  void allMemoryIsCounted() {
    Operations operations = OneKey.encoded(new Script().did(0, "write", "1"));
    Timeline timeline = new Timeline(operations);
    ConfigurationLayout layout = new ConfigurationLayout(timeline, false);
    long frontiers = 3 * new Frontier(layout).memoryBytes();
    long checkpoint = (long) layout.stride * Long.BYTES;
    assertThat(Search.run(operations, AMPLE))
        .isEqualTo(
            new SearchResult.Linearizable(
                1,
                timeline.memoryBytes()
                    + operations.space().memoryBytes()
                    + frontiers
                    + checkpoint));
  }
}
