package dev.faultline.results;

import dev.faultline.results.TestCase.Result;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ShellCommand;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A run, represented as a test case for CI servers.
 *
 * @param className the dot-separated name under which CI servers group the test
 * @param name the test's stable name, which does not include the seed
 * @param type the run's verdict, which becomes the type of a failure or error
 * @param message a one-line summary
 * @param text the full output
 */
public record TestCase(
    String className,
    String name,
    Instant started,
    long durationNanos,
    Result result,
    String type,
    String message,
    String text,
    Map<String, String> properties) {

  /** The result of a test case. */
  public enum Result {
    /** No guarantee was violated. */
    PASSED,
    /** A guarantee was violated, or a limit was missed. */
    FAILED,
    /** The run was inconclusive. */
    INCONCLUSIVE,
    /** It was not run. */
    SKIPPED;

    /** Returns the result for a run with the given verdict and exit code. */
    public static Result of(String verdict, int exitCode) {
      return exitCode == ExitCode.VALID.status()
          ? PASSED
          : verdict.equals("INVALID") || exitCode == ExitCode.LIMIT_MISSED.status()
              ? FAILED
              : INCONCLUSIVE;
    }
  }

  /** Returns the test case of something that did not run. */
  public static TestCase skipped(String className, String name, Instant started, String reason) {
    return new TestCase(className, name, started, 0, Result.SKIPPED, "", reason, "", Map.of());
  }

  static TestCase of(FinishedRun run) {
    RunSummary summary = run.summary();
    Map<String, String> properties = new LinkedHashMap<>(Map.of("seed", summary.seed()));
    summary.reproduceCommands().stream()
        .findFirst()
        .ifPresent(command -> properties.put("again", command));
    properties.put("recheck", summary.recheckCommand());
    properties.put("directory", ShellCommand.portablePath(run.directory()));
    properties.putAll(PropertyText.forJunit(summary.properties()));
    return new TestCase(
        "faultline." + summary.deployment().system() + "." + summary.workload(),
        run.testName(),
        summary.started(),
        summary.durationNanos(),
        Result.of(summary.verdict(), summary.exitCode()),
        summary.verdict(),
        run.headline(),
        "seed " + summary.seed() + "\n" + run.screen(ScreenStyle.STORED),
        properties);
  }
}
