package dev.faultline.harness.story;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.run.StallsFile;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.system.StoryStep.Importance;
import dev.faultline.harness.system.StorySubject;
import dev.faultline.results.FaultDescription;
import dev.faultline.results.FindingEvidence;
import dev.faultline.results.LeaderTimeline;
import dev.faultline.results.PowerFailure;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the <em>story</em> of a finding: an annotated trace of the steps that led to it, short
 * enough to read in a minute. It uses the clients' history and, for a simulated run, the nodes'
 * internal events.
 */
public final class Story {

  private static final int MAX_STEPS = 16;

  /**
   * The maximum number of times that a recurring step is shown. The latest occurrences are kept.
   */
  private static final int MAX_REPEATS = 3;

  /** Steps within this time before the finding most likely caused it, and count as essential. */
  private static final long FINAL_WINDOW_NANOS = 1_000_000;

  /** The maximum number of operations shown that may have violated a rule. */
  private static final int MAX_SUSPECTS = 3;

  private Story() {}

  /**
   * Returns the story of a run's first finding. The finding itself is the last step.
   *
   * @param results the result of each checker
   * @param nodes the events of the run's nodes
   */
  public static List<StoryStep> of(
      History history, List<CheckResult> results, NodeEventCollector nodes) {
    return of(history, results, nodes, List.of(), List.of(), false);
  }

  /**
   * Returns the story of a stored run, which also shows where threads stalled. If the finding does
   * not identify which operation violated a rule, the story shows the invocations {@code suspects}
   * or, if there are none, the most suspicious ones.
   */
  public static List<StoryStep> of(
      RunReport run, NodeEventCollector nodes, List<Integer> suspects) {
    return of(
        run.history(),
        run.results(),
        nodes,
        suspects,
        StallsFile.read(run.directory()),
        run.hasClientProgram());
  }

  private static List<StoryStep> of(
      History history,
      List<CheckResult> results,
      NodeEventCollector nodes,
      List<Integer> suspects,
      List<StallsFile.Stall> stalls,
      boolean hasClientProgram) {
    StorySubject subject = subjectOfFirstViolation(history, results, suspects);
    long endNanos = subject.endNanos() + subject.offsetNanos();
    FaultWindows nemesis = FaultWindows.of(history);
    List<StoryStep> steps = new ArrayList<>(ClientSteps.of(subject, hasClientProgram));
    steps.addAll(nodes.steps(subject));
    steps.addAll(new NearbyStalls(history, subject.invocations(), endNanos).steps(stalls));
    IdentityHashMap<StoryStep, StoryStep> faultStarts = new IdentityHashMap<>();
    for (FaultWindow fault : nemesis.windows()) {
      List<StoryStep> startAndEnd =
          FaultDescription.isCallFault(fault)
              ? callFaultSteps(fault, subject)
              : faultStartAndEndSteps(fault);
      if (startAndEnd.size() == 2 && isStillDownAfter(fault, nemesis)) {
        startAndEnd = startAndEnd.subList(0, 1);
      }
      steps.addAll(startAndEnd);
      if (startAndEnd.size() == 2) {
        faultStarts.put(startAndEnd.getLast(), startAndEnd.getFirst());
      }
    }
    for (PowerFailure failure : PowerFailure.allIn(nemesis)) {
      steps.add(
          new StoryStep(
              failure.timeNanos(),
              failure.nodes().size() > 1 ? Importance.ESSENTIAL : Importance.TURNING_POINT,
              "brief power loss on %s; unsynced writes were lost"
                  .formatted(ScreenText.joinWithAnd(failure.nodes()))));
    }
    if (nodes.isEmpty()) {
      LeaderTimeline.of(nemesis)
          .terms()
          .forEach(term ->
              steps.add(
                  new StoryStep(
                      term.fromNanos(),
                      Importance.TURNING_POINT,
                      term.node(),
                      "was observed as the leader")));
    }
    steps.removeIf(step -> step.nanos() > endNanos);
    steps.sort(Comparator.comparingLong(StoryStep::nanos));
    List<StoryStep> selected =
        new ArrayList<>(select(steps, faultStarts::get, endNanos - FINAL_WINDOW_NANOS));
    selected.add(
        new StoryStep(
            endNanos, Importance.ESSENTIAL, "=> " + withoutTime(history, subject.finding())));
    return selected;
  }

