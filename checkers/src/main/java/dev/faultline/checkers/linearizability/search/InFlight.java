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

  private final int[] byCompletion;
  private int count;

  private final int[] invoked;

  /** A bit set of the slots whose operations are blind and not read-only. */
  final long[] blind;

  private final int[] bySlot;

  /**
   * The keys of a cache for {@link #noOpSlotsOffset}, which is invalidated whenever an operation
   * enters or leaves.
   */
  private final int[] cachedStates = new int[1 << CACHE_BITS];

  /** For each cached state, a bit set of the slots whose operations leave it unchanged. */
  final long[] cachedSlots;

  private final int words;
  private int position;

  InFlight(Timeline timeline, int words) {
    this.timeline = timeline;
    this.space = timeline.operations.space();
    byCompletion = new int[timeline.slotCount];
    bySlot = new int[timeline.slotCount];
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
    return byCompletion[i];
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
  int noOpSlotsOffset(int state) {
    int entry = (state * 0x9e3779b9) >>> (Integer.SIZE - CACHE_BITS);
    int from = entry * words;
    if (cachedStates[entry] != state) {
      cachedStates[entry] = state;
      Arrays.fill(cachedSlots, from, from + words, 0);
      for (int i = 0; i < count; i++) {
        if (space.step(state, timeline.call(byCompletion[i])) == state) {
          int slot = timeline.slotOrClass[byCompletion[i]];
          cachedSlots[from + (slot >> ConfigurationLayout.WORD_SHIFT)] |= 1L << slot;
        }
      }
    }
    return from;
  }

  private void apply(int index, boolean isLeaving) {
    int operation = timeline.operationAt(index);
    int call = timeline.call(operation);
    int slotOrClass = timeline.slotOrClass[operation];
    if (timeline.isIndeterminate(operation)) {
      invoked[slotOrClass] += isLeaving ? -1 : 1;
      return;
    }
    Arrays.fill(cachedStates, NONE);
    if (space.isBlind(call) && !space.isReadOnly(call)) {
      blind[slotOrClass >> ConfigurationLayout.WORD_SHIFT] ^= 1L << slotOrClass;
    }
    if (isLeaving) {
      remove(operation);
    } else {
      bySlot[slotOrClass] = operation;
      insert(operation);
    }
  }

  private void insert(int operation) {
    int completion = timeline.operations.completion(operation);
    int index = count++;
    while (index > 0 && timeline.operations.completion(byCompletion[index - 1]) > completion) {
      byCompletion[index] = byCompletion[index - 1];
      index--;
    }
    byCompletion[index] = operation;
  }

  private void remove(int operation) {
    int index = 0;
    while (byCompletion[index] != operation) {
      index++;
    }
    count--;
    System.arraycopy(byCompletion, index + 1, byCompletion, index, count - index);
  }
}
