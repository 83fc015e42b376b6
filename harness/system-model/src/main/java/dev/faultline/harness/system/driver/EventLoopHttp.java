package dev.faultline.harness.system.driver;

import com.google.common.net.InetAddresses;
import dev.faultline.harness.Loopback;
import dev.faultline.workloads.grpc.ClientLoop;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 client without threads, for simulated networks. It sends each request at most once,
 * and keeps idle connections open for later requests. It uses TLS if its loop does, and does not
 * support DNS.
 */
public final class EventLoopHttp implements AutoCloseable {

  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  private final ClientLoop loop;

  /** The open connections, oldest first. */
  private final List<Connection> connections = new ArrayList<>();

  public EventLoopHttp(ClientLoop loop) {
    this.loop = loop;
  }

  /**
   * Sends a request. The result fails with a {@link ConnectException} if the request was never
   * sent, and otherwise with another {@link IOException}. Cancelling it closes the connection.
   */
  public CompletableFuture<HttpReply> send(
      String method, URI uri, Map<String, String> headers, String body, Duration timeout) {
    InetSocketAddress server = serverAddressOrNull(uri);
    if (server == null) {
      return CompletableFuture.failedFuture(new ConnectException("cannot reach " + uri));
    }
    Connection connection =
        connections.reversed().stream()
            .filter(open -> open.isIdle() && open.server.equals(server))
            .findFirst()
            .orElseGet(() -> new Connection(server));
    Exchange exchange =
        new Exchange(
            encodeRequest(method, uri, headers, body),
            new HttpResponseParser(method),
            new CompletableFuture<>());
    Runnable cancelTimer =
        loop.schedule(
            timeout, () -> connection.fail(new HttpTimeoutException("no response in time")));
    var _ =
        exchange.response.whenComplete((response, failure) -> {
          cancelTimer.run();
          if (exchange.response.isCancelled()) {
            connection.close();
          }
        });
    connection.begin(exchange);
    return exchange.response;
  }

  private @Nullable InetSocketAddress serverAddressOrNull(URI uri) {
    String host = uri.getHost();
    int defaultPort = loop.scheme().equals("https") ? HTTPS_PORT : HTTP_PORT;
    int port = uri.getPort() < 0 ? defaultPort : uri.getPort();
    if (host == null || port > 0xffff || !loop.scheme().equalsIgnoreCase(uri.getScheme())) {
      return null;
    }
    if (host.equalsIgnoreCase("localhost")) {
      return Loopback.at(port);
    }
    return InetAddresses.isUriInetAddress(host)
        ? new InetSocketAddress(InetAddresses.forUriString(host), port)
        : null;
  }

  private static byte[] encodeRequest(
      String method, URI uri, Map<String, String> headers, String body) {
    URI ascii = URI.create(uri.toASCIIString());
    String path = Objects.requireNonNull(ascii.getRawPath());
    StringBuilder text = new StringBuilder(method).append(' ').append(path.isEmpty() ? "/" : path);
    if (ascii.getRawQuery() != null) {
      text.append('?').append(ascii.getRawQuery());
    }
    text.append(" HTTP/1.1\r\nHost: ").append(ascii.getRawAuthority());
    text.append("\r\nContent-Length: ").append(body.getBytes(StandardCharsets.UTF_8).length);
    headers.forEach((name, value) -> text.append("\r\n").append(name).append(": ").append(value));
    return text.append("\r\n\r\n").append(body).toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Closes all connections. Requests in flight fail. */
  @Override
  public void close() {
    List.copyOf(connections).forEach(open -> open.fail(new IOException("the client is closed")));
  }

  /** One request and its response. */
  @SuppressWarnings("ArrayRecordComponent") // Exchanges are never compared.
  private record Exchange(
      byte[] request, HttpResponseParser parser, CompletableFuture<HttpReply> response) {}

  private final class Connection implements ClientLoop.Listener {

    private final InetSocketAddress server;
    private final ClientLoop.ClientSocket socket;
    private boolean isConnected;
    private @Nullable Exchange currentExchange;

    Connection(InetSocketAddress server) {
      this.server = server;
      this.socket = loop.dial(server, this);
      connections.add(this);
    }

    boolean isIdle() {
      return currentExchange == null;
    }

    void begin(Exchange exchange) {
      currentExchange = exchange;
      if (isConnected) {
        socket.send(exchange.request);
      }
    }

    @Override
    public void connected() {
      isConnected = true;
      socket.send(Objects.requireNonNull(currentExchange).request);
    }

    @Override
    public void received(byte[] data, int length) {
      Exchange exchange = currentExchange;
      if (exchange == null) { // For example, a 408 response before the server closes.
        close();
        return;
      }
      try {
        if (exchange.parser.accept(data, length)) {
          finish(exchange);
        }
      } catch (ProtocolException e) {
        fail(e);
      }
    }

    private void finish(Exchange exchange) {
      currentExchange = null;
      if (!exchange.parser.isPersistent()) {
        close();
      }
      exchange.response.complete(exchange.parser.response());
    }

    @Override
    public void closedByServer(String reason) {
      if (currentExchange != null && currentExchange.parser.endsWithConnection()) {
        finish(currentExchange);
      } else {
        connectionFailed(reason);
      }
    }

    @Override
    public void connectionFailed(String reason) {
      fail(new IOException(reason));
    }

    void fail(IOException cause) {
      Exchange exchange = currentExchange;
      close();
      if (exchange != null) {
        exchange.response.completeExceptionally(
            isConnected ? cause : new ConnectException(cause.getMessage()));
      }
    }

    void close() {
      currentExchange = null;
      connections.remove(this);
      socket.close();
    }
  }
}
