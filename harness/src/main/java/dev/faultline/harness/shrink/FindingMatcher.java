package dev.faultline.harness.shrink;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.results.FaultDescription;
import dev.faultline.results.FindingKind;
import dev.faultline.results.PowerFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides whether another run shows the same bug as an original run. Immutable.
 *
 * <p>A system often has several bugs, and the one that needs the fewest faults is the easiest to
 * reproduce. A search for a smaller run would therefore drift towards it. To prevent that, a run
 * matches only if all of the following hold:
 *
 * <ol>
 *   <li>Its first violation has exactly the same kind.
 *   <li>If a node crashed with an error message, a node logs the same message, apart from numbers.
 *   <li>If the node that gave the impossible result restarted during the evidence, a node restarts
 *       during the new evidence too.
 *   <li>If the kind is <em>generic</em>, so that unrelated bugs share it, the impossible operation
 *       has the same function, and any earlier restart counts for the previous rule.
 * </ol>
 *
 * <p>These conditions cannot prove that two runs have the same cause; see {@link #doubts}.
 */
public final class FindingMatcher {

  private static final String NO_ORDER = "no-order";

  /** The parts of a log line that differ between runs: addresses, identifiers and numbers. */
  private static final Pattern VARIABLE =
      Pattern.compile("0x\\p{XDigit}+|\\b\\p{XDigit}{8,}\\b|\\d+");

  private final Violation original;

  /** The last error that the crashed node logged, with its variable parts masked. */
  private final Optional<String> crashMessage;

  private final boolean isGeneric;
  private final boolean needsRestart;

  /**
   * Creates a matcher for the first violation of a run.
   *
   * @throws java.util.NoSuchElementException if no checker reported INVALID
   */
  public FindingMatcher(History history, List<CheckResult> results) {
    this.original = Violation.first(history, results).orElseThrow();
    Finding finding = original.finding();
    boolean isCrash =
        finding.is(LogsChecker.Trouble.EXITED)
            && !original.kind().displayName().equals(CheckResult.INVARIANTS);
    this.crashMessage = isCrash ? lastError(original, results) : Optional.empty();
    this.isGeneric =
        original.kind().violation().equals(NO_ORDER)
            || (finding.is(RecoveryChecker.Failure.NOT_RECOVERED) && !original.kind().hasSymptom())
            || (crashMessage.isEmpty() && isUnexplainedExit(finding));
    this.needsRestart = hasRestart(original, isGeneric ? List.of() : original.nodes());
  }

  private static boolean isUnexplainedExit(Finding finding) {
    return finding.is(LogsChecker.Trouble.EXITED)
        && (finding.about().which().isEmpty()
            || finding.about().which().startsWith("it had lost its power"));
  }

  private static Optional<String> lastError(Violation crash, List<CheckResult> results) {
    return loggedErrors(results)
        .filter(error ->
            crash.nodes().stream()
                .map(node -> LogsChecker.Trouble.ALARM.headline(node + " "))
                .anyMatch(error.claim()::startsWith))
        .map(FindingMatcher::maskedMessage)
        .reduce((earlier, later) -> later);
  }

  private static Stream<Finding> loggedErrors(List<CheckResult> results) {
    return results.stream()
        .flatMap(result -> result.findings().stream())
        .filter(finding -> finding.is(LogsChecker.Trouble.ALARM) && !finding.lines().isEmpty());
  }

  private static String maskedMessage(Finding error) {
    return mask(error.lines().getFirst());
  }

  /** Replaces the addresses, identifiers and numbers in a log line with {@code #}. */
  public static String mask(String line) {
    return VARIABLE.matcher(line.strip()).replaceAll("#");
  }

  /** Returns the violation of the original run. */
  public Violation original() {
    return original;
  }

  /** Returns whether a run meets all conditions in the class description. */
  public boolean matches(History history, List<CheckResult> results) {
    return Violation.first(history, results)
        .filter(other -> other.kind().equals(original.kind()) && hasSymptom(results))
        .filter(other -> !needsRestart || hasRestart(other, List.of()))
        .filter(other -> !isGeneric || function(other).equals(function(original)))
        .isPresent();
  }

  /**
   * Returns whether any violation in {@code results} has the original's kind and crash message.
   * Unlike {@link #matches}, this ignores the faults, so it can test whether they are necessary.
   */
  public boolean hasSymptom(List<CheckResult> results) {
    return FindingKind.allIn(results).contains(original.kind())
        && crashMessage
            .map(message ->
                loggedErrors(results).map(FindingMatcher::maskedMessage).anyMatch(message::equals))
            .orElse(true);
  }

  private static String function(Violation violation) {
    return violation.impossibleInvocation().map(violation.history()::f).orElse("");
  }

  /**
   * Returns whether one of {@code nodes}, or any node if that is empty, was down between the start
   * of the evidence and the violation.
   */
  private boolean hasRestart(Violation violation, List<String> nodes) {
    History history = violation.history();
    List<Integer> invocations = violation.invocations();
    if (invocations.isEmpty() && !isGeneric) {
      return false; // An invariant, an assertion or a crash message identifies the bug.
    }
    long fromNanos = isGeneric ? 0 : history.timeNanos(invocations.getFirst());
    long toNanos = violation.nanos();
    FaultWindows faults = FaultWindows.of(history);
    Stream<List<String>> planned =
        faultsBefore(violation)
            .filter(FindingMatcher::restartsNodes)
            .filter(fault -> !fault.isStopped() || fault.stopNanos() >= fromNanos)
            .map(FaultWindow::targets);
    Stream<List<String>> background =
        PowerFailure.allIn(faults).stream()
            .filter(failure -> fromNanos <= failure.timeNanos() && failure.timeNanos() <= toNanos)
            .map(PowerFailure::nodes);
    return Stream.concat(planned, background)
        .anyMatch(targets -> nodes.isEmpty() || !Collections.disjoint(targets, nodes));
  }

  private static boolean restartsNodes(FaultWindow fault) {
    return FaultDescription.restarts(fault) || FaultDescription.shape(fault).equals("lost-writes");
  }

  /** Returns the planned faults that were injected before {@code violation} was complete. */
  public static Stream<FaultWindow> faultsBefore(Violation violation) {
    return FaultWindows.of(violation.history()).windows().stream()
        .filter(fault -> fault.effect() != FaultWindow.Effect.SKIPPED)
        .filter(fault -> fault.startEvent() <= violation.lastEvent());
  }

  /** Returns the reasons why the matching violation {@code other} may still be a different bug. */
  List<String> doubts(Violation other) {
    List<String> doubts = new ArrayList<>();
    if (isGeneric) {
      doubts.add("unrelated bugs can all be reported as '%s'".formatted(original.kind().title()));
    }
    if (followsFault(original) && !followsFault(other) && !other.invocations().isEmpty()) {
      doubts.add("faults preceded the original violation, and none precedes this one");
    }
    return doubts;
  }

  private static boolean followsFault(Violation violation) {
    return faultsBefore(violation).findAny().isPresent()
        || PowerFailure.allIn(FaultWindows.of(violation.history())).stream()
            .anyMatch(failure -> failure.timeNanos() <= violation.nanos());
  }
}
