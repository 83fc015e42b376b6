package dev.faultline.harness.explain;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.Explanation.LogLine;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A stack trace in a node's log, as Java, Node.js, Python or Ruby prints it.
 *
 * @param context the line before it, which often names the request or the job
 * @param message its type and message
 * @param frames the application's frames, innermost first
 */
record LoggedException(String node, String context, String message, List<String> frames) {
  private static final Pattern FRAME =
      Pattern.compile(
          "\\s+(at \\S.*(\\)|:\\d+)|File \".*\", line \\d)|\\s*(from )?\\S+:\\d+:in [`'][^']*'$");

  /** The lines between the tracebacks of chained or wrapped exceptions in Python. */
  private static final Pattern CHAIN =
      Pattern.compile("|\"{3}|During handling of the above.*|The above exception.*");

  /** Returns the exceptions in the log of one node, in order. */
  static List<LoggedException> allIn(List<LogLine> log) {
    List<LoggedException> all = new ArrayList<>();
    int end = 1;
    int previousEnd = 0;
    while (end < log.size()) {
      int first = end++;
      if (!isFrame(log.get(first))) {
        continue;
      }
      while (end < log.size() && (isFrame(log.get(end)) || log.get(end).text().matches("\\s.*"))) {
        end++;
      }
      List<String> frames =
          LibraryCode.removeFrames(log.subList(first, end)).stream()
              .filter(LoggedException::isFrame)
              .map(line -> line.text().strip())
              .toList();
      // Python prints the outermost frame first, and the message last.
      boolean isPython = log.get(first).text().strip().startsWith("File ");
      String context = first < 2 ? "" : log.get(first - 2).text();
      if (!all.isEmpty()
          && previousEnd + 2 < first
          && log.subList(previousEnd + 1, first - 1).stream()
              .allMatch(line -> CHAIN.matcher(line.text()).matches())) {
        // A wrapper has no message of its own, so what it wraps takes its place.
        context =
            (all.getLast().message.strip().endsWith(":") ? all.removeLast() : all.getLast())
                .context;
      }
      previousEnd = end;
      all.add(
          new LoggedException(
              log.get(first).node(),
              context,
              log.get(isPython && end < log.size() ? end : first - 1)
                  .text()
                  .replaceFirst("^- ", ""),
              isPython ? frames.reversed() : frames));
    }
    return all;
  }

  private static boolean isFrame(LogLine line) {
    return FRAME.matcher(line.text()).lookingAt();
  }

  /**
   * Returns the exceptions of one run that follow as many of their kind as another run had in all.
   */
  static List<LoggedException> surplus(List<LoggedException> run, List<LoggedException> other) {
    Multiset<String> unmatched =
        LinkedHashMultiset.create(other.stream().map(LoggedException::kind).toList());
    return run.stream().filter(each -> !unmatched.remove(each.kind())).toList();
  }

  private String kind() {
    return node + " " + FindingMatcher.mask(message) + " " + frames;
  }

  Explanation.Panic toReported() {
    return new Explanation.Panic(node, Stream.concat(Stream.of(message), frames.stream()).toList());
  }
}
