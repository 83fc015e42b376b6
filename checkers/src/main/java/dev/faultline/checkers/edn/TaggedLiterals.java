package dev.faultline.checkers.edn;

import dev.faultline.checkers.json.Json;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Locale;

/** Gives equal values of EDN's built-in tags one spelling. */
final class TaggedLiterals {

  /** An instant may end after any of its fields. */
  private static final String DEFAULT_FIELDS = "0000-01-01T00:00:00";

  private TaggedLiterals() {}

  static Json normalize(String tag, Json value) {
    if (!(value instanceof Json.Text(String text))) {
      return value;
    }
    return switch (tag) {
      case "uuid" -> Json.of(text.toLowerCase(Locale.ROOT));
      case "inst" -> Json.of(inUtc(text));
      default -> value;
    };
  }

  private static String inUtc(String instant) {
    String complete = instant;
    if (!instant.matches(".*(Z|[-+]\\d\\d:\\d\\d)")) {
      complete +=
          DEFAULT_FIELDS.substring(Math.min(instant.length(), DEFAULT_FIELDS.length())) + "Z";
    }
    try {
      return OffsetDateTime.parse(complete).toInstant().toString();
    } catch (DateTimeParseException _) {
      return instant;
    }
  }
}
