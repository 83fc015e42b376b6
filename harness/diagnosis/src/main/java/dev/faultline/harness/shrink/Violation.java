package dev.faultline.harness.shrink;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.results.FindingEvidence;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.OperationText;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The violation that the headline of an INVALID run reports, located in the run's history. */
public record Violation(History history, FindingKind kind, Finding finding) {

  /** Returns the first violation in {@code results}; empty if no checker reported INVALID. */
  public static Optional<Violation> first(History history, List<CheckResult> results) {
    return results.stream()
        .filter(result -> result.verdict() instanceof Verdict.Invalid)
        .findFirst()
        .map(result ->
            new Violation(history, FindingKinds.of(result), firstViolationOrSummary(result)));
  }

  private static Finding firstViolationOrSummary(CheckResult result) {
    return result.violations().isEmpty()
        ? new Finding(Finding.Severity.VIOLATION, result.summary(), null, List.of(), List.of())
        : result.violations().getFirst();
  }

  /**
   * Returns the history index of the event that completes the evidence. A finding without events is
   * certain only at the end of the run.
   */
  public int lastEvent() {
    return finding.events().stream()
        .mapToInt(history::indexOf)
        .filter(index -> index >= 0)
        .max()
        .orElse(history.size() - 1);
  }

  /** Returns the time of {@link #lastEvent}, on the run's clock. */
  public long nanos() {
    return history.timeNanos(lastEvent());
  }

  /** Returns the history indexes of the invocations of the operations in the evidence, in order. */
  public List<Integer> invocations() {
    return new FindingEvidence(history).invocations(finding).stream().sorted().toList();
  }

  /**
   * Returns the invocation of the operation with the impossible result. If the checker names none,
   * this is the operation of the evidence that got its result last.
   */
  public Optional<Integer> impossibleInvocation() {
    Integer named = finding.impossibleEvent();
    int event = named == null ? -1 : history.indexOf(named);
    List<Integer> all = invocations();
    return all.stream()
        .filter(index -> event >= 0 && (index == event || history.counterpart(index) == event))
        .findFirst()
        .or(() ->
            all.stream()
                .filter(this::hasDefiniteOutcome)
                .max(Comparator.comparingInt(history::counterpart)));
  }

  private boolean hasDefiniteOutcome(int invocation) {
    int completion = history.counterpart(invocation);
    return completion >= 0 && history.type(completion) != EventType.INFO;
  }

  /** Returns the node that gave the impossible result, then the nodes that the finding names. */
  public List<String> nodes() {
    return Stream.concat(
            impossibleInvocation().stream()
                .map(invocation -> OperationText.finalNode(history, invocation))
                .filter(Objects::nonNull),
            finding.about().nodes().stream())
        .distinct()
        .toList();
  }
}
