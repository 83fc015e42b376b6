package dev.faultline.harness.simulation.kernel;

import static dev.faultline.harness.simulation.kernel.Socket.SOL_SOCKET;
import static dev.faultline.harness.simulation.kernel.Socket.SO_KEEPALIVE;

import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Implements the simulator fault {@code half-open-connections}. A connection is half-open if one
 * end has forgotten it, after a power loss or a timeout. The other end finds out only when it sends
 * something, or through its {@link TcpTimeouts}. See RFC 9293, section 3.5.1.
 */
public final class HalfOpenConnections {

  private final Ports<StreamSocket> tcpPorts;
  private final Set<String> nodesWithoutPower = new LinkedHashSet<>();
  private List<String> nodes = List.of();
  private boolean isRecovering;

  HalfOpenConnections(Ports<StreamSocket> tcpPorts) {
    this.tcpPorts = tcpPorts;
  }

  /** Enables the fault for a cluster of these nodes. Call it before creating sockets. */
  public void enable(List<String> nodeNames) {
    nodes = List.copyOf(nodeNames);
  }

  public boolean isEnabled() {
    return !nodes.isEmpty();
  }

  /**
   * Makes a node forget its connections, and send nothing until {@link #powerOn}. Call it before
   * the node's sockets are closed. It has no effect unless the fault is enabled.
   */
  public void powerOff(String node) {
    if (!isEnabled() || !nodesWithoutPower.add(node)) {
      return;
    }
    for (StreamSocket socket : tcpPorts.all()) {
      StreamSocket peer = socket.peer();
      if (socket.owner().name().equals(node)) {
        socket.forgetConnection();
        tcpPorts.unbind(socket); // Also ends TIME_WAIT.
      } else if (peer != null && peer.owner().name().equals(node)) {
        peer.forgetConnection(); // A closed socket has no port, but may still be retransmitting.
      }
    }
  }

  public void powerOn(String node) {
    nodesWithoutPower.remove(node);
  }

  boolean isPoweredOff(String node) {
    return nodesWithoutPower.contains(node);
  }

  /** Returns the node without power to which {@code sender} would send at an address, or null. */
  <S extends NetworkSocket> @Nullable String poweredOffNodeAt(
      Ports<S> ports, S sender, InetSocketAddress address) {
    if (nodesWithoutPower.isEmpty()) {
      return null;
    }
    Host host = sender.network.hostAt(address.getAddress());
    List<String> owners = host == null ? ports.formerOwners(sender, address) : List.of(host.name());
    return owners.stream().filter(this::isPoweredOff).findFirst().orElse(null);
  }

  /**
   * Resets the half-open connections that keepalive would end. By default that takes two hours, for
   * which no run waits, so the system would appear never to recover.
   */
  public void beginRecovery() {
    isRecovering = true;
    for (StreamSocket socket : tcpPorts.all()) {
      StreamSocket peer = socket.peer();
      if (peer != null && peer.hasForgottenConnection() && isResetWhileIdle(socket)) {
        peer.sendReset();
      }
    }
  }

  /**
   * Returns whether the remaining end of a half-open connection gets an RST without having sent
   * anything. Clients always do: a watch that hangs in a client is not the system's fault.
   */
  boolean isResetWhileIdle(StreamSocket socket) {
    return !nodes.contains(socket.owner().name())
        || (isRecovering && socket.getOption(SOL_SOCKET, SO_KEEPALIVE) != 0);
  }
}
