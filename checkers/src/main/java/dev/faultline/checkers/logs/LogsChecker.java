package dev.faultline.checkers.logs;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.StoredLabels;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.migration.EarlierExitReasons;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reports node crashes, violations of the simulator's invariants and internal errors as INVALID,
 * and panics and stack traces in the nodes' logs as warnings. {@link LogRules} can make programming
 * errors and other lines violations.
 *
 * <p>The simulator stops a node when an invariant is violated, so the history records both as an
 * exit, and both are stored with the kind {@link LogAnomaly#EXITED}.
 */
public final class LogsChecker implements Checker {

  /** The title of an exit that the simulator forced because an invariant was violated. */
  public static final String INVARIANT_VIOLATED = "Invariant violated";

  /** The kinds of finding. For the first two, {@link About#which} is the node's reason. */
  public enum LogAnomaly implements Finding.Kind {
    /** A node exited unexpectedly. The reason may be the name of a violated invariant. */
    EXITED("Node crashed"),
    /** A node answered a request with an exception that indicates a bug in the node. */
    INTERNAL_ERROR("Internal error"),
    /** A log contains a panic, a stack trace or a fatal message. */
    LOGGED_ERROR("Error in log"),
    /** A log contains an error that indicates a bug. {@link About#which} is its type and place. */
    PROGRAMMING_ERROR("Programming error"),
    /** A log line matches one of the system's fatal patterns, which is {@link About#which}. */
    FATAL_LINE("Fatal log line");

    private final String title;

    LogAnomaly(String title) {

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

  private static final int TAIL_LINES = 20;

  @Override
  public String name() {
    return "logs";
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    Path logDirectory = recording.logDirectory();
    List<Finding> findings = new ArrayList<>();
    List<Phase> exited =
        FaultWindows.of(recording.history()).phases().stream()
            .filter(phase -> phase.name().equals(Phase.EXITED))
            .toList();
    exited.forEach(phase -> findings.add(exitFinding(phase, logDirectory)));
    int exits = findings.size();
    int errors = 0;
    Verdict verdict = Verdict.valid();
    if (logDirectory != null) {
      try {
        findings.addAll(InternalErrors.find(recording.history(), logDirectory));
        errors = findings.size() - exits;
        findings.addAll(LoggedBugScanner.scanAll(recording.history(), logDirectory, findings));
        addLoggedErrors(logDirectory, findings);
        for (NodeLogScanner node : NodeLogScanner.forAllNodes(logDirectory)) {
          if (node.wasCut()) {
            verdict =
                Verdict.unknown(
                    "the log of %s exceeded %d MiB, so its middle was dropped unchecked; log less"
                        .formatted(node.node(), LogLimit.MAX_BYTES >> 20));
          }
        }
      } catch (IOException e) {
        verdict = Verdict.unknown("the logs in " + logDirectory + " cannot be read: " + e);
      }
    }
    int violations =
        (int)
            findings.stream().filter(each -> each.severity() == Finding.Severity.VIOLATION).count();
    int loggedErrorCount = findings.size() - violations;
    Json.Obj details =
        new Json.Obj(Map.of("exits", Json.of(exits)))
            .with("internalErrors", Json.of(errors))
            .with("alarms", Json.of(loggedErrorCount));
    long invariants = exited.stream().filter(LogsChecker::isInvariantViolation).count();
    return new CheckResult(
        name(),
        violations > 0 ? Verdict.invalid() : verdict,
        summary(findings, violations, loggedErrorCount, logDirectory),
        findings,
        invariants == 0
            ? details
            : details.with(CheckResult.INVARIANT_VIOLATIONS, Json.of(invariants)),
        System.nanoTime() - startNanos,
        0);
  }

  /** Returns the programming errors in {@code results} that are only warnings. */
  public static List<Finding> toleratedErrors(List<CheckResult> results) {
    return results.stream()
        .flatMap(result -> result.findings().stream())
        .filter(finding -> finding.is(LogAnomaly.PROGRAMMING_ERROR))
        .filter(finding -> finding.severity() == Finding.Severity.WARNING)
        .toList();
  }

  private static String summary(
      List<Finding> findings,
      int violationCount,
      int loggedErrorCount,
      @Nullable Path logDirectory) {
    if (violationCount > 0) {
      return findings.getFirst().claim();
    }
    if (logDirectory == null) {
      return "no logs were kept";
    }
    return loggedErrorCount == 0
        ? "no crashes or panics in the logs"
        : Plurals.of(loggedErrorCount, "distinct error") + " in the logs";
  }

  private static void addLoggedErrors(Path logDirectory, List<Finding> findings)
      throws IOException {
    List<String> reported =
        findings.stream()
            .filter(each -> each.is(LogAnomaly.PROGRAMMING_ERROR) || each.is(LogAnomaly.FATAL_LINE))
            .map(each -> CrashMessage.mask(each.lines().getFirst()))
            .toList();
    for (NodeLogScanner node : NodeLogScanner.forAllNodes(logDirectory)) {
      for (NodeLogScanner.ErrorGroup group : node.errorGroups()) {
        if (reported.contains(CrashMessage.mask(group.lines().getFirst()))) {
          continue;
        }
        findings.add(
            new Finding(
                Finding.Severity.WARNING,
                LogAnomaly.LOGGED_ERROR,
                LogAnomaly.LOGGED_ERROR.headline(group.describe()),
                null,
                List.of(),
                group.lines()));
      }
    }
  }

  private static boolean isInvariantViolation(Phase exit) {
    return exit.value().members().get(Phase.SUBJECT) instanceof Json.Obj
        || EarlierExitReasons.isInvariantViolation(Members.text(exit.value(), "reason"));
  }

  private static Finding exitFinding(Phase phase, @Nullable Path logDirectory) {
    String recorded = Members.text(phase.value(), "node");
    String node = recorded.isEmpty() ? "?" : recorded;
    Json code = phase.value().members().getOrDefault("code", Json.of("unknown"));
    String reason = Members.text(phase.value(), "reason");
    About about = About.NOTHING.withWhich(reason).withNodes(node);
    Optional<String> quoted = EarlierExitReasons.quotedLogMessage(reason);
    if (quoted.isPresent()) {
      about = about.withWhich(quoted.get());
    } else if (ExitCause.of(reason) == ExitCause.UNRECORDED) {
      CrashMessage.Crash crash =
          CrashMessage.ofExit(logsOf(logDirectory, node), Members.number(phase.value(), "code"));
      about =
          about
              .withWhich(crash.symptom())
              .withFormerly(
                  crash
                      .legacySymptom()
                      .map(former -> LogAnomaly.EXITED.word() + ": " + former)
                      .orElse(""));
      if (ExitCause.of(crash.symptom()) != ExitCause.EXIT_CODE) {
        reason = crash.symptom() + (reason.isEmpty() ? "" : "; " + reason);
      }
    }
    // The node that detects an invariant violation need not have caused it, so it is not named.
    boolean hasDetails = phase.value().members().get(Phase.SUBJECT) instanceof Json.Obj;
    String claim =
        isInvariantViolation(phase)
            ? "%s: %s (at %s)"
                .formatted(INVARIANT_VIOLATED, reason, Times.instant(phase.timeNanos()))
            : LogAnomaly.EXITED.headline(
                "%s exited unexpectedly at %s with exit code %s%s"
                    .formatted(
                        node,
                        Times.instant(phase.timeNanos()),
                        code instanceof Json.Text(String text) ? text : JsonWriter.toString(code),
                        reason.isEmpty() ? "" : ": " + reason));
    return new Finding(
            Finding.Severity.VIOLATION,
            LogAnomaly.EXITED,
            claim,
            null,
            List.of(phase.event()),
            lastLines(logDirectory, node))
        .with(hasDetails ? About.of(Members.member(phase.value(), Phase.SUBJECT)) : about)
        .withImpossibleEvent(phase.event());
  }

  private static List<Path> logsOf(@Nullable Path logDirectory, String node) {
    try {
      return LogFiles.list(logDirectory == null ? null : logDirectory.resolve(node), "*.log");
    } catch (IOException _) {
      return List.of(); // The search for logged errors reports unreadable logs.
    }
  }

  private static List<String> lastLines(@Nullable Path logDirectory, String node) {
    if (logDirectory == null) {
      return List.of();
    }
    try {
      return new NodeLogScanner(logDirectory, node).lastLines(TAIL_LINES);
    } catch (IOException e) {
      return List.of("the node's log cannot be read: " + e);
    }
  }

  /**
   * Finds requests that failed because of a bug in the node.
   *
   * <p>Under faults, a system may reject requests, time out and lose connections, and a client
   * library may call any of these an internal error. Two conditions are therefore required: the
   * error names a throwable that indicates a programming error rather than an environment problem,
   * and the node's own log contains the same error.
   */
  private static final class InternalErrors {

    /**
     * The maximum number of distinct errors. A run may have thousands, but the first few are
     * enough.
     */
    private static final int MAX_ERRORS = 10;

    private static final int MAX_TEXT_LENGTH = 200;

    private static final Pattern PROGRAMMING_ERROR =
        Pattern.compile(
            ProgrammingError.JAVA_TYPES
                + "|runtime error: (invalid memory address|index out of range"
                + "|slice bounds out of range|integer divide by zero)");

    private static final Pattern REFUSAL =
        Pattern.compile(
            "IllegalStateException.*(" + ProgrammingError.REFUSAL_WORDS + ")",
            Pattern.CASE_INSENSITIVE);

    private record NodeError(String node, String text) {}

    private InternalErrors() {}

    static List<Finding> find(History history, Path logDirectory) throws IOException {
      Map<NodeError, Integer> firstEvents = new LinkedHashMap<>();
      Map<String, Integer> damagedAt = new LinkedHashMap<>(); // Failing on damaged data is allowed.
      FaultWindows.of(history).phases().stream()
          .filter(phase -> phase.name().equals(Phase.CORRUPTED))
          .forEach(
              phase -> damagedAt.putIfAbsent(Members.text(phase.value(), "node"), phase.event()));
      for (int i = 0; i < history.size() && firstEvents.size() < MAX_ERRORS; i++) {
        OperationError error = history.type(i) == EventType.INVOKE ? null : history.error(i);
        String node = history.node(i);
        if (error != null && node != null && i < damagedAt.getOrDefault(node, Integer.MAX_VALUE)) {
          int event = i;
          extractProgrammingError(error.message())
              .ifPresent(text -> firstEvents.putIfAbsent(new NodeError(node, text), event));
        }
      }
      List<Finding> findings = new ArrayList<>();
      for (Map.Entry<NodeError, Integer> entry : firstEvents.entrySet()) {
        NodeError nodeError = entry.getKey();
        List<String> lines =
            new NodeLogScanner(logDirectory, nodeError.node()).findWithStackTrace(nodeError.text());
        if (!lines.isEmpty()) {
          String claim =
              "%s failed a request at %s with %s"
                  .formatted(
                      nodeError.node(),
                      Times.instant(history.timeNanos(entry.getValue())),
                      nodeError.text());
          findings.add(
              new Finding(
                      Finding.Severity.VIOLATION,
                      LogAnomaly.INTERNAL_ERROR,
                      LogAnomaly.INTERNAL_ERROR.headline(claim),
                      history.key(entry.getValue()),
                      List.of(entry.getValue()),
                      lines)
                  .with(About.NOTHING.withWhich(nodeError.text()).withNodes(nodeError.node()))
                  .withImpossibleEvent(entry.getValue()));
        }
      }
      return findings;
    }

    private static Optional<String> extractProgrammingError(String message) {
      Matcher matcher = PROGRAMMING_ERROR.matcher(message);
      return matcher.find() && !REFUSAL.matcher(message).find()
          ? Optional.of(
              message
                  .substring(
                      matcher.start(),
                      Math.min(message.length(), matcher.start() + MAX_TEXT_LENGTH))
                  .lines()
                  .findFirst()
                  .orElseThrow())
          : Optional.empty();
    }
  }
}
