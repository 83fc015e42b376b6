package dev.faultline.harness.system.machine;

import dev.faultline.harness.system.NodeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Generates the hosts files for nodes that {@linkplain
 * dev.faultline.harness.system.PeerRouting#NAMES connect by host name}. Each directed pair of nodes
 * gets its own loopback address, so that a proxy can listen there on the peer's port.
 */
public final class PeerNames {

  /** The name of the JVM's hosts file in a node's data directory. */
  public static final String FILE = "hosts";

  private PeerNames() {}

  /**
   * Returns the address to which the node {@code from} resolves the peer {@code to}.
   *
   * @param nodes the names of all nodes, in order
   */
  public static String address(List<String> nodes, String from, String to) {
    return from.equals(to)
        ? "127.0.0.1"
        : "127.1.%d.%d".formatted(nodes.indexOf(from) + 1, nodes.indexOf(to) + 1);
  }

  /** Returns whether {@code node} reaches its peers by host name, through proxies. */
  public static boolean areDialledBy(NodeAddresses node) {
    return node.advertised().isUnresolved();
  }

  /**
   * Returns the content of the hosts file for {@code node}. A JVM with a hosts file does not query
   * DNS.
   */
  public static String of(NodeAddresses node) {
    List<String> nodes = List.copyOf(node.peers().keySet());
    StringBuilder lines = new StringBuilder("127.0.0.1 localhost\n");
    for (String peer : nodes) {
      lines.append(address(nodes, node.node(), peer)).append(' ').append(peer).append('\n');
    }
    machine()
        .filter(name -> !nodes.contains(name))
        .ifPresent(name -> lines.append("127.0.0.1 ").append(name).append('\n'));
    return lines.toString();
  }

  /**
   * Returns this machine's host name, which {@code InetAddress.getLocalHost} must be able to
   * resolve.
   */
  private static Optional<String> machine() {
    try {
      return Optional.of(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip());
    } catch (IOException _) { // Not Linux.
      return Optional.empty();
    }
  }
}
