package dev.faultline.checkers.history;

/**
 * A second possible order of a history's events. A verdict must hold in both.
 *
 * @param history the same events in that order
 * @param where describes why the order is uncertain, such as {@code line 5: time goes back from
 *     0.900 s to 0.004 s}
 */
public record OtherOrder(History history, String where, Kind kind) {

  /** How the other order differs from the first. */
  public enum Kind {
    /** It follows the timestamps, and the first follows the file. */
    TIMESTAMPS,
    /** It keeps each client's order at equal times, where the first has concurrent operations. */
    CLIENTS
  }

  /** Creates the timestamp order of a file. */
  public OtherOrder(History history, String where) {
    this(history, where, Kind.TIMESTAMPS);
  }

  /** Explains that the first order and this one have different verdicts. */
  public String describeDifference(String firstVerdict, String verdict) {
    return switch (kind) {
      case TIMESTAMPS ->
          "%s; the history is %s in file order and %s in timestamp order; choose with --ordered-by file or --ordered-by time"
              .formatted(where, firstVerdict, verdict);
      case CLIENTS ->
          "the history is %s if operations with equal times are concurrent, and %s if they are in order; %s"
              .formatted(firstVerdict, verdict, where);
    };
  }
}
