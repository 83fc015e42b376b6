package dev.faultline.results.page;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.stats.RequestRate;
import dev.faultline.checkers.transactions.Diagram;
import dev.faultline.results.FindingEvidence;
import dev.faultline.results.FinishedRun;
import dev.faultline.results.LeaderTimeline;
import dev.faultline.results.NodeRole;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import dev.faultline.results.PropertyText;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunSummary;
import dev.faultline.results.VersionTimeline;
import dev.faultline.results.WallClockAnchor;
import dev.faultline.results.explain.ExplanationFiles;
import dev.faultline.results.text.ScreenStyle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes {@code report.html}, which shows the verdict, its evidence, and then the whole run. */
public final class RunPage {

  /** The maximum number of violations shown. Further ones tend to be repetitions. */
  private static final int MAX_VIOLATIONS = 8;

  private static final int MAX_LOG_LINES = 5_000;

  /** Campaigns keep many reports of valid runs, whose logs are rarely read. */
  private static final int MAX_LOG_LINES_IF_VALID = 1_000;

  private static final int MAX_DETAILED_OPERATIONS = 10_000;
  private static final int MAX_DETAILED_OPERATIONS_IF_VALID = 2_000;

  /**
   * Matches one step of an annotated trace, such as {@code " 1.234 s n1 leads in term 2"}, with any
   * continuation lines.
   */
  private static final Pattern STEP =
      Pattern.compile("(?m)^ *(-?[\\d.]+) s  (\\S.*(?:\\n {13}.*)*)");

  private static final List<String> SCRIPTS =
      List.of(
          "elements.js",
          "operations.js",
          "verdict.js",
          "proof.js",
          "logs.js",
          "timeline.js",
          "tables.js",
          "browser.js",
          "explain.js",
          "details.js",
          "report.js");

  private RunPage() {}

  /** Writes the page of {@code run} to {@code file}. */
  public static void write(Path file, FinishedRun run) throws IOException {
    // Without a recorded clock reading, use the run's start time, which is accurate to about 200
    // ms.
    WallClockAnchor clock =
        Objects.requireNonNullElseGet(
            run.summary().clock(), () -> new WallClockAnchor(run.summary().started(), 0));
    RunDirectory directory = new RunDirectory(run.directory());
    write(
        OutputFile.of(file, OutputKind.RUN_FILE),
        run,
        run.headline(),
        run.screen(ScreenStyle.STORED),
        readStorySteps(directory.story()),
        Optional.of(new NodeLogs(directory.logs(), clock)));
  }

  /**
   * Writes the page for a history that Faultline did not record, without any other information
   * about the run.
   */
  public static void writeHistory(
      OutputFile file, String name, String recheckCommand, History history, CheckResult result)
      throws IOException {
    List<String> nodes =
        IntStream.range(0, history.size())
            .filter(i -> history.process(i) >= 0)
            .mapToObj(history::node)
            .filter(Objects::nonNull)
            .distinct()
            .sorted()
            .toList();
    RunSummary summary =
        RunSummary.ofForeignHistory(name, nodes, history, result.verdict(), recheckCommand);
    FinishedRun run = new FinishedRun(summary, history, List.of(result), Path.of(""));
    String fallbackText = result.verdict().word() + "  " + result.summary();
    write(file, run, result.summary(), fallbackText, List.of(), Optional.empty());
  }

