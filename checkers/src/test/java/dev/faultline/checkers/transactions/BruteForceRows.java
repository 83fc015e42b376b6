package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.RandomRows.Kind;
import dev.faultline.checkers.transactions.RandomRows.Step;
import dev.faultline.checkers.transactions.RandomRows.Txn;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Decides a model by executing every commit order, with every state that each read may have seen.
 * It shares no code with the checker. Sets of transactions are bit masks of positions in the order.
 */
final class BruteForceRows {
  /** The read of one key by the step at {@code index}. */
  private record Read(Step step, int index, int key) {}

  private final RandomRows history;
  private final String model;
  private final List<Txn> order = new ArrayList<>();

  /** The state after each prefix of the order. */
  private final List<long[]> states = new ArrayList<>();

  /** The transactions that each position observed. */
  private final int[] past;

  private BruteForceRows(RandomRows history, String model) {
    this.history = history;
    this.model = model;
    past = new int[history.txns.size()];
    states.add(history.initial);
  }

  static boolean allows(String model, RandomRows history) {
    return new BruteForceRows(history, model).extend()
        && (!model.equals("repeatable-read") || allows("monotonic-atomic-view", history));
  }

  private boolean is(String word) {
    return model.contains(word);
  }

  private boolean precedes(Txn one, Txn other) {
    return one.isOk()
        && one.completed < other.invoked
        && (is("session") ? one.process == other.process : is("strong") || is("strict"));
  }

  private boolean extend() {
    List<Txn> rest =
        history.txns.stream()
            .filter(txn -> !order.contains(txn) && !txn.outcome.equals("fail"))
            .toList();
    if (rest.stream().noneMatch(Txn::isOk)) {
      return true;
    }
    for (Txn txn : rest) {
      if (rest.stream().anyMatch(other -> precedes(other, txn))) {
        continue;
      }
      for (int observed : views(txn)) {
        past[order.size()] = observed;
        order.add(txn);
        states.add(history.apply(states.getLast(), txn.steps));
        if (extend()) {
          return true;
        }
        order.removeLast();
        states.removeLast();
      }
    }
    return false;
  }

  /**
   * Returns the causal pasts with which {@code txn} can commit next. Under other models there is at
   * most one.
   */
  private Set<Integer> views(Txn txn) {
    List<Read> reads = new ArrayList<>();
    for (int i = 0; txn.isOk() && i < txn.steps.size(); i++) {
      for (int key : txn.steps.get(i).seen().keySet()) {
        reads.add(new Read(txn.steps.get(i), i, key));
      }
    }
    if (is("serializable") || is("snapshot") || is("repeatable")) {
      return hasSnapshot(txn, reads) ? Set.of(0) : Set.of();
    }

    List<Read> external = new ArrayList<>();
    for (Read read : reads) {
      List<Step> own =
          txn.steps.subList(0, read.index).stream()
              .filter(step -> step.kind() == Kind.WRITE && step.key() == read.key)
              .toList();
      if (!own.isEmpty() && !sees(txn, read, 0)) {
        return Set.of();
      }
      if (own.stream().noneMatch(write -> read.step.isExplained(read.key, write.value()))) {
        external.add(read);
      }
    }
    Set<Integer> views = new HashSet<>();
    choose(txn, external, new int[external.size()], 0, views);
    return Collections.unmodifiableSet(views);
  }

  private boolean sees(Txn txn, Read read, int state) {
    return read.step.isExplained(
        read.key, history.apply(states.get(state), txn.steps.subList(0, read.index))[read.key]);
  }

  private boolean hasSnapshot(Txn txn, List<Read> reads) {
    for (int start = order.size(); ; start--) {
      int state = start;
      if (reads.stream()
          .allMatch(read ->
              IntStream.rangeClosed(
                      is("repeatable") && read.step.omits(read.key) ? 0 : state, state)
                  .anyMatch(each -> sees(txn, read, each)))) {
        return true;
      }
      if (start == 0 || !is("snapshot")) {
        return false;
      }
      Txn concurrent = order.get(start - 1);
      if (precedes(concurrent, txn)
          || IntStream.range(0, history.initial.length)
              .anyMatch(key -> txn.writes(key) && concurrent.writes(key))) {
        return false;
      }
    }
  }

  /** Tries each writer, or -1 for the initial state, for the reads from {@code next} on. */
  private void choose(Txn txn, List<Read> reads, int[] writers, int next, Set<Integer> views) {
    int all = 0;
    for (int place = 0; place < order.size(); place++) {
      all |= precedes(order.get(place), txn) ? 1 << place | past[place] : 0;
    }
    for (int i = 0; i < next; i++) {
      all |= writers[i] < 0 ? 0 : 1 << writers[i] | past[writers[i]];
    }
    for (int i = 0; i < next && !is("committed"); i++) {
      int visible = is("monotonic") ? 0 : all;
      for (int j = 0; reads.get(j).index < reads.get(i).index; j++) {
        visible |= writers[j] < 0 ? 0 : 1 << writers[j];
      }
      for (int place = writers[i] + 1; place < order.size(); place++) {
        if ((visible >> place & 1) == 1 && order.get(place).writes(reads.get(i).key)) {
          return;
        }
      }
    }
    if (next == reads.size()) {
      views.add(is("causal") ? all : 0);
      return;
    }
    Read read = reads.get(next);
    for (int writer = -1; writer < order.size() && !views.contains(0); writer++) {
      if ((writer < 0 || order.get(writer).writes(read.key))
          && read.step.isExplained(read.key, states.get(writer + 1)[read.key])) {
        writers[next] = writer;
        choose(txn, reads, writers, next + 1, views);
      }
    }
  }
}
