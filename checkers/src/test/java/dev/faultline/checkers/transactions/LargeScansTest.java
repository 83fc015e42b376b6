package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Histories of a correct multi-version store, whose cost must not grow with the rows that are
 * absent.
 */
@Tag("nightly")
class LargeScansTest {
  private static final int TRANSACTIONS = Integer.getInteger("scans.transactions", 5_000);

  private final RandomGenerator random = new SplittableRandom(1);
  private final HistoryBuilder history = new HistoryBuilder();
  private final List<NavigableMap<Integer, Integer>> states =
      new ArrayList<>(List.of(new TreeMap<>()));

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobTableTakesLinearMemory(boolean losesOldRow) {
    for (int job = 0; job < TRANSACTIONS; job++) {
      if (losesOldRow && job == TRANSACTIONS / 2) {
        states.getLast().remove(0);
      }
      boolean deletes = states.getLast().size() > 8;
      commit(
          states.getLast(),
          0,
          TRANSACTIONS,
          deletes ? states.getLast().higherKey(0) : job,
          deletes);
    }

    CheckResult result = check(ConsistencyModel.STRICT_SERIALIZABLE);

    assertThat(result.verdict()).isEqualTo(losesOldRow ? Verdict.invalid() : Verdict.valid());
    assertThat(result.peakBytes()).isLessThan(4_000L * TRANSACTIONS);
  }

  @Test
  void oldSnapshotsWithDeletesAreDecided() {
    int[] changedAt = new int[50];
    while (states.size() < TRANSACTIONS) {
      int key = random.nextInt(changedAt.length);
      int from = random.nextInt(changedAt.length);
      int snapshot = Math.max(changedAt[key], states.size() - 1 - random.nextInt(20));
      changedAt[key] = states.size();
      commit(states.get(snapshot), from, from + 4, key, random.nextInt(5) < 2);
    }

    assertThat(check(ConsistencyModel.SNAPSHOT_ISOLATION).verdict()).isEqualTo(Verdict.valid());
  }

  private void commit(
      NavigableMap<Integer, Integer> snapshot, int from, int to, int key, boolean deletes) {
    List<List<Integer>> rows =
        snapshot.subMap(from, to).entrySet().stream()
            .map(row -> List.of(row.getKey(), row.getValue()))
            .toList();
    Json steps =
        JsonReader.parse(
            "[[\"scan\",[%d,%d],%s],[\"w\",%d,%s]]"
                .formatted(from, to, rows, key, deletes ? "null" : states.size()));
    Event invocation = Event.invoke(0, "txn", null, steps);
    List.of(invocation, invocation.ok(steps)).forEach(history::append);
    NavigableMap<Integer, Integer> next = new TreeMap<>(states.getLast());
    next.compute(key, (unusedKey, unusedOld) -> deletes ? null : (Integer) states.size());
    states.add(next);
  }

  private CheckResult check(ConsistencyModel model) {
    return new TransactionChecker(Workload.WR, TransactionOptions.of(model))
        .check(history.build(), Budget.standard());
  }
}
