package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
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
    // The clock advances whenever it is read, so the budget is a number of steps.
    long[] ticks = {0};
    Deadline deadline = new Deadline(20_000, () -> ticks[0]++);
    assertThat(
            TransactionAnalysis.complete(
                    txns.transactions(),
                    TransactionOptions.of(ConsistencyModel.SERIALIZABLE),
                    deadline,
                    256L << 20)
                .verdict())
        .isEqualTo(Verdict.valid());
  }
}
