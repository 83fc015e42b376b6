package dev.faultline.checkers.history;

/**
 * The timestamp order of a history, for files in which it differs from the file order.
 *
 * @param history the same events, sorted by timestamp
 * @param where describes the first decreasing timestamp, such as {@code line 5: time goes back from
 *     0.900 s to 0.004 s}
 */
public record OtherOrder(History history, String where) {}
