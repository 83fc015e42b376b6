import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;

/** One register, which returns a value that nobody wrote after some requests. Argument: the port. */
public class Store {
  static String value = "";
  static int requests;

  public static void main(String[] args) throws IOException {
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 64);
    server.createContext(
        "/",
        exchange -> {
          if (exchange.getRequestMethod().equals("PUT")) {
            value = exchange.getRequestURI().getQuery();
          }
          byte[] body = (++requests > LIMIT ? "987654321" : value).getBytes();
          exchange.sendResponseHeaders(200, body.length == 0 ? -1 : body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
  }
}
