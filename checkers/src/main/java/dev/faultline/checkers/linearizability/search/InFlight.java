package dev.faultline.checkers.linearizability.search;

import dev.faultline.checkers.linearizability.operations.StateSpace;
import java.util.Arrays;

/**
 * The operations in flight at a position of a {@link Timeline}, sorted by completion, and the
 * number of invoked operations in each indeterminate class.
 *
 * <p>This data depends only on the position, so it is not stored in configurations. The search
 * moves it forwards and backwards along with its own position.
 */
final class InFlight {

  private static final int CACHE_BITS = 6;
  private static final int NONE = -1;

  private final Timeline timeline;
  private final StateSpace space;

  private final int[] byDeadline;
  private int count;

  private final int[] invoked;

  /** A bit set of the slots whose operations are blind and not read-only. */
  final long[] blind;

  private final int[] bySlot;

  /**
   * The keys of a cache for {@link #unchanging}, which is invalidated whenever an operation enters
   * or leaves.
   */
  private final int[] cachedStates = new int[1 << CACHE_BITS];

  /** For each cached state, a bit set of the slots whose operations leave it unchanged. */
  final long[] cachedSlots;

  private final int words;
  private int position;

  InFlight(Timeline timeline, int words) {
    this.timeline = timeline;
    this.space = timeline.operations.space();
    byDeadline = new int[timeline.slots];
    bySlot = new int[timeline.slots];
    invoked = new int[timeline.classes.length];
    blind = new long[words];
    this.words = words;
    cachedSlots = new long[cachedStates.length * words];
    Arrays.fill(cachedStates, NONE);
  }

  void moveTo(int target) {
    while (position < target) {
      apply(position, timeline.isCompletion(position));
      position++;
    }
    while (position > target) {
      position--;
      apply(position, !timeline.isCompletion(position));
    }
  }

  int count() {
    return count;
  }

  /** Returns the {@code i}-th operation in flight, in order of completion. */
  int operation(int i) {
    return byDeadline[i];
  }

  int inSlot(int slot) {
    return bySlot[slot];
  }

  /** Returns how many operations of an indeterminate class have been invoked. */
  int invoked(int classNumber) {
    return invoked[classNumber];
  }

  /**
   * Returns the offset in {@link #cachedSlots} of the bit set of operations in flight that are
   * legal in {@code state} and leave it unchanged.
   */
  int unchanging(int state) {
    int entry = (state * 0x9e3779b9) >>> (Integer.SIZE - CACHE_BITS);
    int from = entry * words;
    if (cachedStates[entry] != state) {
      cachedStates[entry] = state;
      Arrays.fill(cachedSlots, from, from + words, 0);
      for (int i = 0; i < count; i++) {
        if (space.step(state, timeline.call(byDeadline[i])) == state) {
          int slot = timeline.places[byDeadline[i]];
          cachedSlots[from + (slot >> ConfigurationLayout.WORD_SHIFT)] |= 1L << slot;
        }
      }
    }
    return from;
  }

  private void apply(int at, boolean leaves) {
    int operation = timeline.operationAt(at);
    int call = timeline.call(operation);
    int place = timeline.places[operation];
    if (timeline.isIndeterminate(operation)) {
      invoked[place] += leaves ? -1 : 1;
      return;
    }
    Arrays.fill(cachedStates, NONE);
    if (space.isBlind(call) && !space.isReadOnly(call)) {
      blind[place >> ConfigurationLayout.WORD_SHIFT] ^= 1L << place;
    }
    if (leaves) {
      remove(operation);
    } else {
      bySlot[place] = operation;
      insert(operation);
    }
  }

  private void insert(int operation) {
    int due = timeline.operations.completion(operation);
    int at = count++;
    while (at > 0 && timeline.operations.completion(byDeadline[at - 1]) > due) {
      byDeadline[at] = byDeadline[at - 1];
      at--;
    }
    byDeadline[at] = operation;
  }

  private void remove(int operation) {
    int at = 0;
    while (byDeadline[at] != operation) {
      at++;
    }
    count--;
    System.arraycopy(byDeadline, at + 1, byDeadline, at, count - at);
  }
}
