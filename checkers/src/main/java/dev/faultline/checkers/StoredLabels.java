package dev.faultline.checkers;

import java.util.Locale;

/**
 * The released labels of enum constants. Histories, results, options and finding identifiers
 * contain them, so they stay the same when a constant is renamed.
 */
public final class StoredLabels {
  private StoredLabels() {}

  /**
   * Returns the label of {@code constant}, which by default is {@code stale-read} for {@code
   * STALE_READ}.
   */
  public static String of(Enum<?> constant) {
    return switch (constant.getDeclaringClass().getSimpleName() + "." + constant.name()) {
      case "ObjectAnomaly.DUPLICATE_DELIVERY" -> "taken-twice";
      case "ObjectAnomaly.OUT_OF_ORDER_DELIVERY" -> "overtaken";
      case "ObjectAnomaly.LOST_MESSAGE" -> "never-taken";
      case "ObjectAnomaly.NOT_LINEARIZABLE" -> "no-order";
      case "CoordinationAnomaly.STALE_OBSERVATION" -> "stale-word";
      case "CoordinationAnomaly.UNPROCLAIMED_VALUE" -> "garbage-word";
      case "RevisionAnomaly.UNREQUESTED_EVENT" -> "unasked-change";
      case "RevisionAnomaly.PROGRESS_BEFORE_START" -> "unasked-progress";
      case "RevisionAnomaly.OUT_OF_ORDER_EVENT" -> "disordered-change";
      case "RevisionAnomaly.STALE_REGISTRATION" -> "lingering-instance";
      case "Failure.FAILED_ASSERTION" -> "broken-assertion";
      case "Failure.INVALID_HISTORY" -> "broken-history";
      case "Outcome.FAILED" -> "broken";
      case "Outcome.GUIDANCE" -> "nearer";
      case "Outcome.DECLARED" -> "expected";

      case "Outcome.SETUP_COMPLETE" -> "setup_complete";
      case "LogAnomaly.EXITED" -> "exited unasked";
      case "LogAnomaly.INTERNAL_ERROR" -> "answered a request with an internal error";
      case "LogAnomaly.LOGGED_ERROR" -> "logged an alarm";
      default -> constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    };
  }
}
