package dev.faultline.harness.proxy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.faultline.harness.Loopback;
import dev.faultline.nemeses.CallInjector;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An embedded TCP proxy server that implements the subset of <a
 * href="https://github.com/Shopify/toxiproxy#http-api">Toxiproxy's HTTP API</a> that {@link
 * LinkProxies} uses: creating and deleting proxies, and managing their toxics. It rejects all other
 * requests. Thread-safe.
 */
public final class ToxiproxyServer implements AutoCloseable {

  /** An error response, with the HTTP status and message that Toxiproxy would return. */
  private static final class ApiException extends Exception {

    private final int status;

    ApiException(int status, String message) {
      super(message);
      this.status = status;
    }
  }

  private final JsonMapper json = new JsonMapper();
  private final HttpServer http;
  private final ExecutorService workers;
  private final long seed;
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          new DefaultThreadFactory("link-proxies", true), NioIoHandler.newFactory());
  private final Map<String, TcpProxy> proxies = new LinkedHashMap<>(); // Guarded by this.

  private ToxiproxyServer(HttpServer http, ExecutorService workers, long seed) {
    this.http = http;
    this.workers = workers;
    this.seed = seed;
  }

  /** Starts a server on the loopback address. */
  public static ToxiproxyServer start(long seed) throws IOException {
    HttpServer http = HttpServer.create(Loopback.at(0), 0);
    ExecutorService workers =
        Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("toxiproxy-api-", 0).factory());
    ToxiproxyServer server = new ToxiproxyServer(http, workers, seed);
    http.setExecutor(workers);
    http.createContext("/", server::handle);
    http.start();
    return server;
  }

  public String host() {
    return http.getAddress().getAddress().getHostAddress();
  }

  public int port() {
    return http.getAddress().getPort();
  }

  /** See {@link TcpProxy#intercept}. Toxiproxy's API has no equivalent. */
  synchronized void intercept(
      String proxy, Function<Runnable, CallInjector.Connection> registerConnection) {
    Objects.requireNonNull(proxies.get(proxy), proxy).intercept(registerConnection);
  }

  /** Stops listening and closes every connection. Idempotent. */
  @Override
  public void close() {
    http.stop(0);
    workers.shutdownNow();
    loops.shutdownGracefully(0, 10, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      Object response;
      int status = 200;
      try {
        String agent = exchange.getRequestHeaders().getFirst("User-Agent");
        if (agent != null && agent.startsWith("Mozilla/")) {
          // A page in a browser must not be able to reach the API across origins.
          throw new ApiException(403, "user agent not allowed");
        }
        response = dispatch(exchange.getRequestMethod(), exchange.getRequestURI().getPath(), body);
      } catch (ApiException e) {
        status = e.status;
        response = json.createObjectNode().put("error", e.getMessage()).put("status", status);
      }
      byte[] text = json.writeValueAsBytes(response);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, text.length);
      exchange.getResponseBody().write(text);
    }
  }

  /** Executes an API request, and returns the object to send as its JSON response. */
  private synchronized Object dispatch(String method, String path, byte[] body)
      throws ApiException {
    String[] parts = path.split("/", -1);
    return switch (method + " " + path.replaceAll("/(proxies|toxics)/[^/]+", "/$1/*")) {
      case "POST /proxies" -> createProxy(parse(body)).toApiView();
      case "GET /proxies/*" -> requireProxy(parts[2]).toApiView();
      case "DELETE /proxies/*" -> {
        requireProxy(parts[2]).close();
        proxies.remove(parts[2]);
        yield Map.of();
      }
      case "GET /proxies/*/toxics" -> requireProxy(parts[2]).toxics();
      case "POST /proxies/*/toxics" -> {
        List<Toxic> existing = requireProxy(parts[2]).toxics();
        JsonNode requestBody = parse(body);
        String name = requiredText(requestBody, "name");
        if (existing.stream().anyMatch(toxic -> toxic.name().equals(name))) {
          throw new ApiException(409, "toxic already exists");
        }
        String stream = requiredText(requestBody, "stream").toLowerCase(Locale.ROOT);
        if (!stream.equals("upstream") && !stream.equals("downstream")) {
          throw new ApiException(400, "stream was invalid, can be either upstream or downstream");
        }
        yield putToxic(
            parts[2],
            new Toxic(name, requiredText(requestBody, "type"), stream, 1, Map.of()),
            requestBody);
      }
      case "GET /proxies/*/toxics/*" -> requireToxic(parts);
      case "POST /proxies/*/toxics/*" -> putToxic(parts[2], requireToxic(parts), parse(body));
      case "DELETE /proxies/*/toxics/*" -> {
        requireProxy(parts[2]).remove(requireToxic(parts));
        yield Map.of();
      }
      default -> throw new ApiException(404, "there is no call " + method + " " + path);
    };
  }

  private TcpProxy requireProxy(String name) throws ApiException {
    TcpProxy proxy = proxies.get(name);
    if (proxy == null) {
      throw new ApiException(404, "proxy not found");
    }
    return proxy;
  }

  private TcpProxy createProxy(JsonNode requestBody) throws ApiException {
    String name = requiredText(requestBody, "name");
    if (proxies.containsKey(name)) {
      throw new ApiException(409, "proxy already exists");
    }
    String listen = requiredText(requestBody, "listen");
    try {
      TcpProxy proxy =
          new TcpProxy(name, listen, requiredText(requestBody, "upstream"), loops, seed);
      proxies.put(name, proxy);
      return proxy;
    } catch (IOException e) {
      throw new ApiException(500, "listen tcp " + listen + ": " + e.getMessage());
    }
  }

  private Toxic requireToxic(String[] urlPathSegments) throws ApiException {
    return requireProxy(urlPathSegments[2]).toxics().stream()
        .filter(toxic -> toxic.name().equals(urlPathSegments[4]))
        .findFirst()
        .orElseThrow(() -> new ApiException(404, "toxic not found"));
  }

  /**
   * Stores a toxic with the attributes that the request specifies; the others keep their values.
   */
  private Toxic putToxic(String proxy, Toxic toxic, JsonNode requestBody) throws ApiException {
    List<String> names =
        Toxic.attributes(toxic.type())
            .orElseThrow(() -> new ApiException(400, "invalid toxic type"));
    Map<String, Long> attributes = new LinkedHashMap<>();
    for (String name : names) {
      long old = toxic.attributes().getOrDefault(name, 0L);
      attributes.put(name, requestBody.path("attributes").path(name).asLong(old));
    }
    boolean hasTimeout = attributes.getOrDefault("timeout", 0L) != 0;
    if (hasTimeout || requestBody.path("toxicity").asDouble(1) != 1) {
      throw new ApiException(400, "only a timeout of 0 and a toxicity of 1 are supported");
    }
    Toxic changed = new Toxic(toxic.name(), toxic.type(), toxic.stream(), 1, attributes);
    requireProxy(proxy).put(changed);
    return changed;
  }

  private JsonNode parse(byte[] body) throws ApiException {
    try {
      return json.readTree(body);
    } catch (JacksonException e) {
      throw new ApiException(400, "bad request body: " + e.getOriginalMessage());
    }
  }

  private static String requiredText(JsonNode requestBody, String field) throws ApiException {
    String text = requestBody.path(field).asString("");
    if (text.isEmpty()) {
      throw new ApiException(400, "missing required field: " + field);
    }
    return text;
  }
}
