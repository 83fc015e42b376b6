package dev.faultline.workloads.transaction;

import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Supply;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Jepsen's long-fork test: writes of single keys, and reads of groups of keys.
 *
 * <p>Two reads must not observe two writes in opposite orders. Parallel snapshot isolation allows
 * this anomaly, but snapshot isolation does not. The history is checked for snapshot isolation, so
 * reads may be stale. Every key is written once, so the reads alone reveal a fork.
 */
public final class LongForkWorkload {

  private static final String NAME = "long-fork";

  private static final Option<Integer> GROUP =
      Option.number(
          "group-size",
          "2",
          "Number of keys that each read covers.",
          "only long-fork reads groups of keys",
          2,
          64);

  /** The factories of the {@code long-fork} workload and its variant with serializable reads. */
  public static final List<WorkloadFactory> FACTORIES =
      TransactionWorkload.factories(
          NAME,
          "Write single keys and read groups of keys. Checks that no two reads see two writes in opposite orders.",
          List.of(GROUP),
          (chosen, serializableReads) ->
              new TransactionWorkload(
                  NAME,
                  TransactionWorkload.Kind.WR,
                  serializableReads,
                  ConsistencyModel.SNAPSHOT_ISOLATION,
                  new Forks(chosen.of(GROUP), serializableReads, 0, new TreeMap<>())));

  private LongForkWorkload() {}

  /**
   * Generates writes of new keys and reads of their groups, forever.
   *
   * <p>After a write, a thread reads the group of the key that it wrote. Otherwise, half of the
   * time, it reads the group of a key that another thread has just written. Writes that are still
   * propagating are the ones that nodes may see in different orders.
   *
   * @param group the number of adjacent keys that a read covers
   * @param written the key that each thread has written and not yet read
   */
  record Forks(int group, boolean serializableReads, long nextKey, SortedMap<Integer, Long> written)
      implements Supply {

    @Override
    public Draw draw(Context context, int thread) {
      SortedMap<Integer, Long> after = new TreeMap<>(written);
      Long own = after.remove(thread);
      if (own != null) {
        return transact(read(own), nextKey, after);
      }
      if (!written.isEmpty() && context.random().nextBoolean()) {
        List<Long> others = new ArrayList<>(written.values());
        long other = others.get(context.random().nextInt(others.size()));
        return transact(read(other), nextKey, written);
      }
      after.put(thread, nextKey);
      MicroOperation write = new MicroOperation.Write(name(nextKey), 1);
      return transact(List.of(write), nextKey + 1, after);
    }

    private Draw transact(
        List<MicroOperation> operations, long next, SortedMap<Integer, Long> unread) {
      return new Draw(
          new Operation.Transaction(operations, serializableReads),
          new Forks(group, serializableReads, next, unread));
    }

    private List<MicroOperation> read(long key) {
      long first = key - key % group;
      List<MicroOperation> reads = new ArrayList<>();
      for (long each = first; each < first + group; each++) {
        reads.add(new MicroOperation.Read(name(each)));
      }
      return reads;
    }

    private static String name(long key) {
      return "f" + key;
    }
  }
}
