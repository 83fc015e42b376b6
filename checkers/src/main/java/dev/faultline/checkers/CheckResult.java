package dev.faultline.checkers;

import dev.faultline.checkers.history.Doubt;
import dev.faultline.checkers.json.Json;
import java.util.List;

/**
 * The result of one checker on one recording.
 *
 * @param checker the checker's name
 * @param verdict what it found
 * @param summary one sentence, for people
 * @param findings what it has to show, worst first
 * @param details figures for machines, by name
 * @param elapsedNanos how long it took
 * @param peakBytes the most memory that it accounted for, in bytes
 */
public record CheckResult(
    String checker,
    Verdict verdict,
    String summary,
    List<Finding> findings,
    Json.Obj details,
    long elapsedNanos,
    long peakBytes) {

  /** The detail that counts violations of the simulator's invariants; absent if there are none. */
  public static final String INVARIANT_VIOLATIONS = "invariantViolations";

  /** The name under which people see those violations. */
  public static final String INVARIANTS = "invariants";

  public CheckResult {
    findings = List.copyOf(findings);
  }

  /**
   * Returns the checker's name for people. This is {@link #checker}, except that violations of the
   * simulator's invariants, which are stored under {@code logs}, are shown as {@code invariants}.
   */
  public String displayName() {
    return details.members().containsKey(INVARIANT_VIOLATIONS) ? INVARIANTS : checker;
  }

  /** Returns the same result, or UNKNOWN if it depends on what {@code doubt} says. */
  public CheckResult doubted(Doubt doubt) {
    if (verdict instanceof Verdict.Valid && !doubt.ofValid()) {
      return this;
    }
    String without = verdict.word();
    if (verdict instanceof Verdict.Unknown(String why)) {
      if (!doubt.ofValid() || why.contains(doubt.what())) {
        return this;
      }
      without = why;
    }
    String reason = doubt.what() + " (otherwise the result would be: " + without + ")";
    return new CheckResult(
        checker, Verdict.unknown(reason), reason, List.of(), details, elapsedNanos, peakBytes);
  }

  /** Returns the findings that are violations, worst first. */
  public List<Finding> violations() {
    return findings.stream()
        .filter(finding -> finding.severity() == Finding.Severity.VIOLATION)
        .toList();
  }
}
