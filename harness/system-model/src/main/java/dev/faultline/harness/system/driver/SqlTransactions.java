package dev.faultline.harness.system.driver;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.harness.system.blocking.StringStoreExecutor;
import dev.faultline.nemeses.NodeState;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.client.ReadReplica;
import dev.faultline.workloads.rules.NamedOperation;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Executes each operation of a {@link SqlDriver} as a transaction. */
final class SqlTransactions implements BlockingClients.Adapter<Connection> {
  /**
   * The SQLSTATE for "statement completion unknown". Despite its class 40, it does not imply a
   * rollback.
   */
  private static final String COMPLETION_UNKNOWN = "40003";

  private final SqlDriver driver;
  private final Map<String, InetSocketAddress> nodes;
  private final ConnectionSetup setup;
  private final TableSetup tableSetup;
  private final SqlEngines engines = new SqlEngines();

  SqlTransactions(
      SqlDriver driver,
      Map<String, InetSocketAddress> nodes,
      ConnectionSetup setup,
      TableSetup tableSetup) {
    this.driver = driver;
    this.nodes = nodes;
    this.setup = setup;
    this.tableSetup = tableSetup;
  }

  @Override
  public Connection connect(InetSocketAddress node) throws SQLException {
    Connection database = driver.connect(node, nodes);
    try {
      setup.apply(database);
      database.setAutoCommit(false);
      if (driver.isolation() != null) {
        database.setTransactionIsolation(driver.isolation());
      }
      return database;
    } catch (SQLException e) {
      BlockingClients.Adapter.close(database);
      throw e;
    }
  }

  @Override
  public Outcome perform(Connection database, Operation operation, BlockingClients.Gate gate)
      throws SQLException {
    if (operation instanceof ReadReplica && driver.replica() != null) {
      return driver.replica().readFrom(database);
    }
    tableSetup.run(database, driver.prepare());
    try {
      return transact(database, operation, gate);
    } catch (SQLException e) {
      tableSetup.rescheduleIfTableMissing(e, driver.prepare());
      throw e;
    }
  }

  private Outcome transact(Connection database, Operation operation, BlockingClients.Gate gate)
      throws SQLException {
    boolean supportsRollback = operation.isReadOnly() || canRollBack(database, operation);
    if (!supportsRollback) {
      gate.pass();
    }
    Outcome outcome =
        operation instanceof NamedOperation named
            ? perform(database, named, supportsRollback)
            : operation instanceof RangeTransaction ranges
                ? new SqlRows(driver.statements(), database).transact(ranges)
                : new SqlRows(driver.statements(), database).execute(operation);
    if (outcome instanceof Outcome.Ok) {
      gate.pass();
      database.commit();
    } else {
      database.rollback();
    }
    return outcome;
  }

  /** Returns whether nothing that {@code operation} does takes effect before the COMMIT. */
  private boolean canRollBack(Connection database, Operation operation) throws SQLException {
    Collection<SqlStatement> used =
        operation instanceof NamedOperation named
            ? driver.customStatements().getOrDefault(named.name(), List.of())
            : driver.statements().values();
    return used.stream().noneMatch(SqlStatement::mayCommit)
        && engines.canRollBack(database, tableSetup.done || driver.prepare().isEmpty());
  }

  @Override
  public boolean dependsOnNode() {
    return driver.url().contains("{client}") && !driver.url().contains("{clients}");
  }

