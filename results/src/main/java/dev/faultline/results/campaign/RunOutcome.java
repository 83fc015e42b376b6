package dev.faultline.results.campaign;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.results.ExitCode;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.FinishedRun;
import dev.faultline.results.RunSummary;
import dev.faultline.results.SeriesEvidence;
import dev.faultline.results.VersionTimeline;
import dev.faultline.results.compare.AnswerComparison;
import dev.faultline.results.compare.ComparisonReport;
import dev.faultline.results.compare.SystemComparison;
import dev.faultline.results.series.Identity;
import dev.faultline.results.series.RunContext;
import dev.faultline.results.text.ScreenStyle;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a cell's run. It contains everything that campaign reports and later comparisons
 * need, so that they still work after the run's directory has been deleted. Immutable.
 *
 * @param verdict {@code VALID}, {@code INVALID}, {@code UNKNOWN}, or {@link #NOT_STARTED}
 * @param exitCode the status with which {@code faultline run} would have exited
 * @param headline the headline that explains the verdict
 * @param kinds the kinds of its findings, the most important first; empty unless it is INVALID
 * @param durationNanos the run's duration, including checking
 * @param directory the run's directory, relative to the campaign's; null if it has none
 * @param reproduceCommand the command that reproduces the run; null if it can only be reproduced
 *     from its own directory
 * @param terminalOutput the run's final terminal output; null if it passed
 * @param assertions for each of the system's own assertions that should be reached in some run,
 *     whether this run reached it
 * @param evidence null if the run was not checked, or an earlier release stored it
 * @param upgradedTo the version to which nodes were upgraded; null if none was
 * @param context null if the run was not checked, or an earlier release stored it
 */
public record RunOutcome(
    String verdict,
    int exitCode,
    @JsonProperty(value = "sentence", required = true) String headline,
    List<FindingKind> kinds,
    @Nullable String systemVersion,
    Instant started,
    long durationNanos,
    OutcomeCounts operations,
    @Nullable Long recoveryNanos,
    @Nullable String directory,
    @JsonProperty(value = "again", required = true) @Nullable String reproduceCommand,
    @JsonProperty(value = "screen", required = true) @Nullable String terminalOutput,
    @JsonProperty(isRequired = OptBoolean.FALSE)
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        @JsonInclude(Include.NON_EMPTY)
        Map<String, Boolean> assertions,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonInclude(Include.NON_NULL)
        @Nullable SeriesEvidence evidence,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonInclude(Include.NON_NULL)
        @Nullable String upgradedTo,
    @JsonProperty(isRequired = OptBoolean.FALSE) @JsonInclude(Include.NON_NULL)
        @Nullable RunContext context) {

  /** The verdict of a run that could not be started. */
  public static final String NOT_STARTED = "NOT STARTED";

  public RunOutcome {
    // Several legacy kinds may map to the same current one.
    kinds = kinds.stream().distinct().toList();
    assertions = Collections.unmodifiableMap(new TreeMap<>(assertions));
  }

  /** Returns the outcome of a run that was checked. */
  public static RunOutcome of(
      FinishedRun run, String system, Path campaignDirectory, @Nullable String reproduceCommand) {
    RunSummary summary = run.summary();
    VersionTimeline versions = VersionTimeline.of(FaultWindows.of(run.history()));
    Map<String, Boolean> assertions = new TreeMap<>();
    run.results().forEach(result -> assertions.putAll(AssertionsChecker.reached(result)));
    return new RunOutcome(
        summary.verdict(),
        summary.exitCode(),
        run.headline(),
        FindingKinds.allIn(run.results()),
        summary.deployment().systemVersion(),
        summary.started(),
        summary.durationNanos(),
        summary.measurements().operations(),
        summary.measurements().recoveryNanos(),
        relativePath(campaignDirectory, run.directory()),
        reproduceCommand,
        summary.exitCode() == 0 ? null : run.screen(ScreenStyle.STORED),
        assertions,
        SeriesEvidence.of(run.history(), run.results()),
        versions.periods().stream().anyMatch(VersionTimeline.Period::upgraded)
            ? versions.label(true)
            : null,
        RunContext.of(system, run.history(), run.results()));
  }

  /**
   * Returns the outcome of a comparison of answers. Each difference is a finding, unless Faultline
   * itself accepts it.
   *
   * @param acceptedIds the identifiers that the campaign accepts
   */
  public static RunOutcome of(
      AnswerComparison answers,
      Set<String> acceptedIds,
      Path campaignDirectory,
      Path directory,
      Instant started) {
    List<AnswerComparison.Difference> found =
        answers.exitCode() == ExitCode.UNKNOWN
            ? List.of()
            : answers.differences().stream()
                .filter(each -> each.acceptedBecause() == null || acceptedIds.contains(each.id()))
                .toList();
    ExitCode code = found.isEmpty() ? answers.exitCode() : ExitCode.INVALID;
    ComparisonReport report = new ComparisonReport(SystemComparison.of(answers));
    return new RunOutcome(
        code.label(),
        code.status(),
        found.isEmpty()
            ? report.headline()
            : "Differs from " + answers.reference() + " in " + found.getFirst().summary(),
        found.stream()
            .map(each -> FindingKinds.named(Identity.ANSWERS, each.summary() + " " + each.id()))
            .toList(),
        null,
        started,
        answers.durationNanos(),
        OutcomeCounts.NONE,
        null,
        relativePath(campaignDirectory, directory),
        null,
        code == ExitCode.VALID ? null : report.screen(ScreenStyle.STORED, directory),
        Map.of(),
        null,
        null,
        null);
  }

  /**
   * Returns {@code run} relative to {@code campaignDirectory}. Both are made absolute first,
   * because often only one of them is.
   */
  private static String relativePath(Path campaignDirectory, Path run) {
    Path from = campaignDirectory.toAbsolutePath().normalize();
    return from.relativize(run.toAbsolutePath().normalize()).toString().replace('\\', '/');
  }

  /**
   * Returns the outcome of a run that was never checked.
   *
   * @param code {@link ExitCode#NOT_READY} if it could not be started
   */
  public static RunOutcome notChecked(
      ExitCode code, String reason, String terminalOutput, Instant started, long durationNanos) {
    String verdict = code == ExitCode.NOT_READY ? NOT_STARTED : "UNKNOWN";
    int status = code.status();
    return new RunOutcome(
        verdict,
        status,
        reason,
        List.of(),
        null,
        started,
        durationNanos,
        OutcomeCounts.NONE,
        null,
        null,
        null,
        terminalOutput,
        Map.of(),
        null,
        null,
        null);
  }

  /** Returns the system's version, with the new one after an upgrade; empty if neither is known. */
  String versions() {
    return (Objects.requireNonNullElse(systemVersion, "")
            + (upgradedTo == null ? "" : " upgraded to " + upgradedTo))
        .strip();
  }

  public boolean passed() {
    return exitCode == ExitCode.VALID.status();
  }

  public boolean failed() {
    return verdict.equals("INVALID");
  }

  /** Reports whether the run was conclusive: it either passed or found a violation. */
  public boolean conclusive() {
    return passed() || failed();
  }

  /** Reports whether only the run's plan or the machine made it inconclusive. */
  public boolean allowsReplacement() {
    return exitCode == ExitCode.UNKNOWN.status()
        && evidence != null
        && new RunProperties(evidence.properties()).isReplaceable();
  }
}
