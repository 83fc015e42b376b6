package dev.faultline.harness.system.driver;

import com.google.common.collect.ImmutableMap;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.harness.EnvironmentReferences;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.Leaders;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.harness.system.blocking.StringStoreExecutor;
import dev.faultline.harness.system.model.CumulativeWorkloads;
import dev.faultline.nemeses.NodeState;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.client.ReadReplica;
import dev.faultline.workloads.objects.CounterOperation;
import dev.faultline.workloads.objects.ListOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A JDBC driver adapter that runs the SQL statements that a {@linkplain
 * dev.faultline.harness.system.file.SystemFile system file} defines for each operation. Every
 * operation is a separate transaction.
 *
 * <p>An operation fails definitely if an error occurs before its COMMIT is sent, or if the COMMIT
 * reports a rollback. After any other error in a COMMIT, the outcome is unknown. A transaction that
 * times out is prevented from committing before its failure is reported. If a statement can commit
 * by itself, or a table has no transactions, errors are treated like those of a COMMIT.
 *
 * @param driver the JDBC driver that accepts {@code url}
 * @param url a node's JDBC URL; <code>{client}</code> stands for its host and port, and <code>
 *     {clients}</code> for those of all nodes
 * @param password the password, which needs no escaping here; empty if there is none
 * @param isolation the isolation level, as a constant of {@link Connection}; null for the
 *     database's default
 * @param prepare the statements that create the tables; they may run more than once
 * @param statements the statements for {@code read}, {@code write}, {@code cas}, {@code append},
 *     {@code increment}, {@code delete} and {@code scan}, by name
 * @param customStatements the statements of the system's custom operations and rules
 * @param rollbackStates the SQLSTATE prefixes that mean a COMMIT had no effect
 * @param isLeader a query for whether a node accepts writes; null if there is none
 * @param tables all tables that the statements create and use; empty if they are not declared
 * @param replica the queries for comparing replicas; null if there are none
 * @param status the query for a node's state; null if there is none
 */
