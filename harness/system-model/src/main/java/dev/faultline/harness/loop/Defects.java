package dev.faultline.harness.loop;

import dev.faultline.checkers.service.ClientErrors;
import java.util.Arrays;

/**
 * Distinguishes bugs in Faultline or in a driver from failures of the system under test. A bug on
 * the client side must never be reported as a finding about the system.
 */
public final class Defects {

  private Defects() {}

  /** Returns whether {@code failure} indicates a bug in the code that threw it. */
  public static boolean isProgrammingError(Throwable failure) {
    Throwable cause = StageFailure.cause(failure);
    return ClientErrors.PROGRAMMING_ERRORS.stream().anyMatch(type -> type.isInstance(cause));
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
