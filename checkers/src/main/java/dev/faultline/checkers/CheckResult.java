package dev.faultline.checkers;

import dev.faultline.checkers.history.Doubt;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.Origin;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import java.util.function.Predicate;

/**
 * The result of running one checker on one recording.
 *
 * @param checker the checker's name
 * @param verdict VALID, INVALID or UNKNOWN
 * @param summary a human-readable summary in one sentence
 * @param findings the violations and warnings, most severe first
 * @param details machine-readable statistics, by name
 * @param elapsedNanos the duration of the check, in nanoseconds
 * @param peakBytes the peak memory use that the checker accounted for, in bytes
 */
public record CheckResult(
    String checker,
    Verdict verdict,
    String summary,
    List<Finding> findings,
    Json.Obj details,
    long elapsedNanos,
    long peakBytes) {

  /**
   * The key in {@code details} for the number of violations of the simulator's invariants. Absent
   * if there are none.
   */
  public static final String INVARIANT_VIOLATIONS = "invariantViolations";

  /** The display name of a result that reports violations of the simulator's invariants. */
  public static final String INVARIANTS = "invariants";

  /**
   * The key in {@code details} that marks a result {@linkplain #withoutEvidence without evidence}.
   */
  public static final String MISSING_EVIDENCE = "missingEvidence";

  /** The key in {@code details} for the ignored fields, and for an inferred unit of time. */
  public static final String LAYOUT = "layout";

  /**
   * The key in {@code details} for the {@link #violationCount}: a number, or an object with one for
   * each kind. Absent if there are no violations.
   */
  public static final String VIOLATION_COUNT = "violationCount";

  public CheckResult {
    findings = List.copyOf(findings);
  }

  /**
   * Returns the checker's display name. This is {@link #checker}, except that violations of the
   * simulator's invariants, which are stored under {@code logs}, are shown as {@code invariants}.
   */
  public String displayName() {
    return details.members().containsKey(INVARIANT_VIOLATIONS) ? INVARIANTS : checker;
  }

  /**
   * Returns an UNKNOWN result without findings if the ambiguity {@code doubt} could change the
   * verdict. Otherwise returns this result.
   */
  public CheckResult doubted(Doubt doubt) {
    if (verdict instanceof Verdict.Valid && !doubt.ofValid()) {
      return this;
    }
    String originalVerdict = verdict.word();
    if (verdict instanceof Verdict.Unknown(String unknownReason)) {
      if (!doubt.ofValid() || unknownReason.contains(doubt.what())) {
        return this;
      }
      originalVerdict = unknownReason;
    }
    String reason = doubt.what() + " (otherwise the result would be: " + originalVerdict + ")";
    return new CheckResult(
        checker, Verdict.unknown(reason), reason, List.of(), details, elapsedNanos, peakBytes);
  }

  /** Qualifies a result that depends on durations, such as those of leases, in {@code history}. */
  public CheckResult dependingOnDurations(History history) {
    return history.hasUncertainTimeUnit()
        ? doubted(
            new Doubt(
                "the times may also be nanoseconds since a boot; declare their unit in a mapping, as in time: {at: .time, unit: us}",
                /* ofValid= */ true))
        : this;
  }

  /** Returns this result with the doubt and the layout of an imported history. */
  public CheckResult qualifiedBy(History history) {
    String layout = history.origin().map(Origin::layout).orElse("");
    CheckResult result =
        layout.isEmpty()
            ? this
            : new CheckResult(
                checker,
                verdict,
                summary,
                findings,
                details.with(LAYOUT, Json.of(layout)),
                elapsedNanos,
                peakBytes);
    return history.doubt().map(result::doubted).orElse(result);
  }

  /** Returns an UNKNOWN result because the clients did not observe what {@code reason} names. */
  public CheckResult withoutEvidence(String reason) {
    Json.Obj marked = details.with(MISSING_EVIDENCE, Json.of(true));
    return new CheckResult(
        checker, Verdict.unknown(reason), reason, List.of(), marked, elapsedNanos, peakBytes);
  }

  /**
   * Returns how many keys, values or operations have a violation of a kind that {@code isIncluded}.
   * A checker that does not count by kind returns its total.
   */
  public long violationCount(Predicate<String> isIncluded) {
    if (Members.member(details, VIOLATION_COUNT) instanceof Json.Obj byKind) {
      // One operation can have several kinds of violation.
      return byKind.members().keySet().stream()
          .filter(isIncluded)
          .mapToLong(kind -> Members.number(byKind, kind))
          .max()
          .orElse(0);
    }
    return Math.max(violations().size(), Members.number(details, VIOLATION_COUNT));
  }

  /** Returns the findings that are violations, most severe first. */
  public List<Finding> violations() {
    return findings.stream()
        .filter(finding -> finding.severity() == Finding.Severity.VIOLATION)
        .toList();
  }
}
