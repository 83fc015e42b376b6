package dev.faultline.checkers.linearizability.search;

/**
 * Defines how a search configuration is packed into {@code long} words.
 *
 * <p>Word 0 is the model state. Two bit sets follow, with one bit per slot: the operations in
 * flight that <em>may</em> still be linearized, and those that still <em>must</em> be. A newly
 * invoked operation has both bits and a linearized one has neither. One that could have been
 * linearized at a point where no operation observes it has only the <em>may</em> bit. The last
 * words count the used operations of each class of indeterminate operations. Each count has the
 * minimum width plus one guard bit, so that one subtraction compares all counts in a word.
 *
 * <p>A configuration represents its set of <em>continuations</em>. A continuation is a sequence of
 * operations, each linearized within its interval, that is legal from the configuration's state. It
 * contains every operation with the <em>must</em> bit, no operation with neither bit, and no more
 * members of each class than remain. A read-only operation needs no <em>may</em> bit: it changes
 * nothing, so it appears in a continuation only if it must. An operation in flight is therefore in
 * one of four conditions:
 *
 * <ul>
 *   <li><em>may and must</em>: it can change the state and has not been linearized;
 *   <li><em>must</em> only: it is read-only and has not been linearized;
 *   <li><em>may</em> only: it is optional. Either it has a tentative linearization point where no
 *       operation observes it, which it can still exchange for a visible one, or configurations
 *       were {@link #join}ed of which only some had used it. The first case applies only to
 *       operations that are blind or that leave some state unchanged; the second can apply to any
 *       operation;
 *   <li><em>neither</em>: its linearization point is final.
 * </ul>
 *
 * <p>A configuration reached only by linearizing operations is <em>real</em>: each of its
 * continuations completes a linearization, once the optional operations that it uses are moved from
 * their tentative points. A joined configuration need not be real, but has every continuation of
 * the configurations that were joined.
 *
 * <p>A configuration <em>dominates</em> (is at least as good as) another with the same state if its
 * <em>may</em> set is a superset of the other's, its <em>must</em> set is a subset of the other's,
 * and it has used no more of any class. It then has all continuations of the other.
 */
final class ConfigurationLayout {

  static final int LOG2_BITS_PER_WORD = 6;

  /** The weight of one operation in flight in {@link #cost}. Required operations count double. */
  private static final int OPERATION_WEIGHT = 16;

  /**
   * The weight of an exhausted indeterminate class. The weight falls with the number of members
   * left.
   */
  private static final int EXHAUSTED_CLASS_WEIGHT = 4096;

  final int wordsPerSlotSet;
  final int mayOffset;
  final int mustOffset;
  final int countsOffset;

  /** The number of words that identify a configuration. */
  final int width;

  /**
   * The number of words stored per configuration: the width, plus one for the position in a {@link
   * LinearizationTrail} if one is recorded.
   */
  final int stride;

  /** The bit offset of each class's count. */
  private final int[] fieldOffsets;

  private final long[] countMaskByClass;
  private final long[] guardBitsByWord;

  ConfigurationLayout(Timeline timeline, boolean withTrail) {
    wordsPerSlotSet = Math.max(1, (timeline.slotCount + Long.SIZE - 1) >> LOG2_BITS_PER_WORD);
    mayOffset = 1;
    mustOffset = mayOffset + wordsPerSlotSet;
    countsOffset = mustOffset + wordsPerSlotSet;
    fieldOffsets = new int[timeline.classes.length];
    countMaskByClass = new long[fieldOffsets.length];
    int end = countsOffset << LOG2_BITS_PER_WORD;
    for (int i = 0; i < fieldOffsets.length; i++) {
      int bits = Integer.SIZE - Integer.numberOfLeadingZeros(timeline.classes[i].length);
      int left = Long.SIZE - end % Long.SIZE;
      fieldOffsets[i] = bits < left ? end : end + left;
      countMaskByClass[i] = (1L << bits) - 1;
      end = fieldOffsets[i] + bits + 1;
    }
    width = (end + Long.SIZE - 1) >> LOG2_BITS_PER_WORD;
    stride = withTrail ? width + 1 : width;
    guardBitsByWord = new long[width];
    for (int i = 0; i < fieldOffsets.length; i++) {
      guardBitsByWord[fieldOffsets[i] >> LOG2_BITS_PER_WORD] |=
          (countMaskByClass[i] + 1) << fieldOffsets[i];
    }
  }

  int usedCount(long[] configuration, int classNumber) {
    return usedCountAt(configuration, 0, classNumber);
  }

  /** Increments the used count of a class, which must have an unused member. */
  void use(long[] configuration, int classNumber) {
    configuration[fieldOffsets[classNumber] >> LOG2_BITS_PER_WORD] +=
        1L << fieldOffsets[classNumber];
  }

  /**
   * Returns whether {@code a[from..]} dominates {@code b[bFrom..]}. Both must have the same state.
   */
  boolean dominates(long[] a, int from, long[] b, int bFrom) {
    for (int i = mayOffset, j = mustOffset; i < mustOffset; i++, j++) {
      if (((b[bFrom + i] & ~a[from + i]) | (a[from + j] & ~b[bFrom + j])) != 0) {
        return false;
      }
    }
    for (int i = countsOffset; i < width; i++) {
      if ((((b[bFrom + i] | guardBitsByWord[i]) - a[from + i]) & guardBitsByWord[i])
          != guardBitsByWord[i]) {
        return false;
      }
    }
    return true;
  }

  /**
   * Replaces {@code a} with the least configuration that dominates both {@code a} and {@code b}.
   */
  void join(long[] a, long[] b) {
    for (int i = mayOffset; i < mustOffset; i++) {
      a[i] |= b[i];
    }
    for (int i = mustOffset; i < countsOffset; i++) {
      a[i] &= b[i];
    }
    for (int i = 0; i < fieldOffsets.length; i++) {
      long excess = Math.max(0, usedCount(a, i) - usedCount(b, i));
      a[fieldOffsets[i] >> LOG2_BITS_PER_WORD] -= excess << fieldOffsets[i];
    }
  }

  int hammingDistance(long[] a, int aOffset, long[] b) {
    int distance = 0;
    for (int i = mayOffset; i < width; i++) {
      distance += Long.bitCount(a[aOffset + i] ^ b[i]);
    }
    return distance;
  }

  /**
   * Returns a heuristic cost of a configuration, based on the operations that it has used and those
   * that it still requires. Lower is more promising. Scarce operations cost more: using the last
   * member of an indeterminate class costs most.
   */
  int cost(long[] words, int from, InFlight inFlight) {
    int cost = 0;
    for (int i = mayOffset; i < mustOffset; i++) {
      cost -= OPERATION_WEIGHT * Long.bitCount(words[from + i]);
    }
    for (int i = mustOffset; i < countsOffset; i++) {
      cost += 2 * OPERATION_WEIGHT * Long.bitCount(words[from + i]);
    }
    for (int i = 0; i < fieldOffsets.length; i++) {
      cost += EXHAUSTED_CLASS_WEIGHT / (1 + inFlight.invokedCount(i) - usedCountAt(words, from, i));
    }
    return cost;
  }

  private int usedCountAt(long[] words, int configurationOffset, int classNumber) {
    long word = words[configurationOffset + (fieldOffsets[classNumber] >> LOG2_BITS_PER_WORD)];
    return (int) ((word >>> fieldOffsets[classNumber]) & countMaskByClass[classNumber]);
  }
}
