package dev.faultline.harness.system.driver;

import dev.faultline.harness.YamlNode;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.ReadReplica;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The queries with which the replicas of a database are compared after a run.
 *
 * @param position returns how much of the replicated log the node has applied
 * @param dump returns the data or a hash of it, in any order; the first column names each row
 */
public record SqlReplica(String position, String dump) {

  static final List<String> SYSTEM_FILE_KEYS = List.of("replica-position", "replica-dump");

  /** Reads the keys of a {@code jdbc} section. Returns null if it has neither. */
  static @Nullable SqlReplica read(YamlNode.Mapping jdbc, YamlNode.Text url) {
    Optional<YamlNode.Text> position = jdbc.text(SYSTEM_FILE_KEYS.getFirst());
    Optional<YamlNode.Text> dump = jdbc.text(SYSTEM_FILE_KEYS.getLast());
    if (position.isEmpty() && dump.isEmpty()) {
      return null;
    }
    if (position.isEmpty() || dump.isEmpty()) {
      throw position
          .orElseGet(dump::get)
          .error(
              "add both 'replica-position' and 'replica-dump'; only replicas at the same position can be compared");
    }
    if (!url.value().contains("{client}") || url.value().contains("{clients}")) {
      throw url.error("'replica-dump' must be sent to each node; use {client} in the URL");
    }
    return new SqlReplica(position.get().value(), dump.get().value());
  }

  /** Runs both queries in one transaction, which is rolled back. */
  Outcome readFrom(Connection database) throws SQLException {
    try (Statement statement = database.createStatement()) {
      List<List<String>> positions = queryRows(statement, position);
      if (positions.isEmpty() || positions.getFirst().getLast().equals("null")) {
        throw new SQLException("'replica-position' returned no value");
      }
      Map<String, List<String>> byName = new TreeMap<>();
      for (List<String> row : queryRows(statement, dump)) {
        byName
            .computeIfAbsent(row.getFirst(), _ -> new ArrayList<>())
            .add(String.join(", ", row.subList(Math.min(1, row.size() - 1), row.size())));
      }
      Map<String, String> contents = new TreeMap<>();
      byName.forEach((name, rows) -> {
        Collections.sort(rows);
        contents.put(name, String.join("; ", rows));
      });
      database.rollback();
      return ReadReplica.atPosition(positions.getFirst().getLast(), contents);
    }
  }

  private static List<List<String>> queryRows(Statement statement, String query)
      throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    try (ResultSet result = statement.executeQuery(query)) {
      while (result.next()) {
        List<String> row = new ArrayList<>();
        for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
          row.add(String.valueOf(result.getString(column)));
        }
        rows.add(row);
      }
    }
    return rows;
  }
}
