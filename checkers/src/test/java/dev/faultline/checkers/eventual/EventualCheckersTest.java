package dev.faultline.checkers.eventual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.automatic.SpecialModels;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sets and counters whose nodes agree in the end; each process speaks to a node of its own. */
class EventualCheckersTest {

  private static final int HISTORIES = 5_000;

  @Test
  void aReadMayBeLateUntilTheEnd() {
    Script late = new Script().did(0, "broadcast", "7").did(1, "read", "[]");
    assertThat(check("broadcast", late.at(9000).did(1, "read", "[7]")).verdict())
        .isEqualTo(Verdict.valid());
    Sentences.check(EventualAnomaly.MISSING_ELEMENT, check("broadcast", late.did(1, "read", "[]")));
  }

  @Test
  void anElementIsThereOnce() {
    Script script = new Script().did(0, "broadcast", "7").did(1, "read", "[7,7]");
    Sentences.check(EventualAnomaly.DUPLICATE_ELEMENT, check("broadcast=0", script));
    assertThat(check("g-set=0", script).verdict()).isEqualTo(Verdict.invalid());
    Script again = new Script().did(0, "broadcast", "7").did(0, "broadcast", "7");
    assertThat(check("broadcast=0", again.did(1, "read", "[7,7]")).verdict())
        .isEqualTo(Verdict.valid());
  }

  @Test
  void withoutAReadAfterTheLastChangeNothingIsProved() {
    Script early = new Script().did(0, "add", "7").did(1, "read", "[]");
    assertThat(check("g-set", early).summary())
        .startsWith("no node was read 5 s or more after the last change and the last fault; end");
    assertThat(check("g-set=0", early).verdict()).isEqualTo(Verdict.invalid());
    Script cut =
        new Script()
            .did(0, "add", "7")
            .nemesis("start", "{\"id\":\"f1\",\"fault\":\"partition\",\"targets\":[\"n1\"]}")
            .at(9000)
            .did(1, "read", "[]");
    assertThat(check("g-set", cut).summary()).startsWith("a fault was never healed");
  }

  @Test
  void garbageReadsAreViolationsAtAnyTime() {
    Sentences.check(
        EventualAnomaly.GARBAGE_READ,
        check("g-set", new Script().did(0, "add", "7").did(1, "read", "[8]")));
    Script failed = new Script().invoke(0, "add", "7").fail(0, "full").did(1, "read", "[7]");
    Sentences.check(EventualAnomaly.ABORTED_READ, check("g-set", failed));
    Sentences.check(
        EventualAnomaly.IMPOSSIBLE_SUM,
        check("g-counter", new Script().did(0, "add", "7").did(1, "read", "8")));
  }

  /** A sum of 5 and 3, of which nobody knows whether they were added, cannot be 4. */
  @Test
  void aCounterEndsWithASumThatIsPossible() {
    for (int sum = 0; sum < 12; sum++) {
      Script script = new Script().did(0, "add", "1");
      script.invoke(1, "increment", "5").info(1).invoke(2, "add", "3").info(2);
      CheckResult result = check("g-counter", script.at(9000).did(3, "read", "" + sum));
      assertThat(result.verdict() instanceof Verdict.Valid)
          .as(result.summary())
          .isEqualTo(List.of(1, 4, 6, 9).contains(sum));
    }
    assertThat(check("g-counter", new Script().did(0, "add", "-1")).summary())
        .isEqualTo("a g-counter cannot decrease; use --model pn-counter");
  }

  /** Nodes that hear of changes one by one, and of all in the end, unless one is lost. */
  @Test
  @Tag("nightly")
  void gossipIsValidAndALossIsFound() {
    Random random = new Random(3);
    for (int i = 0; i < HISTORIES; i++) {
      boolean loses = random.nextBoolean();
      boolean counts = random.nextBoolean();
      Script script = new Script();
      List<Integer> all = new ArrayList<>();
      for (int value = 1; value < 8; value++) {
        script.invoke(0, "add", "" + value);
        boolean lost = random.nextInt(4) == 0;
        if (!lost || random.nextBoolean()) {
          all.add(value);
        }
        List<Integer> heard = all.stream().filter(one -> random.nextBoolean()).toList();
        script.invoke(1, "read", "null").ok(1, told(heard, counts));
        if (lost) {
          script.info(0);
        } else {
          script.ok(0);
        }
      }
      script.did(0, "add", "100").at(9000);
      if (!loses) {
        all.add(100);
      }
      CheckResult result =
          check(counts ? "pn-counter" : "g-set", script.did(2, "read", told(all, counts)));
      assertThat(result.verdict())
          .as(result.summary())
          .isEqualTo(loses ? Verdict.invalid() : Verdict.valid());
    }
  }

  private static String told(List<Integer> heard, boolean counts) {
    return counts
        ? Integer.toString(heard.stream().mapToInt(Integer::intValue).sum())
        : heard.toString();
  }

  private static CheckResult check(String model, Script script) {
    return SpecialModels.named(model).orElseThrow().check(script.history(), Budget.standard());
  }
}
