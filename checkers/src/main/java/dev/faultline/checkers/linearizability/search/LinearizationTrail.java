package dev.faultline.checkers.linearizability.search;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Records the sequence of operations linearized on the path to each configuration, as a tree of
 * steps with parent links. A configuration stores the index of its last step, and shares earlier
 * steps with other configurations.
 */
final class LinearizationTrail {

  private static final int ROOT_STEP = 0;

  /**
   * For each step, the index of its parent in the upper 32 bits and its operation in the lower 32
   * bits.
   */
  private long[] steps = new long[64];

  private int size = 1;

  /**
   * Adds a step that linearizes {@code operation} after step {@code parent}, and returns its index.
   */
  long add(long parent, int operation) {
    if (size == steps.length) {
      steps = Arrays.copyOf(steps, 2 * size);
    }
    steps[size] = parent << Integer.SIZE | operation;
    return size++;
  }

  /**
   * Returns the operations on the path to step {@code last}, in order. An operation can occur twice
   * if it moved from a tentative, unobserved linearization point to a visible one; its last
   * occurrence counts.
   */
  int[] order(long last) {
    SequencedSet<Integer> backwards = new LinkedHashSet<>();
    for (int step = (int) last; step != ROOT_STEP; step = (int) (steps[step] >> Integer.SIZE)) {
      var _ = backwards.add((int) steps[step]);
    }
    return backwards.reversed().stream().mapToInt(operation -> operation).toArray();
  }

  long memoryBytes() {
    return (long) steps.length * Long.BYTES;
  }
}
