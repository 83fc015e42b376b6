package dev.faultline.harness.simulation.kernel;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The table of bound ports and their sockets for one protocol. Each {@link Host} has its own port
 * space, but an ephemeral port is unique across all of them.
 */
public final class Ports<S extends NetworkSocket> {

  private static final int MIN_EPHEMERAL_PORT = 40_000;
  private static final int MAX_EPHEMERAL_PORT = 65_535;

  private final Map<Integer, List<S>> socketsByPort = new LinkedHashMap<>();

  /** The addresses that each host has ever bound with a fixed port, by the host's name. */
  private final SetMultimap<String, InetSocketAddress> everBound = LinkedHashMultimap.create();

  /** The latest socket that each owner has bound to a fixed port, even if it is closed. */
  private final Table<Integer, String, S> lastBound = TreeBasedTable.create();

  private int lastEphemeralPort = MIN_EPHEMERAL_PORT;

  /** Returns the next unused ephemeral port, or 0 if all are in use. */
  private int nextEphemeralPort() {
    for (int tried = 0; tried <= MAX_EPHEMERAL_PORT - MIN_EPHEMERAL_PORT; tried++) {
      lastEphemeralPort =
          lastEphemeralPort == MAX_EPHEMERAL_PORT ? MIN_EPHEMERAL_PORT : lastEphemeralPort + 1;
      if (!socketsByPort.containsKey(lastEphemeralPort)) {
        return lastEphemeralPort;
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
    int chosenPort = port == 0 ? nextEphemeralPort() : port;
    if (chosenPort == 0
        || onSameHost(socket, host, chosenPort).stream()
            .anyMatch(other -> !other.canSharePortWith(socket))) {
      return -Errno.EADDRINUSE;
    }
    if (port != 0 && socket.host() != null) {
      everBound.put(socket.owner().name(), new InetSocketAddress(host, port));
    }
    if (port != 0) {
      lastBound.put(port, socket.owner().name(), socket);
    }
    add(socket, chosenPort);
    return chosenPort;
  }

  private void add(S socket, int port) {
    socketsByPort.computeIfAbsent(port, _ -> new ArrayList<>()).add(socket);
  }

  /** Registers an accepted socket, which shares the port of its listening socket. */
  void addAccepted(S socket) {
    add(socket, socket.local().getPort());
  }

  /** Returns the sockets bound to {@code host} and {@code port}, oldest first. */
  List<S> boundTo(InetAddress host, int port) {
    return socketsByPort.getOrDefault(port, List.of()).stream()
        .filter(socket -> socket.isBoundTo(host))
        .toList();
  }

  /** Like {@link #boundTo(InetAddress, int)}, within the port space of {@code socket}. */
  List<S> onSameHost(S socket, InetAddress address, int port) {
    return boundTo(address, port).stream()
        .filter(other -> Objects.equals(other.host(), socket.host()))
        .toList();
  }

  /**
   * Returns the sockets that unicast traffic from {@code sender} to {@code to} reaches, oldest
   * first.
   *
   * <p>At a host's address, clients also reach sockets that listen only on its loopback address, as
   * through a tunnel, unless the host is behind the gateway. So do other nodes if the host is
   * forwarded.
   *
   * <p>A loopback address leads to the sender's own host if that has ever bound the port, so that a
   * node whose server is down does not talk to another node's. Otherwise it also leads to forwarded
   * hosts and to the shared port space.
   */
  List<S> reachableSockets(S sender, InetSocketAddress to) {
    return reachableSockets(sender, to, boundTo(to.getPort()));
  }

  private List<S> reachableSockets(S sender, InetSocketAddress to, List<S> candidates) {
    InetAddress address = to.getAddress();

    Host source = sender.host();
    Host target = sender.network.hostAt(address);
    if (target != null) {
      boolean isTunnel =
          (source == null && sender.network.gatewayTo(address) == null) || target.isForwarded();
      InetAddress loopback = NetworkSocket.loopbackOfSameFamily(address);
      return candidates.stream()
          .filter(each -> target.equals(each.host()))
          .filter(each -> each.isBoundTo(address) || (isTunnel && each.isBoundTo(loopback)))
          .toList();
    }
    if (sender.network.isGateway(address)) {
      return candidates.stream()
          .filter(each -> each.host() == null && each.isBoundTo(address))
          .toList();
    }
    boolean staysOnHost = source != null && hasEverBound(source, to);
    return candidates.stream()
        .filter(each -> each.isBoundTo(address))
        .filter(each ->
            Objects.equals(each.host(), source) || !(staysOnHost || each.hasPrivateLoopback()))
        .toList();
  }

  /**
   * Returns the reachable sockets that listen. A port can have thousands of others in TIME_WAIT.
   */
  List<S> listeners(S sender, InetSocketAddress to) {
    return reachableSockets(
        sender,
        to,
        socketsByPort.getOrDefault(to.getPort(), List.of()).stream()
            .filter(NetworkSocket::isListening)
            .toList());
  }

  /** Returns the names of the owners that {@code sender} could ever reach at a fixed port. */
  List<String> formerOwners(S sender, InetSocketAddress to) {
    return reachableSockets(sender, to, List.copyOf(lastBound.row(to.getPort()).values())).stream()
        .map(socket -> socket.owner().name())
        .toList();
  }

  private boolean hasEverBound(Host host, InetSocketAddress to) {
    return everBound.get(host.name()).stream()
        .anyMatch(each ->
            each.equals(to)
                || (each.getPort() == to.getPort() && each.getAddress().isAnyLocalAddress()));
  }

  /** Returns the sockets bound to {@code port} on any address. */
  List<S> boundTo(int port) {
    return List.copyOf(socketsByPort.getOrDefault(port, List.of()));
  }

  /** Returns the bound sockets that belong to {@code owner}. */
  List<S> ownedBy(DescriptorOwner owner) {
    return all().stream().filter(socket -> socket.owner().equals(owner)).toList();
  }

  /** Returns all bound sockets. */
  List<S> all() {
    return socketsByPort.values().stream().flatMap(List::stream).toList();
  }

  void unbind(S socket) {
    List<S> others = socketsByPort.get(socket.local().getPort());
    if (others != null && others.remove(socket) && others.isEmpty()) {
      socketsByPort.remove(socket.local().getPort());
    }
  }
}
