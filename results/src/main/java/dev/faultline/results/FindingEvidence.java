package dev.faultline.results;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Renders the evidence for a finding: a table with one line per operation, annotated with the
 * faults that were active on the operation's node.
 */
public final class FindingEvidence {

  /** The maximum number of operations on a screen. The results file has all of them. */
  static final int MAX_OPERATIONS = 9;

  /** The maximum number of faults listed that started and ended between the operations. */
  private static final int MAX_INTERVENING_FAULTS = 3;

  /** The length at which values are truncated. */
  private static final int MAX_VALUE_LENGTH = 36;

  private static final Set<FaultWindow.Effect> WITHOUT_EFFECT =
      EnumSet.of(FaultWindow.Effect.SKIPPED, FaultWindow.Effect.INEFFECTIVE);

  private final History history;
  private final OperationText text;
  private final boolean hasTimestamps;
  private final List<FaultWindow> faults;
  private final LeaderTimeline leadership;
  private final List<PowerFailure> powerFailures;

  public FindingEvidence(History history) {
    this.history = history;
    this.text = new OperationText(history, MAX_VALUE_LENGTH);
    this.hasTimestamps =
        history.hasTimes(); // Without timestamps, positions in the history are shown.
    FaultWindows nemesis = FaultWindows.of(history);
    this.faults =
        nemesis.windows().stream()
            .filter(fault -> !WITHOUT_EFFECT.contains(fault.effect()))
            .toList();
    this.leadership = LeaderTimeline.withSamples(history, nemesis);
    this.powerFailures = PowerFailure.allIn(nemesis);
  }

  public int operationCount(Finding finding) {
    return invocations(finding).size();
  }

  /**
   * Returns the evidence for {@code finding}, laid out for {@code width} columns. If the finding
   * involves no operations, there are no operation lines. {@code overflowHint} says where to find
   * the operations that do not fit on a screen.
   */
  public List<String> lines(Finding finding, String overflowHint, int width) {
    List<Integer> shown = shownInvocations(finding);
    List<String> aligned =
        ScreenText.align("  ", shown.stream().map(this::operationRowCells).toList());
    List<String> lines = new ArrayList<>();
    Set<FaultWindow> described = new LinkedHashSet<>();
    Set<FaultWindow> others = new LinkedHashSet<>();
    for (int i = 0; i < shown.size(); i++) {
      String node = OperationText.finalNode(history, shown.get(i));
      List<FaultWindow> faultsOnNode = new ArrayList<>();
      for (FaultWindow fault : activeFaults(shown.get(i))) {
        (affectsNode(fault, node) ? faultsOnNode : others).add(fault);
      }
      lines.addAll(
          ScreenText.withRemark(
              aligned.get(i), annotations(finding, shown.get(i), faultsOnNode), width));
      described.addAll(faultsOnNode);
    }
    others.removeAll(described);
    int omitted = operationCount(finding) - shown.size();
    if (omitted > 0) {
      lines.add("  … and " + NumberText.count(omitted, "more operation") + ", " + overflowHint);
    }
    if (!others.isEmpty()) {
      lines.addAll(ScreenText.wrap("  faults on other nodes: ", describe(others), width));
    }
    LongSummaryStatistics times = eventTimesNanos(finding);
    List<FaultWindow> between =
        faults.stream()
            .filter(fault -> !described.contains(fault) && !others.contains(fault))
            .filter(
                fault -> times.getMin() < fault.startNanos() && fault.startNanos() < times.getMax())
            .toList();
    if (!between.isEmpty()) {
      lines.addAll(ScreenText.wrap("  faults in between: ", describeFirstFew(between), width));
    }
    List<PowerFailure> earlierFailures =
        powerFailures.stream().filter(failure -> failure.timeNanos() <= times.getMax()).toList();
    if (!earlierFailures.isEmpty()) {
      lines.addAll(
          ScreenText.wrap(
              "  earlier power failures: ", PowerFailure.describe(earlierFailures), width));
    }
    String leaders =
        times.getCount() == 0 ? "" : leadership.describeBetween(times.getMin(), times.getMax());
    if (!leaders.isEmpty()) {
      lines.addAll(ScreenText.wrap("  leader: ", leaders, width));
    }
    return lines;
  }

  /**
   * Returns the invocations that fit on a screen, always including the one with the impossible
   * result. For a rule, they are its queries and the most suspicious operations, in time order.
   */
  private List<Integer> shownInvocations(Finding finding) {
    List<Integer> shown = new ArrayList<>(invocations(finding));
    if (finding.is(RulesChecker.RuleAnomaly.WRONG_ANSWER)) {
      shown.sort(
          Comparator.<Integer>comparingInt(
                  i -> hasImpossibleResult(finding, i) ? 2 : isRuleQuery(i) ? 0 : 1)
              .thenComparing(RulesChecker.mostSuspiciousFirst(history)));
    }
    for (int i = shown.size() - 1; shown.size() > MAX_OPERATIONS; i--) {
      if (!hasImpossibleResult(finding, shown.get(i))) {
        shown.remove(/* index */ i);
      }
    }
    if (finding.is(RulesChecker.RuleAnomaly.WRONG_ANSWER)) {
      shown.sort(Comparator.naturalOrder());
    }
    return shown;
  }

