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
 * Speaks to the agent in a node's network namespace: a line asked, a line answered, over a
 * connection each. Its methods block.
 *
 * @param address where the agent listens, as seen from here
 */
record LinkAgent(InetSocketAddress address) {

  private static final String DONE = "ok";

  /** How much longer than its own deadline the agent may take to say that nothing came. */
  private static final Duration BEYOND = Duration.ofMillis(500);

  /**
   * Connects from the node's place to {@code target}, and returns the nanoseconds that took. A
   * connection that is refused has gone there and back as well, in no more than the time that this
   * took as seen from here: no server listens there, but the way is open.
   *
   * @throws SocketTimeoutException if nothing came back within {@code timeout}
   * @throws IOException if that cannot be told
   */
  long probe(InetSocketAddress target, Duration timeout) throws IOException {
    long begunNanos = System.nanoTime();
    String answer = askToConnect(target, timeout);
    if (answer.startsWith(DONE)) {
      return Long.parseLong(answer.substring(DONE.length()).strip());
    }
    return switch (answer) {
      case "no refused" -> System.nanoTime() - begunNanos;
      case "no timeout" ->
          throw new SocketTimeoutException(
              NodeAddresses.text(target) + " is unreachable (link agent: " + answer + ")");
      default ->
          throw new IOException(
              "cannot probe %s (link agent: %s)".formatted(NodeAddresses.text(target), answer));
    };
  }

  boolean connects(InetSocketAddress target, Duration timeout) throws IOException {
    return askToConnect(target, timeout).startsWith(DONE);
  }

  private String askToConnect(InetSocketAddress target, Duration timeout) throws IOException {
    String host = target.getAddress().getHostAddress();
    return ask(
        "probe " + host + " " + target.getPort() + " " + timeout.toMillis(), timeout.plus(BEYOND));
  }

  void cleanse(int port, Duration timeout) throws IOException {
    cleanse("cleanse " + port, timeout);
  }

  void cleanse(InetSocketAddress peer, Duration timeout) throws IOException {
    cleanse("cleanse " + peer.getPort() + " " + peer.getAddress().getHostAddress(), timeout);
  }

  private void cleanse(String question, Duration timeout) throws IOException {
    String answer = ask(question, timeout);
    if (!answer.startsWith(DONE)) {
      throw new IOException("cannot reset stale connections (link agent: " + answer + ")");
    }
  }

  /** Connecting and waiting for the answer share one deadline. */
  String ask(String question, Duration timeout) throws IOException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    try (var connection = new Socket()) {
      connection.connect(address, (int) timeout.toMillis());
      connection.setSoTimeout(millisUntil(deadlineNanos));
      connection.getOutputStream().write((question + "\n").getBytes(StandardCharsets.US_ASCII));
      String answer =
          new BufferedReader(
                  new InputStreamReader(connection.getInputStream(), StandardCharsets.US_ASCII))
              .readLine();
      if (answer == null) {
        throw new IOException("the link agent closed the connection without a response");
      }
      return answer.strip();
    } catch (SocketTimeoutException e) {
      // Of the agent's silence, which must not be taken for that of a probe's target.
      throw new IOException("the link agent at " + NodeAddresses.text(address) + " timed out", e);
    }
  }

  /** At least one: zero would be for ever. */
  private static int millisUntil(long deadlineNanos) {
    return (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
  }
}
