package dev.faultline.checkers.transactions;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.transactions.SimulatedDatabase.Op;
import dev.faultline.checkers.transactions.SimulatedDatabase.Txn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Generates histories in which each transaction sees a random part of the earlier ones. Most writes
 * are blind and there is no final read, so the fast pass rarely knows the order of the writes.
 */
final class ReplicatedDatabase {

  /** Which of the earlier transactions a read sees. */
  private enum Visibility {
    ANY_FOR_EACH_READ,
    ANY,
    PREFIX,
    /** Any, and the replicas also disagree about the order of writes to a register. */
    DIVERGENT
  }

  private final Random random;
  private final Workload workload;
  private final Visibility visibility;
  private final int keys;
  private final double lag;
  private final List<Txn> committed = new ArrayList<>();
  private int lastValue;

  ReplicatedDatabase(Random random, Workload workload, int keys, double lag) {
    this.random = random;
    this.workload = workload;
    this.keys = keys;
    this.lag = lag;
    this.visibility = Visibility.values()[random.nextInt(Visibility.values().length)];
  }

  /** Runs {@code count} transactions, which include aborted, retried and indeterminate ones. */
  List<Txn> run(int count) {
    int processes = 2 + random.nextInt(4);
    Map<Integer, Txn> open = new HashMap<>();
    List<Txn> all = new ArrayList<>();
    int event = 0;
    while (all.size() < count || !open.isEmpty()) {
      int process = random.nextInt(processes);
      Txn txn = open.get(process);
      if (txn == null && all.size() < count) {
        boolean retries = !all.isEmpty() && all.getLast().outcome == EventType.FAIL;
        txn = new Txn(process, retries ? retry(all.getLast()) : operations());
        txn.invocation = event++;
        open.put(process, txn);
        all.add(txn);
      } else if (txn != null && txn.step++ == 0) {
        execute(txn);
      } else if (txn != null) {
        boolean isLost = txn.outcome == EventType.INFO && random.nextBoolean();
        txn.completion = isLost ? Transaction.NEVER : event++;
        open.remove(process);
      }
    }
    return all;
  }

  private List<Op> operations() {
    int writesInFour = 2 * random.nextInt(3);
    return IntStream.range(0, 1 + random.nextInt(3) + random.nextInt(2))
        .mapToObj(_ -> {
          boolean write = random.nextInt(4) < writesInFour;
          return new Op(write, random.nextInt(keys), write ? ++lastValue : 0);
        })
        .toList();
  }

  private List<Op> retry(Txn failed) {
    return failed.ops.stream()
        .filter(op -> op == failed.ops.getFirst() || random.nextInt(4) > 0)
        .map(op -> new Op(op.write, op.key, op.value))
        .toList();
  }

  private void execute(Txn txn) {
    List<Txn> seen = visible();
    for (int i = 0; i < txn.ops.size(); i++) {
      Op op = txn.ops.get(i);
      seen = visibility == Visibility.ANY_FOR_EACH_READ ? visible() : seen;
      List<Integer> state = state(op.key, seen);
      state.addAll(txn.writtenBefore(i));
      op.seen = op.write ? List.of() : state;
    }
    boolean commits = random.nextInt(8) > 0;
    txn.outcome = random.nextInt(8) == 0 ? EventType.INFO : commits ? EventType.OK : EventType.FAIL;
    if (commits) {
      committed.add(txn);
    }
  }

  private List<Txn> visible() {
    List<Txn> seen = new ArrayList<>(committed);
    for (int i = seen.size() - 1; i >= Math.max(0, committed.size() - 4); i--) {
      if (random.nextDouble() < lag) {
        seen.remove(i);
      } else if (visibility == Visibility.PREFIX) {
        break;
      }
    }
    if (visibility == Visibility.DIVERGENT
        && workload == Workload.WR
        && random.nextDouble() < lag) {
      int salt = random.nextInt(4);
      seen.sort(Comparator.comparingInt(txn -> committed.indexOf(txn) ^ salt));
    }
    return seen;
  }

  /** Returns the values of {@code key} up to the last that a transaction in {@code seen} wrote. */
  private List<Integer> state(int key, List<Txn> seen) {
    List<Txn> writers =
        seen.stream().filter(txn -> txn.ops.stream().anyMatch(op -> op.writes(key))).toList();
    int end = writers.isEmpty() ? 0 : committed.indexOf(writers.getLast()) + 1;
    return new ArrayList<>(
        committed.subList(0, end).stream()
            .flatMap(txn -> txn.ops.stream())
            .filter(op -> op.writes(key))
            .map(op -> op.value)
            .toList());
  }
}
