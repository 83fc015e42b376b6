package dev.faultline.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.automatic.SpecialModels;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A series calls a finding worse by this count, so it must grow with the harm on a single key. */
class ViolationCountTest {
  private static final int VALUES = 200;

  @ParameterizedTest
  @CsvSource({"set, add, read", "g-set=0, add, read", "unordered-queue, enqueue, drain"})
  void eachLostValueCounts(String model, String add, String read) {
    Checker checker =
        SpecialModels.named(model)
            .orElseGet(() -> new LinearizabilityChecker(Models.named(model).orElseThrow()));
    for (int lostPercent : List.of(0, 5, 25, 100)) {
      SplittableRandom random = new SplittableRandom(lostPercent);
      Script script = new Script();
      List<Integer> kept = new ArrayList<>();
      for (int value = 0; value < VALUES; value++) {
        script.did(0, add, Integer.toString(value));
        if (random.nextInt(100) >= lostPercent) {
          kept.add(value);
        }
      }
      script.did(0, read, "null", kept.toString());
      assertThat(count(checker, script)).isEqualTo(VALUES - kept.size());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 7, VALUES})
  void eachWriteThatARegisterLosesCounts(int lost) {
    Script script = new Script();
    for (int value = 1; value <= VALUES; value++) {
      script
          .did(0, "write", Integer.toString(value))
          .did(1, "read", "null", Integer.toString(value));
    }
    String kept = lost == VALUES ? "null" : Integer.toString(VALUES - lost);
    script.did(1, "read", "null", kept).did(2, "read", "null", kept);
    Checker checker = new LinearizabilityChecker(Models.named("register").orElseThrow());
    assertThat(count(checker, script)).isEqualTo(lost);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5, 25, 100})
  void eachStaleTransactionCounts(int stalePercent) {
    SplittableRandom random = new SplittableRandom(stalePercent);
    Script script = new Script();
    List<Integer> list = new ArrayList<>();
    int stale = 0;
    for (int value = 0; value < VALUES; value++) {
      script.did(0, "txn", "[[\"append\",\"k\",%d]]".formatted(value));
      list.add(value);
      if (value % 2 == 1) {
        // Missing three appends makes the cycles of successive reads overlap.
        boolean isStale = value < VALUES - 1 && random.nextInt(100) < stalePercent;
        stale += isStale ? 1 : 0;
        List<Integer> seen = list.subList(0, Math.max(0, list.size() - (isStale ? 3 : 0)));
        script.did(1, "txn", "[[\"r\",\"k\",null]]", "[[\"r\",\"k\",%s]]".formatted(seen));
      }
    }
    Checker checker = new TransactionChecker(Workload.APPEND, TransactionOptions.standard());
    assertThat(count(checker, script)).isEqualTo(stale);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 15})
  void eachLostAppendCounts(int lostOneIn) {
    Script script = new Script();
    List<Integer> kept = new ArrayList<>();
    for (int value = 1; value <= VALUES; value++) {
      script.did(0, "txn", "[[\"append\",\"k\",%d]]".formatted(value));
      if (value % lostOneIn != 0) {
        kept.add(value);
      }
    }
    script.did(1, "txn", "[[\"r\",\"k\",null]]", "[[\"r\",\"k\",%s]]".formatted(kept));
    Checker checker = new TransactionChecker(Workload.APPEND, TransactionOptions.standard());

    assertThat(count(checker, script)).isEqualTo(VALUES - kept.size());
  }

  private static long count(Checker checker, Script script) {
    return checker
        .check(new Recording(script.history(), null), Budget.standard())
        .violationCount(_ -> true);
  }
}
