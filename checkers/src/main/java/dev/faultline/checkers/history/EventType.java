package dev.faultline.checkers.history;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The step of an operation that an {@link Event} records. */
public enum EventType {
  /** The operation is about to be sent. */
  INVOKE,
  /** The operation took effect exactly once, between its invocation and this event. */
  OK,
  /** The operation did not take effect and never will. */
  FAIL,
  /** The outcome is unknown: the operation may take effect at any later time, or never. */
  INFO;

  private static final EventType[] ALL = values();

  private final String word = name().toLowerCase(Locale.ROOT);

  /** Returns the name of this type in a history file: {@code invoke, ok, fail, info}. */
  public String word() {
    return word;
  }

  /**
   * Parses a type name, ignoring case, surrounding whitespace and a leading colon. Returns null if
   * it is unknown.
   */
  static @Nullable EventType fromLabel(String label) {
    return switch (label) {
      case "invoke" -> INVOKE;
      case "ok" -> OK;
      case "fail" -> FAIL;
      case "info" -> INFO;
      default -> {
        String normalized = EventSyntax.normalize(label);
        for (EventType type : ALL) {
          if (type.word.equalsIgnoreCase(normalized)) {
            yield type;
          }
        }
        yield null;
      }
    };
  }
}
