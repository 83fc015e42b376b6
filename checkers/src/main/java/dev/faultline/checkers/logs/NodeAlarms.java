package dev.faultline.checkers.logs;

import java.io.BufferedReader;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds panics, stack traces and fatal messages in the log files of one node. */
final class NodeAlarms {

  private static final int GROUPS_KEPT = 50;
  private static final int LONGEST_LINE = 400;

  /** Matches the first line of an uncaught or logged Java exception. */
  private static final Pattern THROWABLE =
      Pattern.compile(
          "(^|\\s|\")(Exception in thread |([\\w$]+\\.)+[A-Z][\\w$]*"
              + "(?<kind>Exception|Error)(:|\\s|$))");

  private static final Pattern ZAP_LEVEL = Pattern.compile("\"level\":\"(panic|dpanic|fatal)\"");

  /** Matches "fatal" as a log level or message prefix, but not {@code non-fatal}. */
  private static final Pattern FATAL = Pattern.compile("(?<![\\w-])(FATAL|(?i:fatal)(?=[: ]))");

  /** Matches a line that continues a stack trace. */
  private static final Pattern CONTINUATION =
      Pattern.compile(
          "^\\s+(at |\\.\\.\\. \\d+ more|Suppressed: )|^Caused by: |^goroutine \\d+ |^\\t");

  private static final Pattern WARNING_AT_MOST =
      Pattern.compile("^[^\"]*?\\b(WARN|WARNING|INFO|DEBUG|TRACE)\\b");

  private final String node;
  private final List<Path> files;

  NodeAlarms(Path logDirectory, String node) throws IOException {
    this.node = node;
    this.files = LogFiles.in(logDirectory.resolve(node), "*.log");
  }

  static List<NodeAlarms> all(Path logDirectory) throws IOException {
    List<NodeAlarms> all = new ArrayList<>();
    for (Path directory : LogFiles.in(logDirectory, "*")) {
      all.add(new NodeAlarms(logDirectory, String.valueOf(directory.getFileName())));
    }
    return all;
  }

  /** Returns the errors logged before the final shutdown, grouped by similarity, in order. */
  List<AlarmGroup> alarms() throws IOException {
    Map<String, AlarmGroup> groups = new LinkedHashMap<>();
    for (Path file : files) {
      scan(file, groups);
    }
    return List.copyOf(groups.values());
  }

  List<String> lastLines(int count) throws IOException {
    Deque<String> last = new ArrayDeque<>();
    for (Path file : files) {
      try (BufferedReader reader = reader(file)) {
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
          last.addLast(bounded(line));
          if (last.size() > count) {
            last.removeFirst();
          }
        }
      }
    }
    return List.copyOf(last);
  }

  /**
   * Returns the first line that contains {@code text} and the stack trace after it, or an empty
   * list.
   */
  List<String> around(String text) throws IOException {
    for (Path file : files) {
      try (BufferedReader reader = reader(file)) {
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
          if (line.contains(text)) {
            AlarmGroup found = new AlarmGroup(node, "", bounded(line));
            String next = reader.readLine();
            while (next != null && isContinuation(next)) {
              found.follow(bounded(next));
              next = reader.readLine();
            }
            return found.lines();
          }
        }
      }
    }
    return List.of();
  }

  private void scan(Path file, Map<String, AlarmGroup> groups) throws IOException {
    try (BufferedReader reader =
        reader(new Prefix(Files.newInputStream(file), ShutdownMark.bytesBefore(file)))) {
      AlarmGroup current = null;
      boolean expected = false;
      long number = 0;
      for (String whole = reader.readLine(); whole != null; whole = reader.readLine()) {
        number++;
        String line = bounded(whole);
        if (!isContinuation(line)) {
          // Ignore an exception on the line after a warning: it is the warning's cause, such as a
          // broken connection.
          boolean isAlarm = isAlarm(line) && !(expected && isCause(line));
          expected = WARNING_AT_MOST.matcher(line).find();
          current = isAlarm ? count(line, file.getFileName() + ":" + number, groups) : null;
        } else if (current != null) {
          current.follow(line);
        }
      }
    }
  }

  /**
   * Adds an error line to the group of lines that differ from it only in numbers and identifiers.
   * Returns the group, or null if there are too many groups.
   */
  private @Nullable AlarmGroup count(String line, String place, Map<String, AlarmGroup> groups) {
    String message = CrashMessage.mask(line);
    AlarmGroup known = groups.get(message);
    if (known != null) {
      known.again();
    } else if (groups.size() < GROUPS_KEPT) {
      known = new AlarmGroup(node, place, line);
      groups.put(message, known);
    }
    return known;
  }

  private static boolean isAlarm(String line) {
    return THROWABLE.matcher(line).find()
        || CrashMessage.panicIn(line).isPresent()
        || ZAP_LEVEL.matcher(line).find()
        || FATAL.matcher(line).find();
  }

  private static boolean isContinuation(String line) {
    return CONTINUATION.matcher(line).find();
  }

  /**
   * Returns whether {@code line} starts with the name of an exception. An {@code Error} does not
   * count, because it is never expected, and a JVM that runs out of memory prints it on a line by
   * itself.
   */
  private static boolean isCause(String line) {
    Matcher throwable = THROWABLE.matcher(line);
    return throwable.lookingAt() && "Exception".equals(throwable.group("kind"));
  }

  private static String bounded(String line) {
    return line.length() <= LONGEST_LINE ? line : line.substring(0, LONGEST_LINE) + "…";
  }

  private static BufferedReader reader(Path file) throws IOException {
    return reader(Files.newInputStream(file));
  }

  private static BufferedReader reader(InputStream in) {
    // Unlike Files.newBufferedReader, this tolerates invalid UTF-8, which a crashing node may
    // write.
    return new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
  }

  /** The first bytes of a stream. */
  private static final class Prefix extends FilterInputStream {

    private long remaining;

    Prefix(InputStream in, long sizeBytes) {
      super(in);
      this.remaining = sizeBytes;
    }

    @Override
    public int read() throws IOException {
      return remaining-- <= 0 ? -1 : super.read();
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int count =
          remaining <= 0 ? -1 : super.read(buffer, offset, (int) Math.min(length, remaining));
      remaining -= Math.max(0, count);
      return count;
    }
  }

  /** A group of similar errors from one node. Only the lines of the first occurrence are kept. */
  static final class AlarmGroup {

    private static final int LINES_KEPT = 12;

    private final String node;
    private final String place;
    private final List<String> lines = new ArrayList<>();
    private long count = 1;

    AlarmGroup(String node, String place, String line) {
      this.node = node;
      this.place = place;
      lines.add(line);
    }

    void again() {
      count++;
    }

    void follow(String line) {
      if (count == 1 && lines.size() < LINES_KEPT) {
        lines.add(line);
      }
    }

    String claim() {
      return "%s logged at %s%s: %s"
          .formatted(
              node,
              place,
              count == 1 ? "" : " (first of " + count + " similar lines)",
              lines.getFirst().strip());
    }

    List<String> lines() {
      return List.copyOf(lines);
    }
  }
}
