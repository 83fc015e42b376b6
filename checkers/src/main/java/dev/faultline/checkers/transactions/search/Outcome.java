package dev.faultline.checkers.transactions.search;

/** The result of a search: an order, a proof that none exists, or neither. */
public sealed interface Outcome permits Schedule, Refutation, Outcome.Undecided {

  /**
   * A search that did not finish.
   *
   * @param reason why it stopped, and how far it got
   */
  record Undecided(String reason) implements Outcome {}
}
