package dev.faultline.checkers.linearizability.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import dev.faultline.checkers.linearizability.search.Configurations.Plain;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which configurations are kept when there are too many. */
class ConfigurationSelectionTest {

  /** Each has a slot that it alone may use, so that none is as good as another. */
  private static final int MARKS = 6;

  private final Configurations shape = new Configurations(4 + MARKS, 2);
  private int offeredSoFar;

  @Test
  void firstTheBestOfEachStateThenTheSecondBest() {
    Frontier frontier = new Frontier(shape.layout);
    List<Plain> offered =
        List.of(
            owing(0, 0, 1, 2, 3),
            owing(0, 0),
            owing(1, 0, 1, 2),
            owing(0, 1, 2),
            owing(2, 3),
            owing(1, 0, 1, 2, 3));
    offered.forEach(plain -> {
      var _ = frontier.add(shape.packed(plain));
    });
    InFlight inFlight = new InFlight(shape.timeline, shape.layout.wordsPerSlotSet);
    inFlight.moveTo(shape.timeline.eventCount());
    assertThat(frontier.best(1, inFlight, Limits.NONE)).containsAnyOf(1, 4).hasSize(1);
    assertThat(frontier.best(3, inFlight, Limits.NONE)).containsExactly(1, 4, 2);
    assertThat(frontier.best(4, inFlight, Limits.NONE)).containsExactly(1, 4, 2, 3);
    assertThat(frontier.best(6, inFlight, Limits.NONE)).containsExactly(1, 4, 2, 3, 5, 0);
    assertThat(frontier.best(100, inFlight, Limits.NONE)).hasSize(6);
  }

  @Test
  void supersededConfigurationsAreNotChosen() {
    Frontier frontier = new Frontier(shape.layout);
    var _ = frontier.add(shape.packed(new Plain(0, Set.of(), Set.of(0, 1), List.of(0))));
    boolean _ = frontier.add(shape.packed(new Plain(0, Set.of(), Set.of(0), List.of(0))));
    boolean _ = frontier.add(shape.packed(new Plain(0, Set.of(), Set.of(1), List.of(0))));
    InFlight inFlight = new InFlight(shape.timeline, shape.layout.wordsPerSlotSet);
    assertThat(frontier.best(9, inFlight, Limits.NONE)).containsExactly(1, 2);
  }

  @Test
  void choosesOfVeryManyAsOfFew() {
    Random random = new Random(1);
    Frontier frontier = new Frontier(shape.layout);
    List<Plain> offered = new ArrayList<>();
    for (int state = 0; state < 6_000; state++) {
      for (int owed = 0; owed < 4; owed++) {
        Plain plain =
            new Plain(
                state,
                Set.of(4 + owed),
                random.nextBoolean() ? Set.of(owed) : Set.of(owed, (owed + 1) % 4),
                List.of(0));
        if (frontier.add(shape.packed(plain))) {
          offered.add(plain);
        }
      }
    }
    assertThat(offered).hasSizeGreaterThan(1 << 14);
    InFlight inFlight = new InFlight(shape.timeline, shape.layout.wordsPerSlotSet);
    inFlight.moveTo(shape.timeline.eventCount());
    int[] all = frontier.best(offered.size(), inFlight, Limits.NONE);
    assertThat(IntStream.of(all).boxed()).doesNotHaveDuplicates().hasSize(offered.size());
    int[] taken = new int[6_000];
    int[] lastOwed = new int[6_000];
    int lastRank = 0;
    for (int index : all) {
      Plain plain = offered.get(index);
      int rank = ++taken[plain.state()];
      assertThat(rank).isGreaterThanOrEqualTo(lastRank);
      assertThat(plain.must().size()).isGreaterThanOrEqualTo(lastOwed[plain.state()]);
      lastOwed[plain.state()] = plain.must().size();
      lastRank = rank;
    }
  }

  @Test
  void looksAtTheClockWhileItChooses() {
    Frontier frontier = new Frontier(shape.layout);
    for (int state = 0; state < 20_000; state++) {
      var _ = frontier.add(shape.packed(owing(state, 0)));
    }
    InFlight inFlight = new InFlight(shape.timeline, shape.layout.wordsPerSlotSet);
    AtomicInteger looks = new AtomicInteger();
    Limits counting = new Limits(1, 1 << 20, () -> Math.min(0, looks.getAndIncrement()));
    var _ = frontier.best(20_000, inFlight, counting);
    int all = looks.get();
    assertThat(all).isGreaterThan(2 * 20_000 / 2_048);
    for (int stop = 0; stop < all; stop++) {
      AtomicInteger left = new AtomicInteger(stop);
      Limits limits = new Limits(1, 1 << 20, () -> left.getAndDecrement() > 0 ? 0 : 1);
      assertThatThrownBy(() -> frontier.best(20_000, inFlight, limits))
          .isInstanceOf(BudgetExceededException.class);
    }
  }

  private Plain owing(int state, Integer... slots) {
    return new Plain(state, Set.of(4 + offeredSoFar++ % MARKS), Set.of(slots), List.of(0));
  }
}
