package dev.faultline.checkers.transactions.search;

/** A solver that works in slices, so that a {@link Portfolio} can run several in turn. */
interface ResumableSolver extends Solver {
  /**
   * Continues for about {@code steps} steps, each of which costs as much as visiting a node.
   * Returns whether the search has ended, after which {@link #solve} returns at once.
   */
  boolean advance(long steps);
}
