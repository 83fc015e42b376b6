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

/**
 * Extracts the reason of a crash from the end of a node's log, so that different panics are
 * different kinds of finding. The parts that vary between runs are replaced by {@code #}.
 */
public final class CrashMessage {

  /** Precedes the message in the reason of an exit and in the kind of its finding. */
  public static final String PREFIX = "logged ";

  /** The reason that a simulator records if a node exits after an earlier power loss. */
  public static final String AFTER_POWER_LOSS = "it had lost its power before";

  private static final String CAUSED_BY = "Caused by: ";

  private static final int TAIL_BYTES = 256 << 10;
  private static final int MAX_LENGTH = 140;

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
  private static final Pattern JAVA_ERROR = Pattern.compile("(?<![\\w-])(?:ERROR|SEVERE)\\b");

  /** The first line of a Java exception or of its cause. */
  private static final Pattern JAVA_EXCEPTION =
      Pattern.compile("(?:Caused by: )?((?:\\w+\\.)+[\\w$]*(?:Exception|Error)(?:: .*)?)");

  /** A line of a Go stack trace that names a function outside the runtime. */
  private static final Pattern GO_FUNCTION =
      Pattern.compile("(?!runtime[./]|panic\\()(?:\\S*/)?(\\w\\S*\\.\\S+)\\(.*\\)");

  /** Absolute paths, addresses and identifiers in hexadecimal, and numbers. */
  private static final Pattern VARYING =
      Pattern.compile(
          "(?<![\\w.])/[^\\s:,\"')]+|\\b0x\\p{XDigit}+|\\b(?=[a-f]*\\d)[0-9a-f]{4,}\\b"
              + "|\\b(?=[A-F]*\\d)[0-9A-F]{6,}\\b|\\b\\p{XDigit}{8,}\\b|\\d+");

  private CrashMessage() {}

  /** Returns the message at the end of {@code log}; empty if it has none or cannot be read. */
  public static Optional<String> in(Path log) {
    return in(tail(log));
  }

  /**
   * Returns the panic or uncaught exception among the last messages in {@code log}, for a node that
   * has not exited. Messages that are merely logged as errors or as fatal do not count, because
   * healthy servers log those too.
   */
  public static Optional<String> recentPanicIn(Path log) {
    List<String> messages = withoutStackFrames(tail(log));
    for (int i = messages.size() - 1;
        i >= Math.max(0, messages.size() - MAX_LINES_AFTER_FATAL);
        i--) {
      String panic = messages.get(i);
      if (PANIC.matcher(panic).find()) {
        // A wrapper such as CompletionException would use up the length of the message.
        return messages.subList(i + 1, messages.size()).stream()
            .takeWhile(line -> line.startsWith(CAUSED_BY))
            .reduce((wrapper, cause) -> cause)
            .map(cause -> normalize(cause.substring(CAUSED_BY.length())))
            .or(() -> in(List.of(panic)));
      }
    }
    return Optional.empty();
  }

  private static List<String> tail(Path log) {
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(Math.max(0, Files.size(log) - TAIL_BYTES));
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException unused) {
      return List.of();
    }
  }

  private static List<String> withoutStackFrames(List<String> lines) {
    return lines.stream().filter(line -> !line.startsWith("\t")).toList();
  }

  static Optional<String> in(List<String> lines) {
    for (int i = lines.size() - 1; i >= 0; i--) {
      Matcher panic = PANIC.matcher(lines.get(i));
      if (panic.find()) {
        String message = groups(panic).replace(" [recovered]", "");
        // All nil dereferences have the same message.
        return Optional.of(
            normalize(message)
                + (message.contains("runtime error")
                    ? function(lines.subList(i, lines.size()))
                    : ""));
      }
      Matcher fatal = FATAL.matcher(lines.get(i));
      if (lines.size() - i <= MAX_LINES_AFTER_FATAL && fatal.find()) {
        return Optional.of(normalize(groups(fatal)));
      }
    }
    return loggedException(lines).map(CrashMessage::normalize);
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

  private static String groups(Matcher match) {
    StringBuilder text = new StringBuilder();
    for (int group = 1; group <= match.groupCount(); group++) {
      if (match.group(group) != null) {
        text.append(text.isEmpty() ? "" : ": ").append(match.group(group));
      }
    }
    return text.toString();
  }

  private static String function(List<String> trace) {
    return trace.stream()
        .map(GO_FUNCTION::matcher)
        .filter(Matcher::matches)
        .findFirst()
        .map(match -> " in " + match.group(1))
        .orElse("");
  }

  /** Also avoids ", but ", which marks the violation of an invariant. */
  private static String normalize(String message) {
    String text = VARYING.matcher(message).replaceAll("#").replace(", but ", " but ").strip();
    return text.substring(0, Math.min(text.length(), MAX_LENGTH));
  }

  /** Returns {@code reason}, which may be empty, followed by the message in {@code log}, if any. */
  public static String appendTo(String reason, Path log) {
    return in(log)
        .map(message -> (reason.isEmpty() ? "" : reason + "; ") + PREFIX + message)
        .orElse(reason);
  }

  /** Returns the part of {@code reason} that {@link #appendTo} added, or else all of it. */
  static String identifyingPart(String reason) {
    int start = reason.indexOf("; " + PREFIX);
    return start < 0 || reason.startsWith(PREFIX) ? reason : reason.substring(start + 2);
  }
}
