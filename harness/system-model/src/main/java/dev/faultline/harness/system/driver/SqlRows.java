package dev.faultline.harness.system.driver;

import com.google.common.collect.ImmutableMap;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.system.blocking.StringStoreExecutor;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.objects.CounterOperation;
import dev.faultline.workloads.objects.ListOperation;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Key-value access to the database's rows, within one transaction. */
final class SqlRows extends StringStoreExecutor<SQLException> {
  private final Map<String, SqlStatement> statements;
  private final Connection database;

  SqlRows(Map<String, SqlStatement> statements, Connection database) {
    this.statements = statements;
    this.database = database;
  }

  /**
   * Uses a single statement for {@code operation} if the file has one. Sets are always read and
   * written back, which tests the database's isolation.
   */
  Outcome execute(Operation operation) throws SQLException {
    if (operation instanceof ListOperation.Append append && append.isOrdered()) {
      append(append.key(), append.element());
    } else if (operation instanceof CounterOperation.Increment increment
        && statements.containsKey("increment")) {
      executeWrite("increment", increment.key(), "" + increment.delta());
    } else {
      return perform(operation);
    }
    return new Outcome.Ok(operation.value(), null);
  }

  Outcome transact(RangeTransaction transaction) throws SQLException {
    List<Json> results = new ArrayList<>();
    for (RangeTransaction.Step step : transaction.steps()) {
      results.add(
          switch (step) {
            case RangeTransaction.Item item -> performStep(item.operation());
            case RangeTransaction.Delete delete -> delete(delete);
            case RangeTransaction.Scan scan -> scan(scan);
          });
    }
    return new Outcome.Ok(new Json.Array(results), null);
  }

  /**
   * Deletes a row. A DELETE that finds none takes no lock and conflicts with no insert, so it would
   * not be the write that the history records. A missing row is therefore inserted first.
   */
  private Json delete(RangeTransaction.Delete delete) throws SQLException {
    try (PreparedStatement statement =
        statement("delete").bindKeyValue(database, delete.key(), "", "")) {
      if (statement.execute() || statement.getUpdateCount() <= 0) {
        write(delete.key(), "0");
        statement.execute();
      }
    }
    return delete.json();
  }

  private Json scan(RangeTransaction.Scan scan) throws SQLException {
    List<Json> found = new ArrayList<>();
    try (PreparedStatement statement =
            statement("scan")
                .bindArguments(
                    database, ImmutableMap.of("from", scan.from(), "to", scan.to()), Map.of());
        ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        found.add(Json.array(Json.of(rows.getString(1)), parseNumber(rows.getString(2))));
      }
    }
    return scan.completionJson(new Json.Array(found));
  }

  @Override
  protected @Nullable String read(String key) throws SQLException {
    try (PreparedStatement statement = statement("read").bindKeyValue(database, key, "", "");
        ResultSet rows = statement.executeQuery()) {
      return rows.next() ? rows.getString(1) : null;
    }
  }

  @Override
  protected void write(String key, String text) throws SQLException {
    executeWrite("write", key, text);
  }

  @Override
  protected void append(String key, long element) throws SQLException {
    if (statements.containsKey("append")) {
      executeWrite("append", key, "" + element);
    } else {
      super.append(key, element);
    }
  }

  /**
   * Executes a write statement, and throws if it changed no rows. Procedure calls are exempt, since
   * they need not report a row count.
   */
  private void executeWrite(String operationName, String key, String value) throws SQLException {
    try (PreparedStatement statement =
        statement(operationName).bindKeyValue(database, key, value, "")) {
      boolean hasResultSet = statement.execute();
      if (!hasResultSet
          && statement.getUpdateCount() == 0
          && statement(operationName).mustChangeRows()) {
        throw new SQLException("'" + operationName + "' changed no rows for key " + key);
      }
    }
  }

  @Override
  protected boolean compareAndSet(String key, String expected, String value) throws SQLException {
    try (PreparedStatement statement =
        statement("cas").bindKeyValue(database, key, value, expected)) {
      if (!statement.execute()) {
        return statement.getUpdateCount() > 0;
      }
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() && reportsChange(rows, List.of(key, expected, value));
      }
    }
  }

  /**
   * Returns whether the row that a compare-and-set returned indicates success. It contains either
   * one of the parameters, as with RETURNING, or a function's result, which is a boolean or a row
   * count.
   */
  private static boolean reportsChange(ResultSet row, List<String> boundParameters)
      throws SQLException {
    Object result = row.getObject(1);
    if (result == null || result instanceof Boolean) {
      return Boolean.TRUE.equals(result);
    }
    String text = row.getString(1);
    boolean isCount = result instanceof Number && (text.equals("0") || text.equals("1"));
    if (isCount == boundParameters.contains(text)) {
      throw new SQLException(
          "'cas' returned "
              + text
              + ", which does not show whether it changed a row;"
              + " make it return the key, or true or false");
    }
    return !text.equals("0");
  }

  private SqlStatement statement(String operationName) {
    return Objects.requireNonNull(statements.get(operationName), operationName);
  }
}
