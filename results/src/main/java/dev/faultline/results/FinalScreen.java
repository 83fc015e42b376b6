package dev.faultline.results;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.replicas.ReplicaAnomaly;
import dev.faultline.checkers.stats.RequestRate;
import dev.faultline.results.text.FullDisk;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ResultScreen;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ScreenText;
import dev.faultline.results.text.ShellCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Renders the text that ends a run: the verdict, its evidence, statistics, and the command that
 * reproduces the run. No information depends on colour. An instance renders once.
 */
final class FinalScreen {

  /** Matches a command line of {@code faultline run}, whatever the launcher's path. */
  private static final Pattern RUN_COMMAND = Pattern.compile("('.*?'|\\S+) run .*", Pattern.DOTALL);

  private static final int MAX_LIST_ENTRIES = 3;
  private static final int MAX_DETAIL_LINES = 4;

  private static final String LINEARIZABLE = "linearizable";

  private final ScreenStyle style;
  private final RunSummary run;
  private final List<CheckResult> results;
  private final FinishedRun finished;
  private final ResultScreen screen;

  FinalScreen(FinishedRun finished, ScreenStyle style) {
    this.finished = finished;
    this.style = style;
    this.run = finished.summary();
    this.results = finished.results();
    this.screen = new ResultScreen(style, run.verdict(), headline());
  }

  String render() {
    switch (run.verdict()) {
      case "VALID" -> {}
      case "INVALID" -> {
        DiskLosses losses = DiskLosses.beforeViolation(finished.history(), results);
        String text = DiskLossText.describe(losses);
        screen.text("disk", losses.needsPosix() ? text : "");
        addViolations();
        screen.text("disk", losses.needsPosix() ? "" : text);
      }
      default -> addUnknownDetails();
    }
    addWarnings();
    addStatistics();
    if (run.verdict().equals("VALID")) {
      screen.text("not shown", PropertyText.describeRare(run.properties()));
      PropertyText.unchecked(run.properties())
          .forEach(each -> screen.text("unchecked", each.name() + ": " + each.detail()));
      FaultCoverage.describeGaps(run.deployment().nodes(), finished.history())
          .ifPresent(gaps -> screen.text("not hit", ScreenText.withoutLongLists(gaps)));
    }
    addUpgradesAndCorruption();
    addOverloadWarning();
    if (!run.describeSystem().equals(run.deployment().system())) {
      screen.text("system", run.describeSystem());
    }
    if (run.deployment().deviation() != null) {
      screen.text("deviation", run.deployment().deviation() + " (a bug injected on purpose)");
    }
    addDeletedDataNote();
    reproduceCommands().forEach(command -> screen.verbatim("reproduce", command));
    screen.verbatim("recheck", run.recheckCommand());
    RunDirectory directory = new RunDirectory(finished.directory());
    if (CycleDiagrams.hasDiagrams(results)) {
      screen.verbatim("diagrams", ShellCommand.portablePath(directory.cycles()));
    }
    // Stored screens are written before the report. On a terminal, it is missing only if it could
    // not be written.
    return style.equals(ScreenStyle.STORED) || Files.exists(directory.reportHtml())
        ? screen.endWith("report", ShellCommand.portablePath(directory.reportHtml()))
        : screen.endWith("directory", ShellCommand.portablePath(directory.path()));
  }

  /**
   * Returns the sentence that explains the verdict, without the verdict word. It may contain the
   * non-breaking spaces of {@link ScreenText#nonBreaking}.
   */
  String headline() {
    return ScreenText.withoutLongLists(
        switch (run.verdict()) {
          case "VALID" -> describeChecks() + ", under " + describeEffectiveFaults();
          case "INVALID" -> describeFirstViolation();
          default -> unknownReason();
        });
  }

  /**
   * Returns a command that names the stored run, where it is now, instead of one that lists all
   * options. The command of a build tool, which repeats a JUnit test, is kept.
   */
  private List<String> reproduceCommands() {
    Path scenario = new RunDirectory(finished.directory()).scenarioYaml();
    return Files.exists(scenario)
            && run.reproduceCommands().stream().allMatch(RUN_COMMAND.asMatchPredicate())
        ? List.of(ShellCommand.of(List.of("run", "-f", ShellCommand.portablePath(scenario))))
        : run.reproduceCommands();
  }

  private String describeChecks() {
    if (results.stream().anyMatch(result -> result.checker().equals(LINEARIZABLE))) {
      return "the history of %s on %s is linearizable"
          .formatted(
              NumberText.count(run.measurements().operations().total(), "operation"),
              NumberText.count(run.measurements().keys(), "key"));
    }
    return results.stream().map(CheckResult::summary).findFirst().orElse("nothing was checked");
  }

