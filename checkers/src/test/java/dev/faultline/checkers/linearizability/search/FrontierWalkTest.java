package dev.faultline.checkers.linearizability.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.Script;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.BruteForce;
import dev.faultline.checkers.linearizability.OneKey;
import dev.faultline.checkers.linearizability.RandomHistories;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.search.FrontierWalk.Outcome;
import dev.faultline.checkers.linearizability.search.FrontierWalk.Policy;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What may be believed of a walk whose frontier was not wide enough. */
class FrontierWalkTest {

  private static final int WIDE = 1 << 20;
  private static final long LATER = System.nanoTime() + Duration.ofHours(1).toNanos();

  private final Random random = new Random(1);

  @Test
  void droppingNeverFindsAnOrderThatIsNotThereAndJoiningNeverMissesOneThatIs() {
    int orders = 0;
    int missed = 0;
    int refuted = 0;
    for (int i = 0; i < 1_500; i++) {
      History history = new RandomHistories(random, 4, 3, 0.25, 0.2, true).next(8);
      boolean expected = BruteForce.isLinearizable(history);
      orders += expected ? 1 : 0;
      FrontierWalk dropping = pass(OneKey.encoded(history), Policy.DROP, 1);
      Outcome dropped = dropping.advance(size(history));
      FrontierWalk joining = pass(OneKey.encoded(history), Policy.JOIN, 1);
      Outcome joined = joining.advance(size(history));
      if (expected) {
        assertThat(joined).isEqualTo(Outcome.REACHED_TARGET);
        missed += dropped == Outcome.EMPTY_FRONTIER ? 1 : 0;
        assertThat(dropped == Outcome.EMPTY_FRONTIER && dropping.isExact()).isFalse();
      } else {
        assertThat(dropped).isEqualTo(Outcome.EMPTY_FRONTIER);
        refuted += joined == Outcome.EMPTY_FRONTIER ? 1 : 0;
      }
    }
    assertThat(orders).isBetween(300, 1_200);
    assertThat(missed).as("a width of one is not enough").isPositive();
    assertThat(refuted).isGreaterThan((1_500 - orders) / 2);
  }

  @Test
  void aWalkThatWasWideEnoughIsExact() {
    for (int i = 0; i < 500; i++) {
      History history = new RandomHistories(random, 4, 3, 0.1, 0.2, true).next(8);
      for (Policy policy : Policy.values()) {
        FrontierWalk pass = pass(OneKey.encoded(history), policy, WIDE);
        Outcome ending = pass.advance(size(history));
        assertThat(ending)
            .isEqualTo(
                BruteForce.isLinearizable(history)
                    ? Outcome.REACHED_TARGET
                    : Outcome.EMPTY_FRONTIER);
        assertThat(pass.isExact()).isTrue();
      }
    }
  }

  @Test
  void longHistoriesThatHaveAnOrderAreNeverRefuted() {
    for (int processes : List.of(6, 100)) {
      for (int i = 0; i < 6; i++) {
        History history = new RandomHistories(random, processes, 4, 0, 0.1, true).next(150);
        Operations operations = OneKey.encoded(history);
        for (int width : List.of(1, 3)) {
          FrontierWalk joining = pass(operations, Policy.JOIN, width);
          assertThat(joining.advance(size(history))).isNotEqualTo(Outcome.EMPTY_FRONTIER);
        }
      }
    }
  }

  @Test
  void goesBackToACheckpointAndComesTheSameWayAgain() {
    for (int i = 0; i < 10; i++) {
      History history = new RandomHistories(random, 5, 4, 0.01, 0.03, true).next(150);
      Operations operations = OneKey.encoded(history);
      for (Policy policy : Policy.values()) {
        FrontierWalk straight = pass(operations, policy, 8);
        Outcome expected = straight.advance(size(history));
        FrontierWalk pass = pass(operations, policy, 8);
        Outcome ending = pass.advance(size(history));
        for (int target : List.of(200, 70, 0, -5, 130)) {
          pass.rewind(Math.min(target, pass.position()));
          assertThat(pass.position())
              .isEqualTo(Math.clamp(target, 0, straight.position()) / 64 * 64);
          ending = pass.advance(size(history));
          assertThat(ending).isEqualTo(expected);
          assertThat(pass.position()).isEqualTo(straight.position());
          assertThat(pass.isExact()).isEqualTo(straight.isExact());
        }
      }
    }
  }

  @Test
  void exactnessComesBackWithTheCheckpoint() {
    Script script = new Script();
    for (int i = 0; i < 40; i++) {
      script.did(0, "write", Integer.toString(i));
    }
    // Three values, of which a narrow walk keeps one.
    script.invoke(1, "write", "100").invoke(2, "write", "101").invoke(3, "write", "102");
    script.invoke(4, "read", "null").invoke(5, "read", "null");
    script.ok(1).ok(2).ok(3).ok(4, "100").ok(5, "101").did(6, "read", "102");
    Operations operations = OneKey.encoded(script);
    FrontierWalk pass = pass(operations, Policy.DROP, 1);
    var _ = pass.advance(92);
    assertThat(pass.isExact()).isFalse();
    pass.rewind(80);
    assertThat(pass.isExact()).isTrue();
    pass.setWidth(WIDE);
    assertThat(pass.advance(92)).isEqualTo(Outcome.REACHED_TARGET);
    assertThat(pass.isExact()).isTrue();
  }

