package dev.faultline.checkers.eventual;

import dev.faultline.checkers.Finding;

/** The violations of an eventually consistent set or counter. */
public enum EventualAnomaly implements Finding.Kind {
  /** A node returned an element that no client added. */
  GARBAGE_READ("Garbage read"),
  /** A node returned an element whose addition failed. */
  ABORTED_READ("Aborted read"),
  /** A node returned an element twice that was added once. */
  DUPLICATE_ELEMENT("Duplicate element"),
  /** A node's final read lacked an element. */
  MISSING_ELEMENT("Missing element"),
  /** A node returned a sum that the additions begun by then cannot produce. */
  IMPOSSIBLE_SUM("Impossible counter value"),
  /** A node's final read was not the sum of the additions. */
  WRONG_SUM("Counter did not converge");

  private final String title;

  EventualAnomaly(String title) {
    this.title = title;
  }

  @Override
  public String title() {
    return title;
  }
}
