package dev.faultline.harness.system;

import dev.faultline.raft.tls.TlsConnection;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node responds. Each check opens a new connection, because pooled connections may be
 * unaffected by a fault.
 *
 * <p>An accepted connection does not show that a peer is reachable: a proxy accepts connections
 * while its link is cut, and the kernel accepts them for a stopped process. A peer probe therefore
 * sends a request and waits for an HTTP response. If the protocol is unknown, any response counts,
 * including the peer closing the connection.
 *
 * @param path the HTTP path to request; null if the protocol is unknown
 * @param tls the TLS context for all connections except those to metrics ports; null for plain TCP
 */
public record HealthCheck(@Nullable String path, @Nullable SSLContext tls) {

  /** The check for nodes whose protocol is unknown. */
  public static final HealthCheck TCP = new HealthCheck(null, null);

  /** The check for nodes that have no client port, such as workers. It always succeeds. */
  public static final HealthCheck NONE = new HealthCheck("", null);

  private static final String SUCCESS_STATUS_LINE_REGEX = "HTTP/\\S+ 2\\d\\d(\\s.*)?";

  /** The status line of a response, and the round-trip time. */
  private record Response(String status, long nanos) {}

  /** Returns whether this is {@link #NONE}, with or without TLS. */
  public boolean isNone() {
    return "".equals(path);
  }

  /** Returns a check that requests {@code path} over HTTP. */
  public static HealthCheck http(String path) {
    return new HealthCheck(path, null);
  }

  /** Returns a copy of this check that uses TLS, or plain TCP if {@code context} is null. */
  public HealthCheck withTls(@Nullable SSLContext context) {
    return new HealthCheck(path, context);
  }

  /**
   * Checks that a node is ready to serve. An HTTP check requires a 2xx response, from the metrics
   * port if there is one. A TCP check requires only that the client port accepts a connection.
   */
  public CompletionStage<Void> check(
      InetSocketAddress client, Optional<InetSocketAddress> metrics, Duration timeout) {
    if (isNone()) {
      return CompletableFuture.completedFuture(null);
    }
    return BlockingProbe.ask(
            () -> {
              if (path == null) {
                connect(client, deadlineNanosAfter(timeout)).close();
                return true;
              }
              InetSocketAddress target = metrics.orElse(client);
              String status =
                  sendRequest(target, 0, timeout, metrics.isPresent() ? null : tls).status();
              if (!status.matches(SUCCESS_STATUS_LINE_REGEX)) {
                throw new IOException(
                    NodeAddresses.text(target) + path + " answers '" + status + "'");
              }
              return true;
            })
        .thenAccept(_ -> {});
  }

  /**
   * Probes a peer port, possibly through a link proxy; see {@link SystemUnderTest#probePeer}. With
   * TLS, the result is the longer of the handshake time and the response time, since a stall may
   * affect either.
   *
   * @param payloadBytes the amount of padding to send; at most 500,000
   */
  public CompletionStage<Long> probe(InetSocketAddress peer, int payloadBytes, Duration timeout) {
    return BlockingProbe.ask(() -> sendRequest(peer, payloadBytes, timeout, tls).nanos());
  }

  private Response sendRequest(
      InetSocketAddress address,
      int payloadBytes,
      Duration timeout,
      @Nullable SSLContext tlsContext)
      throws IOException {
    long deadlineNanos = deadlineNanosAfter(timeout);
    try (Socket connection = connect(address, deadlineNanos)) {
      connection.setSoTimeout(remainingMillis(deadlineNanos));
      if (tlsContext == null) {
        return sendRequest(connection, address, payloadBytes);
      }
      try (TlsConnection secured = TlsConnection.handshake(connection, tlsContext)) {
        connection.setSoTimeout(remainingMillis(deadlineNanos));
        Response response = sendRequest(secured.socket(), address, payloadBytes);
        return new Response(
            response.status(), Math.max(secured.handshakeNanos(), response.nanos()));
      }
    }
  }

  private Response sendRequest(Socket connection, InetSocketAddress address, int payloadBytes)
      throws IOException {
    long sentNanos = System.nanoTime();
    connection.getOutputStream().write(request(address, payloadBytes));
    if (path == null) {
      var _ = connection.getInputStream().read();
      return new Response("", System.nanoTime() - sentNanos);
    }
    // A status line is short and normally arrives at once. One that arrives byte by byte is treated
    // as no response: the socket timeout or the caller's deadline ends the wait.
    String status =
        new BufferedReader(
                new InputStreamReader(connection.getInputStream(), StandardCharsets.ISO_8859_1))
            .readLine();
    if (status == null || !status.startsWith("HTTP/")) {
      throw new IOException("no HTTP answer from " + NodeAddresses.text(address));
    }
    return new Response(status, System.nanoTime() - sentNanos);
  }

  /**
   * Builds the request. The payload is sent as a header, because a server may respond without
   * reading a body.
   */
  private byte[] request(InetSocketAddress address, int payloadBytes) {
    String padding = payloadBytes == 0 ? "" : "X-Padding: " + "0".repeat(payloadBytes) + "\r\n";
    return "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n%s\r\n"
        .formatted(path == null ? "/" : path, NodeAddresses.text(address), padding)
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  private static Socket connect(InetSocketAddress address, long deadlineNanos) throws IOException {
    var connection = new Socket();
    try {
      connection.setTcpNoDelay(true);
      connection.connect(address, remainingMillis(deadlineNanos));
      return connection;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  private static long deadlineNanosAfter(Duration timeout) {
    return System.nanoTime() + timeout.toNanos();
  }

  private static int remainingMillis(long deadlineNanos) throws SocketTimeoutException {
    long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    if (millis <= 0) {
      throw new SocketTimeoutException("no answer in time");
    }
    return (int) Math.min(millis, Integer.MAX_VALUE);
  }
}
