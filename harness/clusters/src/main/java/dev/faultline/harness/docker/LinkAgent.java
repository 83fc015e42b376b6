package dev.faultline.harness.docker;

import dev.faultline.harness.system.NodeAddresses;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Client for the agent in a node's network namespace. Each request uses a new connection, and
 * consists of one request line and one response line. All methods block.
 *
 * @param address the address at which the harness reaches the agent
 */
record LinkAgent(InetSocketAddress address) {

  private static final String OK_PREFIX = "ok";

  /** Extra time, beyond a probe's own timeout, for the agent to report that timeout. */
  private static final Duration RESPONSE_MARGIN = Duration.ofMillis(500);

  /**
   * Connects from the node's network namespace to {@code target}, and returns the round-trip time
   * in nanoseconds. A refused connection also proves that the link works; in that case the duration
   * of this call is returned as an upper bound.
   *
   * @throws SocketTimeoutException if {@code target} does not respond within {@code timeout}
   * @throws IOException if the result cannot be determined
   */
  long probe(InetSocketAddress target, Duration timeout) throws IOException {
    long startedNanos = System.nanoTime();
    String response = requestProbeResponse(target, timeout);
    if (response.startsWith(OK_PREFIX)) {
      return Long.parseLong(response.substring(OK_PREFIX.length()).strip());
    }
    return switch (response) {
      case "no refused" -> System.nanoTime() - startedNanos;
      case "no timeout" ->
          throw new SocketTimeoutException(
              NodeAddresses.text(target) + " is unreachable (link agent: " + response + ")");
      default ->
          throw new IOException(
              "cannot probe %s (link agent: %s)".formatted(NodeAddresses.text(target), response));
    };
  }

  boolean canConnect(InetSocketAddress target, Duration timeout) throws IOException {
    return requestProbeResponse(target, timeout).startsWith(OK_PREFIX);
  }

  private String requestProbeResponse(InetSocketAddress target, Duration timeout)
      throws IOException {
    String host = target.getAddress().getHostAddress();
    return request(
        "probe " + host + " " + target.getPort() + " " + timeout.toMillis(),
        timeout.plus(RESPONSE_MARGIN));
  }

  void resetConnections(int port, Duration timeout) throws IOException {
    resetConnections("cleanse " + port, timeout);
  }

  void resetConnections(InetSocketAddress peer, Duration timeout) throws IOException {
    resetConnections(
        "cleanse " + peer.getPort() + " " + peer.getAddress().getHostAddress(), timeout);
  }

  private void resetConnections(String command, Duration timeout) throws IOException {
    String response = request(command, timeout);
    if (!response.startsWith(OK_PREFIX)) {
      throw new IOException("cannot reset stale connections (link agent: " + response + ")");
    }
  }

  /**
   * Sends one request and returns the response. {@code timeout} covers both connecting and reading.
   */
  String request(String command, Duration timeout) throws IOException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    try (var connection = new Socket()) {
      connection.connect(address, (int) timeout.toMillis());
      connection.setSoTimeout(millisUntil(deadlineNanos));
      connection.getOutputStream().write((command + "\n").getBytes(StandardCharsets.US_ASCII));
      String response =
          new BufferedReader(
                  new InputStreamReader(connection.getInputStream(), StandardCharsets.US_ASCII))
              .readLine();
      if (response == null) {
        throw new IOException("the link agent closed the connection without a response");
      }
      return response.strip();
    } catch (SocketTimeoutException e) {
      // The agent's own timeout must not be mistaken for a timeout of the probe's target.
      throw new IOException("the link agent at " + NodeAddresses.text(address) + " timed out", e);
    }
  }

  /**
   * Returns the milliseconds until the deadline, but at least 1, because a socket timeout of 0 is
   * infinite.
   */
  private static int millisUntil(long deadlineNanos) {
    return (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
  }
}