public record SqlDriver(
    Driver driver,
    String url,
    String password,
    @Nullable Integer isolation,
    List<String> prepare,
    Map<String, Statement> statements,
    Map<String, List<Statement>> customStatements,
    List<String> rollbackStates,
    @Nullable String isLeader,
    List<String> tables,
    @Nullable SqlReplica replica,
    @Nullable SqlStatus status)
    implements SystemDriver, CumulativeWorkloads {

  private static final List<String> BUILT_IN_OPERATION_NAMES =
      List.of("read", "write", "cas", "append", "increment", "delete", "scan");

  /**
   * The system file's names for the isolation levels of {@link Connection}. The constant for index
   * i is 2 to the power of i.
   */
  private static final List<String> ISOLATION_LEVELS =
      List.of("read uncommitted", "read committed", "repeatable read", "serializable");

  /** SQLSTATE class 40 is a transaction rollback, and class 23 a constraint violation. */
  private static final List<String> DEFAULT_ROLLBACK_STATES = List.of("40", "23");

  /**
   * The SQLSTATE for "statement completion unknown". Despite its class 40, it does not imply a
   * rollback.
   */
  private static final String COMPLETION_UNKNOWN = "40003";

  private static final List<String> PARAMETERS = List.of("key", "value", "expected");

  private static final List<String> SCAN_PARAMETERS = List.of("from", "to");
  private static final Pattern VARIABLE = Pattern.compile("(?<![:\\w]):([A-Za-z_]\\w*)");

  private static final Pattern CHANGES_ROWS =
      Pattern.compile("\\s*(insert|update|merge|replace|upsert)\\b", Pattern.CASE_INSENSITIVE);

  /** Matches procedure calls, transaction control, and DDL, which commits implicitly in MySQL. */
  private static final Pattern MAY_COMMIT =
      Pattern.compile(
          "(^|;)[\\s{]*(call|exec|execute|do|begin|start|commit|end|create|alter|drop|truncate)\\b",
          Pattern.CASE_INSENSITIVE);

  /**
   * An SQL statement with {@code ?} placeholders and the variable that each stands for, such as
   * key, value or expected.
   */
  record Statement(String sql, List<String> parameters, List<SqlCapture> captures) {
    Statement(String sql, List<String> parameters) {
      this(sql, parameters, List.of());
    }

    static Statement of(YamlNode.Text rawText, List<String> variableNames) {
      SystemFileRules.rejectMistypedVariables(rawText, VARIABLE, variableNames);
      Statement parsed = of(rawText.source(), variableNames);
      return new Statement(EnvironmentReferences.expand(parsed.sql), parsed.parameters);
    }

    static Statement of(String text, List<String> variableNames) {
      if (variableNames.isEmpty()) {
        return new Statement(text, List.of());
      }
      Matcher found = // A double colon is a PostgreSQL cast.
          Pattern.compile("(?<![:\\w]):(" + String.join("|", variableNames) + ")\\b").matcher(text);
      List<String> parameters = found.results().map(one -> one.group(1)).toList();
      return new Statement(found.replaceAll("?"), parameters);
    }

    private boolean mayCommit() {
      return MAY_COMMIT.matcher(sql).find();
    }

    private boolean mustChangeRows() {
      return CHANGES_ROWS.matcher(sql).lookingAt();
    }

    private PreparedStatement bindKeyValue(
        Connection database, String key, String value, String expected) throws SQLException {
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
    private PreparedStatement bindArguments(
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

  /**
   * Reads the {@code jdbc} section of a system file.
   *
   * @param rules the file's custom operations and rules
   * @param loader the class loader in which to look for JDBC drivers
   */
  public static SqlDriver read(YamlNode jdbc, SystemFileRules rules, ClassLoader loader) {
    List<String> known =
        new ArrayList<>(
            List.of("url", "password", "isolation", "prepare", "rolled-back", "leads", "tables"));
    known.addAll(BUILT_IN_OPERATION_NAMES);
    known.addAll(SqlReplica.SYSTEM_FILE_KEYS);
    known.add(StatusDefinition.KEY);
    YamlNode.Mapping keys = jdbc.mapping("'jdbc'", known);
    YamlNode.Text url =
        keys.required("url", "add the JDBC URL, for example  jdbc:postgresql://{client}/postgres");
    Map<String, Statement> statements = new LinkedHashMap<>();
    for (String operationName : BUILT_IN_OPERATION_NAMES) {
      keys.text(operationName)
          .ifPresent(text ->
              statements.put(
                  operationName,
                  Statement.of(text, operationName.equals("scan") ? SCAN_PARAMETERS : PARAMETERS)));
    }
    Map<String, List<Statement>> customStatements = parseStatements(rules.commands());
    if (rules.requiresReadAndWrite()
        && !(statements.containsKey("read") && statements.containsKey("write"))) {
      throw keys.error(
          "'read' and 'write' are required, for example  read: select v from kv where k = :key");
    }
    Statement increment = statements.get("increment");
    if (increment != null && !increment.parameters().containsAll(List.of("key", "value"))) {
      throw keys.text("increment").orElseThrow().error("'increment' must contain :key and :value");
    }
    if (statements.containsKey("delete") != statements.containsKey("scan")) {
      throw keys.error("'delete' and 'scan' must be given together");
    }
    List<String> rollbackStates =
        keys.list("rolled-back").stream().map(YamlNode.Text::value).toList();
    return new SqlDriver(
        driver(url, loader),
        url.source(),
        keys.text("password").map(YamlNode.Text::value).orElse(""),
        isolation(keys),
        keys.list("prepare").stream().map(YamlNode.Text::value).toList(),
        statements,
        customStatements,
        rollbackStates.isEmpty() ? DEFAULT_ROLLBACK_STATES : rollbackStates,
        keys.text("leads").map(YamlNode.Text::value).orElse(null),
        keys.list("tables").stream().map(YamlNode.Text::value).toList(),
        SqlReplica.read(keys, url),
        SqlStatus.read(keys, url));
  }

  private static Map<String, List<Statement>> parseStatements(
      Map<String, SystemFileRules.Command> commands) {
    Map<String, List<Statement>> statements = new LinkedHashMap<>();
    commands.forEach((name, command) -> statements.put(name, parseStatements(command)));
    return statements;
  }

  private static List<Statement> parseStatements(SystemFileRules.Command command) {
    List<String> variables = new ArrayList<>(command.arguments());
    List<Statement> statements = new ArrayList<>();
    for (OperationStep step : command.steps()) {
      Statement parsed = Statement.of(step.text(), variables);
      List<SqlCapture> captures = new ArrayList<>();
      step.captures()
          .forEach((name, column) ->
              captures.add(
                  new SqlCapture(name, column.value(), command.recorded().contains(name))));
      statements.add(new Statement(parsed.sql(), parsed.parameters(), captures));
      step.defineCapturesIn(variables);
    }
    return statements;
  }

  /**
   * Returns a driver for the same database that executes only {@code queries}, and creates no
   * tables.
   */
  SqlDriver forQueries(Map<String, SystemFileRules.Command> queries) {
    return new SqlDriver(
        driver,
        url,
        password,
        isolation,
        List.of(),
        Map.of(),
        parseStatements(queries),
        rollbackStates,
        isLeader,
        List.of(),
        null,
        status);
  }

  /** Parses the isolation level into a {@code Connection} constant; null if none is given. */
  private static @Nullable Integer isolation(YamlNode.Mapping keys) {
    Optional<YamlNode.Text> rawText = keys.text("isolation");
    if (rawText.isEmpty()) {
      return null;
    }
    YamlNode.Text level =
        new YamlNode.Text(rawText.get().location(), rawText.get().value().replace('-', ' '));
    return 1 << ISOLATION_LEVELS.indexOf(level.choice(ISOLATION_LEVELS, word -> word));
  }

  /** Returns the first JDBC driver of {@code loader} that accepts {@code url}. */
  private static Driver driver(YamlNode.Text url, ClassLoader loader) {
    for (Driver driver : ServiceLoader.load(Driver.class, loader)) {
      try {
        if (driver.acceptsURL(url.value().replaceAll("\\{clients?}", "127.0.0.1:1"))) {
          return driver;
        }
      } catch (SQLException unused) {
        // This driver does not support the URL.
      }
    }
    throw url.error(
        "no JDBC driver accepts the URL '"
            + url.value()
            + "'; pass the driver's jar with --plugin, or list it under 'libraries' as GROUP:ARTIFACT:VERSION");
  }

  @Override
  public Optional<Keyspace> withKeyPrefix(String prefix) {
    return tables.isEmpty() ? Optional.empty() : Optional.of(SqlKeyspace.of(this, prefix));
  }

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return clients(endpoints, timeout, unused -> {}, new TableSetup());
  }

  @Override
  public List<String> cumulativeWorkloads() {
    List<String> names = new ArrayList<>(List.of("write-once"));
    if (statements.containsKey("append")) {
      names.add("ordered-list");
    }
    if (statements.containsKey("increment")) {
      names.add("counter");
    }
    return names;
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
      } catch (SQLException unused) {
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

  ClientFactory clients(
      Map<String, InetSocketAddress> endpoints,
      Duration timeout,
      ConnectionSetup setup,
      TableSetup tableSetup) {
    Set<Class<? extends Operation>> supported = new LinkedHashSet<>();
    if (!customStatements.isEmpty()) {
      supported.addAll(SystemFileRules.OPERATIONS);
    }
    if (statements.containsKey("read") && statements.containsKey("write")) {
      supported.addAll(StringStoreExecutor.OPERATIONS);
      if (statements.containsKey("delete") && statements.containsKey("scan")) {
        supported.add(RangeTransaction.class);
      }
    }
    if (replica != null) {
      supported.add(ReadReplica.class);
    }
    if (!statements.containsKey("cas")) {
      supported.remove(Operation.CompareAndSet.class);
    }
    return new BlockingClients<>(
        this, new Transactions(endpoints, setup, tableSetup), supported, endpoints, timeout);
  }

  /** Returns whether clients can read a node's own copy of the data. */
  public boolean readsReplicas() {
    return replica != null;
  }

  @Override
  public boolean reportsStatus() {
    return isLeader != null || nodeStateFields().contains(NodeState.Field.ROLE);
  }

  @Override
  public Set<NodeState.Field> nodeStateFields() {
    return status == null ? Set.of() : status.definition().locations().keySet();
  }

  @Override
  public SystemUnderTest.StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    return Leaders.ofStates(
        this,
        endpoints,
        address -> {
          try (Connection database = connect(address, endpoints)) {
            return readState(database);
          }
        });
  }

  private NodeState readState(Connection database) throws SQLException {
    NodeState state = status == null ? NodeState.UNKNOWN : status.readFrom(database);
    return isLeader == null ? state : state.withLeadership(isLeader(database));
  }

  private boolean isLeader(Connection database) throws SQLException {
    try (java.sql.Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery(Objects.requireNonNull(isLeader))) {
      return rows.next() && rows.getBoolean(1);
    }
  }

  /** Returns the version number, such as 15.18, without the packager's suffix. */
  @Override
  public Optional<String> version(Map<String, InetSocketAddress> endpoints) throws SQLException {
    try (Connection database = connect(endpoints.values().iterator().next(), endpoints)) {
      return Optional.of(
          database.getMetaData().getDatabaseProductVersion().replaceFirst("[ -].*", ""));
    }
  }

  Connection connect(InetSocketAddress node, Map<String, InetSocketAddress> allNodes)
      throws SQLException {
    String nodeUrl =
        url.replace("{client}", NodeAddresses.text(node))
            .replace(
                "{clients}",
                allNodes.values().stream()
                    .map(NodeAddresses::text)
                    .collect(Collectors.joining(",")));
    Properties properties = new Properties();
    if (!password.isEmpty()) {
      properties.setProperty("password", password);
    }
    Connection database = driver.connect(EnvironmentReferences.expand(nodeUrl), properties);
    if (database == null) {
      throw new SQLException("the JDBC driver does not accept the URL " + nodeUrl);
    }
    return database;
  }

  /** Executes each operation as a transaction. */
  private final class Transactions implements BlockingClients.Adapter<Connection> {
    private final Map<String, InetSocketAddress> nodes;
    private final ConnectionSetup setup;
    private final TableSetup tableSetup;
    private final SqlEngines engines = new SqlEngines();

    Transactions(
        Map<String, InetSocketAddress> nodes, ConnectionSetup setup, TableSetup tableSetup) {
      this.nodes = nodes;
      this.setup = setup;
      this.tableSetup = tableSetup;
    }

    @Override
    public Connection connect(InetSocketAddress node) throws SQLException {
      Connection database = SqlDriver.this.connect(node, nodes);
      try {
        setup.apply(database);
        database.setAutoCommit(false);
        if (isolation != null) {
          database.setTransactionIsolation(isolation);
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
      if (operation instanceof ReadReplica && replica != null) {
        return replica.readFrom(database);
      }
      tableSetup.run(database, prepare);
      try {
        return transact(database, operation, gate);
      } catch (SQLException e) {
        tableSetup.rescheduleIfTableMissing(e, prepare);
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
                  ? new Rows(database).transact(ranges)
                  : new Rows(database).execute(operation);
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
      Collection<Statement> used =
          operation instanceof NamedOperation named
              ? customStatements.getOrDefault(named.name(), List.of())
              : statements.values();
      return used.stream().noneMatch(Statement::mayCommit)
          && engines.canRollBack(database, tableSetup.done || prepare.isEmpty());
    }

    @Override
    public boolean dependsOnNode() {
      return url.contains("{client}") && !url.contains("{clients}");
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
          && reportsStatus()
          && nodes.size() > 1
          && !readState(database)
              .is(NodeState.Role.LEADER)) { // A standby may lag behind what was acknowledged.
        return new Outcome.Fail(new OperationError("not-leader", "the node is a standby", true));
      }
      Json result = Json.NULL;
      String query = "";
      boolean canUndo = true;
      SqlCapture.Values captured = new SqlCapture.Values();
      for (Statement each :
          Objects.requireNonNull(customStatements.get(operation.name()), operation.name())) {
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
              && rollbackStates.stream().anyMatch(code::startsWith);
      String rawText = Objects.requireNonNullElse(error.getMessage(), error.toString());
      return new OperationError(
          code, rawText.lines().findFirst().orElse(""), !gatePassed || wasRolledBack);
    }

    @Override
    public boolean reset(Connection database) {
      try {
        database.rollback();
        return true;
      } catch (SQLException unused) {
        return false;
      }
    }

    @Override
    public void disconnect(Connection database) {
      try {
        database.abort(Runnable::run);
      } catch (SQLException unused) {
        // Already closed.
      }
    }
  }

  /** Key-value access to the database's rows, within one transaction. */
  private final class Rows extends StringStoreExecutor<SQLException> {
    private final Connection database;

    Rows(Connection database) {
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
     * Deletes a row. A DELETE that finds none takes no lock and conflicts with no insert, so it
     * would not be the write that the history records. A missing row is therefore inserted first.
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
     * Executes a write statement, and throws if it changed no rows. Procedure calls are exempt,
     * since they need not report a row count.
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
  }

  private Statement statement(String operationName) {
    return Objects.requireNonNull(statements.get(operationName), operationName);
  }
}
