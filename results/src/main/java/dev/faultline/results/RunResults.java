package dev.faultline.results;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code results.json}: the results of a run's checkers, and the table that
 * classified its errors. Immutable.
 *
 * @param errorTable the rules that classified errors as definite or indefinite, in matching order
 * @param nodeVersions the version of each node over time; null unless the run had an upgrade
 */
public record RunResults(
    int version,
    List<Check> checks,
    List<ErrorRow> errorTable,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable List<VersionTimeline.Period> nodeVersions) {

  /** The version of the format that this class reads and writes. */
  public static final int VERSION = 1;

  /** The stored result of one checker. */
  public record Check(
      String checker,
      String verdict,
      @Nullable String reason,
      String summary,
      long milliseconds,
      long peakBytes,
      Json.Obj details,
      List<Finding> findings) {

    /** Converts this stored form back to a checker's result. */
    public CheckResult result() {
      Verdict parsedVerdict =
          switch (verdict) {
            case "VALID" -> Verdict.valid();
            case "INVALID" -> Verdict.invalid();
            default -> Verdict.unknown(Objects.requireNonNullElse(reason, "no reason was stored"));
          };
      return new CheckResult(
          checker, parsedVerdict, summary, findings, details, milliseconds * 1_000_000, peakBytes);
    }

    public static Check of(CheckResult result) {
      var _ = FindingKinds.allIn(List.of(result)); // Records FormerNames before it is masked.
      return new Check(
          result.checker(),
          result.verdict().word(),
          result.verdict() instanceof Verdict.Unknown(String reason) ? reason : null,
          result.summary(),
          Math.round(result.elapsedNanos() / 1e6),
          result.peakBytes(),
          result.details(),
          result.findings());
    }
  }

  /**
   * One rule of the table that classifies errors as definite or indefinite.
   *
   * @param status the system's own code for the error, or {@code *}
   * @param unsentOnly whether the rule matches only requests that were never sent
   * @param code the error code that the history records
   * @param definite whether the error proves that the operation had no effect
   * @param rationale the reason for this classification
   */
  public record ErrorRow(
      String status,
      String text,
      boolean unsentOnly,
      String code,
      boolean definite,
      @JsonProperty(value = "why", required = true) String rationale) {}

  public static RunResults of(List<CheckResult> results, List<ErrorRow> errorTable) {
    return new RunResults(VERSION, results.stream().map(Check::of).toList(), errorTable, null);
  }

  /** Returns a copy that includes the nodes' versions, if the run had an upgrade. */
  public RunResults with(VersionTimeline versions) {
    return versions.periods().isEmpty()
        ? this
        : new RunResults(version, checks, errorTable, versions.periods());
  }

  public void write(Path file) throws IOException {
    JsonFiles.write(file, this);
  }

  /** Reads results, as {@link JsonFiles#read} does. */
  public static RunResults read(Path file) throws IOException {
    return JsonFiles.read(file, RunResults.class, VERSION);
  }
}
