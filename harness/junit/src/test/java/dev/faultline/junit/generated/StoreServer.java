package dev.faultline.junit.generated;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.faultline.junit.generated.Behavior.Oddity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Serves one node of a {@link Store} over HTTP, for the cases that need a real process. */
final class StoreServer {
  private final long startNanos = System.nanoTime();
  private final Truth truth = new Truth();
  private final Behavior behavior;
  private final Store store;
  private final Path truthFile;
  private final Path log;

  private StoreServer(long seed, boolean isUpgraded, Path truthFile, Path log) throws IOException {
    this.behavior = Behavior.of(seed, true);
    this.store = new Store(behavior, new SplittableRandom(), truth);
    this.truthFile = truthFile;
    this.log = log;
    store.isMisbehaving = isUpgraded;
    store.willBeRolledBack = Behavior.isRolledBack(seed);
    for (String line : Files.exists(log) ? Files.readAllLines(log) : List.<String>of()) {
      String[] parts = line.split(" ", 2);
      store.data.computeIfAbsent(parts[0], _ -> new ArrayList<>()).add(Long.valueOf(parts[1]));
    }
  }

  /** Takes the seed, "old" or "new", the file for the truth, the port and the data directory. */
  public static void main(String[] args) throws IOException {
    long seed = Long.parseLong(args[0]);
    boolean isUpgraded = args[1].equals("new");
    StoreServer node = new StoreServer(seed, isUpgraded, Path.of(args[2]), Path.of(args[4], "log"));
    Exit exit = Exit.of(seed);
    Path upgradeMark = Path.of(args[4], "upgraded");
    if (isUpgraded) {
      append(upgradeMark, "");
    } else if (!Files.exists(upgradeMark)) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> node.shutDown(exit)));
    } else if (exit == Exit.REFUSES_ROLLBACK) {
      throw new IllegalStateException("the data has format 2, which is not supported");
    } else if (exit == Exit.CRASHES_AFTER_ROLLBACK) {
      throw node.crash();
    }
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[3])),
            128);
    server.createContext("/", node::handle);
    server.start();
  }

  private void shutDown(Exit exit) {
    if (exit == Exit.CRASHES_IN_SHUTDOWN || exit == Exit.FAILS_IN_SHUTDOWN) {
      Exception cause = exit == Exit.FAILS_IN_SHUTDOWN ? new IOException("Broken pipe") : crash();
      cause.printStackTrace(System.err);
      Runtime.getRuntime().halt(1);
    }
  }

  private NullPointerException crash() {
    try {
      append(truthFile, "a crash");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new NullPointerException("format");
  }

  private void handle(HttpExchange exchange) throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    Store.Request request =
        new Store.Request(
            Store.Verb.valueOf(path[1]), path[2], Long.parseLong(path[3]), Long.parseLong(path[4]));
    Store.Reply reply =
        store
            .handle(0, Duration.ofNanos(System.nanoTime() - startNanos), List.of(request))
            .getFirst();
    String value = reply.values().isEmpty() ? "" : reply.values().getLast().toString();
    if (request.verb() != Store.Verb.READ && !value.isEmpty()) {
      append(log, request.key() + " " + value);
    } else if (request.isOfWorkload() && value.equals(Long.toString(Store.CORRUPT_VALUE))) {
      truth.met("a corrupt value");
    }
    if (truth.hasMisbehaved()) {
      append(truthFile, truth.failure());
    }
    if (behavior.has(Oddity.ALARMING_LOGS)) {
      System.err.println(
          "ERROR fatal: possible data corruption in " + request.key() + "; retrying");
    }
    switch (reply.status()) {
      case OK -> respond(exchange, 200, value);
      case GARBLED -> respond(exchange, 200, "{" + value);
      case MISMATCH -> respond(exchange, 412, "");
      case REFUSED -> respond(exchange, 429, "");
      case ERROR, DRIVER_BUG -> respond(exchange, 500, "");
      case NOT_FOUND -> respond(exchange, 405, "");
      case REJECTED -> respond(exchange, 400, "");
      case EXIT -> Runtime.getRuntime().halt(3);
      case SILENCE -> {}
    }
  }

  private static void append(Path file, String line) throws IOException {
    Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
      exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }
  }
}
