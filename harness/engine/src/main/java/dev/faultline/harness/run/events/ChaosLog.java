package dev.faultline.harness.run.events;

import com.google.common.base.Splitter;
import dev.faultline.harness.TextFile;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The parsed fault log of an external chaos tool. The log has one line for the beginning of a fault
 * and one for its end, such as {@code 2026-11-23T15:45:21Z loss n1,n2 begin}. A fault without nodes
 * applies to the whole cluster.
 *
 * @param faults the faults, in the order in which they were reported
 * @param errors an error message for each line that could not be parsed
 */
record ChaosLog(List<ExternalFault> faults, List<String> errors) {

  private static final Pattern FAULT_NAME = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}_.:/-]*");
  private static final Pattern EPOCH_SECONDS_PATTERN = Pattern.compile("\\d+(\\.\\d+)?");
  private static final Splitter WHITESPACE = Splitter.onPattern("\\s+").omitEmptyStrings();

  /** Exclusive upper bound for a Unix time in seconds. Larger values are probably milliseconds. */
  private static final long MAX_EPOCH_SECOND = 100_000_000_000L;

  /**
   * A fault reported by the external tool.
   *
   * @param begin the start time, or {@link Instant#MIN} if only the end was reported
   * @param end the end time, or {@link Instant#MAX} if no end was reported
   */
  record ExternalFault(String fault, List<String> nodes, Instant begin, Instant end) {}

  private record FaultKey(String fault, List<String> nodes) {}

  /**
   * Reads and parses {@code file}.
   *
   * @param nodeAliases maps each name that the tool may use to the node that it denotes
   */
  static ChaosLog read(Path file, Map<String, String> nodeAliases) throws IOException {
    return parse(TextFile.read(file), String.valueOf(file.getFileName()), nodeAliases);
  }

  static ChaosLog parse(String text, String fileName, Map<String, String> nodeAliases) {
    Map<FaultKey, Instant> openFaultStartTimes = new LinkedHashMap<>();
    List<ExternalFault> faults = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      List<String> fields = WHITESPACE.splitToList(lines.get(i).replaceFirst("(^|\\s)#.*", ""));
      boolean isPartialLine = i == lines.size() - 1 && !text.endsWith("\n");
      try {
        if (!fields.isEmpty()) {
          parseLine(fields, nodeAliases, openFaultStartTimes, faults);
        }
      } catch (IllegalArgumentException e) {
        if (!isPartialLine) { // An unterminated last line is still being written.
          errors.add("%s, line %d: %s".formatted(fileName, i + 1, e.getMessage()));
        }
      }
    }
    openFaultStartTimes.forEach((key, start) ->
        faults.add(new ExternalFault(key.fault(), key.nodes(), start, Instant.MAX)));
    return new ChaosLog(List.copyOf(faults), List.copyOf(errors));
  }

  private static void parseLine(
      List<String> fields,
      Map<String, String> nodeAliases,
      Map<FaultKey, Instant> openFaultStartTimes,
      List<ExternalFault> endedFaults) {
    if (fields.size() < 3 || fields.size() > 4) {
      throw new IllegalArgumentException(
          "invalid line '%s'; expected a time, a fault name, the nodes, and 'begin' or 'end'"
              .formatted(String.join(" ", fields)));
    }
    Instant time = parseTime(fields.getFirst());
    if (!FAULT_NAME.matcher(fields.get(1)).matches()) {
      throw new IllegalArgumentException("'" + fields.get(1) + "' is not a valid fault name");
    }
    FaultKey key =
        new FaultKey(
            fields.get(1), fields.size() == 3 ? List.of() : nodes(fields.get(2), nodeAliases));
    switch (fields.getLast()) {
      case "begin" -> openFaultStartTimes.putIfAbsent(key, time);
      case "end" -> {
        Instant start = openFaultStartTimes.remove(key);
        endedFaults.add(
            new ExternalFault(key.fault(), key.nodes(), start == null ? Instant.MIN : start, time));
      }
      default ->
          throw new IllegalArgumentException(
              "expected 'begin' or 'end', found '" + fields.getLast() + "'");
    }
  }

  private static Instant parseTime(String field) {
    if (EPOCH_SECONDS_PATTERN.matcher(field).matches()) {
      BigDecimal seconds = new BigDecimal(field);
      if (seconds.longValue() >= MAX_EPOCH_SECOND) {
        throw new IllegalArgumentException("'" + field + "' is not a valid Unix time in seconds");
      }
      return Instant.ofEpochSecond(
          seconds.longValue(), seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue());
    }
    try {
      return OffsetDateTime.parse(field).toInstant();
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "'%s' is not a valid time; use a form such as 2026-11-23T15:45:21.5Z or 1795794321.5"
              .formatted(field),
          e);
    }
  }

  /** Parses comma-separated names, and returns the distinct nodes that they denote. */
  private static List<String> nodes(String field, Map<String, String> nodeAliases) {
    Set<String> nodes = new LinkedHashSet<>();
    for (String name : Splitter.on(',').omitEmptyStrings().split(field)) {
      String node = nodeAliases.get(name);
      if (node == null) {
        throw new IllegalArgumentException(
            "unknown node '%s'; the nodes are %s"
                .formatted(name, String.join(", ", new LinkedHashSet<>(nodeAliases.values()))));
      }
      nodes.add(node);
    }
    return List.copyOf(nodes);
  }
}
