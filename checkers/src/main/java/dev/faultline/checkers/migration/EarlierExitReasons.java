package dev.faultline.checkers.migration;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Interprets the reasons for a node's exit in histories of earlier releases, which recorded only a
 * sentence.
 */
public final class EarlierExitReasons {

  private static final Pattern INVARIANT_VIOLATION =
      Pattern.compile("(?!\\S+(?:Exception|Error)\\b).*, but .*", Pattern.DOTALL);
  private static final String AFTER_POWER_LOSS = "it had lost its power before; ";

  private EarlierExitReasons() {}

  /**
   * Returns whether {@code reason} has the form in which the simulator reported a violated
   * invariant.
   */
  public static boolean isInvariantViolation(String reason) {
    return INVARIANT_VIOLATION.matcher(reason).matches();
  }

  /** Returns the log message that {@code reason} quotes, if the node exited after a power loss. */
  public static Optional<String> quotedLogMessage(String reason) {
    return reason.startsWith(AFTER_POWER_LOSS)
        ? Optional.of(reason.substring(AFTER_POWER_LOSS.length()))
        : Optional.empty();
  }
}