  private static List<Integer> shownInvocations(
      History history, Finding finding, List<Integer> suspects) {
    Set<Integer> shown = new TreeSet<>(new FindingEvidence(history).invocations(finding));
    if (finding.is(RulesChecker.RuleAnomaly.WRONG_ANSWER)) {
      shown.removeAll(
          shown.stream()
              .filter(each -> !history.f(each).equals(RulesChecker.EXPECT))
              .sorted(RulesChecker.mostSuspiciousFirst(history))
              .skip(suspects.isEmpty() ? MAX_SUSPECTS : 0)
              .toList());
      shown.addAll(suspects);
    }
    return List.copyOf(shown);
  }

  private static StorySubject subjectOfFirstViolation(
      History history, List<CheckResult> results, List<Integer> suspects) {
    Finding first =
        results.stream()
            .filter(result -> result.verdict() instanceof Verdict.Invalid)
            .flatMap(result -> result.violations().stream())
            .filter(finding -> !finding.events().isEmpty())
            .findFirst()
            .orElseGet(() -> findingAtLastEvent(history, results));
    long offsetNanos = offsetNanos(history);
    return new StorySubject(
        history,
        first,
        shownInvocations(history, first, suspects),
        offsetNanos,
        history.timeNanos(history.indexOf(first.events().getLast())) - offsetNanos);
  }

  /**
   * Creates a finding at the last event, since a liveness failure such as a missing recovery is
   * certain only when the run ends.
   */
  private static Finding findingAtLastEvent(History history, List<CheckResult> results) {
    String claim =
        results.stream()
            .filter(result -> result.verdict() instanceof Verdict.Invalid)
            .map(result ->
                result.summary() + (isOnlyLogged(result) ? " (at this time or earlier)" : ""))
            .findFirst()
            .orElse("no violation");
    int last = history.place(history.size() - 1);
    return new Finding(Finding.Severity.VIOLATION, claim, null, List.of(last), List.of());
  }

  /** Logs have no common format for timestamps, so the time of such a violation is unknown. */
  private static boolean isOnlyLogged(CheckResult result) {
    return result.violations().stream()
        .anyMatch(each ->
            each.is(LogsChecker.LogAnomaly.PROGRAMMING_ERROR)
                || each.is(LogsChecker.LogAnomaly.FATAL_LINE));
  }

  /** Returns the history time that corresponds to simulator time 0. */
  private static long offsetNanos(History history) {
    return NemesisEvents.clockIn(history)
        .map(clock -> clock.nanos() - Duration.between(Instant.EPOCH, clock.wall()).toNanos())
        .orElse(0L);
  }

  /**
   * A call fault is a single step, unless it kills a node. It is essential if it met a shown
   * operation.
   */
  private static List<StoryStep> callFaultSteps(FaultWindow fault, StorySubject subject) {
    if (fault.effect() != FaultWindow.Effect.EFFECTIVE) {
      return List.of();
    }
    History history = subject.history();
    boolean metOperation =
        subject.invocations().stream()
            .anyMatch(each ->
                (!fault.isStopped() || each < fault.stopEvent())
                    && (history.counterpart(each) < 0
                        || fault.startNanos() <= history.timeNanos(history.counterpart(each))));
    StoryStep hit =
        new StoryStep(
            fault.startNanos(),
            metOperation ? Importance.ESSENTIAL : Importance.TURNING_POINT,
            "fault: " + ScreenText.withPlainSpaces(FaultDescription.describe(fault)));
    return fault.keepsTargetsDown() && fault.isStopped()
        ? List.of(
            hit,
            new StoryStep(
                fault.stopNanos(), Importance.TURNING_POINT, FaultDescription.describeEnd(fault)))
        : List.of(hit);
  }

