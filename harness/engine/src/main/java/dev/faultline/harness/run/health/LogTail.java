package dev.faultline.harness.run.health;

import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;
import dev.faultline.checkers.logs.CrashMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An excerpt of a node's log that explains why the node is not running.
 *
 * @param location the location of the full log, for display
 * @param cause the cause of the first logged failure, in one line; empty if the log contains none
 * @param tail the last lines, oldest first; empty if the log cannot be read
 */
public record LogTail(String location, Optional<String> cause, List<String> tail) {

  private static final int MAX_LINES = 40;

  /** How much is read of a log's beginning, and of its end. */
  private static final long MAX_BYTES = 16 << 20;

  /** Matches a logged or printed Java exception and its message. */
  private static final Pattern EXCEPTION =
      Pattern.compile("(?<what>([\\w$]+\\.)+[A-Z][\\w$]*(Exception|Error)\\b(: .*)?)");

  private static final String UNKNOWN_GO_FLAG = "flag provided but not defined: ";
  private static final String PYTHON_TRACEBACK = "Traceback (most recent call last):";
  private static final String CAUSED_BY = "Caused by: ";

  /** Matches a stack frame, or the line that counts omitted frames. */
  private static final Pattern FRAME =
      Pattern.compile("\\s+(at .*|\\.\\.\\. \\d+ (more|common .*))");

  /** Reads the log of the node whose files are in {@code directory}. */
  public static LogTail read(Path directory) {
    try {
      // The truncated last line of a killed process may not be valid UTF-8.
      ByteSource log = MoreFiles.asByteSource(directory.resolve("node.log"));
      long end = Math.max(MAX_BYTES, log.size() - MAX_BYTES);
      return of(
          directory.toString(),
          ByteSource.concat(log.slice(0, MAX_BYTES), log.slice(end, MAX_BYTES))
              .asCharSource(StandardCharsets.ISO_8859_1)
              .readLines());
    } catch (IOException _) {
      return of(directory.toString(), List.of());
    }
  }

  public static LogTail of(String location, List<String> lines) {
    return new LogTail(
        location,
        causeOfFirstFailure(lines),
        lines.subList(Math.max(0, lines.size() - MAX_LINES), lines.size()));
  }

  private static Optional<String> causeOfFirstFailure(List<String> lines) {
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);

      Matcher exception = EXCEPTION.matcher(line);
      if (line.startsWith(PYTHON_TRACEBACK)) {
        return lines.stream().skip(i + 1).filter(next -> !next.startsWith(" ")).findFirst();
      }
      if (exception.find()) {
        return Optional.of(rootCause(exception.group("what"), lines.subList(i + 1, lines.size())));
      }
      Optional<String> panic = CrashMessage.panicIn(line);
      if (panic.isPresent() || line.contains(UNKNOWN_GO_FLAG)) {
        return Optional.of(panic.orElse(line.strip()));
      }
    }
    return Optional.empty();
  }

  /** Returns the root cause of the stack trace that starts with {@code first}. */
  private static String rootCause(String first, List<String> followingLines) {
    String cause = first;
    for (String line : followingLines) {
      if (line.startsWith(CAUSED_BY)) {
        cause = line.substring(CAUSED_BY.length());
      } else if (!FRAME.matcher(line).matches()) {
        break;
      }
    }
    return cause.strip();
  }

  /** Returns the last {@code count} lines that are not stack frames. */
  public List<String> last(int count) {
    List<String> messages = tail.stream().filter(line -> !FRAME.matcher(line).matches()).toList();
    return messages.subList(Math.max(0, messages.size() - count), messages.size());
  }

  public String lastLine() {
    return tail.isEmpty() ? "its log says nothing" : tail.getLast().strip();
  }

  public boolean reportsFullDisk() {
    return containsText("no space left on device");
  }

  public boolean reportsPortInUse() {
    return containsText("address already in use");
  }

  private boolean containsText(String lowerCaseText) {
    return tail.stream().anyMatch(line -> line.toLowerCase(Locale.ROOT).contains(lowerCaseText));
  }
}
