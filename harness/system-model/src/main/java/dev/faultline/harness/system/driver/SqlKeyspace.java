package dev.faultline.harness.system.driver;

import dev.faultline.harness.UserError;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.NodeFailover;
import dev.faultline.workloads.client.ClientFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The tables of one run in a shared database. Two independent measures protect the other tables:
 * {@link SqlCheck} rewrites every statement to use names that only this run has, and {@link
 * SqlSchema} puts those names in a schema of their own where the server allows it.
 *
 * @param driver has the rewritten statements
 * @param tableSetup shared by all clients of the run, so that none drops a table that is in use
 */
record SqlKeyspace(
    SqlDriver driver, SqlNames names, SqlSchema schema, SqlTransactions.TableSetup tableSetup)
    implements Keyspace {

  /** With these URL parameters, H2 and MariaDB run SQL on every new connection. */
  private static final Pattern RUNS_SQL = Pattern.compile("(?i)[;?&]\\s*init(sql)?\\s*=");

  /** The SQLSTATE for "no database selected". */
  private static final String NO_DATABASE = "3D000";

  /**
   * Returns the keyspace of the run with this key prefix. Does not connect to the database.
   *
   * @throws UserError if a statement cannot be shown to use only the run's tables
   */
  static SqlKeyspace of(SqlDriver original, String prefix) {
    if (RUNS_SQL.matcher(original.url()).find()) {
      throw new UserError(
          "jdbc.url", "SQL in the URL is not allowed on an existing cluster; move it to 'prepare'");
    }
    SqlNames names = new SqlNames(prefix, original.tables());
    for (String sql : original.prepare()) {
      validateOrThrowUserError(
          "jdbc.prepare", sql, text -> names.addCreatedBy(SqlToken.split(text)));
    }
    List<String> prepare =
        original.prepare().stream()
            .map(sql -> restrictToRunTables("jdbc.prepare", sql, names))
            .toList();
    Map<String, SqlStatement> statements = new LinkedHashMap<>(original.statements());
    statements.replaceAll((key, statement) -> restrictToRunTables("jdbc." + key, statement, names));
    Map<String, List<SqlStatement>> custom = new LinkedHashMap<>(original.customStatements());
    custom.replaceAll((name, list) ->
        list.stream()
            .map(one -> restrictToRunTables("operation or rule '" + name + "'", one, names))
            .toList());
    if (original.isLeader() != null) {
      validateOrThrowUserError("jdbc.leads", original.isLeader(), SqlCheck::requireReadOnly);
    }
    if (original.status() != null) {
      validateOrThrowUserError("jdbc.status", original.status().sql(), SqlCheck::requireReadOnly);
    }
    return new SqlKeyspace(
        new SqlDriver(
            original.driver(),
            original.url(),
            original.password(),
            original.isolation(),
            prepare,
            statements,
            custom,
            original.rollbackStates(),
            original.isLeader(),
            original.tables(),
            null,
            original.status()),
        names,
        new SqlSchema(names.schema()),
        new SqlTransactions.TableSetup());
  }

  private static SqlStatement restrictToRunTables(
      String systemFileKey, SqlStatement statement, SqlNames names) {
    return new SqlStatement(
        restrictToRunTables(systemFileKey, statement.sql(), names),
        statement.parameters(),
        statement.captures());
  }

  private static String restrictToRunTables(String systemFileKey, String sql, SqlNames names) {
    try {
      return SqlCheck.confine(sql, names);
    } catch (IllegalArgumentException e) {
      throw rejectionError(systemFileKey, sql, e);
    }
  }

  private static void validateOrThrowUserError(
      String systemFileKey, String sql, Consumer<String> validator) {
    try {
      validator.accept(sql);
    } catch (IllegalArgumentException e) {
      throw rejectionError(systemFileKey, sql, e);
    }
  }

  private static UserError rejectionError(
      String systemFileKey, String sql, IllegalArgumentException reason) {
    return new UserError(
        systemFileKey,
        "cannot run \"%s\" on an existing cluster: %s. Nothing was changed. See docs/how-to/sql.md for the statements that are allowed."
            .formatted(sql.strip().replaceAll("\\s+", " "), reason.getMessage()));
  }

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return driver.clients(endpoints, timeout, schema::enter, tableSetup);
  }

  @Override
  public void remove(Map<String, InetSocketAddress> endpoints) throws IOException {
    NodeFailover.tryEach(
        endpoints,
        "could not drop the schema " + names.schema() + " or the tables with that prefix",
        (_, node) -> { // On a standby this fails, and the next node is tried.
          try (Connection database = driver.connect(node, endpoints)) {
            if (!schema.drop(database)) {
              dropObjects(database);
            }
          }
        });
  }

  private void dropObjects(Connection database) throws SQLException {
    try {
      for (String drop : names.dropStatements(driver.prepare())) {
        SqlSchema.execute(database, drop);
      }
    } catch (SQLException e) {
      if (!NO_DATABASE.equals(e.getSQLState())) { // Then nothing can have been created either.
        throw e;
      }
    }
  }
}