  /**
   * Writes a page.
   *
   * @param fallbackText the fallback text that is shown if scripts are blocked
   * @param logs the nodes' logs; empty for a history that Faultline did not record
   */
  private static void write(
      OutputFile file,
      FinishedRun run,
      String headline,
      String fallbackText,
      List<RunPageData.Step> steps,
      Optional<NodeLogs> logs)
      throws IOException {
    RunSummary summary = run.summary();
    History history = run.history();
    FaultWindows nemesis = FaultWindows.of(history);
    OperationColumns columns = new OperationColumns(history);
    Violations violations = new Violations(history, columns);
    List<RunPageData.Violation> shown = new ArrayList<>();
    int violationCount = 0;
    for (CheckResult result : run.results()) {
      if (result.verdict() instanceof Verdict.Invalid) {
        violationCount += result.violations().size();
        for (Finding finding : result.violations()) {
          if (shown.size() < MAX_VIOLATIONS) {
            shown.add(violations.describe(result, finding));
          }
        }
      }
    }
    ExplainedRun explained =
        logs.isEmpty()
            ? ExplainedRun.NONE
            : ExplainedRun.read(new ExplanationFiles(new RunDirectory(run.directory())));
    RunPageData data =
        new RunPageData(
            summary,
            logs.isEmpty(),
            headline,
            run.advice(),
            logs.filter(_ -> history.hasTimes())
                .map(nodeLogs ->
                    ChronoUnit.MICROS.between(Instant.EPOCH, nodeLogs.clock().wallAt(0)))
                .orElse(null),
            summary.clock() == null,
            RequestRate.of(history).orElse(null),
            run.results().stream()
                .map(result ->
                    new RunPageData.Check(
                        result.displayName(), result.verdict().word(), result.summary()))
                .toList(),
            PropertyText.rows(summary.properties()),
            new RunPageData.Timeline(
                NodeRole.allIn(history),
                nemesis.windows().stream().map(fault -> RunPageData.Fault.of(fault, 0)).toList(),
                leaderPeriods(LeaderTimeline.of(nemesis)),
                RunPageData.Version.allIn(VersionTimeline.of(nemesis)),
                RunPageData.ToleratedExit.allIn(nemesis),
                nemesis.phases().stream()
                    .filter(
                        phase -> !phase.name().equals("leader") && !phase.name().equals("deposed"))
                    .map(phase ->
                        new RunPageData.PhaseStart(phase.name(), phase.timeNanos() / 1_000))
                    .toList()),
            shown,
            violationCount - shown.size(),
            ErrorGroup.allIn(history),
            steps,
            logs.isEmpty() ? NodeLogs.Excerpt.EMPTY : excerpt(logs.get(), run, shown),
            columns.stringTables(),
            details(run, columns, shown),
            explained.explanation(),
            explained.messages());
    String title = summary.verdict() + " " + summary.name();
    file.write(new PageFile(title, fallbackText, SCRIPTS, data, columns)::writeTo);
  }

  /**
   * Returns the details of the operations around the first violation, or else of the first ones.
   */
  private static OperationDetails details(
      FinishedRun run, OperationColumns columns, List<RunPageData.Violation> violations) {
    Integer focus = violations.isEmpty() ? null : violations.getFirst().last();
    return OperationDetails.around(
        run.history(),
        columns,
        focus == null ? 0 : focus,
        run.summary().verdict().equals("VALID")
            ? MAX_DETAILED_OPERATIONS_IF_VALID
            : MAX_DETAILED_OPERATIONS);
  }

  /** Returns the log lines around the first violation, or else those at the end of the run. */
  private static NodeLogs.Excerpt excerpt(
      NodeLogs logs, FinishedRun run, List<RunPageData.Violation> violations) throws IOException {
    History history = run.history();
    Long at = violations.isEmpty() ? null : violations.getFirst().at();
    long endNanos = history.size() == 0 ? 0 : history.timeNanos(history.size() - 1);
    return logs.around(
        run.summary().deployment().nodes(),
        at == null ? endNanos : at * 1_000,
        run.summary().verdict().equals("VALID") ? MAX_LOG_LINES_IF_VALID : MAX_LOG_LINES);
  }

  private static List<RunPageData.Step> readStorySteps(Path storyFile) throws IOException {
    String text = Files.isRegularFile(storyFile) ? Files.readString(storyFile) : "";
    return STEP.matcher(text)
        .results()
        .map(step -> new RunPageData.Step(step.group(1), step.group(2).replaceAll("\\n +", " ")))
        .toList();
  }

  private static List<RunPageData.LeaderPeriod> leaderPeriods(LeaderTimeline leadership) {
    return IntStream.range(0, leadership.terms().size())
        .mapToObj(i -> {
          LeaderTimeline.Term term = leadership.terms().get(i);
          long until = leadership.untilNanos(i);
          return new RunPageData.LeaderPeriod(
              term.node(),
              leadership.isNumbered() ? term.number() : null,
              term.fromNanos() / 1_000,
              until == Long.MAX_VALUE ? null : until / 1_000);
        })
        .toList();
  }

  /** Converts findings into the page's descriptions of violations. */
  private record Violations(History history, OperationColumns columns) {

    /** The maximum number of operations in a violation's diagram. */
    private static final int MAX_EVIDENCE_OPERATIONS = 16;

    private static final int MAX_FINDING_LINES = 60;

