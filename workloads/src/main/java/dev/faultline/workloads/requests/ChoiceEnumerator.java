package dev.faultline.workloads.requests;

import java.util.ArrayList;
import java.util.List;

/**
 * Enumerates the outcomes of nondeterministic boolean choices by backtracking. Each round yields a
 * different combination, until all have been tried.
 */
final class ChoiceEnumerator {

  private final List<Boolean> decisions = new ArrayList<>();

  /** The index in {@code decisions} of the next choice of this round. */
  private int position;

  /** Returns the next choice of the current combination. A new choice is first tried as false. */
  boolean choose() {
    if (position == decisions.size()) {
      decisions.add(false);
    }
    return decisions.get(position++);
  }

  /** Advances to the next combination. Returns false if all have been tried. */
  boolean next() {
    position = 0;
    while (!decisions.isEmpty() && decisions.getLast()) {
      decisions.removeLast();
    }
    if (decisions.isEmpty()) {
      return false;
    }
    decisions.set(decisions.size() - 1, true);
    return true;
  }
}
