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

  static final int WORD_SHIFT = 6;

  /** The weight of one operation in flight in {@link #burden}. Required operations count double. */
  private static final int UNIT = 16;

  /**
   * The weight of an exhausted indeterminate class. The weight falls with the number of members
   * left.
   */
  private static final int SCARCITY = 4096;

  final int slotWords;
  final int may;
  final int must;
  final int counts;

  /** The number of words that identify a configuration. */
  final int width;

  /**
   * The number of words stored per configuration: the width, plus one for the position in a {@link
   * PlacementTrail} if one is recorded.
   */
  final int stride;

  /** The bit offset of each class's count. */
  private final int[] fields;

  private final long[] fieldMasks;
  private final long[] guards;

  ConfigurationLayout(Timeline timeline, boolean withTrail) {
    slotWords = Math.max(1, (timeline.slots + Long.SIZE - 1) >> WORD_SHIFT);
    may = 1;
    must = may + slotWords;
    counts = must + slotWords;
    fields = new int[timeline.classes.length];
    fieldMasks = new long[fields.length];
    int end = counts << WORD_SHIFT;
    for (int i = 0; i < fields.length; i++) {
      int bits = Integer.SIZE - Integer.numberOfLeadingZeros(timeline.classes[i].length);
      int left = Long.SIZE - end % Long.SIZE;
      fields[i] = bits < left ? end : end + left;
      fieldMasks[i] = (1L << bits) - 1;
      end = fields[i] + bits + 1;
    }
    width = (end + Long.SIZE - 1) >> WORD_SHIFT;
    stride = withTrail ? width + 1 : width;
    guards = new long[width];
    for (int i = 0; i < fields.length; i++) {
      guards[fields[i] >> WORD_SHIFT] |= (fieldMasks[i] + 1) << fields[i];
    }
  }

  int used(long[] configuration, int classNumber) {
    return field(configuration, 0, classNumber);
  }

  /** Increments the used count of a class, which must have an unused member. */
  void use(long[] configuration, int classNumber) {
    configuration[fields[classNumber] >> WORD_SHIFT] += 1L << fields[classNumber];
  }

  /**
   * Returns whether {@code a[from..]} dominates {@code b[bFrom..]}. Both must have the same state.
   */
  boolean isAsGood(long[] a, int from, long[] b, int bFrom) {
    for (int i = may, j = must; i < must; i++, j++) {
      if (((b[bFrom + i] & ~a[from + i]) | (a[from + j] & ~b[bFrom + j])) != 0) {
        return false;
      }
    }
    for (int i = counts; i < width; i++) {
      if ((((b[bFrom + i] | guards[i]) - a[from + i]) & guards[i]) != guards[i]) {
        return false;
      }
    }
    return true;
  }

  /**
   * Replaces {@code a} with the least configuration that dominates both {@code a} and {@code b}.
   */
  void join(long[] a, long[] b) {
    for (int i = may; i < must; i++) {
      a[i] |= b[i];
    }
    for (int i = must; i < counts; i++) {
      a[i] &= b[i];
    }
    for (int i = 0; i < fields.length; i++) {
      long more = Math.max(0, used(a, i) - used(b, i));
      a[fields[i] >> WORD_SHIFT] -= more << fields[i];
    }
  }

  int distance(long[] a, int from, long[] b) {
    int distance = 0;
    for (int i = may; i < width; i++) {
      distance += Long.bitCount(a[from + i] ^ b[i]);
    }
    return distance;
  }

  /**
   * Returns a heuristic cost of a configuration, based on the operations that it has used and those
   * that it still requires. Lower is more promising. Scarce operations cost more: using the last
   * member of an indeterminate class costs most.
   */
  int burden(long[] words, int from, InFlight inFlight) {
    int burden = 0;
    for (int i = may; i < must; i++) {
      burden -= UNIT * Long.bitCount(words[from + i]);
    }
    for (int i = must; i < counts; i++) {
      burden += 2 * UNIT * Long.bitCount(words[from + i]);
    }
    for (int i = 0; i < fields.length; i++) {
      burden += SCARCITY / (1 + inFlight.invoked(i) - field(words, from, i));
    }
    return burden;
  }

  private int field(long[] words, int from, int classNumber) {
    long word = words[from + (fields[classNumber] >> WORD_SHIFT)];
    return (int) ((word >>> fields[classNumber]) & fieldMasks[classNumber]);
  }
}