    /** Returns the description of {@code finding}, which belongs to {@code result}. */
    RunPageData.Violation describe(CheckResult result, Finding finding) {
      List<Integer> all =
          new FindingEvidence(history).invocations(finding).stream().sorted().toList();
      Optional<Integer> impossibleOperation = impossibleInvocation(finding, all);
      List<Integer> proof =
          Stream.concat(impossibleOperation.stream(), all.stream())
              .distinct()
              .limit(MAX_EVIDENCE_OPERATIONS)
              .sorted()
              .toList();
      Optional<Integer> missedWrite =
          impossibleOperation.flatMap(read -> writeMissedBy(read, proof));
      return new RunPageData.Violation(
          result.displayName(),
          finding.claim(),
          finding.key(),
          finding.lines().stream().limit(MAX_FINDING_LINES).toList(),
          proof.stream().map(columns::row).toList(),
          all.size() - proof.size(),
          impossibleOperation.map(columns::row).orElse(null),
          missedWrite.map(columns::row).orElse(null),
          base64CycleDiagrams(result, finding),
          markerMicros(finding, impossibleOperation));
    }

    /** Returns the index of an operation's completion, or -1 if its outcome is unknown. */
    private int completionIndex(int invocation) {
      int end = history.counterpart(invocation);
      return end < 0 || history.type(end) == EventType.INFO ? -1 : end;
    }

    /**
     * Returns the invocation whose result is impossible. If the checker names none, this is the
     * last invocation that has a result.
     */
    private Optional<Integer> impossibleInvocation(Finding finding, List<Integer> invocations) {
      Integer position = finding.impossibleEvent();
      int event = position == null ? -1 : history.indexOf(position);
      return invocations.stream()
          .filter(i -> event >= 0 && (i == event || history.counterpart(i) == event))
          .findFirst()
          .or(() ->
              invocations.stream()
                  .filter(i -> completionIndex(i) >= 0)
                  .max(Comparator.naturalOrder()));
    }

    /** Returns when the impossible result arrived, or else the time of the finding's last event. */
    private @Nullable Long markerMicros(Finding finding, Optional<Integer> impossible) {
      return impossible
          .map(invocation -> Math.max(invocation, completionIndex(invocation)))
          .or(() -> finding.events().stream().map(history::indexOf).max(Comparator.naturalOrder()))
          .filter(event -> event >= 0 && history.hasTimes())
          .map(event -> history.timeNanos(event) / 1_000)
          .orElse(null);
    }

    private static List<String> base64CycleDiagrams(CheckResult result, Finding finding) {
      return Diagram.of(result).stream()
          .filter(diagram -> diagram.illustrates(finding))
          .map(diagram ->
              Base64.getEncoder().encodeToString(diagram.svg().getBytes(StandardCharsets.UTF_8)))
          .limit(1)
          .toList();
    }

    /**
     * Returns the write that {@code read} should have seen, if the violation is a stale read, the
     * most common kind: a register was overwritten, and a read that began after that write had
     * completed returned an older value.
     */
    private Optional<Integer> writeMissedBy(int read, List<Integer> proof) {
      if (!isOk(read) || !history.f(read).equals("read")) {
        return Optional.empty();
      }
      Json valueRead = history.value(history.counterpart(read));
      Optional<Integer> source =
          proof.stream().filter(i -> isWrite(i) && writtenValue(i).equals(valueRead)).findFirst();
      Optional<Integer> missedWrite =
          proof.stream()
              .filter(i -> isWrite(i) && isOk(i) && history.counterpart(i) < read)
              .filter(i -> !writtenValue(i).equals(valueRead))
              .reduce((a, b) -> history.counterpart(a) > history.counterpart(b) ? a : b);
      // Writes that overlap may take effect in either order.
      boolean isStale =
          source.isEmpty()
              ? valueRead instanceof Json.Null
              : missedWrite.isPresent()
                  && history.counterpart(source.get()) >= 0
                  && history.counterpart(source.get()) < missedWrite.get();
      return isStale ? missedWrite : Optional.empty();
    }

    private boolean isOk(int invocation) {
      int end = history.counterpart(invocation);
      return end >= 0 && history.type(end) == EventType.OK;
    }

    private boolean isWrite(int invocation) {
      return history.f(invocation).equals("write") || history.f(invocation).equals("cas");
    }

    private Json writtenValue(int invocation) {
      Json value = history.value(invocation);
      return history.f(invocation).equals("cas")
              && value instanceof Json.Array(List<Json> pair)
              && pair.size() == 2
          ? pair.getLast()
          : value;
    }
  }
}
