package dev.faultline.raft.server;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.node.NodeClock;
import dev.faultline.raft.tls.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /health} and {@code /metrics} over HTTP, as etcd does. For tests it can also serve
 * {@code /clock}, which reads the node's clock and changes its rate.
 *
 * <p>A node is healthy if it knows a leader. The response has etcd's format. It also names the
 * active deviation (injected bug), if any, so that nobody mistakes a deliberately broken server for
 * a correct one.
 */
record HealthServer(HttpServer server, ExecutorService executor) implements AutoCloseable {

  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;
  private static final String PROMETHEUS_CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";
  private static final int BAD_REQUEST = 400;
  private static final String TEXT = "text/plain; charset=utf-8";

  /** Matches a query that sets a positive clock rate. */
  private static final String RATE_QUERY = "rate=(?=.*[1-9])\\d{1,3}(\\.\\d{1,9})?";

  private static final String JSON = "application/json";

  /** Starts the server. {@code /clock} is served only if {@code clock} is not null. */
  static HealthServer start(
      InetSocketAddress listen,
      @Nullable Tls tls,
      Supplier<ConsensusStatus> status,
      Supplier<String> metrics,
      String deviation,
      @Nullable NodeClock clock)
      throws IOException {
    HttpServer http = tls == null ? HttpServer.create(listen, 0) : createHttpsServer(listen, tls);
    ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    http.setExecutor(executor);
    http.createContext(
        "/health",
        exchange -> {
          boolean healthy = status.get().leader() != null;
          respond(exchange, healthy ? OK : UNAVAILABLE, JSON, healthJson(healthy, deviation));
        });
    http.createContext(
        "/metrics", exchange -> respond(exchange, OK, PROMETHEUS_CONTENT_TYPE, metrics.get()));
    if (clock != null) {
      http.createContext("/clock", exchange -> handleClock(exchange, clock));
    }
    http.start();
    return new HealthServer(http, executor);
  }

  private static HttpServer createHttpsServer(InetSocketAddress listen, Tls tls)
      throws IOException {
    HttpsServer https = HttpsServer.create(listen, 0);
    https.setHttpsConfigurator(
        new HttpsConfigurator(tls.context()) {
          @Override
          public void configure(HttpsParameters parameters) {
            SSLParameters defaults = getSSLContext().getDefaultSSLParameters();
            defaults.setNeedClientAuth(tls.requiresClientAuth());
            parameters.setSSLParameters(defaults);
          }
        });
    return https;
  }

  private static void handleClock(HttpExchange exchange, NodeClock clock) throws IOException {
    String query = exchange.getRequestURI().getQuery();
    if (query != null) {
      if (!exchange.getRequestMethod().equals("POST") || !query.matches(RATE_QUERY)) {
        respond(
            exchange,
            BAD_REQUEST,
            TEXT,
            "usage: POST /clock?rate=1.5; the rate must be positive, and 1 is normal speed\n");
        return;
      }
      clock.setRate(Double.parseDouble(query.substring(query.indexOf('=') + 1)));
    }
    respond(exchange, OK, TEXT, Long.toString(clock.nanoTime()));
  }

  private static String healthJson(boolean healthy, String deviation) {
    String reason = healthy ? "" : "RAFT NO LEADER";
    String deviationField = deviation.isEmpty() ? "" : ",\"deviation\":\"" + deviation + "\"";
    return "{\"health\":\"" + healthy + "\",\"reason\":\"" + reason + "\"" + deviationField + "}";
  }

  private static void respond(HttpExchange exchange, int code, String type, String text)
      throws IOException {
    HttpHandlers.of(code, Headers.of("Content-Type", type), text).handle(exchange);
  }

  InetSocketAddress address() {
    return server.getAddress();
  }

  @Override
  public void close() {
    server.stop(0);
    executor.close();
  }
}
