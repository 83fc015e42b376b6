package dev.faultline.checkers.service;

import dev.faultline.checkers.history.OperationError;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.regex.Pattern;

/** Distinguishes the errors that arise in a client from the responses of a node. */
public final class ClientErrors {

  /** The error code of an operation that ended because of a bug in its client. */
  public static final String DEFECT = "client-defect";

  /**
   * The error code of an operation whose client program exited or did not start. A fault may cause
   * that, so the run continues, but it is no evidence that the system is unavailable.
   */
  public static final String PROGRAM_DOWN = "client-program-down";

  /** The error code of an operation that timed out behind a lock or a pool in its driver. */
  public static final String DRIVER_TIMEOUT = "driver-timeout";

  /** The exceptions that indicate a bug in the code that threw them. */
  public static final List<Class<? extends Throwable>> PROGRAMMING_ERRORS =
      List.of(
          Error.class,
          NullPointerException.class,
          ClassCastException.class,
          IndexOutOfBoundsException.class,
          ArithmeticException.class,
          NegativeArraySizeException.class,
          NoSuchElementException.class,
          ConcurrentModificationException.class);

  /** Matches the error codes and exception names that mean no response. SQLSTATE 08 is one too. */
  private static final Pattern NO_RESPONSE =
      Pattern.compile(
          "time-?out|connect|socket|eof|closed|deadline|no-answer|no-client|not-sent|unavailable|^08",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern TIMEOUT = Pattern.compile("(?i)time-?out|deadline|no-answer|504");

  private ClientErrors() {}

  /**
   * Returns whether an operation's error code indicates a bug in a driver or its client library.
   * Drivers use the name of an unclassified exception as the code.
   */
  public static boolean isDefect(String code) {
    return code.equals(DEFECT)
        || code.equals(PROGRAM_DOWN)
        || code.endsWith("IndexOutOfBoundsException")
        || PROGRAMMING_ERRORS.stream().anyMatch(type -> type.getSimpleName().equals(code));
  }

  /** Returns whether {@code error} came from a node, so that the connection to it works. */
  public static boolean isResponse(OperationError error) {
    return !NO_RESPONSE.matcher(error.code()).find() && !isDefect(error.code());
  }

  /** Returns whether {@code error} means that a client or a server gave up waiting. */
  public static boolean isTimeout(OperationError error) {
    return TIMEOUT.matcher(error.code()).find();
  }

  /** Returns whether {@code error} means that the node did not respond to a working client. */
  public static boolean isUnanswered(OperationError error) {
    return !isResponse(error) && !blamesClient(error);
  }

  static boolean blamesClient(OperationError error) {
    return isDefect(error.code()) || error.code().equals(DRIVER_TIMEOUT);
  }
}
