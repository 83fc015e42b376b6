package dev.faultline.checkers.logs;

import java.util.regex.Pattern;

/**
 * What identifies the unexpected exit of a node. The symptom of its finding is stored as the
 * cause's prefix followed by a detail. Prefixes are part of identifiers, so they must not change.
 */
public enum ExitCause {
  /** A panic, an uncaught exception or an error at the end of the log. */
  MESSAGE("logged "),
  /** The last line of a log without such a message. It may be unrelated to the exit. */
  LAST_LINE("last logged "),
  SIGNAL("killed by SIG"),
  EXIT_CODE("exit code "),
  /** An exception that the in-process simulator caught. */
  EXCEPTION(""),
  /** An invariant whose violation made the simulator stop the node. */
  INVARIANT(""),
  /** Nothing: earlier releases did not distinguish exits without a recognized message. */
  UNRECORDED("");

  /** The reason that a simulator records if a node exits after an earlier power loss. */
  public static final String AFTER_POWER_LOSS = "it had lost its power before";

  private static final Pattern CLASS_NAME =
      Pattern.compile("(?:[\\w#$]+\\.)*[A-Z][\\w#$]*(?:Exception|Error)\\b|(?:[\\w#]+\\.)+[A-Z]");

  private final String prefix;

  ExitCause(String prefix) {
    this.prefix = prefix;
  }

  /** Returns the stored form of this cause with {@code detail}. */
  public String symptom(String detail) {
    return prefix + detail;
  }

  /** Decodes a stored symptom. */
  public static ExitCause of(String symptom) {
    if (symptom.isEmpty() || symptom.startsWith(AFTER_POWER_LOSS)) {
      return UNRECORDED;
    }
    for (ExitCause cause : values()) {
      if (!cause.prefix.isEmpty() && symptom.startsWith(cause.prefix)) {
        return cause;
      }
    }
    return CLASS_NAME.matcher(symptom).lookingAt() ? EXCEPTION : INVARIANT;
  }

  /** Returns whether unrelated bugs are unlikely to share a symptom with this cause. */
  public boolean isSpecific() {
    return this == MESSAGE || this == EXCEPTION || this == INVARIANT;
  }
}