  /**
   * Executes the statements of a custom operation. If a statement that should modify rows changes
   * none, the whole operation fails: for example, a transfer that debited no account must not
   * credit another.
   */
  private Outcome perform(Connection database, NamedOperation operation, boolean supportsRollback)
      throws SQLException {
    if (operation instanceof NamedOperation.RuleQuery question
        && !question.role().isEmpty()
        && driver.reportsStatus()
        && nodes.size() > 1
        && !driver
            .readState(database)
            .is(NodeState.Role.LEADER)) { // A standby may lag behind what was acknowledged.
      return new Outcome.Fail(new OperationError("not-leader", "the node is a standby", true));
    }
    Json result = Json.NULL;
    String query = "";
    boolean canUndo = true;
    SqlCapture.Values captured = new SqlCapture.Values();
    for (SqlStatement each :
        Objects.requireNonNull(driver.customStatements().get(operation.name()), operation.name())) {
      try (PreparedStatement statement =
          each.bindArguments(database, operation.arguments(), captured.objects())) {
        boolean hasRows = statement.execute();
        if (!each.captures().isEmpty()) {
          captured.read(each.captures(), statement.getResultSet());
        } else if (hasRows) {
          ResultSet rows = statement.getResultSet();
          result =
              operation instanceof NamedOperation.RuleQuery question && question.expectsList()
                  ? firstColumn(rows)
                  : firstValue(rows);
          query = each.sql();
        } else if (statement.getUpdateCount() == 0 && each.mustChangeRows()) {
          return BlockingClients.errorOutcome(
              operation,
              new OperationError(
                  "no-row", "the statement changed no rows: " + each.sql(), canUndo));
        }
        canUndo = supportsRollback;
      }
    }
    return operation.isReadOnly()
        ? new Outcome.Ok(result, RulesChecker.meta(query, ""))
        : SystemFileRules.success(operation, captured.recorded());
  }

  private static Json firstValue(ResultSet rows) throws SQLException {
    String text = rows.next() ? rows.getString(1) : null;
    return text == null ? Json.NULL : NamedOperation.toJsonScalar(text);
  }

  private static Json firstColumn(ResultSet rows) throws SQLException {
    List<Json> values = new ArrayList<>();
    while (rows.next()) {
      values.add(StringStoreExecutor.parseNumber(rows.getString(1)));
    }
    return new Json.Array(values);
  }

  @Override
  public OperationError error(Exception error, boolean gatePassed) {
    String state = error instanceof SQLException sql ? sql.getSQLState() : null;
    String code = Objects.requireNonNullElse(state, "sql");
    boolean wasRolledBack =
        !engines.lacksTransactions()
            && !code.equals(COMPLETION_UNKNOWN)
            && driver.rollbackStates().stream().anyMatch(code::startsWith);
    String rawText = Objects.requireNonNullElse(error.getMessage(), error.toString());
    return new OperationError(
        code, rawText.lines().findFirst().orElse(""), !gatePassed || wasRolledBack);
  }

  @Override
  public boolean reset(Connection database) {
    try {
      database.rollback();
      return true;
    } catch (SQLException _) {
      return false;
    }
  }

  @Override
  public void disconnect(Connection database) {
    try {
      database.abort(Runnable::run);
    } catch (SQLException _) {
      // Already closed.
    }
  }

  /** Runs the {@code prepare} statements once, through the first node that accepts them. */
  static final class TableSetup {

    /** The SQLSTATE of a missing table in PostgreSQL, and in ODBC and MySQL. */
    private static final List<String> UNDEFINED_TABLE = List.of("42P01", "42S02");

    private static final Pattern CREATE_IF_ABSENT =
        Pattern.compile(
            "(?i)\\s*create\\s+(table|(unique\\s+)?index)\\s+if\\s+not\\s+exists\\s[^;]*;?\\s*");

    private volatile boolean done;

    synchronized void run(Connection database, List<String> statements) throws SQLException {
      if (done || statements.isEmpty()) {
        return;
      }
      try (java.sql.Statement statement = database.createStatement()) {
        for (String sql : statements) {
          statement.execute(sql);
        }
        database.commit();
        done = true;
      } catch (SQLException _) {
        database.rollback(); // For example on a standby, which gets the tables by replication.
      }
    }

    /**
     * Schedules {@code statements} to run again if {@code failure} reports a missing table. A
     * database that has lost its tables then serves requests again, and the workload's checker sees
     * which data is gone. Statements that could change existing data are never repeated.
     */
    synchronized void rescheduleIfTableMissing(SQLException failure, List<String> statements) {
      if (UNDEFINED_TABLE.contains(String.valueOf(failure.getSQLState()))
          && statements.stream().allMatch(CREATE_IF_ABSENT.asMatchPredicate())) {
        done = false;
      }
    }
  }

  /** Configures a new connection before a client uses it. */
  interface ConnectionSetup {
    void apply(Connection database) throws SQLException;
  }
}
