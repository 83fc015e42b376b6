package dev.faultline.harness.shrink;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.logs.CrashMessage;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.PowerFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides whether another run shows the same bug as an original run. Immutable.
 *
 * <p>A system often has several bugs, and the one that needs the fewest faults is the easiest to
 * reproduce. A search for a smaller run would therefore drift towards it. To prevent that, a run
 * matches only if all of the following hold:
 *
 * <ol>
 *   <li>Its first violation has {@linkplain FindingKind#matches the same kind}, which includes the
 *       message of a crash.
 *   <li>If the node that gave the impossible result restarted during the evidence, a node restarts
 *       during the new evidence too.
 *   <li>If the kind is <em>generic</em>, so that unrelated bugs share it, the impossible operation
 *       has the same function, and any earlier restart counts for the previous rule.
 * </ol>
 *
 * <p>These conditions cannot prove that two runs have the same cause; see {@link #caveats}.
 */
public final class FindingMatcher {

  private final Violation original;
  private final boolean kindMayMatchUnrelatedBugs;
  private final boolean matchRequiresRestart;

  /**
   * Creates a matcher for the first violation of a run.
   *
   * @throws java.util.NoSuchElementException if no checker reported INVALID
   */
  public FindingMatcher(History history, List<CheckResult> results) {
    this.original = Violation.first(history, results).orElseThrow();
    this.kindMayMatchUnrelatedBugs = original.kind().mayMatchUnrelatedBugs();
    this.matchRequiresRestart =
        hasRestart(original, kindMayMatchUnrelatedBugs ? List.of() : original.nodes());
  }

  /** Replaces the addresses, identifiers and numbers in a log line with {@code #}. */
  public static String mask(String line) {
    return CrashMessage.mask(line);
  }

  /** Returns the violation of the original run. */
  public Violation original() {
    return original;
  }

  /** Returns whether a run meets all conditions in the class description. */
  public boolean matches(History history, List<CheckResult> results) {
    return Violation.first(history, results)
        .filter(other -> other.kind().matches(original.kind()))
        .filter(other -> !matchRequiresRestart || hasRestart(other, List.of()))
        .filter(other ->
            !kindMayMatchUnrelatedBugs
                || impossibleOperationName(other).equals(impossibleOperationName(original)))
        .isPresent();
  }

  /**
   * Returns whether any violation in {@code results} has the original's kind and crash message.
   * Unlike {@link #matches}, this ignores the faults, so it can test whether they are necessary.
   */
  public boolean hasSymptom(List<CheckResult> results) {
    return FindingKinds.allIn(results).stream().anyMatch(original.kind()::matches);
  }

  private static String impossibleOperationName(Violation violation) {
    return violation.impossibleInvocation().map(violation.history()::f).orElse("");
  }

  /**
   * Returns whether one of {@code nodes}, or any node if that is empty, was down between the start
   * of the evidence and the violation.
   */
  private boolean hasRestart(Violation violation, List<String> nodes) {
    History history = violation.history();
    List<Integer> invocations = violation.invocations();
    if (invocations.isEmpty() && !kindMayMatchUnrelatedBugs) {
      return false; // An invariant, an assertion or a crash message identifies the bug.
    }
    long fromNanos = kindMayMatchUnrelatedBugs ? 0 : history.timeNanos(invocations.getFirst());
    long toNanos = violation.nanos();
    FaultWindows faults = FaultWindows.of(history);
    Stream<List<String>> planned =
        faultsBefore(violation)
            .filter(FaultWindow::keepsTargetsDown)
            .filter(fault -> !fault.isStopped() || fault.stopNanos() >= fromNanos)
            .map(FaultWindow::targets);
    Stream<List<String>> background =
        PowerFailure.allIn(faults).stream()
            .filter(failure -> fromNanos <= failure.timeNanos() && failure.timeNanos() <= toNanos)
            .map(PowerFailure::nodes);
    return Stream.concat(planned, background)
        .anyMatch(targets -> nodes.isEmpty() || !Collections.disjoint(targets, nodes));
  }

  /** Returns the planned faults that were injected before {@code violation} was complete. */
  public static Stream<FaultWindow> faultsBefore(Violation violation) {
    return FaultWindows.of(violation.history()).windows().stream()
        .filter(fault -> fault.effect() != FaultWindow.Effect.SKIPPED)
        .filter(fault -> fault.startEvent() <= violation.lastEvent());
  }

  /** Returns the reasons why the matching violation {@code other} may still be a different bug. */
  List<String> caveats(Violation other) {
    List<String> caveats = new ArrayList<>();
    if (kindMayMatchUnrelatedBugs) {
      caveats.add("unrelated bugs can all be reported as '%s'".formatted(original.kind().title()));
    }
    if (followsFault(original) && !followsFault(other) && !other.invocations().isEmpty()) {
      caveats.add("faults preceded the original violation, and none precedes this one");
    }
    return caveats;
  }

  private static boolean followsFault(Violation violation) {
    return faultsBefore(violation).findAny().isPresent()
        || PowerFailure.allIn(FaultWindows.of(violation.history())).stream()
            .anyMatch(failure -> failure.timeNanos() <= violation.nanos());
  }
}
