package dev.faultline.harness.process;

import dev.faultline.harness.Loopback;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Allocates free TCP ports on the loopback address.
 *
 * <p>The ports are below the ephemeral range (from 32768 on Linux, and from 49152 on macOS), so
 * that no outgoing connection takes a node's port between its kill and its restart. Another program
 * may still bind a port first, so a caller that starts a server must be prepared to retry with
 * another.
 *
 * <p>A port looks free while its node is starting or killed. If a concurrent run took it then, the
 * clients of both runs would write to one server, and both would report violations. Each port is
 * therefore reserved until {@link #close}, by holding a UDP socket on a port number derived from
 * it. The reservation applies to all users, and ends with this process. Thread-safe.
 */
public final class Ports implements AutoCloseable {

  private static final int MIN_PORT = 10_000;
  private static final int MAX_PORT = 32_000;
  private static final int MAX_TRIES = 2_000;

  /** The distance from a port to its reservation, which lies above the range that nodes use. */
  private static final int RESERVATION_OFFSET = 33_000;

  private final RandomGenerator random;
  private final List<DatagramSocket> reservations = new ArrayList<>();

  public Ports(RandomGenerator random) {
    this.random = random;
  }

  public synchronized int next() throws IOException {
    for (int i = 0; i < MAX_TRIES; i++) {
      int port = random.nextInt(MIN_PORT, MAX_PORT);
      if (tryReserve(port)) {
        return port;
      }
    }
    throw new IOException(
        "no free TCP port between %s and %s on 127.0.0.1 after %s attempts; stop programs that use ports in this range"
            .formatted(MIN_PORT, MAX_PORT, MAX_TRIES));
  }

  /** Releases the reservations of all allocated ports. */
  @Override
  public synchronized void close() {
    reservations.forEach(DatagramSocket::close);
    reservations.clear();
  }

  private boolean tryReserve(int port) {
    DatagramSocket reservation;
    try {
      reservation = new DatagramSocket(Loopback.at(port + RESERVATION_OFFSET));
    } catch (SocketException _) {
      return false;
    }
    if (!isFree(port)) {
      reservation.close();
      return false;
    }
    reservations.add(reservation);
    return true;
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(Loopback.at(port));
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
