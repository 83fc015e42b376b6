package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.SyntaxException;
import dev.faultline.checkers.mapping.Mapping;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The lines of a text file, with the named groups of a pattern as their fields. A group named
 * {@code json} holds an object whose members are fields too.
 */
final class PatternRows extends Rows {
  static final String JSON_GROUP = "json";

  private final BufferedReader lines;
  private final Mapping.RowFormat format;
  private final TextCells values;
  private final Map<String, Integer> columnByField = new HashMap<>();
  private long lineNumber;

  PatternRows(HistoryInput in, Mapping mapping) {
    super(in);
    lines = new BufferedReader(new InputStreamReader(in, UTF_8.newDecoder()));
    format = mapping.rows();
    values = new TextCells(mapping);
  }

  @Override
  @Nullable Map<String, Json> read() throws IOException {
    for (String text = nextLine(); text != null; text = nextLine()) {
      String line = text.stripTrailing();
      Pattern skip = format.skip();
      if (line.isEmpty() || (skip != null && skip.matcher(line).lookingAt())) {
        continue;
      }
      try {
        for (Pattern pattern : format.patterns()) {
          Matcher matcher = pattern.matcher(line);
          if (matcher.matches()) {
            return fieldsOf(matcher);
          }
        }
        throw new IllegalHistoryException(
            "", "no pattern matches the whole line", "change rows.pattern, or add it to rows.skip");
      } catch (IllegalHistoryException e) {
        throw malformed(e);
      } catch (StackOverflowError _) {
        throw new SyntaxException(line(), 1, "the line is too long for its pattern", "simplify it");
      }
    }
    return null;
  }

  private @Nullable String nextLine() throws IOException {
    in.startRow(++lineNumber);
    return lines.readLine();
  }

  private Map<String, Json> fieldsOf(Matcher matcher) {
    Map<String, Json> row = new LinkedHashMap<>();
    matcher
        .namedGroups()
        .forEach((name, group) -> {
          String text = matcher.group(group);
          columnByField.put(name, Math.max(0, matcher.start(group)) + 1);
          if (text == null || text.isEmpty()) {
            return;
          }
          Json value = values.value(name, text, /* isQuoted= */ false);
          if (!name.equals(JSON_GROUP)) {
            row.put(name, value);
          } else if (value instanceof Json.Obj(Map<String, Json> members)) {
            row.putAll(members);
          } else {
            throw new IllegalHistoryException(name, "expected one JSON object", "correct the line");
          }
        });
    return row;
  }

  @Override
  List<String> columns() {
    return format.patterns().stream()
        .flatMap(each -> each.namedGroups().keySet().stream())
        .toList();
  }

  @Override
  long line() {
    return lineNumber;
  }

  @Override
  Position positionOf(String field) {
    return new Position(line(), columnByField.getOrDefault(field, 1));
  }
}
