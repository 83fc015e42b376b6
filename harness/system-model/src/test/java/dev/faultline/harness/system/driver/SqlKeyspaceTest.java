package dev.faultline.harness.system.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.faultline.checkers.json.Json;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.UserError;
import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs in an H2 database whose table {@code kv} belongs to another application. */
class SqlKeyspaceTest {

  private static final String URL = "jdbc:h2:mem:shared";

  private static final String FILE =
      """
      name: db
      program: ./db
      peers: direct
      jdbc:
        url: jdbc:h2:mem:shared;SCHEMA=app;USER=admin
        tables: [child, kv]
        prepare:
          - DROP TABLE IF EXISTS KV
          - CREATE SEQUENCE ids
          - CREATE TABLE "KV" (k varchar primary key, v varchar, n int default next value for ids)
          - CREATE TABLE child (k varchar references Kv (k))
          - DROP INDEX IF EXISTS by_value
          - CREATE INDEX by_value ON KV (v)
          - CREATE VIEW latest AS SELECT k, v FROM KV
        read: SELECT v FROM latest WHERE k = :key
        write: MERGE INTO KV (k, v) VALUES (:key, :value)
      """;

  private static final Map<String, InetSocketAddress> NODES = Map.of("n1", Loopback.at(1));

  @TempDir Path directory;
  private Connection application;

  @BeforeEach
  void createApplicationData() throws SQLException {
    application = DriverManager.getConnection(URL, "admin", "");
    application
        .createStatement()
        .execute(
            """
            create user limited password ''; create schema app authorization limited; set schema app;
            create table kv (k varchar, v varchar); insert into kv values ('customer', 'precious');
            create index by_value on kv (v); create sequence ids
            """);
  }

  @AfterEach
  void closeDatabase() throws SQLException {
    application.createStatement().execute("shutdown");
  }

  private Keyspace keyspace(String text) throws Exception {
    Path file = Files.writeString(directory.resolve("db.yaml"), text);
    var system = SystemFile.read(file, getClass().getClassLoader());
    return system.driver().withKeyPrefix("run/").orElseThrow();
  }

  private List<String> contents() throws SQLException {
    List<String> all = new ArrayList<>();
    try (ResultSet rows = application.createStatement().executeQuery("script nopasswords")) {
      while (rows.next()) {
        all.add(rows.getString(1));
      }
    }
    return all;
  }

  /** H2 lets only an administrator create a schema. */
  @ParameterizedTest
  @CsvSource({"admin, true", "limited, false"})
  void aRunLeavesTheDatabaseAsItWas(String user, boolean getsSchema) throws Exception {
    List<String> before = contents();
    String file = FILE.replace("admin", user);
    try (ClientFactory clients = keyspace(file).clients(NODES, Duration.ofSeconds(30))) {
      Client client = clients.open("n1").toCompletableFuture().join();
      client.invoke(new Operation.Write("k", 2)).toCompletableFuture().join();
      assertThat(client.invoke(new Operation.Read("k")).toCompletableFuture().join())
          .isEqualTo(new Outcome.Ok(Json.of(2), null));
    }
    assertThat(contents()).containsAll(before);
    assertThat(contents().stream().anyMatch(line -> line.matches("CREATE SCHEMA.*FAULTLINE_.*")))
        .isEqualTo(getsSchema);
    keyspace(file).remove(NODES); // A new keyspace, as after a crash.
    assertThat(contents()).isEqualTo(before);
  }

  /** A run has two client factories. A second {@code DROP TABLE} would look like lost writes. */
  @Test
  void aRunPreparesItsTablesOnlyOnce() throws Exception {
    Keyspace keyspace =
        keyspace(
            FILE.replaceAll("(?m)^.*(SEQUENCE|child \\(|VIEW).*\n", "")
                .replace(", n int default next value for ids", "")
                .replace("FROM latest", "FROM kv"));
    try (ClientFactory first = keyspace.clients(NODES, Duration.ofSeconds(30));
        ClientFactory second = keyspace.clients(NODES, Duration.ofSeconds(30))) {
      invoke(first, new Operation.Write("k", 2));
      assertThat(invoke(second, new Operation.Read("k")))
          .isEqualTo(new Outcome.Ok(Json.of(2), null));
    }
  }

  private static Outcome invoke(ClientFactory clients, Operation operation) {
    return clients.open("n1").thenCompose(c -> c.invoke(operation)).toCompletableFuture().join();
  }

  @Test
  void anUnsafeFileIsRefusedBeforeAnythingIsChanged() throws Exception {
    List<String> before = contents();
    Map.of(
            FILE.replace("[child, kv]", "child"),
            "KV does not belong to the run",
            FILE.replace("MERGE INTO KV", "MERGE INTO public.KV"),
            "jdbc.write",
            FILE + "  leads: delete from kv\n",
            "jdbc.leads",
            FILE.replace("admin", "admin;INIT=drop table kv"),
            "jdbc.url")
        .forEach((file, message) ->
            assertThatExceptionOfType(UserError.class)
                .isThrownBy(() -> keyspace(file))
                .withMessageContaining(message));
    assertThat(contents()).isEqualTo(before);
  }
}
