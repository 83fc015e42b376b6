package dev.faultline.checkers.linearizability.operations;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.Model;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one key in columnar form, sorted by invocation. The arrays must not be
 * modified.
 *
 * @param invocations the history index of each invocation, in ascending order
 * @param completions the history index of each completion, or {@link Operation#NEVER}
 * @param calls the number of each call in the state space
 * @param limits the limits that algorithms should poll while iterating over the operations
 */
@SuppressWarnings("ArrayRecordComponent") // Equality is by array identity.
public record Operations(
    StateSpace space, int[] invocations, int[] completions, int[] calls, Limits limits) {

  private static final int COLUMNS = 3;

  /** Encodes {@code operations}, which must be sorted by invocation. */
  public static Operations of(Model<?> model, List<Operation> operations) {
    return of(model, operations.size(), operations::get, Limits.NONE);
  }

  /**
   * Encodes up to {@code count} operations, which must be sorted by invocation, skipping nulls. It
   * tries the register encoding first, and requests the operations a second time if one of them is
   * not a register access.
   */
  static Operations of(
      Model<?> model, int count, IntFunction<@Nullable Operation> operations, Limits limits) {
    Operations register =
        model.initial() instanceof Json initial
            ? in(new RegisterSpace(model, initial), count, operations, limits)
            : null;
    return register == null
        ? Objects.requireNonNull(in(new ModelSpace<>(model), count, operations, limits))
        : register;
  }

  private static @Nullable Operations in(
      StateSpace space, int count, IntFunction<@Nullable Operation> operations, Limits limits) {
    int size = 0;
    int[] invocations = new int[count];
    int[] completions = new int[count];
    int[] calls = new int[count];
    for (int i = 0; i < count; i++) {
      limits.look(i);
      Operation operation = operations.apply(i);
      if (operation != null) {
        invocations[size] = operation.invocation();
        completions[size] = operation.completion();
        calls[size] = space.number(operation.call());
        if (calls[size++] == RegisterSpace.NO_ACCESS) {
          return null;
        }
      }
    }
    return new Operations(
        space,
        Arrays.copyOf(invocations, size),
        Arrays.copyOf(completions, size),
        Arrays.copyOf(calls, size),
        limits);
  }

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
   * Returns the {@code Call} of an operation. Not available for registers, whose calls are stored
   * only as numbers. Also polls the deadline, so that loops over the operations can be cancelled.
   */
  public Call callOf(int operation) {
    limits.look(operation);
    return ((ModelSpace<?>) space).call(calls[operation]);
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
      limits.look(next);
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
   * {@link Operation#NEVER}.
   */
  public static int[] sorted(int count, IntUnaryOperator key) {
    long[] keys = new long[count];
    int kept = 0;
    for (int i = 0; i < count; i++) {
      long sortKey = key.applyAsInt(i);
      if (sortKey != Operation.NEVER) {
        keys[kept++] = sortKey << Integer.SIZE | i;
      }
    }
    Arrays.sort(keys, 0, kept);
    int[] sorted = new int[kept];
    Arrays.setAll(sorted, i -> (int) keys[i]);
    return sorted;
  }

  /**
   * Returns these operations over a state space that merges the states that their calls cannot
   * distinguish.
   */
  public Operations withFewerStates() {
    StateSpace specialized = space.specializeTo(Arrays.stream(calls).distinct());
    return specialized.equals(space)
        ? this
        : new Operations(specialized, invocations, completions, calls, limits);
  }

  /** Returns a copy in which each call number is mapped through {@code other}. */
  public Operations withCalls(IntUnaryOperator other) {
    int[] others = Arrays.stream(calls).map(other).toArray();
    return new Operations(space, invocations, completions, others, limits);
  }

  /** Returns a copy that uses the limits {@code other}. */
  public Operations within(Limits other) {
    return new Operations(space, invocations, completions, calls, other);
  }

  public boolean isIndeterminate(int operation) {
    return completions[operation] == Operation.NEVER;
  }

  public boolean hasAnswer() {
    return IntStream.range(0, size()).anyMatch(i -> !isIndeterminate(i));
  }

  public boolean isReadOnly(int operation) {
    return space.isReadOnly(calls[operation]);
  }

  /** Returns the subset with the indexes in {@code kept}, which must be ascending. */
  public Operations only(int[] kept) {
    return new Operations(
        space,
        IntStream.of(kept).map(i -> invocations[i]).toArray(),
        IntStream.of(kept).map(i -> completions[i]).toArray(),
        IntStream.of(kept).map(i -> calls[i]).toArray(),
        limits);
  }

  /**
   * Returns the history prefix up to and including {@code event}. Operations in flight at that
   * point become indeterminate, or are omitted if they are read-only.
   */
  public Operations knownAt(int event) {
    int[] knownCompletions = completions.clone();
    int[] knownCalls = calls.clone();
    int[] kept =
        IntStream.range(0, size())
            .filter(i -> invocations[i] < event && (completions[i] <= event || !isReadOnly(i)))
            .toArray();
    for (int i : kept) {
      if (completions[i] > event) {
        knownCompletions[i] = Operation.NEVER;
        knownCalls[i] = space.unanswered(calls[i]);
      }
    }
    return new Operations(space, invocations, knownCompletions, knownCalls, limits).only(kept);
  }

  /**
   * Returns the operations invoked before {@code event}, with their results even if they completed
   * later.
   */
  public Operations invokedBefore(int event) {
    return only(IntStream.range(0, size()).filter(i -> invocations[i] < event).toArray());
  }

  /**
   * Returns whether {@code order} is a linearization: it respects real-time order, is legal for the
   * model, and contains every completed operation.
   */
  public boolean isOrder(int[] order, Limits within) {
    boolean[] placed = new boolean[size()];
    int latest = -1;
    for (int operation : order) {
      if (placed[operation] || completions[operation] < latest) {
        return false;
      }
      placed[operation] = true;
      latest = Math.max(latest, invocations[operation]);
    }
    for (int i = 0; i < size(); i++) {
      if (!placed[i] && !isIndeterminate(i)) {
        return false;
      }
    }
    IntPredicate replay = space.replay();
    for (int operation : order) {
      within.check();
      if (!replay.test(calls[operation])) {
        return false;
      }
    }
    return true;
  }

  public long bytes() {
    return columnBytes() + space.bytes();
  }

  public long columnBytes() {
    return (long) size() * COLUMNS * Integer.BYTES;
  }
}
