package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The oracle for the operation that is blamed: follows every way in which up to 64 operations can
 * have taken effect, and leaves out none. Shares nothing with the checker but the model.
 */
public final class PlainSearch<S> {

  /** Stands for a history of which the ways are too many to be followed. */
  public static final int TOO_MANY = -1;

  private static final int MOST = 20_000;

  /** A state, and a bit for each operation in flight that has no place yet. */
  private record Configuration<S>(S state, long waiting) {}

  private final Model<S> model;
  private final List<TimedOperation> operations;

  private PlainSearch(Model<S> model, List<TimedOperation> operations) {
    this.model = model;
    this.operations = operations;
  }

  /**
   * Returns the first completion at which some operation has no place, {@link Operations#NEVER} if
   * there is none, or {@link #TOO_MANY}.
   */
  public static <S> int blocked(Model<S> model, List<TimedOperation> operations) {
    return new PlainSearch<>(model, operations).blocked();
  }

  private int blocked() {
    SortedMap<Integer, Integer> events = new TreeMap<>();
    for (int i = 0; i < operations.size(); i++) {
      events.put(operations.get(i).invocation(), i);
      events.put(operations.get(i).completion(), i);
    }
    Set<Configuration<S>> frontier = Set.of(new Configuration<>(model.initial(), 0));
    for (Map.Entry<Integer, Integer> event : events.headMap(Operations.NEVER).entrySet()) {
      int operation = event.getValue();
      if (event.getKey() == operations.get(operation).completion()) {
        frontier = completed(frontier, operation);
        if (frontier.isEmpty() || frontier.size() > MOST) {
          return frontier.isEmpty() ? event.getKey() : TOO_MANY;
        }
      } else {
        Set<Configuration<S>> invoked = new HashSet<>();
        frontier.forEach(
            one -> invoked.add(new Configuration<>(one.state(), one.waiting() | 1L << operation)));
        frontier = invoked;
      }
    }
    return Operations.NEVER;
  }

  /** Returns all configurations in which {@code operation} has its place. */
  private Set<Configuration<S>> completed(Set<Configuration<S>> before, int operation) {
    Set<Configuration<S>> after = new HashSet<>();
    Set<Configuration<S>> met = new HashSet<>(before);
    Deque<Configuration<S>> open = new ArrayDeque<>(before);
    while (!open.isEmpty() && met.size() <= MOST) {
      Configuration<S> one = open.remove();
      if ((one.waiting() & 1L << operation) == 0) {
        after.add(one);
        continue;
      }
      for (long rest = one.waiting(); rest != 0; rest &= rest - 1) {
        S next = model.step(one.state(), operations.get(Long.numberOfTrailingZeros(rest)).call());
        if (next != null) {
          Configuration<S> placed =
              new Configuration<>(next, one.waiting() & ~Long.lowestOneBit(rest));
          if (met.add(placed)) {
            open.add(placed);
          }
        }
      }
    }
    return met.size() > MOST ? met : after;
  }
}
