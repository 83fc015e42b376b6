package dev.faultline.checkers.history;

/**
 * The reason why an operation did not complete with {@code ok}.
 *
 * @param code a short, stable identifier, such as {@code compare-failed}, {@code timeout} or {@code
 *     unavailable}
 * @param message the error message from the system or the client
 * @param definite whether the error proves that the operation had no effect and never will
 */
public record OperationError(String code, String message, boolean definite) {

  /**
   * The code of a compare-and-set whose comparison failed. Unlike other failures, this reveals
   * something about the current value.
   */
  public static final String COMPARE_FAILED = "compare-failed";

  /** The code of a compare-and-set that failed because its key did not exist. */
  public static final String KEY_ABSENT = "key-absent";

  /**
   * The code of a complete answer that claims success, but whose data is damaged. A run with such
   * an answer does not pass.
   */
  public static final String GARBLED = "garbled";
}
