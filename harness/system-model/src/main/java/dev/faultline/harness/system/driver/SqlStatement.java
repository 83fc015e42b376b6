package dev.faultline.harness.system.driver;

import dev.faultline.checkers.json.Json;
import dev.faultline.harness.EnvironmentReferences;
import dev.faultline.harness.YamlNode;
import dev.faultline.workloads.rules.NamedOperation;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An SQL statement with {@code ?} placeholders and the variable that each stands for, such as key,
 * value or expected.
 */
record SqlStatement(String sql, List<String> parameters, List<SqlCapture> captures) {
  private static final Pattern VARIABLE = Pattern.compile("(?<![:\\w]):([A-Za-z_]\\w*)");

  private static final Pattern CHANGES_ROWS =
      Pattern.compile("\\s*(insert|update|merge|replace|upsert)\\b", Pattern.CASE_INSENSITIVE);

  /** Matches procedure calls, transaction control, and DDL, which commits implicitly in MySQL. */
  private static final Pattern MAY_COMMIT =
      Pattern.compile(
          "(^|;)[\\s{]*(call|exec|execute|do|begin|start|commit|end|create|alter|drop|truncate)\\b",
          Pattern.CASE_INSENSITIVE);

  SqlStatement(String sql, List<String> parameters) {
    this(sql, parameters, List.of());
  }

  static SqlStatement of(YamlNode.Text rawText, List<String> variableNames) {
    SystemFileRules.rejectMistypedVariables(rawText, VARIABLE, variableNames);
    SqlStatement parsed = of(rawText.source(), variableNames);
    return new SqlStatement(EnvironmentReferences.expand(parsed.sql), parsed.parameters);
  }

  static SqlStatement of(String text, List<String> variableNames) {
    if (variableNames.isEmpty()) {
      return new SqlStatement(text, List.of());
    }
    Matcher found = // A double colon is a PostgreSQL cast.
        Pattern.compile("(?<![:\\w]):(" + String.join("|", variableNames) + ")\\b").matcher(text);
    List<String> parameters = found.results().map(one -> one.group(1)).toList();
    return new SqlStatement(found.replaceAll("?"), parameters);
  }

  boolean mayCommit() {
    return MAY_COMMIT.matcher(sql).find();
  }

  boolean mustChangeRows() {
    return CHANGES_ROWS.matcher(sql).lookingAt();
  }

  PreparedStatement bindKeyValue(Connection database, String key, String value, String expected)
      throws SQLException {
    PreparedStatement statement = database.prepareStatement(sql);
    for (int i = 0; i < parameters.size(); i++) {
      statement.setString(
          i + 1,
          switch (parameters.get(i)) {
            case "key" -> key;
            case "value" -> value;
            default -> expected;
          });
    }
    return statement;
  }

  /**
   * Prepares this statement, binding numeric arguments as numbers because databases do not accept
   * strings in their place.
   */
  PreparedStatement bindArguments(
      Connection database, Map<String, String> arguments, Map<String, Object> captured)
      throws SQLException {
    PreparedStatement statement = database.prepareStatement(sql);
    for (int i = 0; i < parameters.size(); i++) {
      if (captured.containsKey(parameters.get(i))) {
        statement.setObject(i + 1, captured.get(parameters.get(i)));
        continue;
      }
      String value = Objects.requireNonNull(arguments.get(parameters.get(i)));
      if (NamedOperation.toJsonScalar(value) instanceof Json.Int(long number)) {
        statement.setLong(i + 1, number);
      } else {
        statement.setString(i + 1, value);
      }
    }
    return statement;
  }
}
