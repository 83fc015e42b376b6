package dev.faultline.results.page;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.SyntaxException;
import dev.faultline.checkers.logs.LogFiles;
import dev.faultline.results.WallClockAnchor;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the node logs of a run and merges them on the run's clock. A line is placed by the UTC time
 * of day near its start. A line without one takes the time of the previous line.
 *
 * @param clock relates the wall clock, which nodes use in their logs, to the run's clock
 */
public record NodeLogs(Path directory, WallClockAnchor clock) {

  private static final Pattern TIME =
      Pattern.compile("(?<!\\d)((?:[01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d)(?:[.,](\\d{1,9}))?(?!\\d)");

  private static final Pattern TIMESTAMP_PREFIX =
      Pattern.compile(
          "[\\[(]*(\\d+:[A-Z] )?"
              + "(\\d{2,4}[-/.]\\d\\d[-/.]\\d{2,4}[T ]|\\d{1,2}[ /-][A-Z][a-z]{2}[ /-]\\d{4} )?");

  private static final Pattern TIMESTAMP_SUFFIX =
      Pattern.compile(" ?(Z|UTC|GMT|[+-]\\d\\d:?\\d\\d)?[\\])]*(?=\\s|$)");

  private static final long NO_TIMESTAMP = Long.MIN_VALUE;

  /** How far into a line to look for its timestamp. A later time is part of the message. */
  private static final int TIMESTAMP_SEARCH_LENGTH = 60;

  /** Matches a routine log level and logger name, which are removed. Warnings keep their level. */
  private static final Pattern ROUTINE_LEVEL_PREFIX =
      Pattern.compile("^(INFO|DEBUG|TRACE)\\s+(\\S+ - )?");

  /** The fields of etcd's JSON log lines that are not appended to the message. */
  private static final List<String> OMITTED_FIELDS =
      List.of("level", "ts", "caller", "msg", "logger");

  /** The length at which messages are truncated. Anything longer may be a memory dump. */
  private static final int MAX_MESSAGE_LENGTH = 4_000;

  /**
   * One log line.
   *
   * @param at microseconds on the run's clock; null if the log has no timestamp up to this line
   */
  public record Line(String node, @Nullable Long at, String text) {}

  /**
   * The log lines that a page includes, in time order.
   *
   * @param omitted how many more lines the logs have
   */
  public record Excerpt(List<Line> lines, long omitted) {

    static final Excerpt EMPTY = new Excerpt(List.of(), 0);
  }

  /** A line as it was read. {@code number} preserves the order of lines with the same time. */
  private record RawLine(String node, long nanos, long number, String text) {

    long distanceNanosTo(long otherNanos) {
      return nanos == NO_TIMESTAMP ? Long.MAX_VALUE : Math.abs(nanos - otherNanos);
    }

    Line toLine() {
      Matcher time = timestampMatcher(text);
      String message = messageOf(time.find() ? withoutTime(text, time) : text);
      return new Line(node, nanos == NO_TIMESTAMP ? null : nanos / 1_000, message);
    }
  }

  /** Returns up to {@code maxLines} lines of {@code nodes}, those closest to {@code focusNanos}. */
  public Excerpt around(List<String> nodes, long focusNanos, int maxLines) throws IOException {
    PriorityQueue<RawLine> furthestFirst =
        new PriorityQueue<>(
            Comparator.<RawLine>comparingLong(line -> -line.distanceNanosTo(focusNanos))
                .thenComparingLong(RawLine::number));
    long count = 0;
    for (String node : nodes) {
      Path logs = directory.resolve(node).normalize();
      for (Path file :
          LogFiles.list(logs.startsWith(directory.normalize()) ? logs : null, "*.log")) {
        // Malformed UTF-8 is replaced, because a crashing node may write anything.
        try (BufferedReader reader =
            new BufferedReader(
                new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
          long nanos = NO_TIMESTAMP;
          for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            Matcher time = timestampMatcher(line);
            if (time.find()) {
              nanos = runNanos(LocalTime.parse(time.group().replace(',', '.')), focusNanos);
            }
            String truncated = line.substring(0, Math.min(line.length(), 2 * MAX_MESSAGE_LENGTH));
            furthestFirst.add(new RawLine(node, nanos, count++, truncated));
            if (furthestFirst.size() > maxLines) {
              furthestFirst.remove();
            }
          }
        }
      }
    }
    return new Excerpt(
        furthestFirst.stream()
            .sorted(Comparator.comparingLong(RawLine::nanos).thenComparingLong(RawLine::number))
            .map(RawLine::toLine)
            .toList(),
        count - furthestFirst.size());
  }

  private static Matcher timestampMatcher(String line) {
    return TIME.matcher(line).region(0, Math.min(TIMESTAMP_SEARCH_LENGTH, line.length()));
  }

  /**
   * Removes the timestamp from {@code line}, because the page shows it separately, along with a
   * preceding date and process ID. A line with any other prefix, such as {@code level=info}, is
   * unchanged.
   */
  private static String withoutTime(String line, Matcher time) {
    if (!TIMESTAMP_PREFIX.matcher(line.substring(0, time.start())).matches()) {
      return line;
    }
    Matcher after = TIMESTAMP_SUFFIX.matcher(line).region(time.end(), line.length());
    return line.substring(after.lookingAt() ? after.end() : time.end()).strip();
  }

  /**
   * Converts a UTC time of day to the run's clock, choosing the day that is closest to {@code
   * nearNanos}.
   */
  private long runNanos(LocalTime time, long nearNanos) {
    LocalTime near = clock.wallAt(nearNanos).atOffset(ZoneOffset.UTC).toLocalTime();
    long day = Duration.ofDays(1).toNanos();
    long ahead = Math.floorMod(time.toNanoOfDay() - near.toNanoOfDay(), day);
    return nearNanos + (ahead > day / 2 ? ahead - day : ahead);
  }

  /**
   * Returns the message of {@code line}, with JSON flattened, routine log levels removed, and its
   * length limited.
   */
  private static String messageOf(String line) {
    String message =
        line.startsWith("{")
            ? flattenJson(line)
            : ROUTINE_LEVEL_PREFIX.matcher(line).replaceFirst("");
    return message.length() <= MAX_MESSAGE_LENGTH
        ? message
        : message.substring(0, MAX_MESSAGE_LENGTH) + "…";
  }

  private static String flattenJson(String line) {
    try {
      if (JsonReader.parse(line) instanceof Json.Obj(Map<String, Json> members)
          && members.get("msg") instanceof Json.Text(String message)) {
        String level =
            members.get("level") instanceof Json.Text(String levelName) && !levelName.equals("info")
                ? levelName.toUpperCase(Locale.ROOT) + " "
                : "";
        return level
            + message
            + members.entrySet().stream()
                .filter(member -> !OMITTED_FIELDS.contains(member.getKey()))
                .map(member -> " " + member.getKey() + "=" + JsonWriter.toString(member.getValue()))
                .collect(Collectors.joining());
      }
    } catch (SyntaxException _) {
      // It only looked like JSON.
    }
    return line;
  }
}
