package dev.faultline.harness.system.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.harness.system.model.StatusReporting;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.RangeTransaction;
import dev.faultline.workloads.client.ReadReplica;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.objects.CounterOperation;
import dev.faultline.workloads.objects.ListOperation;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Against H2, a database in this JVM. */
class SqlDriverTest {

  private static final String URL = "jdbc:h2:mem:test;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";

  private static final String FILE =
      """
      name: db
      program: ./db
      peers: direct
      api: jdbc
      jdbc:
        url: %s
        isolation: read committed
        prepare: create table if not exists kv (k varchar primary key, v varchar)
        read: select v from kv where k = :key
        write: merge into kv values (:key, :value)
        delete: delete from kv where k = :key
        scan: select k, v from kv where k >= :from and k < :to
        cas: update kv set v = :value where k = :key and v = :expected
      """
          .formatted(URL);

  private static final Map<String, InetSocketAddress> NODES =
      Map.of("n1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));

  @TempDir Path directory;

  @AfterEach
  void forget() throws SQLException {
    try (Connection database = DriverManager.getConnection(URL)) {
      database.createStatement().execute("shutdown");
    }
  }

  private SystemDescription system(String file) throws Exception {
    return SystemFile.read(
        Files.writeString(directory.resolve("db.yaml"), file), getClass().getClassLoader());
  }

  private static Outcome invoke(Client client, Operation operation) {
    return client.invoke(operation).toCompletableFuture().join();
  }

  private static Client open(ClientFactory clients) {
    return clients.open("n1").toCompletableFuture().join();
  }

  private static Outcome ok(Json value) {
    return new Outcome.Ok(value, null);
  }

  @Test
  void theUrlThePasswordAndStatementsTakeValuesFromTheEnvironment() throws Exception {
    String path = System.getenv("PATH");
    String file =
        FILE.replace(URL, "jdbc:h2:mem:login;INIT=set @a='{env:PATH}'\n  password: '{env:PATH}'")
            .replace(
                "where k = :key\n  write",
                "where k = :key and @a = '{env:PATH}' and @a not like '{%'\n  write");
    try (var _ = DriverManager.getConnection("jdbc:h2:mem:login", "", path);
        ClientFactory clients = system(file).clients(NODES, Duration.ofSeconds(30))) {
      assertThat(invoke(open(clients), new Operation.Write("k", 7))).isEqualTo(ok(Json.of(7)));
      assertThat(invoke(open(clients), new Operation.Read("k"))).isEqualTo(ok(Json.of(7)));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostTableIsCreatedAgainOnlyIfThatCannotDestroyData(boolean isHarmless) throws Exception {
    String file =
        isHarmless ? FILE : FILE.replace("prepare: ", "prepare: drop table if exists kv; ");
    try (ClientFactory clients = system(file).clients(NODES, Duration.ofSeconds(30));
        Connection database = DriverManager.getConnection(URL)) {
      assertThat(invoke(open(clients), new Operation.Write("k", 7))).isEqualTo(ok(Json.of(7)));
      database.createStatement().execute("create table other (k int); drop table kv");

      assertThat(invoke(open(clients), new Operation.Read("k"))).isInstanceOf(Outcome.Fail.class);
      assertThat(invoke(open(clients), new Operation.Read("k")).equals(ok(Json.NULL)))
          .isEqualTo(isHarmless);
    }
  }

  @Test
  void listsAndCountersUseTheirOwnStatements() throws Exception {
    String file =
        FILE
            + """
              append: update kv set v = v || ' ' || :value where k = :key
              increment: update kv set v = cast(v as int) + cast(:value as int) where k = :key
            """;
    try (ClientFactory clients = system(file).clients(NODES, Duration.ofSeconds(30))) {
      Client client = open(clients);
      Operation increment = new CounterOperation.Increment("k", 2);
      ListOperation.ReadAll read = new ListOperation.ReadAll("k", true);

      assertThat(invoke(client, increment)).asString().contains("'increment' changed no rows");
      invoke(client, new Operation.Write("k", 7));
      invoke(client, increment);
      invoke(client, new ListOperation.Append("k", 4, true));
      assertThat(invoke(client, read))
          .isEqualTo(ok(read.result(Json.array(Json.of(9), Json.of(4)))));
    }
  }

  private static final String REPLICA =
      "  replica-position: select 'applied', count(*) from kv\n  replica-dump: select k, v from kv\n";

  @Test
  void aReplicaIsReadWithTheQueriesOfTheFile() throws Exception {
    String file = FILE.replace(URL, "\"" + URL + ";INIT=set @node='{client}'\"") + REPLICA;
    try (ClientFactory clients = system(file).clients(NODES, Duration.ofSeconds(30))) {
      assertThat(clients.supports()).contains(ReadReplica.class);
      invoke(open(clients), new Operation.Write("b", 7));
      invoke(open(clients), new Operation.Write("a", 8));
      assertThat(invoke(open(clients), new ReadReplica(ReadReplica.NEWEST)))
          .isEqualTo(ReadReplica.atPosition("2", Map.of("a", "8", "b", "7")));
    }
  }

  @Test
  void aReplicaDumpNeedsAPositionAndOneUrlPerNode() {
    assertThatThrownBy(() -> system(FILE + "  replica-dump: select 1\n"))
        .hasMessageContaining("add both");
    assertThatThrownBy(() -> system(FILE + REPLICA))
        .hasMessageContaining("use {client} in the URL");
  }

  @Test
  void everyKindOfOperationIsATransaction() throws Exception {
    try (ClientFactory clients = system(FILE).clients(NODES, Duration.ofSeconds(30))) {
      Client client = open(clients);
      assertThat(invoke(client, new Operation.Read("k"))).isEqualTo(ok(Json.NULL));
      assertThat(invoke(client, new Operation.Write("k", 7))).isEqualTo(ok(Json.of(7)));
      assertThat(invoke(client, new Operation.CompareAndSet("k", 8, 9)))
          .isInstanceOfSatisfying(
              Outcome.Fail.class,
              fail -> assertThat(fail.error().code()).isEqualTo(OperationError.COMPARE_FAILED));
      assertThat(invoke(client, new Operation.CompareAndSet("k", 7, 9)))
          .isInstanceOf(Outcome.Ok.class);
      List<MicroOperation> steps =
          List.of(
              new MicroOperation.Read("k"),
              new MicroOperation.Append("list", 1),
              new MicroOperation.Append("list", 2),
              new MicroOperation.ReadList("list"),
              new MicroOperation.ReadList("none"));
      assertThat(invoke(client, new Operation.Transaction(steps, false)))
          .hasToString(
              ok(Json.array(
                      MicroOperation.read("k", Json.of(9)),
                      steps.get(1).json(),
                      steps.get(2).json(),
                      MicroOperation.read("list", Json.array(Json.of(1), Json.of(2))),
                      MicroOperation.read("none", Json.array())))
                  .toString());
      RangeTransaction.Scan scan = new RangeTransaction.Scan(List.of("j", "k"), "list");
      RangeTransaction.Step missing = new RangeTransaction.Delete("j");
      RangeTransaction.Step present = new RangeTransaction.Delete("k");
      assertThat(invoke(client, new RangeTransaction(List.of(missing, scan, present, scan), false)))
          .isEqualTo(
              ok(
                  Json.array(
                      missing.json(),
                      scan.completionJson(Json.array(Json.array(Json.of("k"), Json.of(9)))),
                      present.json(),
                      scan.completionJson(Json.array()))));
    }
  }

  @Test
  void anErrorIsNotDefiniteIfAStatementMayHaveCommitted() throws Exception {
    String file =
        FILE.replace(
            "write: merge into kv values (:key, :value)",
            "write: merge into kv values (:key, :value); %s select 1 / length(left(:key, 0))");
    Operation write = new Operation.Write("k", 7);
    try (ClientFactory clients =
        system(file.formatted("")).clients(NODES, Duration.ofSeconds(30))) {
      assertThat(invoke(open(clients), write)).isInstanceOf(Outcome.Fail.class);
      assertThat(invoke(open(clients), new Operation.Read("k"))).isEqualTo(ok(Json.NULL));
    }
    try (ClientFactory clients =
        system(file.formatted("commit;")).clients(NODES, Duration.ofSeconds(30))) {
      assertThat(invoke(open(clients), write)).isInstanceOf(Outcome.Info.class);
      assertThat(invoke(open(clients), new Operation.Read("k"))).isEqualTo(ok(Json.of(7)));
    }
  }

  private static void assertSwaps(Client client) {
    invoke(client, new Operation.Write("k", 7));
    assertThat(invoke(client, new Operation.CompareAndSet("k", 8, 9)))
        .isInstanceOfSatisfying(
            Outcome.Fail.class,
            fail -> assertThat(fail.error().code()).isEqualTo(OperationError.COMPARE_FAILED));
    assertThat(invoke(client, new Operation.Read("k"))).isEqualTo(ok(Json.of(7)));
    assertThat(invoke(client, new Operation.CompareAndSet("k", 7, 9)))
        .isInstanceOf(Outcome.Ok.class);
    assertThat(invoke(client, new Operation.Read("k"))).isEqualTo(ok(Json.of(9)));
  }

  /** JDBC has no number of rows for a statement that returns some. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "select v from final table (update kv set v = :value where k = :key and v = :expected)",
        "select count(*) from final table (update kv set v = :value where k = :key and v ="
            + " :expected)",
        "select count(*) = 1 from final table (update kv set v = :value where k = :key and v ="
            + " :expected)",
      })
  void aCompareAndSetMayAnswerWithRows(String cas) throws Exception {
    String file = FILE.replaceFirst("cas: .*", "cas: " + cas);
    try (ClientFactory clients = system(file).clients(NODES, Duration.ofSeconds(30))) {
      assertSwaps(open(clients));
    }
  }

  @Test
  void anUnrecognizedCasResultIsNotAFailedComparison() throws Exception {
    String file = FILE.replaceFirst("cas: .*", "cas: select 'conflict'");
    try (ClientFactory clients = system(file).clients(NODES, Duration.ofSeconds(30))) {
      assertThat(invoke(open(clients), new Operation.CompareAndSet("k", 8, 9)))
          .isInstanceOfSatisfying(
              Outcome.Fail.class,
              fail -> assertThat(fail.error().code()).isNotEqualTo(OperationError.COMPARE_FAILED));
    }
  }

  @Test
  void aWriteThatFindsNoRowIsNone() throws Exception {
    String file = FILE.replaceFirst("write: .*", "write: update kv set v = :value where k = :key");
    try (ClientFactory clients = system(file).clients(NODES, Duration.ofSeconds(30))) {
      assertThat(invoke(open(clients), new Operation.Write("k", 8)))
          .isInstanceOf(Outcome.Fail.class);
    }
  }

  @Test
  void aNumberIsTheSameHoweverItsColumnShowsIt() throws Exception {
    String file = FILE.replace("v varchar", "v decimal(9, 2)");
    try (ClientFactory clients = system(file).clients(NODES, Duration.ofSeconds(30))) {
      assertSwaps(open(clients));
    }
  }

  /** An operation that adds one to a number, and refuses to go beyond two. */
  private record Increment() implements StoredOperation {
    @Override
    public String f() {
      return "increment";
    }

    @Override
    public String key() {
      return "n";
    }

    @Override
    public Json value() {
      return Json.NULL;
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }

    @Override
    public List<String> storedIn() {
      return List.of("n");
    }

    @Override
    public Effect on(Map<String, String> texts) {
      int next = Integer.parseInt(texts.getOrDefault("n", "0")) + 1;
      return next > 2
          ? new Effect.Refused(new OperationError("full", "", true))
          : new Effect.Changed(Map.of("n", "" + next), Json.of(next));
    }
  }

  @Test
  void objectsAreReadAndWrittenInOneTransaction() throws Exception {
    try (ClientFactory clients = system(FILE).clients(NODES, Duration.ofSeconds(30))) {
      Client client = open(clients);
      assertThat(invoke(client, new Increment())).isEqualTo(ok(Json.of(1)));
      assertThat(invoke(client, new Increment())).isEqualTo(ok(Json.of(2)));
      assertThat(invoke(client, new Increment())).isInstanceOf(Outcome.Fail.class);
    }
  }

  @Test
  void aTransactionThatTimesOutNeverCommits() throws Exception {
    SystemDescription system = system(FILE);
    try (ClientFactory patient = system.clients(NODES, Duration.ofSeconds(30));
        ClientFactory hasty = system.clients(NODES, Duration.ofMillis(300));
        Connection other = DriverManager.getConnection(URL)) {
      invoke(open(patient), new Operation.Write("k", 1));
      other.setAutoCommit(false);
      other.createStatement().execute("update kv set v = '2' where k = 'k'"); // Locks the row.

      assertThat(invoke(open(hasty), new Operation.Write("k", 3)))
          .isInstanceOfSatisfying(
              Outcome.Fail.class, fail -> assertThat(fail.error().code()).isEqualTo("timeout"));

      other.commit();
      assertThat(invoke(open(patient), new Operation.Read("k"))).isEqualTo(ok(Json.of(2)));
    }
  }

  /** A database whose every COMMIT ends with {@code sqlState}, or never if that is empty. */
  private static Driver failingAtCommit(String sqlState) {
    return proxy(
        Driver.class,
        (name, arguments) ->
            name.equals("connect") ? connection(sqlState) : name.equals("acceptsURL"));
  }

  private static Connection connection(String sqlState) throws SQLException {
    Connection real = DriverManager.getConnection(URL);
    return proxy(
        Connection.class,
        (name, arguments) -> {
          if (name.equals("commit")) {
            if (sqlState.isEmpty()) {
              new CountDownLatch(1).await();
            }
            throw new SQLException("no luck", sqlState);
          }
          for (var method : Connection.class.getMethods()) {
            if (method.getName().equals(name)
                && method.getParameterCount() == (arguments == null ? 0 : arguments.length)) {
              return method.invoke(real, arguments);
            }
          }
          throw new AssertionError(name);
        });
  }

  @Test
  void clientsGetTablesOfTheirOwnIfTheFileNamesThem() throws Exception {
    assertThat(system(FILE).driver().withKeyPrefix("run/")).isEmpty();
    try (ClientFactory clients = system(FILE).clients(NODES, Duration.ofSeconds(30))) {
      invoke(open(clients), new Operation.Write("k", 1));
    }
    Keyspace own = system(FILE + "  tables: kv\n").driver().withKeyPrefix("run/").orElseThrow();
    try (ClientFactory clients = own.clients(NODES, Duration.ofSeconds(30))) {
      assertThat(invoke(open(clients), new Operation.Read("k"))).isEqualTo(ok(Json.NULL));
      invoke(open(clients), new Operation.Write("k", 2));
    }
    own.remove(NODES);
    assertThat(tables()).containsExactly("KV");
    try (ClientFactory clients = system(FILE).clients(NODES, Duration.ofSeconds(30))) {
      assertThat(invoke(open(clients), new Operation.Read("k"))).isEqualTo(ok(Json.of(1)));
    }
  }

  private static List<String> tables() throws SQLException {
    List<String> tables = new ArrayList<>();
    try (Connection database = DriverManager.getConnection(URL);
        ResultSet rows = database.createStatement().executeQuery("show tables")) {
      while (rows.next()) {
        tables.add(rows.getString(1));
      }
    }
    return tables;
  }

  private interface Answers {
    Object to(String method, Object[] arguments) throws Exception;
  }

  private static <T> T proxy(Class<T> type, Answers answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> answers.to(method.getName(), arguments)));
  }

  private static Outcome writeThrough(Driver driver) {
    SqlDriver sql =
        new SqlDriver(
            driver,
            URL,
            "",
            null,
            List.of(),
            Map.of(
                "read", SqlStatement.of("select 1", List.of()),
                "write", SqlStatement.of("select :value", List.of("value"))),
            Map.of(),
            List.of("40", "23"),
            null,
            List.of(),
            null,
            null);
    try (ClientFactory clients = sql.clients(NODES, Duration.ofSeconds(2))) {
      CompletionStage<Outcome> outcome = open(clients).invoke(new Operation.Write("k", 1));
      return outcome.toCompletableFuture().join();
    }
  }

  @Tag("nightly")
  @Test
  void aFailedCommitIsDefiniteOnlyIfItWasRolledBack() {
    assertThat(writeThrough(failingAtCommit("40001"))).isInstanceOf(Outcome.Fail.class);
    assertThat(writeThrough(failingAtCommit("23505"))).isInstanceOf(Outcome.Fail.class);
    assertThat(writeThrough(failingAtCommit("40003"))).isInstanceOf(Outcome.Info.class);
    assertThat(writeThrough(failingAtCommit("08006"))).isInstanceOf(Outcome.Info.class);
    assertThat(writeThrough(failingAtCommit(""))).isInstanceOf(Outcome.Info.class);
  }

  @Test
  void aNodeReportsItsStateInColumns() throws Exception {
    SystemDescription asked =
        system(
            FILE.replace("mem:test", "mem:{client}")
                + "  status: {query: 'select true as r, 4 as t, null as a', role: r, leader: true, term: t, applied: a}\n");

    try (SystemUnderTest.StatusProbe probe = asked.driver().statusProbe(NODES)) {
      assertThat(probe.status("n1", Duration.ofSeconds(30)).toCompletableFuture().join().state())
          .isEqualTo(NodeState.UNKNOWN.withLeadership(true).withTerm(4));
    }
  }

  @Test
  void aNodeCanBeAskedWhetherItLeads() throws Exception {
    assertThat(system(FILE).has(StatusReporting.class)).isFalse();
    SystemDescription asked = system(FILE + "  leads: select count(*) = 0 from kv\n");
    assertThat(asked.has(StatusReporting.class)).isTrue();
    try (ClientFactory clients = asked.clients(NODES, Duration.ofSeconds(30));
        SystemUnderTest.StatusProbe probe = asked.driver().statusProbe(NODES)) {
      Client client = open(clients);
      invoke(client, new Operation.Read("k")); // Makes the table.
      assertThat(probe.status("n1", Duration.ofSeconds(30)).toCompletableFuture().join())
          .isEqualTo(NodeStatus.of("n1", true));
      invoke(client, new Operation.Write("k", 1));
      assertThat(probe.status("n1", Duration.ofSeconds(30)).toCompletableFuture().join())
          .isEqualTo(NodeStatus.of("n1", false));
    }
  }

  @Test
  void aDatabaseThatMakesNoTablesYetIsAskedAgain() throws Exception {
    String file = FILE.replace("exists kv", "exists late.kv").replace("from kv", "from late.kv");
    try (ClientFactory clients = system(file).clients(NODES, Duration.ofSeconds(30));
        Connection database = DriverManager.getConnection(URL)) {
      Client client = open(clients);
      assertThat(invoke(client, new Operation.Read("k"))).isInstanceOf(Outcome.Fail.class);
      database.createStatement().execute("create schema late");
      assertThat(invoke(client, new Operation.Read("k"))).isEqualTo(ok(Json.NULL));
    }
  }

  @Test
  void aCastIsNoParameter() {
    assertThat(
            SqlStatement.of(
                "insert into kv values (:key, :value::int, ':keys')", List.of("key", "value")))
        .isEqualTo(
            new SqlStatement(
                "insert into kv values (?, ?::int, ':keys')", List.of("key", "value")));
  }

  @Test
  void aFileThatCannotWorkIsRefusedWithItsPlace() {
    assertRefused(FILE.replace("jdbc:h2", "jdbc:none"), "db.yaml:6:", "no JDBC driver accepts");
    assertRefused(FILE.replace("read committed", "snapshot"), "db.yaml:7:", "is not one of read");
    assertRefused(FILE.replace("  read:", "  readd:"), "db.yaml:9:", "did you mean 'read'");
    assertRefused(FILE.replace("= :key", "= :kye"), "db.yaml:9:", "did you mean 'key'");
  }

  private void assertRefused(String file, String where, String what) {
    assertThatExceptionOfType(UserError.class)
        .isThrownBy(() -> system(file))
        .withMessageContaining(where)
        .withMessageContaining(what);
  }
}
