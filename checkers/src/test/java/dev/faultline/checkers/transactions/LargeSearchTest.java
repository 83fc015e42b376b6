package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Valid histories that exceed the budget unless the search exploits their structure. */
@Tag("nightly")
class LargeSearchTest {
  private static final int KEYS = 100;

  @Test
  void readersOfOldSnapshots() {
    assertSerializable(store(/* maxLag= */ 5000, /* values= */ Integer.MAX_VALUE));
  }

  @Test
  void repeatedValues() {
    assertSerializable(store(/* maxLag= */ 1, /* values= */ 50));
  }

  @Test
  void manyReadsThatMissManyAppends() {
    Txns txns = new Txns(Workload.APPEND);
    for (int i = 0; i < 20_000; i++) {
      txns.then("0 ok append x " + i).then("1 ok r x []");
    }
    assertSerializable(txns);
  }

  @Test
  void hundredsOfCausalSessionsThatAreListedOneAfterAnother() {
    Random random = new Random(1);
    int[] state = new int[10_000];
    Map<Integer, List<String>> sessions = new TreeMap<>();
    for (int i = 0; i < 30_000; i++) {
      List<String> steps = new ArrayList<>();
      for (int key : random.ints(8, 0, state.length).toArray()) {
        steps.add(
            random.nextInt(3) == 0
                ? "w " + key + " " + ++state[key]
                : "r " + key + " " + (state[key] == 0 ? null : state[key]));
      }
      int session = random.nextInt(300);
      sessions
          .computeIfAbsent(session, _ -> new ArrayList<>())
          .add(session + " ok " + String.join(";", steps));
    }
    Txns txns = new Txns(Workload.WR);
    sessions.values().forEach(session -> session.forEach(txns::then));

    assertThat(verdict(txns, ConsistencyModel.STRONG_SESSION_CAUSAL, 256L << 20))
        .isEqualTo(Verdict.valid());
    assertThat(verdict(txns, ConsistencyModel.STRONG_SESSION_CAUSAL, 1L << 20))
        .as("without memory for vector clocks")
        .isInstanceOf(Verdict.Unknown.class);
  }

  /**
   * Returns 20,000 transactions, which overlap in groups of ten and either only read or only write.
   */
  private static Txns store(int maxLag, int values) {
    Random random = new Random(1);
    List<int[]> states = new ArrayList<>(List.of(new int[KEYS]));
    Txns txns = new Txns(Workload.WR);
    for (int round = 0; round < 2000; round++) {
      List<String> group = new ArrayList<>();
      for (int client = 0; client < 10; client++) {
        boolean writes = random.nextBoolean();
        int[] state =
            states
                .get(Math.max(0, states.size() - 1 - (writes ? 0 : random.nextInt(maxLag))))
                .clone();
        List<String> steps = new ArrayList<>();
        for (int key : random.ints(4, 0, KEYS).toArray()) {
          state[key] = writes ? 1 + random.nextInt(values) : state[key];
          steps.add(
              (writes ? "w " : "r ")
                  + key
                  + " "
                  + (state[key] == 0 ? "null" : String.valueOf(state[key])));
        }
        if (writes) {
          states.add(state);
        }
        group.add(client + " ok " + String.join(";", steps));
      }
      Collections.shuffle(group, random);
      txns.together(group.toArray(String[]::new));
    }
    return txns;
  }

  private static void assertSerializable(Txns txns) {
    assertThat(verdict(txns, ConsistencyModel.SERIALIZABLE, 256L << 20)).isEqualTo(Verdict.valid());
  }

  private static Verdict verdict(Txns txns, ConsistencyModel model, long memoryBytes) {
    // The clock advances whenever it is read, so the budget is a number of steps.
    long[] ticks = {0};
    Deadline deadline = new Deadline(20_000, () -> ticks[0]++);
    return TransactionAnalysis.complete(
            txns.transactions(), TransactionOptions.of(model), deadline, memoryBytes)
        .verdict();
  }
}
