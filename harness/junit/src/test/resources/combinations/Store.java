import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Like one node of store.c. Arguments: whether it is broken, host, port and data directory. */
public class Store {
  public static void main(String[] args) throws IOException {
    Path data = Files.createDirectories(Path.of(args[3]));
    boolean corrupt = args[0].equals("1") && Files.exists(data.resolve("started.marker"));
    Files.createDirectories(data.resolve("started.marker"));
    var server = HttpServer.create(new InetSocketAddress(args[1], Integer.parseInt(args[2])), 64);
    server.createContext(
        "/",
        exchange -> {
          Path file = data.resolve(exchange.getRequestURI().getPath().substring(1));
          String value = "";
          if (exchange.getRequestMethod().equals("PUT")) {
            Files.writeString(data.resolve("next.tmp"), exchange.getRequestURI().getQuery());
            Files.move(data.resolve("next.tmp"), file, StandardCopyOption.ATOMIC_MOVE);
          } else if (corrupt) {
            value = "987654321";
          } else if (Files.exists(file)) {
            value = Files.readString(file);
          }
          exchange.sendResponseHeaders(200, value.isEmpty() ? -1 : value.length());
          exchange.getResponseBody().write(value.getBytes());
          exchange.close();
        });
    server.start();
  }
}
