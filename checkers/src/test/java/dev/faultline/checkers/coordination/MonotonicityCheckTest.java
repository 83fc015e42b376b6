package dev.faultline.checkers.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random numbers in random histories: every pair of operations is compared. */
@Tag("nightly")
class MonotonicityCheckTest {

  private static final int HISTORIES = 20_000;
  private static final int PROCESSES = 3;

  @Test
  void findsAFallWhereAnyTwoOperationsShowOne() {
    RandomGenerator random = new SplittableRandom(3);
    int falls = 0;
    for (int i = 0; i < HISTORIES; i++) {
      History history = history(random);
      boolean strictly = random.nextBoolean();
      boolean found = falls(history, strictly);
      assertThat(found).isEqualTo(anyPairFalls(history, strictly));
      falls += found ? 1 : 0;
    }
    assertThat(falls).isBetween(HISTORIES / 10, HISTORIES * 9 / 10);
  }

  private static boolean falls(History history, boolean strictly) {
    var ascent =
        new MonotonicityCheck<Long>(
            new FindingFactory(history),
            CoordinationAnomaly.STALE_OBSERVATION,
            strictly,
            event -> "#" + event);
    boolean found = false;
    for (int i = 0; i < history.size(); i++) {
      if (history.type(i) == EventType.INVOKE) {
        ascent.onInvocation(i);
      } else {
        found |= ascent.onCompletion(i, number(history, i)).isPresent();
      }
    }
    return found;
  }

  private static boolean anyPairFalls(History history, boolean strictly) {
    for (int before = 0; before < history.size(); before++) {
      for (int after = before + 1; after < history.size(); after++) {
        if (history.type(before) == EventType.OK && history.type(after) == EventType.INVOKE) {
          int end = history.counterpart(after);
          if (end >= 0 && number(history, end) - number(history, before) < (strictly ? 1 : 0)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private static long number(History history, int event) {
    return ((Json.Int) history.value(event)).value();
  }

  /** Numbers that mostly grow. */
  private static History history(RandomGenerator random) {
    Script script = new Script();
    boolean[] open = new boolean[PROCESSES];
    for (int i = 0; i < 12; i++) {
      int process = random.nextInt(PROCESSES);
      if (open[process]) {
        script.ok(process, Integer.toString(i + random.nextInt(6)));
      } else {
        script.invoke(process, "observe", "null");
      }
      open[process] ^= true;
    }
    return script.history();
  }
}
