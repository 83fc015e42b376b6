package dev.faultline.harness.run;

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
 * @param complaints an error message for each line that could not be parsed
 */
record ChaosLog(List<Told> faults, List<String> complaints) {

  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}_.:/-]*");
  private static final Pattern SECONDS = Pattern.compile("\\d+(\\.\\d+)?");
  private static final Splitter BLANKS = Splitter.onPattern("\\s+").omitEmptyStrings();

  /** Exclusive upper bound for a Unix time in seconds. Larger values are probably milliseconds. */
  private static final long LATEST_SECOND = 100_000_000_000L;

  /**
   * A fault reported by the external tool.
   *
   * @param begin the start time, or {@link Instant#MIN} if only the end was reported
   * @param end the end time, or {@link Instant#MAX} if no end was reported
   */
  record Told(String fault, List<String> nodes, Instant begin, Instant end) {}

  private record What(String fault, List<String> nodes) {}

  /**
   * Reads and parses {@code file}.
   *
   * @param names maps each name that the tool may use to the node that it denotes
   */
  static ChaosLog read(Path file, Map<String, String> names) throws IOException {
    return of(TextFile.read(file), String.valueOf(file.getFileName()), names);
  }

  static ChaosLog of(String text, String place, Map<String, String> names) {
    Map<What, Instant> begun = new LinkedHashMap<>();
    List<Told> faults = new ArrayList<>();
    List<String> complaints = new ArrayList<>();
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      List<String> words = BLANKS.splitToList(lines.get(i).replaceFirst("(^|\\s)#.*", ""));
      boolean isTorn = i == lines.size() - 1 && !text.endsWith("\n");
      try {
        if (!words.isEmpty()) {
          take(words, names, begun, faults);
        }
      } catch (IllegalArgumentException e) {
        if (!isTorn) { // An unterminated last line is still being written.
          complaints.add("%s, line %d: %s".formatted(place, i + 1, e.getMessage()));
        }
      }
    }
    begun.forEach(
        (what, since) -> faults.add(new Told(what.fault(), what.nodes(), since, Instant.MAX)));
    return new ChaosLog(List.copyOf(faults), List.copyOf(complaints));
  }

  private static void take(
      List<String> words, Map<String, String> names, Map<What, Instant> begun, List<Told> faults) {
    if (words.size() < 3 || words.size() > 4) {
      throw new IllegalArgumentException(
          "invalid line '%s'; expected a time, a fault name, the nodes, and 'begin' or 'end'"
              .formatted(String.join(" ", words)));
    }
    Instant time = time(words.getFirst());
    if (!WORD.matcher(words.get(1)).matches()) {
      throw new IllegalArgumentException("'" + words.get(1) + "' is not a valid fault name");
    }
    What what = new What(words.get(1), words.size() == 3 ? List.of() : nodes(words.get(2), names));
    switch (words.getLast()) {
      case "begin" -> begun.putIfAbsent(what, time);
      case "end" -> {
        Instant since = begun.remove(what);
        faults.add(new Told(what.fault(), what.nodes(), since == null ? Instant.MIN : since, time));
      }
      default ->
          throw new IllegalArgumentException(
              "expected 'begin' or 'end', found '" + words.getLast() + "'");
    }
  }

  private static Instant time(String word) {
    if (SECONDS.matcher(word).matches()) {
      BigDecimal seconds = new BigDecimal(word);
      if (seconds.longValue() >= LATEST_SECOND) {
        throw new IllegalArgumentException("'" + word + "' is not a valid Unix time in seconds");
      }
      return Instant.ofEpochSecond(
          seconds.longValue(), seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue());
    }
    try {
      return OffsetDateTime.parse(word).toInstant();
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "'%s' is not a valid time; use a form such as 2026-11-23T15:45:21.5Z or 1795794321.5"
              .formatted(word),
          e);
    }
  }

  private static List<String> nodes(String word, Map<String, String> names) {
    Set<String> nodes = new LinkedHashSet<>();
    for (String name : Splitter.on(',').omitEmptyStrings().split(word)) {
      String node = names.get(name);
      if (node == null) {
        throw new IllegalArgumentException(
            "unknown node '%s'; the nodes are %s"
                .formatted(name, String.join(", ", new LinkedHashSet<>(names.values()))));
      }
      nodes.add(node);
    }
    return List.copyOf(nodes);
  }
}
