package dev.faultline.harness.simulation.kernel;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The table of bound ports and their sockets for one protocol. */
public final class Ports<S extends NetworkSocket> {

  private static final int FIRST = 40_000;
  private static final int LAST = 65_535;

  private final Map<Integer, List<S>> bound = new LinkedHashMap<>();
  private int last = FIRST;

  /** Returns the next unused ephemeral port, or 0 if all are in use. */
  private int free() {
    for (int tried = 0; tried <= LAST - FIRST; tried++) {
      last = last == LAST ? FIRST : last + 1;
      if (!bound.containsKey(last)) {
        return last;
      }
    }
    return 0;
  }

  /**
   * Binds {@code socket} to a port.
   *
   * @param port the port, or 0 for an ephemeral port
   * @return the bound port, or a negative errno
   */
  int bind(S socket, InetAddress host, int port) {
    int own = port == 0 ? free() : port;
    if (own == 0 || at(host, own).stream().anyMatch(other -> !other.canSharePortWith(socket))) {
      return -Errno.EADDRINUSE;
    }
    add(socket, own);
    return own;
  }

  private void add(S socket, int port) {
    bound.computeIfAbsent(port, unused -> new ArrayList<>()).add(socket);
  }

  /** Registers an accepted socket, which shares the port of its listening socket. */
  void join(S socket) {
    add(socket, socket.local().getPort());
  }

  /** Returns the sockets bound to {@code host} and {@code port}, oldest first. */
  List<S> at(InetAddress host, int port) {
    return bound.getOrDefault(port, List.of()).stream()
        .filter(socket -> socket.isAt(host))
        .toList();
  }

  /** Returns the sockets bound to {@code port} on any address. */
  List<S> at(int port) {
    return List.copyOf(bound.getOrDefault(port, List.of()));
  }

  /** Returns the bound sockets that belong to {@code owner}. */
  List<S> of(Owner owner) {
    return bound.values().stream()
        .flatMap(List::stream)
        .filter(socket -> socket.owner().equals(owner))
        .toList();
  }

  void unbind(S socket) {
    List<S> others = bound.get(socket.local().getPort());
    if (others != null && others.remove(socket) && others.isEmpty()) {
      bound.remove(socket.local().getPort());
    }
  }
}
