import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** An example service: a key-value store with one file per key. Arguments: PORT DIRECTORY. */
public class Server {

  public static void main(String[] args) throws IOException {
    Path data = Path.of(args[1]);
    var address = new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0]));
    HttpServer server = HttpServer.create(address, 100);
    // Without an executor, the server handles one request at a time.
    server.createContext("/kv/", exchange -> handle(exchange, data));
    server.start();
  }

  private static void handle(HttpExchange exchange, Path data) throws IOException {
    String key = exchange.getRequestURI().getPath().substring("/kv/".length());
    Path file = data.resolve("key-" + key.replace('/', '_'));
    fsync(data); // A crash or an error may have come between an earlier move and its sync.
    String current = Files.exists(file) ? Files.readString(file) : "";
    String expected = exchange.getRequestURI().getQuery();
    if (exchange.getRequestMethod().equals("GET")) {
      reply(exchange, current.isEmpty() ? 404 : 200, current);
    } else if (expected != null && !expected.equals(current)) {
      reply(exchange, 409, "");
    } else {
      writeDurably(file, exchange.getRequestBody().readAllBytes());
      reply(exchange, 200, "");
    }
  }

  /** Replaces the file atomically, so that a crash leaves either the old or the new value. */
  private static void writeDurably(Path file, byte[] value) throws IOException {
    Path temporary = Files.write(file.resolveSibling("next"), value);
    fsync(temporary);
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    fsync(file.getParent());
  }

  private static void fsync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private static void reply(HttpExchange exchange, int status, String body) throws IOException {
    exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
    exchange.getResponseBody().write(body.getBytes());
    exchange.close();
  }
}