  private boolean isRuleQuery(int invocationIndex) {
    return history.f(invocationIndex).equals(RulesChecker.EXPECT);
  }

  private boolean hasImpossibleResult(Finding finding, int invocationIndex) {
    Integer position = finding.impossibleEvent();
    int event = position == null ? -1 : history.indexOf(position);
    return event >= 0
        && (event == invocationIndex || event == history.counterpart(invocationIndex));
  }

  /** Returns the faults on an operation's node, followed by its role in {@code finding}. */
  private String annotations(Finding finding, int invocationIndex, List<FaultWindow> faultsOnNode) {
    String role = "";
    if (finding.is(RulesChecker.RuleAnomaly.WRONG_ANSWER) && isRuleQuery(invocationIndex)) {
      role = hasImpossibleResult(finding, invocationIndex) ? "<- first failed" : "<- last held";
    } else if (hasImpossibleResult(finding, invocationIndex) && operationCount(finding) > 1) {
      role = "<- impossible result";
    }
    return (describe(faultsOnNode) + " " + ScreenText.nonBreaking(role)).strip();
  }

  /**
   * Returns the time of the finding's earliest event, on the run's clock, or empty if it has no
   * timestamps.
   */
  OptionalLong beginNanos(Finding finding) {
    LongSummaryStatistics times = eventTimesNanos(finding);
    return times.getCount() == 0 ? OptionalLong.empty() : OptionalLong.of(times.getMin());
  }

  private LongSummaryStatistics eventTimesNanos(Finding finding) {
    return finding.events().stream()
        .mapToInt(history::indexOf)
        .filter(index -> hasTimestamps && index >= 0)
        .mapToLong(history::timeNanos)
        .summaryStatistics();
  }

  /**
   * Returns one line per operation, given the positions of their invocations in the history, in
   * that order.
   */
  public List<String> operationLines(List<Integer> positions) {
    return ScreenText.align(
        "  ",
        positions.stream().map(position -> operationRowCells(history.indexOf(position))).toList());
  }

  private static String describe(Collection<FaultWindow> faults) {
    return faults.stream()
        .map(FaultDescription::describeWithStart)
        .map(ScreenText::nonBreaking)
        .collect(Collectors.joining("; "));
  }

  private static String describeFirstFew(List<FaultWindow> faults) {
    int others = faults.size() - MAX_INTERVENING_FAULTS;
    return others <= 0
        ? describe(faults)
        : describe(faults.subList(0, MAX_INTERVENING_FAULTS)) + "; and " + others + " more";
  }

  private List<FaultWindow> activeFaults(int invocationIndex) {
    int completionIndex = history.counterpart(invocationIndex);
    // An indeterminate operation may take effect at any later time; show only the faults until its
    // last event.
    int last = completionIndex < 0 ? invocationIndex : completionIndex;
    return faults.stream()
        .filter(fault -> fault.isActiveBetween(invocationIndex, last))
        // A fault's event is recorded before the fault takes effect, and nodes respond until then.
        .filter(fault -> !hasTimestamps || fault.startNanos() <= history.timeNanos(last))
        .toList();
  }

  /**
   * Reports whether {@code fault} targets {@code node}, or a link (such as {@code n1->n2}) to or
   * from it.
   */
  public static boolean affectsNode(FaultWindow fault, @Nullable String node) {
    return node != null
        && fault.targets().stream()
            .anyMatch(target ->
                target.equals(node)
                    || target.startsWith(node + "->")
                    || target.endsWith("->" + node));
  }

  /**
   * Returns the history indexes of the invocations of the operations that {@code finding} involves.
   */
  public Set<Integer> invocations(Finding finding) {
    Set<Integer> invocations = new LinkedHashSet<>();
    for (int position : finding.events()) {
      int index = history.indexOf(position);
      if (index < 0 || history.process(index) < 0) {
        continue;
      }
      boolean invoked = history.type(index) == EventType.INVOKE;
      int counterpart = history.counterpart(index);
      invocations.add(invoked || counterpart < 0 ? index : counterpart);
    }
    return invocations;
  }

  private List<String> operationRowCells(int invocationIndex) {
    int completionIndex = history.counterpart(invocationIndex);
    EventType type = text.outcome(invocationIndex);
    boolean known = type == EventType.OK || type == EventType.FAIL;
    return List.of(
        "#" + history.place(invocationIndex),
        hasTimestamps ? NumberText.seconds(history.timeNanos(invocationIndex)) : "",
        "–",
        known ? formatCompletionTimeOrPosition(completionIndex) : "?",
        history.clientName(history.process(invocationIndex)),
        OperationText.route(history, invocationIndex),
        history.f(invocationIndex),
        text.value(invocationIndex),
        OperationText.label(type) + errorSuffix(completionIndex));
  }

  private String formatCompletionTimeOrPosition(int completionIndex) {
    return hasTimestamps
        ? NumberText.seconds(history.timeNanos(completionIndex)) + " s"
        : "#" + history.place(completionIndex);
  }

  private String errorSuffix(int completionIndex) {
    OperationError error = completionIndex < 0 ? null : history.error(completionIndex);
    return completionIndex < 0 ? " (no response)" : error == null ? "" : " (" + error.code() + ")";
  }
}
