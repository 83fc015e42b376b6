package dev.faultline.workloads.transaction;

import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.OnDemandGenerator;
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

  private static final Option<Integer> GROUP_SIZE =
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
          List.of(GROUP_SIZE),
          (options, serializableReads) ->
              new TransactionWorkload(
                  NAME,
                  TransactionWorkload.Kind.WR,
                  serializableReads,
                  ConsistencyModel.SNAPSHOT_ISOLATION,
                  new LongForkGenerator(
                      options.of(GROUP_SIZE), serializableReads, 0, new TreeMap<>())));

  private LongForkWorkload() {}

  /**
   * Generates writes of new keys and reads of their groups, forever.
   *
   * <p>After a write, a thread reads the group of the key that it wrote. Otherwise, half of the
   * time, it reads the group of a key that another thread has just written. Writes that are still
   * propagating are the ones that nodes may see in different orders.
   *
   * @param groupSize the number of adjacent keys that a read covers
   * @param unreadKeys the key that each thread has written and not yet read
   */
  record LongForkGenerator(
      int groupSize, boolean serializableReads, long nextKey, SortedMap<Integer, Long> unreadKeys)
      implements OnDemandGenerator {

    @Override
    public NextOperation draw(Context context, int thread) {
      SortedMap<Integer, Long> updated = new TreeMap<>(unreadKeys);
      Long justWritten = updated.remove(thread);
      if (justWritten != null) {
        return emitTransaction(readsOfGroupContaining(justWritten), nextKey, updated);
      }
      if (!unreadKeys.isEmpty() && context.random().nextBoolean()) {
        List<Long> others = new ArrayList<>(unreadKeys.values());
        long other = others.get(context.random().nextInt(others.size()));
        return emitTransaction(readsOfGroupContaining(other), nextKey, unreadKeys);
      }
      updated.put(thread, nextKey);
      MicroOperation write = new MicroOperation.Write(keyName(nextKey), 1);
      return emitTransaction(List.of(write), nextKey + 1, updated);
    }

    private NextOperation emitTransaction(
        List<MicroOperation> operations, long newNextKey, SortedMap<Integer, Long> newUnreadKeys) {
      return new NextOperation(
          new Operation.Transaction(operations, serializableReads),
          new LongForkGenerator(groupSize, serializableReads, newNextKey, newUnreadKeys));
    }

    private List<MicroOperation> readsOfGroupContaining(long key) {
      long first = key - key % groupSize;
      List<MicroOperation> reads = new ArrayList<>();
      for (long each = first; each < first + groupSize; each++) {
        reads.add(new MicroOperation.Read(keyName(each)));
      }
      return reads;
    }

    private static String keyName(long key) {
      return "f" + key;
    }
  }
}
