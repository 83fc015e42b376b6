package dev.faultline.checkers;

import dev.faultline.checkers.json.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a check, from which a checker builds its {@code CheckResult}. The verdict is
 * INVALID if there are findings, otherwise UNKNOWN if {@code unknownReason} is set, and otherwise
 * VALID.
 *
 * @param findings the violations; the first one supplies the summary
 * @param validSummary the summary to use if the history is valid
 * @param unknownReason why the history did not exercise the guarantee, or null if it did
 * @param details machine-readable statistics
 */
public record CheckOutcome(
    List<Finding> findings, String validSummary, @Nullable String unknownReason, Json.Obj details) {

  /** Creates an outcome without details. */
  public CheckOutcome(List<Finding> findings, String validSummary, @Nullable String unknownReason) {
    this(findings, validSummary, unknownReason, new Json.Obj(Map.of()));
  }

  /** Returns a copy with one more numeric detail. */
  public CheckOutcome with(String name, long number) {
    return with(name, Json.of(number));
  }

  public CheckOutcome with(String name, Json detail) {
    return new CheckOutcome(findings, validSummary, unknownReason, details.with(name, detail));
  }

  /** Returns a copy with the {@linkplain CheckResult#violationCount number of violations}. */
  public CheckOutcome withViolationCount(Json count) {
    return findings.isEmpty() ? this : with(CheckResult.VIOLATION_COUNT, count);
  }

  /**
   * Converts this to the result of the named checker, which started when {@code System.nanoTime()}
   * was {@code startNanos}.
   */
  public CheckResult toResult(String checker, long startNanos) {
    return toResult(checker, startNanos, 0);
  }

  /**
   * Converts this to the result of the named checker. If there are findings and {@code
   * additionalFindings} is positive, the summary ends with "and N more".
   */
  public CheckResult toResult(String checker, long startNanos, int additionalFindings) {
    Verdict verdict = Verdict.valid();
    String summary = validSummary;
    if (!findings.isEmpty()) {
      verdict = Verdict.invalid();
      summary =
          findings.getFirst().claim()
              + (additionalFindings > 0 ? "; and " + additionalFindings + " more" : "");
    } else if (unknownReason != null) {
      verdict = Verdict.unknown(unknownReason);
      summary = unknownReason;
    }
    return new CheckResult(
        checker, verdict, summary, findings, details, System.nanoTime() - startNanos, 0);
  }
}
