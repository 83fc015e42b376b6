package dev.faultline.harness.story;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.harness.story.Story.StoryStep.Importance;
import dev.faultline.results.FaultDescription;
import dev.faultline.results.LeaderTimeline;
import dev.faultline.results.PowerFailure;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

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

  private static final String FAULT_PREFIX = "fault: ";

  /** Steps within this time before the finding most likely caused it, and count as essential. */
  private static final long FINAL_WINDOW_NANOS = 1_000_000;

  private Story() {}

  /**
   * Returns the story of a run's first finding. The finding itself is the last step.
   *
   * @param results the result of each checker
   * @param nodes the events of the run's nodes
   */
  public static List<StoryStep> of(
      History history, List<CheckResult> results, NodeEventCollector nodes) {
    Subject subject = Subject.of(history, results);
    long endNanos = history.timeNanos(history.indexOf(subject.finding().events().getLast()));
    FaultWindows nemesis = FaultWindows.of(history);
    List<StoryStep> steps = new ArrayList<>(ClientSteps.of(history, subject));
    steps.addAll(nodes.steps(history, subject, offsetNanos(history), endNanos));
    nemesis.windows().forEach(fault -> steps.addAll(stepsOf(fault)));
    for (PowerFailure failure : PowerFailure.allIn(nemesis)) {
      steps.add(
          new StoryStep(
              failure.timeNanos(),
              failure.nodes().size() > 1 ? Importance.ESSENTIAL : Importance.TURNING_POINT,
              "brief power loss on %s; unsynced writes are lost"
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
                      term.node() + " is observed as the leader")));
    }
    steps.removeIf(step -> step.nanos() > endNanos);
    steps.sort(Comparator.comparingLong(StoryStep::nanos));
    List<StoryStep> selected = new ArrayList<>(select(steps, endNanos - FINAL_WINDOW_NANOS));
    selected.add(
        new StoryStep(
            endNanos, Importance.ESSENTIAL, "=> " + withoutTime(history, subject.finding())));
    return selected;
  }

  /** Returns the history time that corresponds to simulator time 0. */
  private static long offsetNanos(History history) {
    return NemesisEvents.clockIn(history)
        .map(clock -> clock.nanos() - Duration.between(Instant.EPOCH, clock.wall()).toNanos())
        .orElse(0L);
  }

  private static List<StoryStep> stepsOf(FaultWindow fault) {
    if (fault.startEvent() == fault.stopEvent()
        || (fault.isStopped() && fault.startNanos() == fault.stopNanos())) {
      return List.of(); // It never started. A fault too short to be observed may still matter.
    }
    String description = ScreenText.withPlainSpaces(FaultDescription.describe(fault));
    StoryStep begin =
        new StoryStep(fault.startNanos(), Importance.TURNING_POINT, FAULT_PREFIX + description);
    String text = ScreenText.withPlainSpaces(FaultDescription.describeEnd(fault));
    return fault.isStopped()
        ? List.of(
            begin,
            new StoryStep(
                fault.stopNanos(),
                Importance.TURNING_POINT,
                text,
                /* faultStartText= */ begin.text()))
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
   */
  static List<StoryStep> select(List<StoryStep> candidates, long finalWindowNanos) {
    Map<String, Integer> repeatCounts = new HashMap<>();
    List<StoryStep> withoutRepeats =
        candidates.reversed().stream()
            .filter(step ->
                step.importance() == Importance.ESSENTIAL
                    || repeatCounts.merge(withoutNode(step), 1, Integer::sum) <= MAX_REPEATS)
            .toList();
    List<StoryStep> selected =
        Stream.of(Importance.ESSENTIAL, Importance.TURNING_POINT, Importance.BACKGROUND)
            .flatMap(importance ->
                withoutRepeats.stream()
                    .filter(step ->
                        importance
                            == (step.nanos() >= finalWindowNanos
                                ? Importance.ESSENTIAL
                                : step.importance())))
            .limit(MAX_STEPS)
            .toList();
    return withoutOrphanedEnds(candidates.stream().filter(selected::contains).toList());
  }

  private static String withoutNode(StoryStep step) {
    String text = step.text();
    boolean isFault = text.startsWith(FAULT_PREFIX) || !step.faultStartText().isEmpty();
    return isFault ? text : text.substring(text.indexOf(' ') + 1);
  }

  /** Drops the end of each fault whose start is not in the story. */
  private static List<StoryStep> withoutOrphanedEnds(List<StoryStep> steps) {
    List<String> startedFaults = new ArrayList<>();
    List<StoryStep> selected = new ArrayList<>();
    for (StoryStep step : steps) {
      if (step.text().startsWith(FAULT_PREFIX)) {
        startedFaults.add(step.text());
      }
      if (step.faultStartText().isEmpty() || startedFaults.remove(step.faultStartText())) {
        selected.add(step);
      }
    }
    return selected;
  }

  /**
   * A candidate step for a story.
   *
   * @param nanos when it happened, in history time
   * @param importance its importance
   * @param text a clause that describes what happened
   * @param faultStartText if this step ends a fault, the text of the step that began it; otherwise
   *     empty
   */
  public record StoryStep(long nanos, Importance importance, String text, String faultStartText) {

    StoryStep(long nanos, Importance importance, String text) {
      this(nanos, importance, text, "");
    }

    /** The importance of a step, in ascending order. */
    public enum Importance {
      /** Context that is shown if there is room. */
      BACKGROUND,
      /** A turning point: a change of leader, of the running nodes, or of their connectivity. */
      TURNING_POINT,
      /** Essential for understanding the finding. */
      ESSENTIAL
    }
  }
}
