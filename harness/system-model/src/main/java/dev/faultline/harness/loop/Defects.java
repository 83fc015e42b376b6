package dev.faultline.harness.loop;

import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Distinguishes bugs in Faultline or in a driver from failures of the system under test. A bug on
 * the client side must never be reported as a finding about the system.
 */
public final class Defects {

  /** The error code of an operation that ended because of a bug in its client. */
  public static final String CODE = "client-defect";

  /**
   * The error code of an operation whose client program exited or did not start. A fault may cause
   * that, so the run continues, but it is no evidence that the system is unavailable.
   */
  public static final String PROGRAM_DOWN_CODE = "client-program-down";

  /** The error code of an operation that timed out behind a lock or a pool in its driver. */
  public static final String DRIVER_TIMEOUT_CODE = "driver-timeout";

  private static final List<Class<? extends Throwable>> PROGRAMMING_ERRORS =
      List.of(
          Error.class,
          NullPointerException.class,
          ClassCastException.class,
          IndexOutOfBoundsException.class,
          ArithmeticException.class,
          NegativeArraySizeException.class,
          NoSuchElementException.class,
          ConcurrentModificationException.class);

  private Defects() {}

  /** Returns whether {@code failure} indicates a bug in the code that threw it. */
  public static boolean isProgrammingError(Throwable failure) {
    Throwable cause = StageFailure.cause(failure);
    return PROGRAMMING_ERRORS.stream().anyMatch(type -> type.isInstance(cause));
  }

  /**
   * Returns whether an operation's error code indicates a bug in a driver or its client library.
   * Drivers use the name of an unclassified exception as the code.
   */
  public static boolean isDefectCode(String code) {
    return code.equals(CODE)
        || code.equals(PROGRAM_DOWN_CODE)
        || code.endsWith("IndexOutOfBoundsException")
        || PROGRAMMING_ERRORS.stream().anyMatch(type -> type.getSimpleName().equals(code));
  }

  /**
   * Returns whether {@code failure} is a programming error in Faultline or in the class of {@code
   * driver}. Client libraries are excluded, because some throw such exceptions on broken
   * connections.
   */
  public static boolean isInDriver(Throwable failure, Object driver) {
    String driverClass = driver.getClass().getNestHost().getName();
    return isProgrammingError(failure)
        && Arrays.stream(StageFailure.cause(failure).getStackTrace())
            .map(StackTraceElement::getClassName)
            .filter(name -> !name.startsWith("java.") && !name.startsWith("jdk."))
            .findFirst()
            .filter(name ->
                name.startsWith("dev.faultline.")
                    || name.equals(driverClass)
                    || name.startsWith(driverClass + "$"))
            .isPresent();
  }
}
