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

  private static final int LOG2_CACHE_ENTRIES = 6;
  private static final int NONE = -1;

  private final Timeline timeline;
  private final StateSpace space;

  private final int[] operationsByCompletion;
  private int count;

  private final int[] invokedCountByClass;

  /** A bit set of the slots whose operations are blind and not read-only. */
  final long[] blind;

  private final int[] operationBySlot;

  /**
   * The keys of a cache for {@link #noOpSlotsOffset}, which is invalidated whenever an operation
   * enters or leaves.
   */
  private final int[] cachedStates = new int[1 << LOG2_CACHE_ENTRIES];

  /** For each cached state, a bit set of the slots whose operations leave it unchanged. */
  final long[] cachedSlots;

  private final int wordsPerSlotSet;
  private int position;

  InFlight(Timeline timeline, int wordsPerSlotSet) {
    this.timeline = timeline;
    this.space = timeline.operations.space();
    operationsByCompletion = new int[timeline.slotCount];
    operationBySlot = new int[timeline.slotCount];
    invokedCountByClass = new int[timeline.classes.length];
    blind = new long[wordsPerSlotSet];
    this.wordsPerSlotSet = wordsPerSlotSet;
    cachedSlots = new long[cachedStates.length * wordsPerSlotSet];
    Arrays.fill(cachedStates, NONE);
  }

  void moveTo(int targetPosition) {
    while (position < targetPosition) {
      updateForEvent(position, timeline.isCompletion(position));
      position++;
    }
    while (position > targetPosition) {
      position--;
      updateForEvent(position, !timeline.isCompletion(position));
    }
  }

  int count() {
    return count;
  }

  /** Returns the {@code i}-th operation in flight, in order of completion. */
  int operation(int i) {
    return operationsByCompletion[i];
  }

  int operationInSlot(int slot) {
    return operationBySlot[slot];
  }

  /** Returns how many operations of an indeterminate class have been invoked. */
  int invokedCount(int classNumber) {
    return invokedCountByClass[classNumber];
  }

  /**
   * Returns the offset in {@link #cachedSlots} of the bit set of operations in flight that are
   * legal in {@code state} and leave it unchanged.
   */
  int noOpSlotsOffset(int state) {
    int entry = (state * 0x9e3779b9) >>> (Integer.SIZE - LOG2_CACHE_ENTRIES);
    int from = entry * wordsPerSlotSet;
    if (cachedStates[entry] != state) {
      cachedStates[entry] = state;
      Arrays.fill(cachedSlots, from, from + wordsPerSlotSet, 0);
      for (int i = 0; i < count; i++) {
        if (space.step(state, timeline.callNumber(operationsByCompletion[i])) == state) {
          int slot = timeline.slotOrClass[operationsByCompletion[i]];
          cachedSlots[from + (slot >> ConfigurationLayout.LOG2_BITS_PER_WORD)] |= 1L << slot;
        }
      }
    }
    return from;
  }

  private void updateForEvent(int eventPosition, boolean isLeaving) {
    int operation = timeline.operationAt(eventPosition);
    int call = timeline.callNumber(operation);
    int slotOrClass = timeline.slotOrClass[operation];
    if (timeline.isIndeterminate(operation)) {
      invokedCountByClass[slotOrClass] += isLeaving ? -1 : 1;
      return;
    }
    Arrays.fill(cachedStates, NONE);
    if (space.isBlind(call) && !space.isReadOnly(call)) {
      blind[slotOrClass >> ConfigurationLayout.LOG2_BITS_PER_WORD] ^= 1L << slotOrClass;
    }
    if (isLeaving) {
      remove(operation);
    } else {
      operationBySlot[slotOrClass] = operation;
      insert(operation);
    }
  }

  private void insert(int operation) {
    int completion = timeline.operations.completion(operation);
    int index = count++;
    while (index > 0
        && timeline.operations.completion(operationsByCompletion[index - 1]) > completion) {
      operationsByCompletion[index] = operationsByCompletion[index - 1];
      index--;
    }
    operationsByCompletion[index] = operation;
  }

  private void remove(int operation) {
    int index = 0;
    while (operationsByCompletion[index] != operation) {
      index++;
    }
    count--;
    System.arraycopy(
        operationsByCompletion, index + 1, operationsByCompletion, index, count - index);
  }
}
