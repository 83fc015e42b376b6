import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.stream.LongStream;

/** The Java counterpart of store.c, with the data directory as a further argument. */
public final class LoopingStore {
  private static final Map<String, String> VALUES = new HashMap<>();
  private static String[] arguments;
  private static int writes;
  private static volatile long counter;

  public static void main(String[] given) throws IOException {
    arguments = given;
    File data = new File(given[5]);
    System.out.println(data + " " + data.getCanonicalPath() + " " + data.toPath().toRealPath());
    System.out.println(File.createTempFile("store", "").getCanonicalFile());
    System.out.println(System.getProperty("sun.java.command"));
    InetAddress loopback = InetAddress.getLoopbackAddress();
    HttpServer server = HttpServer.create(new InetSocketAddress(loopback, Integer.parseInt(given[0])), 128);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", LoopingStore::serve);
    server.start();
  }

  private static void serve(HttpExchange exchange) throws IOException {
    String key = exchange.getRequestURI().getPath();
    String value = exchange.getRequestURI().getQuery();
    synchronized (VALUES) {
      if (value != null) {
        VALUES.put(key, value);
        if (++writes == Integer.parseInt(arguments[2])) {
          if (arguments[4].equals("background")) {
            new Thread(LoopingStore::loop).start();
          } else {
            loop();
          }
        }
      }
      value = VALUES.get(key);
    }
    try (exchange) {
      exchange.sendResponseHeaders(value == null ? 404 : 200, value == null ? -1 : value.length());
      exchange.getResponseBody().write(value == null ? new byte[0] : value.getBytes());
    }
  }

  private static void loop() {
    Path missing = Path.of(arguments[5], "missing", "file");
    SynchronousQueue<Long> queue = new SynchronousQueue<>();
    Executors.newSingleThreadExecutor().submit(() -> { while (true) queue.take(); });
    System.out.println("loop begins" + " ".repeat(10_000)); // More than the simulator buffers.
    for (long left = Long.parseLong(arguments[3]); left != 0; left--) {
      try {
        switch (arguments[1]) {
          case "open" -> new FileInputStream(missing.toFile()).close();
          case "access" -> Files.exists(missing);
          case "mkdir" -> Files.createDirectory(missing);
          case "handoff" -> queue.put(left);
          case "yield" -> Thread.yield();
          case "count" -> counter++;
          case "log" -> System.out.printf("%0999d%n", left);
          case "jdk" -> counter = LongStream.range(0, Long.MAX_VALUE).map(Long::reverse).sum();
          default -> throw new IllegalArgumentException(arguments[1]);
        }
      } catch (IOException | InterruptedException e) {
        System.out.println("retrying after " + e);
      }
    }
    System.out.println("loop ends");
  }
}
