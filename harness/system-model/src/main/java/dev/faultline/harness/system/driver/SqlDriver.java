package dev.faultline.harness.system.driver;

import com.google.common.collect.Maps;
import dev.faultline.harness.EnvironmentReferences;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.Leaders;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.harness.system.blocking.StringStoreExecutor;
import dev.faultline.harness.system.driver.SqlTransactions.ConnectionSetup;
import dev.faultline.harness.system.driver.SqlTransactions.TableSetup;
import dev.faultline.harness.system.model.CumulativeWorkloads;
import dev.faultline.nemeses.NodeState;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.client.ReadReplica;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.Set;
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
    Map<String, SqlStatement> statements,
    Map<String, List<SqlStatement>> customStatements,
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

  private static final List<String> PARAMETERS = List.of("key", "value", "expected");

  private static final List<String> SCAN_PARAMETERS = List.of("from", "to");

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
    Map<String, SqlStatement> statements = new LinkedHashMap<>();
    for (String operationName : BUILT_IN_OPERATION_NAMES) {
      keys.text(operationName)
          .ifPresent(text ->
              statements.put(
                  operationName,
                  SqlStatement.of(
                      text, operationName.equals("scan") ? SCAN_PARAMETERS : PARAMETERS)));
    }
    Map<String, List<SqlStatement>> customStatements = parseStatements(rules.commands());
    if (rules.requiresReadAndWrite()
        && !(statements.containsKey("read") && statements.containsKey("write"))) {
      throw keys.error(
          "'read' and 'write' are required, for example  read: select v from kv where k = :key");
    }
    SqlStatement increment = statements.get("increment");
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

  private static Map<String, List<SqlStatement>> parseStatements(
      Map<String, SystemFileRules.Command> commands) {
    return new LinkedHashMap<>(Maps.transformValues(commands, SqlDriver::parseStatements));
  }

  private static List<SqlStatement> parseStatements(SystemFileRules.Command command) {
    List<String> variables = new ArrayList<>(command.arguments());
    List<SqlStatement> statements = new ArrayList<>();
    for (OperationStep step : command.steps()) {
      SqlStatement parsed = SqlStatement.of(step.text(), variables);
      List<SqlCapture> captures = new ArrayList<>();
      step.captures()
          .forEach((name, column) ->
              captures.add(
                  new SqlCapture(name, column.value(), command.recorded().contains(name))));
      statements.add(new SqlStatement(parsed.sql(), parsed.parameters(), captures));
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
      } catch (SQLException _) {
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
    return clients(endpoints, timeout, _ -> {}, new TableSetup());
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
        this,
        new SqlTransactions(this, endpoints, setup, tableSetup),
        supported,
        endpoints,
        timeout);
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

  NodeState readState(Connection database) throws SQLException {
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
}
