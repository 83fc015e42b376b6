package dev.faultline.harness.process;

import dev.faultline.harness.Loopback;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Allocates free TCP ports on the loopback address.
 *
 * <p>The ports are below the ephemeral range (from 32768 on Linux, and from 49152 on macOS), so
 * that no outgoing connection takes a node's port between its kill and its restart. Another process
 * may still bind a port first, so a caller that starts a server must be prepared to retry with
 * another. Not thread-safe.
 */
public final class Ports {

  private static final int FIRST = 10_000;
  private static final int LAST = 32_000;
  private static final int MAX_TRIES = 2_000;

  private final RandomGenerator random;
  private final Set<Integer> handedOut = new HashSet<>();

  public Ports(RandomGenerator random) {
    this.random = random;
  }

  public int next() throws IOException {
    for (int i = 0; i < MAX_TRIES; i++) {
      int port = random.nextInt(FIRST, LAST);
      if (!handedOut.contains(port) && isFree(port)) {
        handedOut.add(port);
        return port;
      }
    }
    throw new IOException(
        "no free TCP port between %s and %s on 127.0.0.1 after %s attempts; stop programs that use ports in this range"
            .formatted(FIRST, LAST, MAX_TRIES));
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(Loopback.at(port));
      return true;
    } catch (IOException unused) {
      return false;
    }
  }
}
