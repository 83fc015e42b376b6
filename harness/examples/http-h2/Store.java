import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.Executors;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * A key-value store with an HTTP API, backed by an H2 database. The first node owns the database,
 * and the other nodes redirect clients to it.
 *
 * <ul>
 *   <li>{@code GET /values/KEY} returns the value, or 404
 *   <li>{@code PUT /values/KEY} stores the body; {@code ?OLD} makes it a compare-and-set (409 on mismatch)
 * </ul>
 */
public final class Store {

  private static final Logger LOG = Logger.getLogger(Store.class.getName());

  private final String database;
  private final boolean syncs;

  private Store(String database, boolean syncs) throws SQLException {
    this.database = database;
    this.syncs = syncs;
    try (Connection connection = connect()) {
      connection
          .createStatement()
          .execute("CREATE TABLE IF NOT EXISTS entry (name VARCHAR PRIMARY KEY, amount BIGINT)");
    }
  }

  /** Arguments: this node's port, all nodes' ports (comma-separated), the data directory, and "yes" to sync writes. */
  public static void main(String[] args) throws IOException, SQLException {
    int port = Integer.parseInt(args[0]);
    int first = Integer.parseInt(args[1].split(",")[0]);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 100);
    server.setExecutor(Executors.newFixedThreadPool(8));
    if (port == first) {
      Store store = new Store("jdbc:h2:" + args[2] + "/values;DB_CLOSE_DELAY=-1", args[3].equals("yes"));
      server.createContext("/values/", store::serve);
    } else {
      server.createContext("/values/", exchange -> redirect(exchange, first));
    }
    server.start();
    LOG.info("listening on port " + port);
  }

  private static void redirect(HttpExchange exchange, int first) throws IOException {
    String there = "http://127.0.0.1:" + first + exchange.getRequestURI();
    exchange.getResponseHeaders().add("Location", there);
    answer(exchange, 307, "");
  }

  private void serve(HttpExchange exchange) throws IOException {
    String name = exchange.getRequestURI().getPath().substring("/values/".length());
    String old = exchange.getRequestURI().getQuery();
    String body = new String(exchange.getRequestBody().readAllBytes());
    try (Connection connection = connect()) {
      if (exchange.getRequestMethod().equals("GET")) {
        Long value = read(connection, name);
        answer(exchange, value == null ? 404 : 200, value == null ? "" : value.toString());
      } else {
        boolean isSet =
            old == null
                ? change(connection, "MERGE INTO entry VALUES (?1, ?2)", name, body)
                : change(
                    connection,
                    "UPDATE entry SET amount = ?2 WHERE name = ?1 AND amount = ?3",
                    name,
                    body,
                    old);
        answer(exchange, isSet ? 200 : 409, "");
      }
    } catch (SQLException e) {
      LOG.log(Level.WARNING, "no answer for " + name, e);
      answer(exchange, 500, "");
    }
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(database);
  }

  private static Long read(Connection connection, String name) throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement("SELECT amount FROM entry WHERE name = ?")) {
      query.setString(1, name);
      ResultSet found = query.executeQuery();
      return found.next() ? found.getLong(1) : null;
    }
  }

  /** Runs an update and returns whether a row changed. Without sync, a power failure can lose recent commits. */
  private boolean change(Connection connection, String statement, String... values)
      throws SQLException {
    try (PreparedStatement update = connection.prepareStatement(statement)) {
      update.setString(1, values[0]);
      for (int i = 1; i < values.length; i++) {
        update.setLong(i + 1, Long.parseLong(values[i]));
      }
      boolean isChanged = update.executeUpdate() == 1;
      if (syncs) {
        connection.createStatement().execute("CHECKPOINT SYNC");
      }
      return isChanged;
    }
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
      exchange.getResponseBody().write(body.getBytes());
    }
  }
}