  private String describeEffectiveFaults() {
    StringJoiner faults = new StringJoiner(", ").setEmptyValue("no faults");
    for (FaultAvailability fault : run.availability()) {
      if (fault.effective() > 0) {
        faults.add(
            ScreenText.nonBreaking(FaultDescription.formatCount(fault.effective(), fault.fault())));
      }
    }
    return faults.toString();
  }

  private String describeFirstViolation() {
    return results.stream()
        .filter(result -> result.verdict() instanceof Verdict.Invalid)
        .findFirst()
        .map(result ->
            result.violations().stream().map(Finding::claim).findFirst().orElse(result.summary()))
        .orElseGet(() -> Objects.requireNonNullElse(run.reason(), "the run failed"));
  }

  private String unknownReason() {
    String storedReason = run.reason();
    String reason =
        storedReason != null
            ? storedReason
            : results.stream()
                .filter(result -> result.verdict() instanceof Verdict.Unknown)
                .map(FinalScreen::reason)
                .findFirst()
                .orElse("no reason was given");
    return run.harness().overloaded() && !FullDisk.isIndicatedBy(reason)
        ? reason + "; the machine was overloaded (" + describeOverload() + ")"
        : reason;
  }

  private String describeOverload() {
    if (!run.harness().starved()) {
      return run.harness().tasksPerProcessor() + " runnable tasks per CPU";
    }
    return "scheduling lag of up to "
        + ScreenText.nonBreaking(Times.duration(run.harness().loopLatenessMaxNanos()));
  }

  /** Returns why {@code result} is UNKNOWN, with the name of its checker. */
  private static String reason(CheckResult result) {
    return result.verdict() instanceof Verdict.Unknown(String reason)
        ? reason + " (" + result.displayName() + " checker)"
        : "";
  }

  private void addViolations() {
    List<CheckResult> invalid =
        results.stream().filter(result -> result.verdict() instanceof Verdict.Invalid).toList();
    if (invalid.isEmpty()) {
      return;
    }
    List<Finding> violations = invalid.getFirst().violations();
    violations.stream().findFirst().ifPresent(this::addEvidence);
    List<String> others = new ArrayList<>();
    violations.stream().skip(1).forEach(finding -> others.add(finding.claim()));
    invalid.stream().skip(1).forEach(result -> others.add(result.summary()));
    violations.stream().findFirst().ifPresent(first -> others.removeIf(first.claim()::equals));
    addTruncatedList("also", others.stream().distinct().toList());
  }

  private void addEvidence(Finding finding) {
    FindingEvidence evidence = new FindingEvidence(finished.history());
    int shown = evidence.operationCount(finding);
    if (shown > 0) {
      screen.text(
          "evidence",
          NumberText.count(shown)
              + " of "
              + NumberText.count(run.measurements().operations().total(), "operation")
              + ":");
    }
    screen.lines(evidence.lines(finding, "in results.json", style.width()));
    detailLines(finding, shown == 0).forEach(line -> screen.lines(style.wrap("  ", line)));
    WallClockAnchor clock = run.clock();
    OptionalLong begin = evidence.beginNanos(finding);
    if (clock != null && begin.isPresent() && finished.hasNodeLogs()) {
      screen.text(
          "log time",
          "%s s is %s UTC in the node logs"
              .formatted(
                  NumberText.seconds(begin.getAsLong()), clock.logTimeAt(begin.getAsLong())));
    }
  }

  /** Returns the last lines of a log, which explain a crash, or the first of other evidence. */
  private static List<String> detailLines(Finding finding, boolean isLog) {
    List<String> lines = finding.lines();
    if (finding.is(ReplicaAnomaly.DIVERGED_CONTENTS)
        || finding.is(ReplicaAnomaly.DIVERGED_REVISIONS)) {
      return lines; // An excerpt could omit the nodes that the headline names.
    }
    boolean areOperations = finding.is(CommandsChecker.Failure.INVALID_HISTORY);
    int count =
        Math.min(areOperations ? FindingEvidence.MAX_OPERATIONS : MAX_DETAIL_LINES, lines.size());
    // A stack trace begins with its message and innermost frame, except in Python.
    boolean beginsWithCause =
        finding.is(LogsChecker.LogAnomaly.PROGRAMMING_ERROR)
            && lines.stream().noneMatch(line -> line.contains("Traceback ("));
    return isLog && !beginsWithCause
        ? lines.subList(lines.size() - count, lines.size())
        : lines.subList(0, count);
  }

  private void addUnknownDetails() {
    String headline = headline();
    List<Property> notShown = RunProperties.of(results).notShown();
    addTruncatedList(
        "also",
        notShown.stream()
            .map(Property::detail)
            .map(ScreenText::withoutLongLists)
            .filter(detail -> !headline.contains(detail))
            .distinct()
            .toList());
    screen.text("not shown", String.join("; ", notShown.stream().map(Property::name).toList()));
    screen.text("next", "The run is inconclusive. " + String.join(" ", finished.advice()));
  }

