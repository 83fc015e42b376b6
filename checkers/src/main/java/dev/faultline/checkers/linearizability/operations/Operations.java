package dev.faultline.checkers.linearizability.operations;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * The operations of one key in columnar form, sorted by invocation. The arrays must not be
 * modified.
 *
 * @param invocations the history index of each invocation, in ascending order
 * @param completions the history index of each completion, or {@link #NEVER}
 * @param calls the number of each call in the state space
 * @param limits the limits that algorithms should poll while iterating over the operations
 */
@SuppressWarnings("ArrayRecordComponent") // Equality is by array identity.
public record Operations(
    StateSpace space, int[] invocations, int[] completions, int[] calls, Limits limits) {

  /**
   * The completion index of an indeterminate operation, which may take effect at any later time.
   */
  public static final int NEVER = Integer.MAX_VALUE;

  private static final int COLUMNS = 3;

  public int size() {
    return invocations.length;
  }

  public int invocation(int operation) {
    return invocations[operation];
  }

  /**
   * Returns the operation whose completion has the history index {@code completion}. It must exist.
   */
  public int completedBy(int completion) {
    return IntStream.range(0, size())
        .filter(i -> completions[i] == completion)
        .findFirst()
        .orElseThrow();
  }

  public int completion(int operation) {
    return completions[operation];
  }

  public int call(int operation) {
    return calls[operation];
  }

  /**
   * Returns all invocations and completions in real-time order. Each event is encoded as twice the
   * operation's index, plus one if it {@linkplain #isCompletion is a completion}.
   */
  public int[] events() {
    int[] completed = byCompletion();
    int[] events = new int[size() + completed.length];
    int at = 0;
    int invoked = 0;
    for (int next = 0; next < completed.length; next++) {
      limits.checkPeriodically(next);
      int operation = completed[next];
      while (invoked < size() && invocations[invoked] < completions[operation]) {
        events[at++] = invoked++ << 1;
      }
      events[at++] = operation << 1 | 1;
    }
    while (invoked < size()) {
      events[at++] = invoked++ << 1;
    }
    return events;
  }

  public static boolean isCompletion(int event) {
    return (event & 1) != 0;
  }

  /** Returns the completed operations in order of completion. */
  public int[] byCompletion() {
    return sorted(size(), this::completion);
  }

  /**
   * Returns the indexes below {@code count} sorted by {@code key}, omitting those whose key is
   * {@link #NEVER}.
   */
  public static int[] sorted(int count, IntUnaryOperator key) {
    long[] keys = new long[count];
    int length = 0;
    for (int i = 0; i < count; i++) {
      long sortKey = key.applyAsInt(i);
      if (sortKey != NEVER) {
        keys[length++] = sortKey << Integer.SIZE | i;
      }
    }
    Arrays.sort(keys, 0, length);
    int[] sorted = new int[length];
    Arrays.setAll(sorted, i -> (int) keys[i]);
    return sorted;
  }

  /**
   * Returns these operations over a state space that merges the states that their calls cannot
   * distinguish.
   */
  public Operations specialized() {
    StateSpace specialized = space.specializeTo(Arrays.stream(calls).distinct());
    return specialized.equals(space)
        ? this
        : new Operations(specialized, invocations, completions, calls, limits);
  }

  /** Returns a copy in which each call number is mapped through {@code mapper}. */
  public Operations withCalls(IntUnaryOperator mapper) {
    int[] mapped = Arrays.stream(calls).map(mapper).toArray();
    return new Operations(space, invocations, completions, mapped, limits);
  }

  /** Returns a copy that uses the limits {@code newLimits}. */
  public Operations withLimits(Limits newLimits) {
    return new Operations(space, invocations, completions, calls, newLimits);
  }

  public boolean isIndeterminate(int operation) {
    return completions[operation] == NEVER;
  }

  public boolean hasCompletedOperation() {
    return IntStream.range(0, size()).anyMatch(i -> !isIndeterminate(i));
  }

  public boolean isReadOnly(int operation) {
    return space.isReadOnly(calls[operation]);
  }

  /** Returns the subset with the indexes in {@code indexes}, which must be ascending. */
  public Operations subset(int[] indexes) {
    return new Operations(
        space,
        IntStream.of(indexes).map(i -> invocations[i]).toArray(),
        IntStream.of(indexes).map(i -> completions[i]).toArray(),
        IntStream.of(indexes).map(i -> calls[i]).toArray(),
        limits);
  }

  /**
   * Returns the history prefix up to and including {@code event}. Operations in flight at that
   * point become indeterminate, or are omitted if they are read-only.
   */
  public Operations prefixUpTo(int event) {
    int[] knownCompletions = completions.clone();
    int[] knownCalls = calls.clone();
    int[] indexes =
        IntStream.range(0, size())
            .filter(i -> invocations[i] < event && (completions[i] <= event || !isReadOnly(i)))
            .toArray();
    for (int i : indexes) {
      if (completions[i] > event) {
        knownCompletions[i] = NEVER;
        knownCalls[i] = space.asIndeterminate(calls[i]);
      }
    }
    return new Operations(space, invocations, knownCompletions, knownCalls, limits).subset(indexes);
  }

  /**
   * Returns the operations invoked before {@code event}, with their results even if they completed
   * later.
   */
  public Operations invokedBefore(int event) {
    return subset(IntStream.range(0, size()).filter(i -> invocations[i] < event).toArray());
  }

  /**
   * Returns whether {@code order} is a linearization: it respects real-time order, is legal for the
   * model, and contains every completed operation.
   */
  public boolean isLinearization(int[] order, Limits replayLimits) {
    boolean[] included = new boolean[size()];
    int latest = -1;
    for (int operation : order) {
      if (included[operation] || completions[operation] < latest) {
        return false;
      }
      included[operation] = true;
      latest = Math.max(latest, invocations[operation]);
    }
    for (int i = 0; i < size(); i++) {
      if (!included[i] && !isIndeterminate(i)) {
        return false;
      }
    }
    IntPredicate replay = space.replay();
    for (int operation : order) {
      replayLimits.check();
      if (!replay.test(calls[operation])) {
        return false;
      }
    }
    return true;
  }

  public long totalMemoryBytes() {
    return columnBytes() + space.memoryBytes();
  }

  public long columnBytes() {
    return (long) size() * COLUMNS * Integer.BYTES;
  }
}
