package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The outcome that a type, a status or an error reports. If they disagree, the last constant wins.
 */
enum ReportedOutcome {
  INVOKED("invoke invocation call request start"),
  OK(
      "ok success succeeded committed applied ack done complete completed completion return response end found none nil null"),
  /** Something went wrong, and the operation may still take effect. */
  ERROR("error err exception unavailable"),
  /** Most recorders mean that it had no effect, but some also call a timeout so. */
  FAILED("fail failed failure aborted abort rejected refused conflict"),
  MISMATCH("mismatch comparefailed casfailed casmismatch preconditionfailed"),
  ABSENT("notfound nokey nosuchkey keynotfound keydoesnotexist nonode absent missing"),
  UNKNOWN(
      "info unknown indeterminate timeout timedout deadlineexceeded pending maybe ambiguous uncertain incomplete");

  private static final int MAX_LENGTH = 24;
  private static final Map<String, ReportedOutcome> BY_WORD = new HashMap<>();

  static {
    for (ReportedOutcome outcome : values()) {
      for (String word : outcome.words.split(" ", -1)) {
        BY_WORD.put(word, outcome);
        BY_WORD.put("err" + word, outcome);
      }
    }
  }

  private final String words;

  ReportedOutcome(String words) {
    this.words = words;
  }

  /** Returns the outcome that {@code value} names, ignoring case and punctuation, or null. */
  static @Nullable ReportedOutcome of(Json value) {
    if (!(value instanceof Json.Text(String text))
        || text.isEmpty()
        || text.length() > MAX_LENGTH
        || Character.isDigit(text.charAt(text.length() - 1))) {
      return null;
    }
    ReportedOutcome exact = BY_WORD.get(text);
    return exact != null ? exact : BY_WORD.get(EventMember.normalize(text));
  }

  /** Also accepts a boolean, the code 0, and the status codes of HTTP. */
  static @Nullable ReportedOutcome ofStatus(Json status) {
    if (status instanceof Json.Int(long code)) {
      return code == 202
          ? UNKNOWN
          : code == 0 || code / 100 == 2
              ? OK
              : code == 404
                  ? ABSENT
                  : code / 100 == 5 ? ERROR : code == 409 || code == 412 ? FAILED : null;
    }
    return status instanceof Json.Bool(boolean isOk) ? (isOk ? OK : ERROR) : of(status);
  }
}