  private void addWarnings() {
    addTruncatedList(
        "warning",
        results.stream()
            .flatMap(result -> result.findings().stream())
            .filter(finding -> finding.severity() == Finding.Severity.WARNING)
            .map(Finding::claim)
            .toList());
  }

  private void addTruncatedList(String label, List<String> entries) {
    addTruncatedList(label, entries, "results.json");
  }

  private void addTruncatedList(String label, List<String> entries, String fullListFile) {
    entries.stream().limit(MAX_LIST_ENTRIES).forEach(entry -> screen.text(label, entry));
    if (entries.size() > MAX_LIST_ENTRIES) {
      String omitted = NumberText.count(entries.size() - MAX_LIST_ENTRIES);
      screen.text(label, "… and " + omitted + " more, in " + fullListFile);
    }
  }

  private void addStatistics() {
    Integer changes = run.measurements().leaderChanges();
    screen.lines(
        style.fold(
            ResultScreen.label("operations")
                + run.measurements().operations().format()
                + (changes == null ? "" : "; " + NumberText.count(changes, "leader change"))));
    RequestRate.of(finished.history())
        .filter(RequestRate::isBelowTarget)
        .ifPresent(rate ->
            screen.text(
                "rate",
                "%s operations per second instead of %s: clients were waiting for responses"
                    .formatted(
                        NumberText.count(rate.achieved()), NumberText.count(rate.planned()))));
    Long recovery = run.measurements().recoveryNanos();
    screen.text(
        "recovery",
        recovery == null ? "not observed" : Times.duration(recovery) + " after the main phase");
    StringJoiner firstSuccess = new StringJoiner("; ", "first success ", "").setEmptyValue("");
    run.availability().stream()
        .filter(fault -> fault.effective() > 0)
        .forEach(
            fault -> firstSuccess.add(ScreenText.nonBreaking(describeTimeToFirstSuccess(fault))));
    screen.text("", firstSuccess.toString());
  }

  private static String describeTimeToFirstSuccess(FaultAvailability fault) {
    Long median = fault.firstSuccessMedianNanos();
    Long max = fault.firstSuccessMaxNanos();
    String after = "after " + fault.fault() + ": ";
    if (median == null || max == null) {
      return after + "never";
    }
    return after
        + Times.duration(median)
        + (median.equals(max) ? "" : " median, " + Times.duration(max) + " max");
  }

  /** Shows the upgrade, the damaged files, and the nodes that refused to run. */
  private void addUpgradesAndCorruption() {
    History history = finished.history();
    FaultWindows nemesis = FaultWindows.of(history);
    long endNanos = history.size() == 0 ? 0 : history.timeNanos(history.size() - 1);
    VersionTimeline.of(nemesis)
        .summary(endNanos, NodeRole.allIn(history))
        .ifPresent(text -> screen.text("upgrade", text));
    List<String> damage = new ArrayList<>();
    List<String> refusals = new ArrayList<>();
    for (Phase phase : nemesis.phases()) {
      String nodeAndTime =
          Members.text(phase.value(), "node")
              + " at "
              + ScreenText.nonBreaking(NumberText.roundedSeconds(phase.timeNanos()));
      if (phase.name().equals(Phase.CORRUPTED)) {
        damage.add(nodeAndTime + ": " + Members.text(phase.value(), "damage"));
      } else if (phase.name().equals(Phase.REFUSED)) {
        refusals.add(
            nodeAndTime
                + (Members.text(phase.value(), "after").equals("rollback")
                    ? ": exited after its rollback, and was upgraded again"
                    : ": exited on its damaged data, and was not expected to recover"));
      }
    }
    addTruncatedList("corrupted", damage, "history.ndjson");
    addTruncatedList("refused", refusals, "history.ndjson");
  }

  /** The headline of an UNKNOWN run already mentions an overloaded machine. */
  private void addOverloadWarning() {
    if (run.harness().overloaded() && !run.verdict().equals("UNKNOWN")) {
      screen.text(
          "machine",
          "overloaded at times ("
              + describeOverload()
              + "). This can cause slow responses and slow recovery, but not wrong results.");
    }
  }

  private void addDeletedDataNote() {
    RunSummary.RetainedData data = run.data();
    if (data != null && data.deletedBytes() > 0) {
      screen.text(
          "node data",
          "%s kept, %s deleted; reproduce it with --keep-data for all"
              .formatted(
                  NumberText.bytes(data.retainedBytes()), NumberText.bytes(data.deletedBytes())));
    }
  }
}
