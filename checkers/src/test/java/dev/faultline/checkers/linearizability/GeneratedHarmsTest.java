package dev.faultline.checkers.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plants several harms in one key, in any order. Exactly those must be reported. */
class GeneratedHarmsTest {
  private enum Harm {
    LOSS,
    GARBAGE,
    DUPLICATE
  }

  @ParameterizedTest
  @ValueSource(strings = {"set", "cas-register"})
  void theFirstViolationOfAKeyHidesNoOtherHarm(String model) {
    boolean isSet = model.equals("set");
    for (long seed = 0; seed < 300; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Script script = new Script();
      Set<Harm> planted = EnumSet.noneOf(Harm.class);
      List<Integer> stored = new ArrayList<>();
      for (int value = 1; value < 12; value++) {
        script.did(0, isSet ? "add" : "write", "" + value);
        stored.add(value);
        List<Integer> read = new ArrayList<>(stored);
        if (value > 1 && random.nextInt(5) == 0) {
          Harm harm = Harm.values()[random.nextInt(isSet ? 3 : 2)];
          planted.add(harm);
          switch (harm) {
            case LOSS -> read.removeLast();
            case GARBAGE -> read.add(100 + value);
            case DUPLICATE -> read.add(value);
          }
        }
        script.did(1, "read", isSet ? read.toString() : read.getLast().toString());
      }

      assertThat(ScriptCheck.check(model, script).violations())
          .as("seed %d", seed)
          .map(GeneratedHarmsTest::harmOf)
          .containsExactlyInAnyOrderElementsOf(planted);
    }
  }

  /** The refusal came from stale data, so its later effect is not another bug. */
  @Test
  void aRefusedChangeThatTakesEffectIsNoFurtherHarm() {
    Script script = new Script().did(0, "write", "1").did(0, "write", "2").did(1, "read", "1");
    script.did(1, "cas", "[2,3]", "false").did(1, "read", "3");

    assertThat(ScriptCheck.check("cas-register", script).violations())
        .map(GeneratedHarmsTest::harmOf)
        .containsExactly(Harm.LOSS);
  }

  @Test
  void valuesInAnImpossibleOrderHaveAKindOfTheirOwn() {
    Script script = new Script().invoke(0, "write", "1").invoke(1, "write", "2").ok(0).ok(1);
    script.invoke(2, "read", "null").invoke(3, "read", "null").ok(2, "1").ok(3, "2");

    Sentences.check(ObjectAnomaly.IMPOSSIBLE_ORDER, ScriptCheck.violation("cas-register", script));
  }

  private static Harm harmOf(Finding finding) {
    return switch (finding.kind()) {
      case "stale-read", "lost-write", "missing-element" -> Harm.LOSS;
      case "garbage-read" -> Harm.GARBAGE;
      case "duplicate-element" -> Harm.DUPLICATE;
      default -> throw new AssertionError(finding.claim());
    };
  }
}
