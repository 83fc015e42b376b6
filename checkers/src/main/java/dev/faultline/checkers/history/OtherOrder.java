package dev.faultline.checkers.history;

/**
 * A second possible order of a history's events. A verdict must hold in both.
 *
 * <p>It is the timestamp order of a file whose lines have another order. Or it keeps each client's
 * order at equal times, where the first order has concurrent operations.
 *
 * @param history the same events in that order
 * @param where describes why the order is uncertain, such as {@code line 5: time goes back from
 *     0.900 s to 0.004 s}
 */
public record OtherOrder(History history, String where) {

  private static final String EQUAL_TIMES = "some operations have equal times; ";

  /** Returns the order that keeps each client's order at equal times. */
  static OtherOrder ofClients(History history, String remedy) {
    return new OtherOrder(history, EQUAL_TIMES + remedy);
  }

  /** Returns whether this order only adds to the first one, by ordering events with equal times. */
  public boolean isStricter() {
    return where.startsWith(EQUAL_TIMES);
  }

  /** Explains that the first order and this one have different verdicts. */
  public String describeDifference(String firstVerdict, String verdict) {
    return isStricter()
        ? "the history is %s if operations with equal times are concurrent, and %s if they are in order; %s"
            .formatted(firstVerdict, verdict, where.substring(EQUAL_TIMES.length()))
        : "%s; the history is %s in file order and %s in timestamp order; choose with --ordered-by file or --ordered-by time"
            .formatted(where, firstVerdict, verdict);
  }
}
