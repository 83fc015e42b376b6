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
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds panics, stack traces and fatal messages in the log files of one node. */
final class NodeLogScanner {

  private static final int MAX_GROUPS = 50;
  private static final int MAX_LINE_LENGTH = 400;

  /** Matches the first line of an uncaught or logged Java exception. */
  private static final Pattern THROWABLE =
      Pattern.compile(
          "(^|\\s|\")(Exception in thread |([\\w$]+\\.)+[A-Z][\\w$]*"
              + "(?<kind>Exception|Error)(:|\\s|$))");

  private static final Pattern ZAP_PANIC_OR_FATAL_LEVEL =
      Pattern.compile("\"level\":\"(panic|dpanic|fatal)\"");

  /** Matches "fatal" as a log level or message prefix, but not {@code non-fatal}. */
  private static final Pattern FATAL = Pattern.compile("(?<![\\w-])(FATAL|(?i:fatal)(?=[: ]))");

  /** Matches a line that continues a stack trace. */
  private static final Pattern CONTINUATION =
      Pattern.compile(
          "^\\s+(at |\\.\\.\\. \\d+ more|Suppressed: )|^Caused by: |^goroutine \\d+ |^\\t");

  private static final Pattern NON_ERROR_LEVEL =
      Pattern.compile("^[^\"]*?\\b(WARN|WARNING|INFO|DEBUG|TRACE)\\b");

  private final String node;
  private final List<Path> files;

  NodeLogScanner(Path logDirectory, String node) throws IOException {
    this.node = node;
    this.files = LogFiles.list(logDirectory.resolve(node), "*.log");
  }

  static List<NodeLogScanner> forAllNodes(Path logDirectory) throws IOException {
    List<NodeLogScanner> all = new ArrayList<>();
    for (Path directory : LogFiles.list(logDirectory, "*")) {
      all.add(new NodeLogScanner(logDirectory, String.valueOf(directory.getFileName())));
    }
    return all;
  }

  /** Returns the errors logged before the final shutdown, grouped by similarity, in order. */
  List<ErrorGroup> errorGroups() throws IOException {
    Map<String, ErrorGroup> groupsByMaskedLine = new LinkedHashMap<>();
    for (Path file : files) {
      collectErrorGroups(file, groupsByMaskedLine);
    }
    return List.copyOf(groupsByMaskedLine.values());
  }

  List<String> lastLines(int count) throws IOException {
    Deque<String> last = new ArrayDeque<>();
    for (Path file : files) {
      try (BufferedReader reader = reader(file)) {
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
          last.addLast(truncate(line));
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
  List<String> findWithStackTrace(String text) throws IOException {
    for (Path file : files) {
      try (BufferedReader reader = reader(file)) {
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
          if (line.contains(text)) {
            ErrorGroup found = new ErrorGroup(node, "", truncate(line));
            String next = reader.readLine();
            while (next != null && isContinuation(next)) {
              found.addContinuation(truncate(next));
              next = reader.readLine();
            }
            return found.lines();
          }
        }
      }
    }
    return List.of();
  }

  private void collectErrorGroups(Path file, Map<String, ErrorGroup> groupsByMaskedLine)
      throws IOException {
    try (BufferedReader reader = readerUntilShutdown(file)) {
      ErrorGroup current = null;
      String previous = "";
      long number = 0;
      for (String rawLine = reader.readLine(); rawLine != null; rawLine = reader.readLine()) {
        number++;
        String line = truncate(rawLine);
        if (!isContinuation(line)) {
          // Ignore an exception on the line after a warning: it is the warning's cause, such as a
          // broken connection.
          boolean isErrorLine =
              isErrorLine(line) && !(isCause(line) && NON_ERROR_LEVEL.matcher(previous).find());
          previous = line;
          current =
              isErrorLine
                  ? addToGroup(line, file.getFileName() + ":" + number, groupsByMaskedLine)
                  : null;
        } else if (current != null) {
          current.addContinuation(line);
        }
      }
    }
  }

  /**
   * Adds an error line to the group of lines that differ from it only in numbers and identifiers.
   * Returns the group, or null if there are too many groups.
   */
  private @Nullable ErrorGroup addToGroup(
      String line, String fileAndLine, Map<String, ErrorGroup> groupsByMaskedLine) {
    String message = CrashMessage.mask(line);
    ErrorGroup group = groupsByMaskedLine.get(message);
    if (group != null) {
      group.addOccurrence();
    } else if (groupsByMaskedLine.size() < MAX_GROUPS) {
      group = new ErrorGroup(node, fileAndLine, line);
      groupsByMaskedLine.put(message, group);
    }
    return group;
  }

  /**
   * Each pattern runs only on lines that have a word that it needs, which is far cheaper to find.
   */
  String node() {
    return node;
  }

  /** Returns whether the {@link LogLimit} has dropped a part of a log. */
  boolean wasCut() throws IOException {
    for (Path file : files) {
      if (LogLimit.droppedBytes(file) > 0) {
        return true;
      }
    }
    return false;
  }

  private static boolean isErrorLine(String line) {
    return ((line.contains("Exception") || line.contains("Error"))
            && THROWABLE.matcher(line).find())
        || CrashMessage.panicIn(line).isPresent()
        || (line.contains("panic") && ZAP_PANIC_OR_FATAL_LEVEL.matcher(line).find())
        || (line.toLowerCase(Locale.ROOT).contains("fatal")
            && (ZAP_PANIC_OR_FATAL_LEVEL.matcher(line).find() || FATAL.matcher(line).find()));
  }

  private static boolean isContinuation(String line) {
    return CONTINUATION.matcher(line).lookingAt();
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

  static String truncate(String line) {
    return line.length() <= MAX_LINE_LENGTH ? line : line.substring(0, MAX_LINE_LENGTH) + "…";
  }

  static BufferedReader readerUntilShutdown(Path file) throws IOException {
    return reader(
        new LimitedInputStream(Files.newInputStream(file), ShutdownMark.bytesBefore(file)));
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
  private static final class LimitedInputStream extends FilterInputStream {

    private long remaining;

    LimitedInputStream(InputStream in, long sizeBytes) {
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
  static final class ErrorGroup {

    private static final int MAX_LINES = 12;

    private final String node;
    private final String fileAndLine;
    private final List<String> lines = new ArrayList<>();
    private long occurrenceCount = 1;

    ErrorGroup(String node, String fileAndLine, String line) {
      this.node = node;
      this.fileAndLine = fileAndLine;
      lines.add(line);
    }

    void addOccurrence() {
      occurrenceCount++;
    }

    void addContinuation(String line) {
      if (occurrenceCount == 1 && lines.size() < MAX_LINES) {
        lines.add(line);
      }
    }

    String describe() {
      return "%s logged at %s%s: %s"
          .formatted(
              node,
              fileAndLine,
              occurrenceCount == 1 ? "" : " (first of " + occurrenceCount + " similar lines)",
              lines.getFirst().strip());
    }

    List<String> lines() {
      return List.copyOf(lines);
    }
  }
}
