package dev.faultline.harness.system.driver;

import dev.faultline.harness.YamlNode;
import dev.faultline.nemeses.NodeState;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The query that returns the state of a database node, as the columns of one row. */
public record SqlStatus(StatusDefinition definition) {

  /** Reads the key {@code status} of a {@code jdbc} section. Returns null if it is absent. */
  static @Nullable SqlStatus read(YamlNode.Mapping jdbc, YamlNode.Text url) {
    StatusDefinition definition = StatusDefinition.read(jdbc, "query");
    if (definition == null) {
      return null;
    }
    if (!url.value().contains("{client}") || url.value().contains("{clients}")) {
      throw url.error("'status' must be sent to each node; use {client} in the URL");
    }
    if (definition.leaderValues().stream().anyMatch(value -> value.contains("{node}"))) {
      throw definition
          .query()
          .error("{node} is not available under 'jdbc'; make the query return the node's role");
    }
    return new SqlStatus(definition);
  }

  String sql() {
    return definition.query().value();
  }

  NodeState readFrom(Connection database) throws SQLException {
    try (Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery(sql())) {
      if (!rows.next()) {
        throw new SQLException("'status' returned no row");
      }
      Map<String, String> row = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
        // As text, databases spell a boolean in different ways.
        String text =
            rows.getObject(column) instanceof Boolean flag
                ? flag.toString()
                : rows.getString(column);
        row.put(rows.getMetaData().getColumnLabel(column), text);
      }
      return definition.parse(column -> Optional.ofNullable(row.get(column)));
    }
  }
}
