package dev.faultline.checkers.history;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Extracts JSON or EDN events from an application's log, where each follows the prefix of a logging
 * framework. Lines without an event are replaced by blank lines. Events without a time get that of
 * their prefix.
 *
 * <pre>{@code
 * 2026-03-04 05:06:07 INFO history: {"process":1,"type":"invoke","f":"write","value":1}
 * }</pre>
 */
final class LoggedEvents extends GeneratedTextStream {

  private static final Pattern OBJECT = Pattern.compile("\\{\\s*[\":]");

  /** Matches the start of EDN that begins with a comment or a tag. */
  private static final Pattern EDN = Pattern.compile("\\s*[;#(]");

  private static final Pattern CLOCK_TIME =
      Pattern.compile(
          "(?:(\\d{4}[-/]\\d\\d[-/]\\d\\d)[T ])?(\\d\\d:\\d\\d:\\d\\d([.,]\\d{1,9})?)(Z|[+-]\\d\\d:\\d\\d)?");

  /** Matches a number that is the whole prefix, or too long for a process ID. */
  private static final Pattern NUMERIC_TIME =
      Pattern.compile("(?:^\\W*(?=[\\d.]+\\W*$)|\\b(?=\\d{10}))0*(\\d{1,19}(\\.\\d+)?)");

  private final Path file;
  private final LineInput lines;
  private boolean hasOwnTimes;

  private LoggedEvents(Path file, InputStream text) {
    super(text);
    this.file = file;
    this.lines = new LineInput(file, text);
  }

  /**
   * Returns only the events in {@code text}, or null if {@code beginning}, its first characters, is
   * not such a log.
   */
  static @Nullable InputStream translate(Path file, String beginning, InputStream text) {
    // Jepsen's log has its own format, and quotes events in its analysis.
    boolean isLog =
        beginning.indexOf('{') >= 0
            && !HistoryFormat.DATA.matcher(beginning).lookingAt()
            && !EDN.matcher(beginning).lookingAt()
            && !beginning.contains("jepsen.")
            && !beginning.contains("\t:invoke\t")
            && beginning.lines().anyMatch(LoggedEvents::hasPrefixedEvent)
            && !OperationTable.matchesStart(beginning);
    return isLog ? new LoggedEvents(file, text) : null;
  }

  private static boolean hasPrefixedEvent(String line) {
    int start = eventStart(line);
    return start > 0 && !line.substring(0, start).isBlank();
  }

  /** Returns the position of the event in {@code line}, or -1 if it has none. */
  private static int eventStart(String line) {
    Matcher object = OBJECT.matcher(line);
    while (object.find()) {
      if (HistoryFormat.containsClientEvent(
          line.substring(object.start(), objectEnd(line, object.start())))) {
        return object.start();
      }
      object.region(objectEnd(line, object.start()), line.length());
    }
    return -1;
  }

  /** Returns the position after the brace that closes the object, or else the end of the line. */
  private static int objectEnd(String line, int start) {
    int depth = 0;
    boolean inString = false;
    boolean escaped = false;
    for (int i = start; i < line.length(); i++) {
      char c = line.charAt(i);
      if (inString) {
        inString = escaped || c != '"';
        escaped = !escaped && c == '\\';
      } else if (c == '"') {
        inString = true;
      } else if (c == '{') {
        depth++;
      } else if (c == '}' && --depth == 0) {
        return i + 1;
      }
    }
    return line.length();
  }

  @Override
  @Nullable String nextChunk() throws IOException {
    if (!lines.next()) {
      return null;
    }
    String line = lines.text();
    int start = eventStart(line);
    if (start < 0) {
      return "\n";
    }
    String event = line.substring(start, objectEnd(line, start));
    if (eventStart(line.substring(start + event.length())) >= 0) {
      throw lines.malformed(
          file,
          1,
          start + event.length() + 1,
          "the line has several events",
          "put each on its own line");
    }
    hasOwnTimes = hasOwnTimes || HistoryFormat.containsTime(event);
    String time = hasOwnTimes ? "" : timeIn(line.substring(0, start));
    if (!time.isEmpty() && objectEnd(line + " ", start) <= line.length()) {
      String member = event.substring(1).stripLeading().startsWith(":") ? " :time " : ",\"time\":";
      event = event.substring(0, event.length() - 1) + member + time + "}";
    }
    // The padding preserves columns. A truncated event is recognized only at the start of a line.
    return lines.isTerminated() ? " ".repeat(start) + event + "\n" : event;
  }

  /** Returns the time in the prefix of a line as JSON; empty if there is none. */
  private static String timeIn(String prefix) {
    Matcher clock = CLOCK_TIME.matcher(prefix);
    if (clock.find()) {
      return "\"%sT%s%s\""
          .formatted(
              Objects.requireNonNullElse(clock.group(1), "2001-01-01").replace('/', '-'),
              clock.group(2).replace(',', '.'),
              Objects.requireNonNullElse(clock.group(4), "Z"));
    }
    Matcher number = NUMERIC_TIME.matcher(prefix);
    return number.find() ? number.group(1) : "";
  }
}
