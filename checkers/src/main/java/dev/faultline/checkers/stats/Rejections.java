package dev.faultline.checkers.stats;

import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.coordination.LockFunctions;
import dev.faultline.checkers.history.OperationError;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the errors with which a working system rejects a request, as opposed to failing. */
public final class Rejections {
  private static final Set<String> BUILT_IN_CODES =
      Set.of(
          OperationError.COMPARE_FAILED,
          FencingChecker.REFUSED,
          LockFunctions.GAVE_UP,
          "insufficient-funds",
          "not-elected");

  /**
   * HTTP statuses below 500, except those for credentials, unknown methods, timeouts, locks and
   * rate limits, and the SQLSTATEs of constraints and of errors that a procedure raises.
   */
  private static final Pattern APPLICATION_CODES =
      Pattern.compile("http-(?!401|405|408|423|429)[234]\\d\\d|no-row|23\\w{3}|P0001|45000");

  private Rejections() {}

  /**
   * Returns whether {@code error} may be the right answer in the system's current state.
   *
   * @param isApplication whether the user defined the operation, which may then be rejected for
   *     reasons such as "sold out"
   */
  public static boolean includes(OperationError error, boolean isApplication) {
    return BUILT_IN_CODES.contains(error.code())
        || (isApplication && error.definite() && APPLICATION_CODES.matcher(error.code()).matches());
  }

  /** Returns whether {@code error} can mean that what an operation adds already exists. */
  public static boolean isConflict(OperationError error) {
    return error.code().equals("http-409") || error.code().startsWith("23");
  }
}
