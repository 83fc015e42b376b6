package dev.faultline.workloads.requests;

import java.util.ArrayList;
import java.util.List;

/**
 * Enumerates the outcomes of nondeterministic boolean choices by backtracking. Each round yields a
 * different combination, until all have been tried.
 */
final class Choices {

  private final List<Boolean> given = new ArrayList<>();
  private int asked;

  boolean either() {
    if (asked == given.size()) {
      given.add(false);
    }
    return given.get(asked++);
  }

  /** Advances to the next combination. Returns false if all have been tried. */
  boolean next() {
    asked = 0;
    while (!given.isEmpty() && given.getLast()) {
      given.removeLast();
    }
    if (given.isEmpty()) {
      return false;
    }
    given.set(given.size() - 1, true);
    return true;
  }
}
