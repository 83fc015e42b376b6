package dev.faultline.harness.series;

import dev.faultline.checkers.Verdict;
import dev.faultline.harness.hunt.Incompleteness;
import dev.faultline.results.ExitCode;
import dev.faultline.results.JsonFiles;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The result of a hunt.
 *
 * @param details the text about the run of each kind of finding, and the statistics
 * @param brief the text about the verdict and the findings
 */
public record HuntOutcome(HuntSummary summary, String details, String brief) {

  public ExitCode exitCode() {
    return summary.exitCode();
  }

  public long runs() {
    return summary.hunt().record().totals().runs();
  }

  public Verdict verdict() {
    if (exitCode() == ExitCode.INVALID) {
      return Verdict.invalid();
    }
    if (summary.hunt().record().incompleteness().equals(Optional.of(Incompleteness.UNFINISHED))) {
      return Verdict.unknown("the hunt was interrupted");
    }
    return exitCode() == ExitCode.VALID ? Verdict.valid() : Verdict.unknown(summary.whyUnknown());
  }

  /** Returns the directory of the run with the most important finding, if one is stored. */
  public Optional<Path> failedRun() {
    return summary.findings().stream()
        .findFirst()
        .map(HuntSummary.Finding::directory)
        .map(Path::of);
  }

  public String json() {
    return JsonFiles.toJson(summary.toJsonDocument());
  }

  /**
   * Returns the text for people. Without {@code withDetails}, it has them only if they are needed.
   */
  public String text(boolean withDetails) {
    // Without findings, what matters is what has been tested. The violations of a hunt that an
    // earlier release began are not in the assessment.
    boolean isDetailed =
        withDetails
            || summary.assessment().findings().isEmpty()
            || (summary.hunt().record().totals().invalidRuns() > 0
                && summary.assessment().openFindings().isEmpty());
    return (isDetailed ? details + "\n" : "") + brief;
  }
}
