package dev.faultline.harness.system.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.checkers.json.Json;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs in real databases whose table {@code kv} belongs to another application. Needs the Debian
 * packages postgresql and libpostgresql-jdbc-java, or mariadb-server and libmariadb-java.
 */
@Tag("nightly")
class SqlKeyspaceIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final String FILE =
      """
      name: db
      program: ./db
      peers: direct
      jdbc:
        url: URL
        tables: kv
        prepare:
          - DROP TABLE IF EXISTS KV
          - CREATE TABLE KV (k varchar(9) primary key, v varchar(9))
          - CREATE INDEX by_value ON Kv (v)
        read: SELECT KV.v FROM KV WHERE k = :key
        write: INSERT INTO KV VALUES (:key, :value)
      """;

  @TempDir Path directory;
  private int port;
  private Map<String, InetSocketAddress> nodes;
  private @Nullable Process server;
  private URLClassLoader jdbc = new URLClassLoader(new URL[0]);

  @BeforeEach
  void choosePort() throws IOException {
    // Started as root, the servers switch to users of their own.
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    nodes = Map.of("n1", Loopback.at(port));
  }

  @AfterEach
  void stopServer() throws Exception {
    if (server != null) {
      server.descendants().forEach(ProcessHandle::destroyForcibly);
      server.destroyForcibly().waitFor();
      jdbc.close();
    }
  }

  @Test
  void postgresql() throws Exception {
    start(
        "/usr/lib/postgresql",
        "postgresql.jar",
        "exec ../systems/postgresql/node.sh \"$1\" \"$2\" -c fsync=off");
    check(
        "jdbc:postgresql://{client}/postgres?user=",
        "postgres",
        "create user limited",
        "grant create on schema public to limited");
  }

  @Test
  void mariadb() throws Exception {
    start(
        "/usr/sbin/mariadbd",
        "mariadb-java-client.jar",
        """
        set -- --no-defaults --datadir="$1" --port="$2" --user="$(id -un)" --skip-name-resolve \
          --innodb-log-file-size=8M --innodb-buffer-pool-size=16M
        mariadb-install-db "$@" --auth-root-authentication-method=normal &&
        exec /usr/sbin/mariadbd "$@" --bind-address=127.0.0.1 --socket=socket
        """);
    check(
        "jdbc:mariadb://{client}/test?user=",
        "root",
        "create user limited@'127.0.0.1'",
        "grant all on test.* to limited@'127.0.0.1'");
    assertThat(outcomeOfHalfAnOperation("InnoDB")).isInstanceOf(Outcome.Fail.class);
    for (String engine : List.of("MyISAM", "Aria", "MEMORY")) {
      assertThat(outcomeOfHalfAnOperation(engine)).as(engine).isInstanceOf(Outcome.Info.class);
    }
  }

  /** Inserts two rows with one statement, of which the second violates the primary key. */
  private Outcome outcomeOfHalfAnOperation(String engine) throws IOException {
    String file =
        """
        name: db
        program: ./db
        peers: direct
        jdbc:
          url: jdbc:mariadb://{client}/test?user=root
          prepare:
            - create or replace table half (k varchar(9) primary key) engine = ENGINE
          read: select k from half
          write: insert into half values (:key), (:key)
        """;
    Path path = Files.writeString(directory.resolve("half.yaml"), file.replace("ENGINE", engine));
    try (ClientFactory clients = SystemFile.read(path, jdbc).driver().clients(nodes, TIMEOUT)) {
      Client client = clients.open("n1").toCompletableFuture().join();
      return client.invoke(new Operation.Write("k", 2)).toCompletableFuture().join();
    }
  }

  private void start(String installed, String jar, String script) throws IOException {
    Path library = Path.of("/usr/share/java", jar);
    assumeTrue(Files.exists(Path.of(installed)), installed + " is missing");
    assumeTrue(Files.exists(library), library + " is missing");
    jdbc = new URLClassLoader(new URL[] {library.toUri().toURL()}, getClass().getClassLoader());
    server =
        new ProcessBuilder("sh", "-c", script, "sh", directory + "/data", "" + port)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("server.log").toFile())
            .start();
  }

  private SqlDriver driver(String url) throws IOException {
    Path file = Files.writeString(directory.resolve("db.yaml"), FILE.replace("URL", url));
    return (SqlDriver) SystemFile.read(file, jdbc).driver();
  }

  /** Runs as the administrator, who gets a schema, and as a user who may not create one. */
  private void check(String url, String administrator, String... createLimitedUser)
      throws Exception {
    SqlDriver admin = driver(url + administrator);
    try (Connection application =
        await()
            .atMost(TIMEOUT)
            .ignoreExceptions()
            .until(() -> admin.connect(Loopback.at(port), nodes), _ -> true)) {
      for (String sql : createLimitedUser) {
        SqlSchema.execute(application, sql);
      }
      SqlSchema.execute(application, "create table kv (k varchar(9), v varchar(9))");
      SqlSchema.execute(application, "create index by_value on kv (v)");
      SqlSchema.execute(application, "insert into kv values ('customer', 'precious')");
      List<String> before = contents(application);
      for (String user : List.of(administrator, "limited")) {
        SqlDriver driver = driver(url + user);
        try (ClientFactory clients = SqlKeyspace.of(driver, user).clients(nodes, TIMEOUT)) {
          Client client = clients.open("n1").toCompletableFuture().join();
          client.invoke(new Operation.Write("k", 2)).toCompletableFuture().join();
          assertThat(client.invoke(new Operation.Read("k")).toCompletableFuture().join())
              .isEqualTo(new Outcome.Ok(Json.of(2), null));
        }
        assertThat(contents(application))
            .containsAll(before)
            .filteredOn(line -> !before.contains(line))
            .isNotEmpty()
            .allMatch(line -> line.startsWith("faultline_") == user.equals(administrator));
        SqlKeyspace.of(driver, user).remove(nodes); // A new keyspace, as after a crash.
        assertThat(contents(application)).containsExactlyInAnyOrderElementsOf(before);
      }
    }
  }

  private static List<String> contents(Connection database) throws SQLException {
    List<String> lines = new ArrayList<>();
    try (ResultSet rows =
        database
            .createStatement()
            .executeQuery(
                """
                select schema_name from information_schema.schemata
                union all select concat(table_schema, '.', table_name) from information_schema.tables
                union all select concat(k, '=', v) from kv
                """)) {
      while (rows.next()) {
        lines.add(rows.getString(1));
      }
    }
    return lines;
  }
}
