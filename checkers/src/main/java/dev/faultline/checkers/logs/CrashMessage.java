package dev.faultline.checkers.logs;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Extracts the reason of a crash from the end of a node's log, so that different panics are
 * different kinds of finding. The parts that vary between runs are replaced by {@code #}.
 *
 * <p>Released identifiers contain the results of {@link #panicOrFatal}, which must therefore not
 * change. Add new formats to {@link #reportAt}.
 */
public final class CrashMessage {

  /**
   * Why a node exited.
   *
   * @param symptom see {@link ExitCause}
   * @param legacySymptom the different message that earlier releases took from the same log, if any
   */
  record Crash(String symptom, Optional<String> legacySymptom) {}

  /** A normalized message, and the index of its first line. */
  private record Match(int line, String message) {}

  private static final String CAUSED_BY = "Caused by: ";

  private static final int TAIL_BYTES = 256 << 10;

  /** A busy server logs megabytes of stack traces while it shuts down. */
  private static final int SHUTDOWN_TAIL_BYTES = 16 << 20;

  private static final int MAX_MESSAGE_LENGTH = 140;

  /** A fatal message that is followed by more lines than this did not end the process. */
  private static final int MAX_LINES_AFTER_FATAL = 50;

  /** Crash messages of Go, Rust, Java, Erlang and C runtimes. A long stack dump may follow. */
  private static final Pattern PANIC =
      Pattern.compile(
          "^(panic: .*|fatal error: .*|terminate called .*)"
              + "|^thread '.*'.* (panicked at .*)"
              + "|^Exception in thread \"main\" (.*)"
              + "|^Kernel pid terminated \\(\\w+\\) \\((.*?)\\)?$" // May be truncated.
              + "|(Assertion [`'].*' failed)");

  /** Fatal messages of zap, of etcd's older logger, and of loggers that name the level. */
  private static final Pattern FATAL =
      Pattern.compile(
          "\"level\":\"fatal\".*?\"msg\":\"(.*?)\"(?:.*?\"error\":\"((?:[^\"\\\\]|\\\\.)*)\")?"
              + "| C \\| (.*)"
              + "|(?<![\\w-])((?:FATAL|PANIC)\\b.*)");

  /** A log message at the level at which Java servers report why they are about to exit. */
  static final Pattern JAVA_ERROR = Pattern.compile("(?<![\\w-])(?:ERROR|SEVERE)\\b");

  /** The first line of a Java exception or of its cause. */
  static final Pattern JAVA_EXCEPTION =
      Pattern.compile("(?:Caused by: )?((?:\\w+\\.)+[\\w$]*(?:Exception|Error)(?:: .*)?)");

  /** A line of a Go stack trace that names a function outside the runtime. */
  private static final Pattern GO_FUNCTION =
      Pattern.compile("(?!runtime[./]|panic\\()(?:\\S*/)?(\\w\\S*\\.\\S+)\\(.*\\)");

  /** Absolute paths, addresses and identifiers in hexadecimal, and numbers. */
  private static final Pattern VARIABLE_PARTS =
      Pattern.compile(
          "(?<![\\w.])/[^\\s:,\"')]+|\\b0x\\p{XDigit}+|\\b(?=[a-f]*\\d)[0-9a-f]{4,}\\b"
              + "|\\b(?=[A-F]*\\d)[0-9A-F]{6,}\\b|\\b\\p{XDigit}{8,}\\b|\\d+");

  /** Servers survive many errors, so only one among this many last messages explains an exit. */
  private static final int MAX_LAST_MESSAGES = 10;

  private static final String PYTHON_TRACEBACK = "Traceback (most recent call last):";
  private static final Pattern PYTHON_FRAME =
      Pattern.compile("\\s+File \".*\", line \\d+, in (\\w+)");

  /** The first line of an exception of Node.js or Java, if a stack frame follows. */
  private static final Pattern THROWN =
      Pattern.compile(
          "(?:Exception in thread \".*?\" )?([\\w.$]*(?:Error|Exception)(?: \\[\\w+])?(?:: .*)?)");

  /** Reports of sanitizers, musl, glibc, glog, Redis, CPython, Erlang and Elixir in one line. */
  private static final Pattern ONE_LINE =
      Pattern.compile(
          "^SUMMARY: (\\w+Sanitizer: .*)|(Assertion failed: .*|Check failed: .*)"
              + "|^((?:free|malloc|realloc)\\(\\): .*|double free .*|\\*\\*\\* .* \\*\\*\\*: terminated)"
              + "|==> (.* is not true)|^(Fatal Python error: .*)"
              + "|^((?:init terminating in do_boot|Runtime terminating during boot) .*)"
              + "|^(\\*\\* \\([\\w.]+\\) .*)");

  /** A panic that a logger or a shell has prefixed. */
  private static final Pattern PREFIXED_PANIC =
      Pattern.compile(
          "(?<!\\S)(?:panic: |fatal error: |panicked at |Exception in thread |Segmentation fault"
              + "|Assertion .* failed|terminate called ).*");

  /**
   * Each match of {@link #PANIC}, {@link #ONE_LINE} and {@link #PREFIXED_PANIC} contains one of
   * these. Searching for them first spares nearly all log lines the patterns.
   */
  private static final List<String> PANIC_WORDS =
      List.of(
          "panic",
          "fatal error: ",
          "terminat",
          "Exception in thread ",
          "Assertion ",
          "Sanitizer: ",
          "Check failed: ",
          "(): ",
          "double free ",
          " is not true",
          "Fatal Python error: ",
          "** (",
          "Segmentation fault");

  private static final Pattern ERROR_WORD =
      Pattern.compile(
          "(?i)(?<![\\w-])(?:fatal|panic|critical|error|failed|cannot|corrupt(?:ed)?)\\b");

  private static final Pattern ROUTINE_LEVEL =
      Pattern.compile(
          "\\b(?:TRACE|DEBUG|INFO|WARN|WARNING)\\b| [DINW] \\| "
              + "|level\"?[=:] ?\"?(?:trace|debug|info|warn)");

  private static final Pattern JSON_MESSAGE =
      Pattern.compile("\"(?:msg|message)\": ?\"([^\"]*)\"(?:.*?\"err(?:or)?\": ?\"([^\"]*)\")?");

  private static final Pattern MONTH_OR_DAY =
      Pattern.compile(
          "\\b(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun)\\b");

  private static final Pattern LEADING_TIMESTAMP = Pattern.compile("^(?:\\dT|\\dZ|\\P{L})++");

  /** Random identifiers, some of whose groups {@link #VARIABLE_PARTS} would take for words. */
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private static final Pattern NUMBER =
      Pattern.compile("0x\\p{XDigit}+|\\b\\p{XDigit}{8,}\\b|\\d+");

  private static final Pattern EXPLICIT_CHECK =
      Pattern.compile("IllegalStateException|[Aa]ssertion(?:Error| )|entered unreachable code");

  /** The lines that Go, Node.js, Rust and the sanitizers print after the report of an error. */
  private static final Pattern AFTER_REPORT =
      Pattern.compile(
          "goroutine \\d|created by |\\S+\\(.*\\)$|exit status \\d|Node\\.js v|}|note: |stack backtrace:"
              + "|Shadow byte|=+(?:\\d+==ABORTING|>|$)");

  private CrashMessage() {}

  /** Replaces the addresses, identifiers and numbers in a log line with {@code #}. */
  public static String mask(String line) {
    return NUMBER.matcher(line.strip()).replaceAll("#");
  }

  /**
   * Returns the message if {@code line} begins a runtime's report of a crash. A Python traceback
   * does not count, because servers also print one for each broken connection.
   */
  public static Optional<String> panicIn(String line) {
    if (PANIC_WORDS.stream().noneMatch(line::contains)) {
      return Optional.empty();
    }
    return Stream.of(PANIC, ONE_LINE, PREFIXED_PANIC)
        .map(format -> format.matcher(line))
        .filter(Matcher::find)
        .map(match -> match.group().strip())
        .findFirst();
  }

  /** Identifies an exit by the last of a node's {@code logs}, or by a panic in an earlier one. */
  static Crash ofExit(List<Path> logs, long exitCode) {
    Optional<Path> log =
        logs.reversed().stream()
            .filter(each -> panicOrFatal(readLastLines(each)).isPresent())
            .findFirst()
            .or(() -> logs.reversed().stream().findFirst());
    List<String> lines = log.map(CrashMessage::readLastLines).orElse(List.of());
    Crash crash = identify(lines, exitCode);
    return log.flatMap(file -> refineJavaExit(crash.symptom, lines, file, exitCode))
        .filter(better -> !better.equals(crash.symptom))
        .map(better -> new Crash(better, Optional.of(crash.symptom)))
        .orElse(crash);
  }

  /** Returns a better symptom if the end of a Java server's log says too little about the cause. */
  private static Optional<String> refineJavaExit(
      String symptom, List<String> lines, Path log, long exitCode) {
    boolean isLastLine = ExitCause.of(symptom) == ExitCause.LAST_LINE;
    boolean isLastException =
        loggedException(lines)
            .map(cause -> ExitCause.MESSAGE.symptom(normalize(cause)))
            .equals(Optional.of(symptom));
    List<String> exceptions = LoggedExceptions.allIn(lines);
    Optional<String> cause = Optional.empty();
    if ((isLastLine || isLastException) && LoggedExceptions.endWithShutdown(exceptions)) {
      cause =
          LoggedExceptions.allIn(readLastLines(log, SHUTDOWN_TAIL_BYTES)).reversed().stream()
              .filter(LoggedExceptions::mayBeCause)
              .findFirst();
    } else if (isLastException && !symptom.contains(": ")) {
      cause = exceptions.reversed().stream().findFirst();
    }
    // The Java simulator appends this line.
    if (cause.isEmpty() && isLastLine && lines.getLast().equals("[exit code " + exitCode + "]")) {
      return Optional.of(identify(lines.subList(0, lines.size() - 1), exitCode).symptom);
    }
    return cause.map(each -> ExitCause.MESSAGE.symptom(normalize(each)));
  }

  /**
   * Returns the first Java exception near the end of {@code log} that may have caused a failure.
   */
  public static Optional<String> firstErrorIn(Path log) {
    return LoggedExceptions.allIn(readLastLines(log)).stream()
        .filter(LoggedExceptions::mayBeCause)
        .findFirst()
        .map(CrashMessage::normalize);
  }

  /** Uses the first that exists of a crash message, a signal, the last line and the exit code. */
  static Crash identify(List<String> lines, long exitCode) {
    Optional<Match> panic = panicOrFatal(lines);
    Optional<String> legacySymptom = panic.map(Match::message).map(ExitCause.MESSAGE::symptom);
    Optional<ExitSignal> signal = ExitSignal.of(exitCode);
    // A program can log why it aborts, but other signals strike without warning.
    boolean isSudden = signal.isPresent() && signal.get() != ExitSignal.ABRT;
    String symptom =
        lastReport(lines, panic.map(Match::line).orElse(0), isSudden)
            .map(ExitCause.MESSAGE::symptom)
            .or(() -> legacySymptom)
            .or(() ->
                lastNonRoutineLine(lines)
                    .filter(line -> !isSudden && ERROR_WORD.matcher(line).find())
                    .map(line -> ExitCause.MESSAGE.symptom(normalizedMessageOf(line))))
            .or(() -> signal.map(ExitSignal::name).map(ExitCause.SIGNAL::symptom))
            .or(() ->
                lastNonRoutineLine(lines)
                    .map(line -> ExitCause.LAST_LINE.symptom(normalizedMessageOf(line))))
            .orElse(ExitCause.EXIT_CODE.symptom(Long.toString(exitCode)));
    return new Crash(symptom, legacySymptom.filter(former -> !former.equals(symptom)));
  }

  /**
   * Returns the last crash report at or after line {@code from}. Exceptions are ignored if {@code
   * isSudden}, that is, if a signal other than SIGABRT ended the process.
   */
  private static Optional<String> lastReport(List<String> lines, int from, boolean isSudden) {
    int messages = 0;
    for (int i = lines.size() - 1; i >= from; i--) {
      List<String> rest = lines.subList(i, lines.size());
      Optional<String> report = reportAt(rest);
      // Python's socketserver prints this before an exception that it has handled.
      String before = i == 0 ? "" : lines.get(i - 1);
      if (report.isEmpty()
          && !isSudden
          && messages < MAX_LAST_MESSAGES
          && !before.startsWith("Exception occurred during processing")) {
        report = exceptionAt(rest);
      }
      if (report.isPresent()) {
        return report.map(text -> normalize(UUID.matcher(text).replaceAll("#")));
      }
      messages += isUnindentedLine(lines.get(i)) ? 1 : 0;
      if (messages > MAX_LINES_AFTER_FATAL) {
        break;
      }
    }
    return Optional.empty();
  }

  /** Returns the message of the crash report with which {@code lines} begin, if they do. */
  private static Optional<String> reportAt(List<String> lines) {
    String line = lines.getFirst();
    String next = lines.size() > 1 ? lines.get(1).strip() : "";
    Matcher panic = PANIC.matcher(line);
    // Rust and C++ print the message on a second line.
    if (panic.find()
        && !next.isEmpty()
        && ((line.startsWith("thread '") && line.endsWith(":")) || next.startsWith("what():"))) {
      return Optional.of(joinGroups(panic) + " " + next);
    }
    Matcher report = ONE_LINE.matcher(line);
    return report.find() ? Optional.of(joinGroups(report)) : Optional.empty();
  }

  /** Returns the Python, Node.js or Java exception with which {@code lines} begin, if they do. */
  private static Optional<String> exceptionAt(List<String> lines) {
    if (lines.getFirst().equals(PYTHON_TRACEBACK)) {
      String function = "";
      for (String line : lines.subList(1, lines.size())) {
        if (isUnindentedLine(line)) {
          return Optional.of(line + function);
        }
        Matcher frame = PYTHON_FRAME.matcher(line);
        function = frame.matches() ? " in " + frame.group(1) : function;
      }
    }
    Matcher thrown = THROWN.matcher(lines.getFirst());
    // Java indents frames with a tab, and prints handled exceptions without their thread.
    boolean isUncaught =
        lines.getFirst().startsWith("Exception in thread ")
            || lines.stream().limit(MAX_LAST_MESSAGES).anyMatch(line -> line.startsWith("    at "));
    return isUncaught && thrown.matches()
        ? rootCause(withoutStackFrames(lines)).or(() -> Optional.of(thrown.group(1)))
        : Optional.empty();
  }

  /** Returns the last cause of the Java exception with which {@code messages} begin. */
  private static Optional<String> rootCause(List<String> messages) {
    return messages.stream()
        .skip(1)
        .takeWhile(line -> line.startsWith(CAUSED_BY))
        .reduce((wrapper, cause) -> cause)
        .map(cause -> cause.substring(CAUSED_BY.length()));
  }

  private static boolean isUnindentedLine(String line) {
    return !line.isEmpty() && !Character.isWhitespace(line.charAt(0));
  }

  /** Skips routine messages, because it depends on timing which of them comes last. */
  private static Optional<String> lastNonRoutineLine(List<String> lines) {
    return lines.reversed().stream()
        .filter(CrashMessage::isUnindentedLine)
        .limit(MAX_LAST_MESSAGES)
        .filter(line -> !ROUTINE_LEVEL.matcher(line).find() && !normalizedMessageOf(line).isEmpty())
        .findFirst();
  }

  private static String normalizedMessageOf(String line) {
    Matcher json = JSON_MESSAGE.matcher(line);
    String text = json.find() ? joinGroups(json) : MONTH_OR_DAY.matcher(line).replaceAll("#");
    return normalize(
        LEADING_TIMESTAMP.matcher(UUID.matcher(text).replaceAll("#")).replaceFirst(""));
  }

  /**
   * Returns the panic or uncaught exception among the last messages in {@code log}, for a node that
   * has not exited. Messages that are merely logged as errors or as fatal do not count, because
   * healthy servers log those too.
   */
  public static Optional<String> recentPanicIn(Path log) {
    List<String> messages = withoutStackFrames(readLastLines(log));
    for (int i = messages.size() - 1;
        i >= Math.max(0, messages.size() - MAX_LINES_AFTER_FATAL);
        i--) {
      String panic = messages.get(i);
      if (PANIC.matcher(panic).find()) {
        // A wrapper such as CompletionException would use up the length of the message.
        return rootCause(messages.subList(i, messages.size()))
            .map(CrashMessage::normalize)
            .or(() -> panicOrFatal(List.of(panic)).map(Match::message));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns whether {@code log} ends with an error that a C program would have crashed on, such as
   * a null dereference or an index out of range. Failed assertions and other explicit checks do not
   * count, because programs also use them to refuse to run.
   */
  public static boolean endsWithRuntimeError(Path log) {
    List<String> lines = readLastLines(log);
    for (int i = lines.size() - 1; i >= 0; i--) {
      Optional<ProgrammingError> error = ProgrammingError.at(lines.subList(i, lines.size()));
      if (error.isPresent()) {
        return !EXPLICIT_CHECK
                .matcher(String.join("\n", lines.subList(i, i + error.get().lineCount())))
                .find()
            && lines.subList(i + error.get().lineCount(), lines.size()).stream()
                .filter(CrashMessage::isUnindentedLine)
                .allMatch(line -> AFTER_REPORT.matcher(line).lookingAt());
      }
    }
    return false;
  }

  private static List<String> readLastLines(Path log) {
    return readLastLines(log, TAIL_BYTES);
  }

  private static List<String> readLastLines(Path log, int maxBytes) {
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(Math.max(0, Files.size(log) - maxBytes));
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !(line.startsWith("[simulation: ") && line.endsWith(" has no effect]")))
          .toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  private static List<String> withoutStackFrames(List<String> lines) {
    return lines.stream().filter(line -> !line.startsWith("\t")).toList();
  }

  /**
   * Returns the last panic or recent fatal message, or else the cause of an exception logged near
   * the end.
   */
  private static Optional<Match> panicOrFatal(List<String> lines) {
    for (int i = lines.size() - 1; i >= 0; i--) {
      Matcher panic = PANIC.matcher(lines.get(i));
      if (panic.find()) {
        String message = joinGroups(panic).replace(" [recovered]", "");
        // All nil dereferences have the same message.
        return Optional.of(
            new Match(
                i,
                normalize(message)
                    + (message.contains("runtime error")
                        ? goFunctionSuffix(lines.subList(i, lines.size()))
                        : "")));
      }
      Matcher fatal = FATAL.matcher(lines.get(i));
      if (lines.size() - i <= MAX_LINES_AFTER_FATAL && fatal.find()) {
        return Optional.of(new Match(i, normalize(joinGroups(fatal))));
      }
    }
    return loggedException(lines).map(cause -> new Match(lines.size(), normalize(cause)));
  }

  /**
   * Returns the root cause of the last exception that was logged as an error near the end of {@code
   * lines}. Most Java servers catch a fatal exception, log it, and call {@code System.exit}.
   */
  private static Optional<String> loggedException(List<String> lines) {
    List<String> messages = withoutStackFrames(lines);
    for (int i = messages.size() - 1;
        i > Math.max(0, messages.size() - MAX_LINES_AFTER_FATAL);
        i--) {
      if (JAVA_EXCEPTION.matcher(messages.get(i)).matches()
          && JAVA_ERROR.matcher(messages.get(i - 1)).find()) {
        return messages.subList(i, messages.size()).stream()
            .map(JAVA_EXCEPTION::matcher)
            .takeWhile(Matcher::matches)
            .map(exception -> exception.group(1))
            .reduce((wrapper, cause) -> cause);
      }
    }
    return Optional.empty();
  }

  private static String joinGroups(Matcher match) {
    StringBuilder text = new StringBuilder();
    for (int group = 1; group <= match.groupCount(); group++) {
      if (match.group(group) != null) {
        text.append(text.isEmpty() ? "" : ": ").append(match.group(group));
      }
    }
    return text.toString();
  }

  /**
   * Returns " in " and the first function of a Go stack trace outside the runtime, or an empty
   * string.
   */
  private static String goFunctionSuffix(List<String> trace) {
    return trace.stream()
        .map(GO_FUNCTION::matcher)
        .filter(Matcher::matches)
        .findFirst()
        .map(match -> " in " + match.group(1))
        .orElse("");
  }

  /**
   * Masks the parts that vary between runs, and limits the length. Also avoids ", but ", which
   * marks the violation of an invariant.
   */
  public static String normalize(String message) {
    String text =
        VARIABLE_PARTS.matcher(message).replaceAll("#").replace(", but ", " but ").strip();
    return text.substring(0, Math.min(text.length(), MAX_MESSAGE_LENGTH));
  }
}