  /**
   * Returns whether another fault keeps the targets of {@code fault} down, so that its end restarts
   * none.
   */
  private static boolean isStillDownAfter(FaultWindow fault, FaultWindows all) {
    return fault.keepsTargetsDown()
        && all.windows().stream()
            .filter(
                other -> other.keepsTargetsDown() && other.effect() == FaultWindow.Effect.EFFECTIVE)
            .anyMatch(other ->
                other.targets().containsAll(fault.targets())
                    && other.startNanos() < fault.stopNanos()
                    && other.stopEvent() > fault.stopEvent());
  }

  private static List<StoryStep> faultStartAndEndSteps(FaultWindow fault) {
    if (fault.startEvent() == fault.stopEvent()
        || (fault.isStopped() && fault.startNanos() == fault.stopNanos())) {
      return List.of(); // It never started. A fault too short to be observed may still matter.
    }
    String description = ScreenText.withPlainSpaces(FaultDescription.describe(fault));
    StoryStep begin =
        new StoryStep(fault.startNanos(), Importance.TURNING_POINT, "fault: " + description);
    String text = ScreenText.withPlainSpaces(FaultDescription.describeEnd(fault));
    return fault.isStopped()
        ? List.of(begin, new StoryStep(fault.stopNanos(), Importance.TURNING_POINT, text))
        : List.of(begin);
  }

  /**
   * Describes the finding. The time of a node's exit is omitted, because the line already starts
   * with it.
   */
  private static String withoutTime(History history, Finding finding) {
    if (!finding.is(LogsChecker.LogAnomaly.EXITED)) {
      return finding.claim();
    }
    Json exit = history.value(history.indexOf(finding.events().getLast()));
    String reason = Members.text(exit, "reason");
    return Members.member(exit, Phase.SUBJECT) instanceof Json.Obj
        ? LogsChecker.INVARIANT_VIOLATED + ": " + reason
        : Members.text(exit, "node") + " crashed" + (reason.isEmpty() ? "" : ": " + reason);
  }

  /** Formats a story as lines of up to {@code width} columns, one or more per step. */
  public static List<String> lines(List<StoryStep> story, int width) {
    List<String> lines = new ArrayList<>();
    for (StoryStep step : story) {
      String prefix = String.format(Locale.ROOT, "%9s s  ", NumberText.seconds(step.nanos()));
      lines.addAll(ScreenText.wrap(prefix, step.text(), width));
    }
    return lines;
  }

  /**
   * Selects the steps to show. The most important are kept first and, among equals, those closest
   * to the finding.
   *
   * @param faultStart returns the start of the fault that a step ends, or null. An end is shown
   *     only with its start
   */
  static List<StoryStep> select(
      List<StoryStep> candidates,
      Function<StoryStep, @Nullable StoryStep> faultStart,
      long finalWindowStartNanos) {
    Map<String, Integer> repeatCounts = new HashMap<>();
    List<StoryStep> withoutRepeats =
        candidates.reversed().stream()
            .filter(step ->
                step.importance() == Importance.ESSENTIAL
                    || repeatCounts.merge(step.action(), 1, Integer::sum) <= MAX_REPEATS)
            .toList();
    List<StoryStep> selected =
        Stream.of(Importance.ESSENTIAL, Importance.TURNING_POINT, Importance.BACKGROUND)
            .flatMap(importance ->
                withoutRepeats.stream()
                    .filter(step ->
                        importance
                            == (step.nanos() >= finalWindowStartNanos
                                ? Importance.ESSENTIAL
                                : step.importance())))
            .limit(MAX_STEPS)
            .toList();
    return candidates.stream()
        .filter(selected::contains)
        .filter(step -> selected.contains(Objects.requireNonNullElse(faultStart.apply(step), step)))
        .toList();
  }
}
