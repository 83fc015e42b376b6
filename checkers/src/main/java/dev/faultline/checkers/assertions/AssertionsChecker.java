package dev.faultline.checkers.assertions;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.StoredLabels;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.Assertion.Outcome;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.logs.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no program under test failed one of its own assertions. Assertions that should be
 * reached in some run but were not reached in this one are reported, but are not violations.
 */
public final class AssertionsChecker implements Checker {

  public static final String NAME = "assertions";

  /** The key in a result's details that maps each assertion to whether it was reached. */
  private static final String REACHED = "reached";

  /** The prefix of the reason why a run with unreadable assertions is UNKNOWN. */
  private static final String MAY_BE_LOST = "a failed assertion may have been lost: ";

  private static final String REPORTS = "reports";

  private static final String NO_ASSERTIONS = "no node reported any assertion";

  /** The ways in which an assertion can fail. */
  public enum Failure implements Finding.Kind {
    /** A condition that must always hold was false. */
    FAILED_ASSERTION("Assertion failed"),
    /** Code that is marked as unreachable was executed. */
    REACHED_UNREACHABLE("Unreachable code reached");

    private final String title;

    Failure(String title) {
      this.title = title;
    }

    @Override
    public String word() {
      return StoredLabels.of(this);
    }

    @Override
    public String title() {
      return title;
    }
  }

