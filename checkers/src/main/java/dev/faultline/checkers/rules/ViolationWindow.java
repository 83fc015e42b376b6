package dev.faultline.checkers.rules;

import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The period in which a rule became false, and the operations that may have caused it.
 *
 * <p>The period starts with the last query that satisfied the rule and completed before the
 * violating query began. It ends with the violating result. The checker does not know what the
 * operations do, so it can only list those that were open in this period.
 */
final class ViolationWindow {

  /** With the two queries, this many operations fill the diagram of a report. */
  private static final int MAX_SUSPECTS = 14;

  private final History history;
  private final int violatingCompletion;

  /** The invocation of the last query that satisfied the rule, or -1. */
  private final int lastPassingQuery;

  /** The invocations of the operations that were open, most suspicious first. */
  private final List<Integer> open = new ArrayList<>();

  /** The invocations of earlier operations with an unknown outcome, latest first. */
  private final List<Integer> earlierUnknown = new ArrayList<>();

  /** Finds the period that ends with {@code violatingCompletion}, the rule's first wrong result. */
  ViolationWindow(History history, int violatingCompletion) {
    this.history = history;
    this.violatingCompletion = violatingCompletion;
    this.lastPassingQuery = findLastPassingQuery();
    for (int event = violatingCompletion - 1; event >= 0; event--) {
      if (history.type(event) == EventType.INVOKE && !isQuery(event)) {
        int end = history.counterpart(event);
        if (end < 0 || end > lastPassingQuery) {
          open.add(event);
        } else if (history.type(end) == EventType.INFO) {
          earlierUnknown.add(event);
        }
      }
    }
    open.sort(RulesChecker.mostSuspiciousFirst(history));
  }

  private int findLastPassingQuery() {
    FindingFactory findingFactory = new FindingFactory(history);
    int queryInvocation = history.counterpart(violatingCompletion);
    for (int event = queryInvocation - 1; event >= 0; event--) {
      int end = history.counterpart(event);
      if (history.type(event) == EventType.INVOKE
          && isQuery(event)
          && QueryStage.of(history.value(event)) == QueryStage.DUE
          && end >= 0
          && end < queryInvocation
          && history.type(end) == EventType.OK
          && findingFactory.key(event).equals(findingFactory.key(violatingCompletion))) {
        return event;
      }
    }
    return -1;
  }

  private boolean isQuery(int event) {
    return history.f(event).equals(RulesChecker.EXPECT);
  }

  /** Returns the invocations of the operations that ran in this period. */
  List<Integer> operations() {
    return List.copyOf(open);
  }

  /** Returns one event of each operation to show, ending with the violating result. */
  int[] events() {
    Stream<Integer> suspects = (open.isEmpty() ? earlierUnknown : open).stream();
    return IntStream.concat(
            suspects.limit(MAX_SUSPECTS).mapToInt(Integer::intValue),
            IntStream.of(lastPassingQuery, violatingCompletion))
        .toArray();
  }

  /** Describes the period and its operations. */
  List<String> lines() {
    FindingFactory findingFactory = new FindingFactory(history);
    List<String> lines = new ArrayList<>();
    lines.add(
        lastPassingQuery < 0
            ? "The rule first failed at %s; no earlier query had shown it to hold."
                .formatted(findingFactory.timeOf(violatingCompletion))
            : "The rule last held at %s and first failed at %s."
                .formatted(
                    findingFactory.timeOf(history.counterpart(lastPassingQuery)),
                    findingFactory.timeOf(violatingCompletion)));
    String period = lastPassingQuery < 0 ? "before that" : "in between";
    lines.add(
        open.isEmpty()
            ? "No other operation ran " + period + "."
            : "%s ran %s. The history does not show which, if any, is the cause."
                .formatted(Plurals.of(open.size(), "operation"), period));
    if (open.size() > MAX_SUSPECTS) {
      lines.add(
          "The evidence has %d of them: those with an unknown outcome, then the slowest."
              .formatted(MAX_SUSPECTS));
    }
    if (!earlierUnknown.isEmpty()) {
      lines.add(
          "%s with an unknown outcome may also have taken effect then; the latest is #%d."
              .formatted(
                  Plurals.of(earlierUnknown.size(), "earlier operation"),
                  history.place(earlierUnknown.getFirst())));
    }
    return lines;
  }
}
