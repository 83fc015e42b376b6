package dev.faultline.checkers.logs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the Java exceptions in a log that may be the cause of a failure, rather than its effect.
 */
final class LoggedExceptions {
  /** What a server logs once it is shutting down, or has lost its peers. */
  private static final Pattern AFTERMATH =
      Pattern.compile(
          "(?i)\\bclos(ed|ing)\\b|Closed\\w*Exception|shut(ting)? ?down|Interrupted|RejectedExecution|NotReady|NotLeader"
              + "|Timeout|timed out|^java\\.net\\.|Connection (reset|refused)|Broken pipe|UNAVAILABLE");

  /** A stack frame outside the JDK. */
  private static final Pattern FRAME =
      Pattern.compile("\\tat (?!java|jdk|sun)(?:\\S+[./])?([\\w$]+\\.[\\w$<>]+)\\(.*");

  private LoggedExceptions() {}

  static boolean isAftermath(String exception) {
    return AFTERMATH.matcher(exception).find();
  }

  /** Returns the root cause of each exception that was logged as an error, in order. */
  static List<String> causesIn(List<String> lines) {
    List<String> causes = new ArrayList<>();
    for (int i = 1; i < lines.size(); i++) {
      if (CrashMessage.JAVA_EXCEPTION.matcher(lines.get(i)).matches()
          && CrashMessage.JAVA_ERROR.matcher(lines.get(i - 1)).find()) {
        causes.add(rootCause(lines.subList(i, lines.size())));
      }
    }
    causes.removeIf(LoggedExceptions::isAftermath);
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
