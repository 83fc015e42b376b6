package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.mapping.Fields;
import dev.faultline.checkers.mapping.Mapping;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the rows of a file with an unknown layout, and lists their fields and values, for a {@link
 * MappingProposal}.
 */
final class LayoutSurvey {
  private static final int MAX_ROWS = 200_000;
  private static final int MAX_FIELDS = 200;
  private static final int MAX_DEPTH = 3;
  private static final int MAX_VALUES = 30;
  private static final int BEGINNING_BYTES = 1 << 14;

  /** The line of the mapping that finds the rows; empty if it needs none. */
  final String rows;

  /** Whether the rows are text, in which a value cannot show that it is absent. */
  final boolean isText;

  /** The first distinct values of each field, by its path. Null stands for a row without it. */
  final Map<String, Set<Json>> values = new LinkedHashMap<>();

  /** The fields of the rows, for each value of a field that may name the function. */
  private final Map<List<Object>, Set<String>> fieldsByFunction = new HashMap<>();

  private final Map<String, Boolean> mayNameFunction = new HashMap<>();
  private final Map<String, Long> counts = new HashMap<>();
  private long rowCount;

  LayoutSurvey(Path file, Optional<HistoryFormat> declared) throws IOException {
    HistoryFormat format = HistoryImport.format(file, declared);
    String beginning;
    try (HistoryInput in = HistoryInput.open(file)) {
      beginning = new String(in.readNBytes(BEGINNING_BYTES), UTF_8);
    }
    isText = format == HistoryFormat.CSV || format == HistoryFormat.JEPSEN_LOG;
    rows = isText ? textRows(file, beginning) : wrappedRows(beginning);
    Mapping mapping = Mapping.parse("absent: []\n" + rows, file.toString());
    try (Rows all = Rows.open(file, format, mapping)) {
      for (var row = all.next(); row != null && rowCount < MAX_ROWS; row = all.next()) {
        add(row);
      }
    } catch (HistoryFormatException _) {
      // The rows so far suffice. Checking with the mapping reports the error if it remains.
    }
    counts.forEach((path, count) -> {
      if (count < rowCount) {
        valuesOf(path).add(Json.NULL);
      }
    });
  }

  /** Finds an array of objects within the first object, unless that object is a row itself. */
  private static String wrappedRows(String beginning) {
    if (!beginning.stripLeading().startsWith("{")) {
      return "";
    }
    Matcher brace =
        Pattern.compile("(?:(?:\"([\\w-]+)\"\\s*:|:([\\w-]+)\\s)\\s*([\\[(]*)\\s*)?\\{|}")
            .matcher(beginning);
    Deque<String> path = new ArrayDeque<>();
    String first = "";
    while (brace.find() && !HistoryFormat.containsEvent(beginning.substring(0, brace.start()))) {
      String name = brace.group(brace.group(1) == null ? 2 : 1);
      if (brace.group().equals("}")) {
        path.pollLast();
      } else {
        path.add(name == null ? "" : "." + name);
      }
      if (name != null
          && !brace.group(3).isEmpty()
          && (first.isEmpty() || name.matches("(?i).*(op|hist|event|record).*"))) {
        first = "rows: " + String.join("", path) + "\n";
      }
    }
    return first;
  }

  private static String textRows(Path file, String beginning) throws IOException {
    if (Pattern.compile("(?m)^[^{\",]*(,\\d+[^{\",]*)?\\{\\s*\".*}\\s*$")
        .matcher(beginning)
        .find()) {
      return "rows: {pattern: '[^{]*(?<json>\\{.*\\})', skip: '[^{]*$'}\n";
    }
    try (var _ = Rows.open(file, HistoryFormat.CSV, Mapping.NONE)) {
      return "";
    } catch (HistoryFormatException withoutHeader) {
      List<String> lines =
          beginning
              .lines()
              .map(String::strip)
              .filter(each -> !each.isEmpty() && !each.startsWith("#"))
              .toList();
      // The first line may be a title, and a completion may have more named fields than its call.
      String line =
          lines.stream()
              .skip(lines.size() / 2)
              .limit(MAX_VALUES)
              .max(Comparator.comparingInt(each -> each.split("=", -1).length))
              .orElse("");
      int cells = line.split(Pattern.quote("" + TableRows.separatorOf(line)), -1).length;
      String[] words = line.split("\\s+", -1);
      return cells > 2
          ? IntStream.rangeClosed(1, Math.min(MAX_VALUES, cells))
              .mapToObj(i -> "c" + i)
              .collect(Collectors.joining(", ", "rows: {columns: [", "], skip: '#'}\n"))
          : IntStream.range(0, Math.min(MAX_VALUES, words.length))
              .mapToObj(i -> group(words[i], line, i))
              .collect(Collectors.joining("", "rows: {pattern: '", "', skip: '#'}\n"));
    }
  }

  /** Returns the pattern for a word of {@code line}. A word such as {@code op=get} has a name. */
  private static String group(String word, String line, int index) {
    String space = index == 0 ? "" : " +";
    String name = word.split("=", 2)[0];
    return word.matches("(?!c\\d|json=)[A-Za-z][A-Za-z0-9]*=.*")
            && line.split("\\b" + name + "=", -1).length == 2
        ? (index == 0 ? "%1$s=(?<%1$s>\\S*)" : "(?: +%1$s=(?<%1$s>\\S*))?").formatted(name)
        : space + "(?<c" + (index + 1) + ">\\S+)";
  }

  private void add(Map<String, Json> row) {
    Map<String, Json> fields = new LinkedHashMap<>();
    flatten("", row, 1, fields);
    if (EventFields.of(row).isOfNemesis()) {
      return;
    }
    rowCount++;
    fields.keySet().removeIf(path -> values.size() == MAX_FIELDS && !values.containsKey(path));
    fields.forEach((path, value) -> {
      Set<Json> seen = valuesOf(path);
      counts.merge(path, 1L, Long::sum);
      if (seen.size() < MAX_VALUES
          || (value instanceof Json.Text(var text) && TextCells.isLikeNull(text))) {
        seen.add(value);
      }
      if (seen.contains(value)
          && mayNameFunction.computeIfAbsent(path, FieldNames.FUNCTION::matches)) {
        fieldsByFunction
            .computeIfAbsent(List.of(path, value), _ -> new LinkedHashSet<>())
            .addAll(fields.keySet());
      }
    });
  }

  private static void flatten(
      String prefix, Map<String, Json> members, int depth, Map<String, Json> fields) {
    members.forEach((name, value) -> {
      if (value instanceof Json.Obj(Map<String, Json> parts) && depth < MAX_DEPTH) {
        flatten(prefix + Fields.step(name), parts, depth + 1, fields);
      } else if (!(value instanceof Json.Null)) {
        fields.put(prefix + Fields.step(name), value);
      }
    });
  }

  Set<Json> valuesOf(String path) {
    return values.computeIfAbsent(path, _ -> new LinkedHashSet<>());
  }

  /** Returns the fields of the rows in which the field {@code path} has {@code value}. */
  Set<String> fieldsWhere(String path, Json value) {
    return fieldsByFunction.getOrDefault(List.of(path, value), Set.of());
  }
}
