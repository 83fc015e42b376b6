package dev.faultline.checkers.commands;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.StoredLabels;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.assertions.AssertionsChecker;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that every test command exited with code 0, and that the histories which the commands
 * recorded are valid. A failure is no violation if the test was not set up: if the harness recorded
 * it as a setup error, or if the command started before a program reported {@code setup_complete}.
 */
public final class CommandsChecker implements Checker {

  public static final String NAME = "commands";

  /** The name of the directory, next to a program's log, in which test commands write histories. */
  public static final String HISTORIES = "histories";

  /** The prefix of error codes that carry a command's exit code. */
  private static final String EXIT = "exit ";

  private static final String NOT_RUN_CODE = "missed";
  private static final String SETUP_ERROR_CODE = "setup";

  /** The prefix of the reason why a run with a setup error is UNKNOWN. */
  public static final String SETUP_ERROR = "setup error: ";

  /** The built-in command that checks the nodes' health if a Compose file has no test commands. */
  public static final String HEALTH_COMMAND = "anytime_health";

  /** The name of the location that runs {@link #HEALTH_COMMAND}. */
  public static final String HEALTH_LOCATION = "health";

  /** The number of output lines shown in a finding. The full output is in the logs. */
  private static final int LAST_LINES = 4;

  /** Keeps a series from passing on health checks alone. Further runs would be no different. */
  public static final Property NO_WORKLOAD =
      Property.rare(
          "workload",
          Property.MIN_CONCLUSIVE_ATTEMPTS,
          "only health checks were sent. Run 'faultline init' to add operations and rules, or pass --workload none to test only crashes and recovery");

  private final boolean expectsCommands;

  /** Creates a checker for which health checks suffice. */
  public CommandsChecker() {
    this(false);
  }

  /** Creates a checker that reports {@link #NO_WORKLOAD} if it expects commands and finds none. */
  public CommandsChecker(boolean expectsCommands) {
    this.expectsCommands = expectsCommands;
  }

  /** The ways in which a test command can show a violation. */
  public enum Failure implements Finding.Kind {
    /** A command exited with a code other than 0. */
    FAILED_COMMAND("Test command failed"),
    /** A history that a command recorded is INVALID. */
    INVALID_HISTORY("Violation in a recorded history");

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

  /** Returns the error to record for a command that exited with the nonzero {@code code}. */
  public static OperationError exited(int code, String output) {
    return new OperationError(EXIT + code, output, false);
  }

  /** Returns the error to record for a command that failed because the test is not set up. */
  public static OperationError setupFailed(String reason) {
    return new OperationError(SETUP_ERROR_CODE, reason, false);
  }

  /** Returns the error to record for a command that should have run but did not. */
  public static OperationError missed(String reason) {
    return new OperationError(NOT_RUN_CODE, reason, true);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    History history = recording.history();
    Map<String, Finding> failed = new LinkedHashMap<>();
    Set<String> commands = new LinkedHashSet<>();
    int succeeded = 0;
    String missed = null;
    String setupError = null;
    boolean onlyHealth = true;
    boolean wasStopped = false;
    int setupCompleteEvent = AssertionsChecker.lateSetupEvent(history);
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0) {
        commands.add(history.f(i));
        succeeded += history.type(i) == EventType.OK ? 1 : 0;
        wasStopped |= history.type(i) == EventType.INFO;
        OperationError error = history.error(i);
        if (history.type(i) == EventType.INVOKE) {
          onlyHealth &=
              history.f(i).equals(HEALTH_COMMAND) && HEALTH_LOCATION.equals(history.node(i));
        } else if (error != null && error.code().startsWith(EXIT)) {
          if (setupCompleteEvent < 0 || history.counterpart(i) > setupCompleteEvent) {
            failed.putIfAbsent(history.f(i), failedCommandFinding(history, i, error));
          } else if (setupError == null) {
            setupError = describeStartBeforeSetup(history, i, setupCompleteEvent);
          }
        } else if (error != null && error.code().equals(SETUP_ERROR_CODE) && setupError == null) {
          setupError = SETUP_ERROR + error.message();
        } else if (error != null && error.code().equals(NOT_RUN_CODE)) {
          missed = history.f(i) + " did not run: " + error.message();
        }
      }
    }
    RecordedHistories histories =
        new RecordedHistories(recording.logDirectory(), wasStopped, budget);
    List<Finding> findings = new ArrayList<>(failed.values());
    findings.addAll(histories.findings());
    String unknown = missed != null ? missed : histories.unknownReason().orElse(null);
    CheckResult result =
        new CheckOutcome(
                findings,
                onlyHealth
                    ? Plurals.of(succeeded, "health check") + " passed (there are no test commands)"
                    : validSummary(succeeded, commands.size(), histories.fileCount()),
                setupError != null
                    ? setupError
                    : succeeded == 0 ? "no test command succeeded" : unknown)
            .with("succeeded", succeeded)
            .with("histories", histories.fileCount())
            .toResult(NAME, startNanos);
    if (expectsCommands && onlyHealth && result.verdict() instanceof Verdict.Valid) {
      return Property.attach(result, List.of(Property.held(NAME, succeeded), NO_WORKLOAD));
    }
    return Property.withCause(
        result,
        setupError != null
            ? Cause.COMMAND
            : succeeded == 0 || missed != null ? Cause.UNAVAILABLE : Cause.UNDECIDED);
  }

  private static String validSummary(int succeededRuns, int commandCount, int historyCount) {
    return "%s of %s succeeded%s"
        .formatted(
            Plurals.of(succeededRuns, "run"),
            Plurals.of(commandCount, "test command"),
            switch (historyCount) {
              case 0 -> "";
              case 1 -> ", and the history that they recorded is valid";
              default -> ", and the " + historyCount + " histories that they recorded are valid";
            });
  }

  private static String describeStartBeforeSetup(
      History history, int event, int setupCompleteEvent) {
    return ("%s%s failed, but it started before setup_complete was reported at %s. To wait for"
            + " that, add 'x-faultline: {setup-complete: true}' to the Compose file, or make the"
            + " health check wait")
        .formatted(
            SETUP_ERROR, history.f(event), Times.instant(history.timeNanos(setupCompleteEvent)));
  }

  private static Finding failedCommandFinding(History history, int event, OperationError error) {
    String command = history.f(event);
    List<String> lines = error.message().lines().filter(line -> !line.isBlank()).toList();
    return new Finding(
            Finding.Severity.VIOLATION,
            Failure.FAILED_COMMAND,
            Failure.FAILED_COMMAND.headline(
                "%s exited with code %s at %s"
                    .formatted(
                        command,
                        error.code().substring(EXIT.length()),
                        Times.instant(history.timeNanos(event)))),
            null,
            List.of(event),
            lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()))
        .with(About.NOTHING.withWhich(command))
        .withImpossibleEvent(event);
  }
}
