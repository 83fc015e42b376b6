package dev.faultline.checkers.linearizability.search;

import dev.faultline.checkers.linearizability.operations.RegisterSpace;
import java.util.stream.IntStream;

/**
 * Computes the register values that are useful to reach from a configuration, so that the search
 * can prune transitions to all others.
 *
 * <p>A value is <em>useful</em> if some operation can still observe it: either an operation in
 * flight requires it, or an indeterminate compare-and-set leads from it to a useful value. A write
 * of any other value can be postponed until its own completion, or linearized where no operation
 * observes it.
 *
 * <p><b>Why no linearization is lost.</b> Choose a continuation of the configuration with the
 * fewest visible operations, the others being hidden directly before an overwriting operation.
 * Suppose that its first operation A is not the completing operation, leads to a value that is not
 * useful, and is optional or blind. Up to the completion, A can be followed only by indeterminate
 * compare-and-sets that lead to further values that are not useful, and then by an overwriting
 * operation, in flight or indeterminate: any other operation requires a value, which would then be
 * useful. A can be hidden before the overwriting operation, or omitted if it is optional, and the
 * compare-and-sets between them can be omitted. This leaves fewer visible operations, which
 * contradicts minimality. The only case in which nothing has to follow A is that A hides the
 * completing operation itself. In that case the completing operation can be linearized visibly
 * instead, and A postponed.
 *
 * <p>Optional (<em>may</em>) operations therefore make a value useful just as required
 * (<em>must</em>) ones do. After configurations are joined, a compare-and-set in flight can be
 * optional, and the linearization may still need it.
 *
 * <p>Without this reduction, two of 120 recorded histories of etcd and similar systems remain
 * undecided after ten seconds. With it, all are decided in half a second.
 */
final class UsefulValues {

  private final RegisterSpace space;
  private final Timeline timeline;
  private final InFlight inFlight;

  /**
   * For each value, the last generation in which it was useful. Each {@code computeFor} starts a
   * generation.
   */
  private final int[] lastUsefulGeneration;

  /** The classes of indeterminate compare-and-sets, which require one value and write another. */
  private final int[] casClasses;

  private int generation;
  private boolean allUseful;

  UsefulValues(RegisterSpace space, Timeline timeline, InFlight inFlight) {
    this.space = space;
    this.timeline = timeline;
    this.inFlight = inFlight;
    lastUsefulGeneration = new int[space.stateCount()];
    casClasses =
        IntStream.range(0, timeline.classCalls.length)
            .filter(i -> space.requires(timeline.classCalls[i]) != RegisterSpace.NONE)
            .filter(i -> !space.isReadOnly(timeline.classCalls[i]))
            .toArray();
  }

  void computeFor(long[] configuration, ConfigurationLayout layout) {
    generation++;
    allUseful = false;
    for (int i = 0; i < inFlight.count(); i++) {
      int operation = inFlight.operation(i);
      int slot = timeline.slotOrClass[operation];
      int word = slot >> ConfigurationLayout.LOG2_BITS_PER_WORD;
      long usable =
          configuration[layout.mayOffset + word] | configuration[layout.mustOffset + word];
      if ((usable & 1L << slot) != 0) {
        int call = timeline.callNumber(operation);
        if (space.requires(call) != RegisterSpace.NONE) {
          lastUsefulGeneration[space.requires(call)] = generation;
        }
        allUseful |= space.excludes(call) != RegisterSpace.NONE;
      }
    }
    while (!allUseful && propagate()) {
      // Iterate to a fixed point.
    }
  }

  boolean isUseful(int value) {
    return allUseful || lastUsefulGeneration[value] == generation;
  }

  /**
   * Marks the values that an indeterminate compare-and-set turns into a useful one. Returns whether
   * it marked any.
   */
  private boolean propagate() {
    boolean added = false;
    for (int i : casClasses) {
      int call = timeline.classCalls[i];
      if (inFlight.invokedCount(i) > 0
          && lastUsefulGeneration[space.writes(call)] == generation
          && lastUsefulGeneration[space.requires(call)] != generation) {
        lastUsefulGeneration[space.requires(call)] = generation;
        added = true;
      }
    }
    return added;
  }
}