  @Test
  void standsAtTheCompletionThatCouldNotBePassed() {
    Script script = new Script().did(0, "write", "1").did(0, "read", "2").did(0, "write", "2");
    FrontierWalk pass = pass(OneKey.encoded(script), Policy.DROP, WIDE);
    assertThat(pass.advance(6)).isEqualTo(Outcome.EMPTY_FRONTIER);
    assertThat(pass.position()).isEqualTo(3);
  }

  @Test
  void endsWithTheBudget() {
    Script script = new Script().did(0, "write", "1").did(0, "read", "1");
    Script nothingToDo = new Script().did(0, "read", "null");
    Limits noTime = new Limits(System.nanoTime(), 1 << 20);
    for (FrontierWalk walk :
        List.of(
            limited(script, noTime),
            limited(script, new Limits(LATER, 100)),
            limited(nothingToDo, noTime))) {
      assertThatThrownBy(() -> walk.advance(2)).isInstanceOf(BudgetExceededException.class);
    }
  }

  @Test
  void tooManyStatesToJoinOverflow() {
    Script script = new Script();
    for (int i = 0; i < 9; i++) {
      script.invoke(i, "enqueue", Integer.toString(i));
    }
    for (int i = 0; i < 9; i++) {
      script.ok(8 - i);
    }
    Operations operations = OneKey.encoded("queue", script);
    assertThat(pass(operations, Policy.JOIN, 1).advance(18)).isEqualTo(Outcome.OVERFLOWED);
    assertThat(pass(operations, Policy.DROP, 1).advance(18)).isEqualTo(Outcome.REACHED_TARGET);
  }

  @Test
  void operationsBeyondTheFirstWordOfSlotsAreUsedOnceEach() {
    for (String last : List.of("69", "67")) {
      Script script = new Script();
      for (int i = 0; i < 70; i++) {
        script.invoke(i, "write", Integer.toString(i));
      }
      script.did(80, "read", "67").did(80, "read", "1").did(80, "read", last);
      for (int i = 0; i < 70; i++) {
        script.ok(i);
      }
      Operations operations = OneKey.encoded(script);
      for (Policy policy : Policy.values()) {
        assertThat(pass(operations, policy, WIDE).advance(146))
            .isEqualTo(last.equals("69") ? Outcome.REACHED_TARGET : Outcome.EMPTY_FRONTIER);
      }
    }
  }

  @Test
  void checkpointsAreCountedOnce() {
    Script script = new Script();
    for (int i = 0; i < 1_000; i++) {
      script.did(0, "write", Integer.toString(i % 10));
    }
    Timeline timeline = new Timeline(OneKey.encoded(script));
    ConfigurationLayout layout = new ConfigurationLayout(timeline, false);
    BudgetMeter meter = new BudgetMeter(new Limits(LATER, 1 << 30), 0);
    FrontierWalk pass = new FrontierWalk(timeline, layout, Policy.DROP, meter, null);
    pass.setWidth(1);
    long before = meter.peakBytes();
    assertThat(before).isEqualTo(3 * new Frontier(layout).memoryBytes());
    assertThat(pass.advance(2_000)).isEqualTo(Outcome.REACHED_TARGET);
    long checkpoints = 2_000 / 64 + 1;
    assertThat(meter.peakBytes()).isEqualTo(before + checkpoints * layout.stride * Long.BYTES);
    pass.rewind(0);
    assertThat(pass.advance(2_000)).isEqualTo(Outcome.REACHED_TARGET);
    assertThat(meter.peakBytes()).isEqualTo(before + checkpoints * layout.stride * Long.BYTES);
  }

  private static FrontierWalk limited(Script script, Limits limits) {
    Timeline timeline = new Timeline(OneKey.encoded(script));
    FrontierWalk pass =
        new FrontierWalk(
            timeline,
            new ConfigurationLayout(timeline, false),
            Policy.DROP,
            new BudgetMeter(limits, 0),
            null);
    pass.setWidth(1);
    return pass;
  }

  private static FrontierWalk pass(Operations operations, Policy policy, int width) {
    Timeline timeline = new Timeline(operations);
    FrontierWalk pass =
        new FrontierWalk(
            timeline,
            new ConfigurationLayout(timeline, false),
            policy,
            new BudgetMeter(new Limits(LATER, 1 << 30), 0),
            null);
    pass.setWidth(width);
    return pass;
  }

  private static int size(History history) {
    return new Timeline(OneKey.encoded(history)).eventCount();
  }
}
