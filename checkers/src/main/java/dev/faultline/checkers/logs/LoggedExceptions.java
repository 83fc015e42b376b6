package dev.faultline.checkers.logs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the Java exceptions in a log that may be the cause of a failure, rather than its effect.
 */
final class LoggedExceptions {
  private static final Pattern SHUTDOWN =
      Pattern.compile(
          "(?i)\\bclos(ed|ing)\\b|Close\\w*(Exception|Trace)|shut(ting)? ?down|Interrupted|RejectedExecution");

  private static final Pattern UNAVAILABLE_PEER =
      Pattern.compile(
          "(?i)NotReady|NotLeader|Timeout|timed out|^java\\.net\\.|Connection reset|refused|Broken pipe|UNAVAILABLE");

  /** A single exception that mentions a closed resource may well be the cause. */
  private static final int MIN_SHUTDOWN_EXCEPTIONS = 3;

  /** A stack frame outside the JDK. */
  private static final Pattern FRAME =
      Pattern.compile("\\tat (?!java|jdk|sun)(?:\\S+[./])?([\\w$]+\\.[\\w$<>]+)\\(.*");

  private LoggedExceptions() {}

  /** One without a message is usually the end of a connection. */
  static boolean mayBeCause(String exception) {
    return exception.contains(": ")
        && !SHUTDOWN.matcher(exception).find()
        && !UNAVAILABLE_PEER.matcher(exception).find();
  }

  static boolean endWithShutdown(List<String> exceptions) {
    return exceptions.reversed().stream().takeWhile(SHUTDOWN.asPredicate()).count()
        >= MIN_SHUTDOWN_EXCEPTIONS;
  }

  /** Returns the root cause of each exception that was logged as an error, in order. */
  static List<String> allIn(List<String> lines) {
    List<String> causes = new ArrayList<>();
    for (int i = 1; i < lines.size(); i++) {
      if (CrashMessage.JAVA_EXCEPTION.matcher(lines.get(i)).matches()
          && CrashMessage.JAVA_ERROR.matcher(lines.get(i - 1)).find()) {
        causes.add(rootCause(lines.subList(i, lines.size())));
      }
    }

    return causes;
  }

  /** An exception without a message is identified by the method that it came from. */
  private static String rootCause(List<String> trace) {
    String cause = "";
    for (String line : trace) {
      Matcher exception = CrashMessage.JAVA_EXCEPTION.matcher(line);
      Matcher frame = FRAME.matcher(line);
      if (exception.matches()) {
        cause = exception.group(1);
      } else if (frame.matches() && !cause.contains(" ")) {
        cause += " in " + frame.group(1);
      } else if (!line.startsWith("\t")) {
        break;
      }
    }
    return cause;
  }
}