  /**
   * An assertion report and the index of the event that records it, or -1 if it is not in the
   * history.
   */
  private record Report(Assertion assertion, int event) {}

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    History history = recording.history();
    List<Report> reports = new ArrayList<>();
    AssertionReader reader = new AssertionReader();
    for (int i = 0; i < history.size(); i++) {
      int event = i;
      reportAt(history, i)
          .ifPresent(assertion -> {
            reader.add(assertion);
            reports.add(new Report(assertion, event));
          });
    }
    try {
      reader
          .readRemaining(assertionFilesByNode(recording.logDirectory()))
          .forEach(assertion -> reports.add(new Report(assertion, -1)));
    } catch (IOException e) {
      return new CheckOutcome(List.of(), "", "the nodes' assertion output cannot be read: " + e)
          .toResult(NAME, startNanos);
    }
    Optional<String> lost =
        reports.stream()
            .map(Report::assertion)
            .filter(assertion -> assertion.outcome() == Outcome.UNREADABLE)
            .findFirst()
            .map(AssertionsChecker::lostReportReason);
    reports.removeIf(report ->
        report.assertion.outcome() == Outcome.GUIDANCE
            || report.assertion.type() == Assertion.Type.NOTICE);
    Map<String, List<Report>> failures = new LinkedHashMap<>();
    SortedMap<String, Json> reached = new TreeMap<>();
    for (Report report : reports) {
      String message = report.assertion.message();
      if (report.assertion.outcome() == Outcome.FAILED) {
        failures.computeIfAbsent(message, _ -> new ArrayList<>()).add(report);
      } else if (report.assertion.outcome() == Outcome.REACHED) {
        reached.put(message, Json.of(true));
      } else {
        reached.putIfAbsent(message, Json.of(false));
      }
    }
    FaultWindows faults = FaultWindows.of(history);
    List<Property> unchecked = reader.unchecked();
    CheckResult result =
        new CheckOutcome(
                failures.values().stream().map(report -> finding(report, history, faults)).toList(),
                validSummary(reached),
                lost.orElse(reports.isEmpty() && unchecked.isEmpty() ? NO_ASSERTIONS : null))
            .with(REACHED, new Json.Obj(reached))
            .with(REPORTS, reports.size() + lost.stream().count())
            .toResult(NAME, startNanos);
    return Property.add(Property.withCause(result, Cause.ASSERTIONS), unchecked);
  }

  private static String lostReportReason(Assertion notice) {
    return "%s%s %s%s"
        .formatted(
            MAY_BE_LOST,
            notice.node(),
            notice.message(),
            notice.details() instanceof Json.Text(String line) ? ": " + line : "");
  }

  private static Optional<Assertion> reportAt(History history, int event) {
    return history.process(event) < 0 && history.f(event).equals(Assertion.FUNCTION)
        ? Assertion.of(history.value(event))
        : Optional.empty();
  }

  /** Returns whether {@code result} comes from this checker and has no assertions at all. */
  public static boolean isEmpty(CheckResult result) {
    return result.checker().equals(NAME)
        && result.verdict() instanceof Verdict.Unknown
        && Json.of(0).equals(result.details().members().get(REPORTS));
  }

  /**
   * Returns the index of the event in which a program reported {@code setup_complete} after the run
   * had begun, or -1 if there is none.
   */
  public static int lateSetupEvent(History history) {
    for (int i = 0; i < history.size(); i++) {
      if (reportAt(history, i).filter(one -> one.outcome() == Outcome.SETUP_COMPLETE).isPresent()) {
        return i;
      }
    }
    return -1;
  }

  /**
   * Returns, for each assertion that should be reached in some run, whether it was reached in the
   * run of {@code result}. The map is empty if the result comes from another checker.
   */
  public static SortedMap<String, Boolean> reached(CheckResult result) {
    SortedMap<String, Boolean> reached = new TreeMap<>();
    if (result.checker().equals(NAME)
        && result.details().members().get(REACHED) instanceof Json.Obj(Map<String, Json> report)) {
      report.forEach(
          (message, wasReached) -> reached.put(message, wasReached.equals(Json.of(true))));
    }
    return reached;
  }

  /**
   * Returns the time at which each assertion was first reached, in nanoseconds since the start of
   * the run. Unreached assertions are omitted.
   */
  public static SortedMap<String, Long> firstReached(History history) {
    SortedMap<String, Long> first = new TreeMap<>();
    for (int i = 0; i < history.size(); i++) {
      long timeNanos = history.timeNanos(i);
      reportAt(history, i)
          .filter(assertion -> assertion.outcome() == Outcome.REACHED)
          .ifPresent(assertion -> first.putIfAbsent(assertion.message(), timeNanos));
    }
    return first;
  }

  /**
   * The best guidance value of a run.
   *
   * @param value how close the run came to the condition
   * @param atNanos when it was reported, in nanoseconds since the start of the run
   */
  public record BestGuidance(GuidanceValue value, long atNanos) {}

  /** Returns the best guidance value from any program, by message. */
  public static SortedMap<String, BestGuidance> bestGuidance(History history) {
    SortedMap<String, BestGuidance> bestGuidance = new TreeMap<>();
    for (int i = 0; i < history.size(); i++) {
      long timeNanos = history.timeNanos(i);
      reportAt(history, i)
          .ifPresent(assertion ->
              assertion
                  .guidanceValue()
                  .ifPresent(guidance ->
                      bestGuidance.merge(
                          assertion.message(),
                          new BestGuidance(guidance, timeNanos),
                          (before, next) ->
                              before.value.compareTo(next.value) < 0 ? next : before)));
    }
    return bestGuidance;
  }

  private static Map<String, Path> assertionFilesByNode(@Nullable Path logDirectory)
      throws IOException {
    SortedMap<String, Path> files = new TreeMap<>();
    for (Path node : LogFiles.list(logDirectory, "*")) {
      files.put(String.valueOf(node.getFileName()), node.resolve(AssertionReader.FILE));
    }
    return files;
  }

  private static String validSummary(Map<String, Json> reachedByMessage) {
    long unreached =
        reachedByMessage.values().stream()
            .filter(wasReached -> wasReached.equals(Json.of(false)))
            .count();
    return "no assertion failed; %d of %d were reached"
        .formatted(reachedByMessage.size() - unreached, reachedByMessage.size());
  }

  /** Builds the finding for an assertion that failed on one or more nodes. */
  private static Finding finding(List<Report> reports, History history, FaultWindows faults) {
    Report first = reports.getFirst();
    Assertion assertion = first.assertion;
    boolean isReached = assertion.type() == Assertion.Type.UNREACHABLE;
    String when =
        first.event < 0
            ? "at the end of the run"
            : "at " + Times.instant(history.timeNanos(first.event));
    Failure kind = isReached ? Failure.REACHED_UNREACHABLE : Failure.FAILED_ASSERTION;
    String claim =
        kind.headline("'%s' on %s %s".formatted(assertion.message(), assertion.node(), when));
    List<String> lines = new ArrayList<>();
    if (!assertion.location().isEmpty()) {
      lines.add("location: " + assertion.location());
    }
    if (!assertion.details().equals(Json.NULL)) {
      lines.add("details: " + JsonWriter.toString(assertion.details()));
    }
    if (first.event >= 0) {
      lines.add("active faults: " + describeActiveFaults(faults, first.event));
    }
    if (reports.size() > 1) {
      lines.add(
          reports.stream()
              .skip(1)
              .map(report -> report.assertion.node())
              .collect(Collectors.joining(", ", "later also on: ", "")));
    }
    return new Finding(
            Finding.Severity.VIOLATION,
            kind,
            claim,
            null,
            reports.stream().map(Report::event).filter(event -> event >= 0).toList(),
            lines)
        .with(
            About.NOTHING
                .withWhich(assertion.message())
                .withNodes(
                    reports.stream().map(report -> report.assertion.node()).toArray(String[]::new)))
        .withImpossibleEvent(first.event < 0 ? null : first.event);
  }

  private static String describeActiveFaults(FaultWindows faults, int event) {
    String active =
        faults.windows().stream()
            .filter(fault ->
                fault.effect() != FaultWindow.Effect.SKIPPED
                    && fault.effect() != FaultWindow.Effect.INEFFECTIVE
                    && fault.isActiveBetween(event, event))
            .map(fault -> (fault.fault() + " " + String.join(", ", fault.targets())).strip())
            .collect(Collectors.joining("; "));
    return active.isEmpty() ? "none" : active;
  }
}
