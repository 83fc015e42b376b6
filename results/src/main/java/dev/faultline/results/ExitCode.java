package dev.faultline.results;

import dev.faultline.checkers.Verdict;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;

/**
 * The exit status of a command. The constants are in order of precedence: when a command covers
 * several files or runs, the first applicable one is used.
 *
 * <p>An internal error takes precedence over a violation, because it makes all results
 * untrustworthy. An interruption and an environment that is not ready both leave something
 * unverified, so they come just before {@link #UNKNOWN}.
 */
public enum ExitCode {
  INTERNAL_ERROR(255),
  /** A guarantee was violated, the system did not recover, or a node exited unexpectedly. */
  INVALID(1),
  /** An argument, a scenario, a plan or a history is invalid. */
  BAD_INPUT(254),
  /** The user or the operating system interrupted the command. */
  INTERRUPTED(130),
  /** The environment lacks a prerequisite, so nothing was started. */
  NOT_READY(4),
  /** The result is inconclusive. This includes a cluster or disk that was lost during the run. */
  UNKNOWN(2),
  /** No guarantee was violated, but a declared limit was missed. */
  LIMIT_MISSED(3),
  VALID(0);

  private final int status;

  ExitCode(int status) {
    this.status = status;
  }

  public int status() {
    return status;
  }

  /** Returns the name shown on screens and pages, such as {@code LIMIT MISSED}. */
  public String label() {
    return name().replace('_', ' ');
  }

  public static ExitCode of(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Valid() -> VALID;
      case Verdict.Invalid() -> INVALID;
      case Verdict.Unknown _ -> UNKNOWN;
    };
  }

  /** Returns the exit code with this status; {@link #INTERNAL_ERROR} if there is none. */
  public static ExitCode ofStatus(int status) {
    return Arrays.stream(values())
        .filter(code -> code.status == status)
        .findFirst()
        .orElse(INTERNAL_ERROR);
  }

  /** Returns the code with the highest precedence, or {@link #VALID} if {@code codes} is empty. */
  public static ExitCode worst(Collection<ExitCode> codes) {
    return codes.stream().min(Comparator.naturalOrder()).orElse(VALID);
  }
}
