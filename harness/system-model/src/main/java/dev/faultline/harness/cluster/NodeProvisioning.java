package dev.faultline.harness.cluster;

import com.google.common.collect.Maps;
import dev.faultline.harness.Loopback;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prepares the additional ports and initial files that a system requires, for every kind of
 * cluster.
 */
public final class NodeProvisioning {

  /** Allocates port numbers. */
  @FunctionalInterface
  public interface PortAllocator {

    /**
     * Returns the number of the named {@code port} on {@code node}. Called once per port and node.
     */
    int allocate(String port, String node) throws IOException;
  }

  private NodeProvisioning() {}

  /**
   * Allocates the additional peer ports of each role, and returns their numbers by port name and
   * then by node name.
   */
  public static Map<String, Map<String, Integer>> allocateExtraPorts(
      SystemDescription system, List<String> nodes, PortAllocator allocator) throws IOException {
    Map<String, Map<String, Integer>> extraPorts = new LinkedHashMap<>();
    for (String node : nodes) {
      for (String port : system.roleOf(node).network().extraPorts().keySet()) {
        extraPorts
            .computeIfAbsent(port, _ -> new LinkedHashMap<>())
            .put(node, allocator.allocate(port, node));
      }
    }
    return extraPorts;
  }

  /**
   * Returns placeholder addresses for the first of {@code nodes}, so that {@code system} can be
   * asked for its start command without a cluster.
   */
  public static NodeAddresses placeholderAddresses(SystemDescription system, List<String> nodes) {
    return placeholderAddresses(system, nodes, nodes.getFirst());
  }

  /** Returns placeholder addresses for {@code nodeName}, which is one of {@code nodes}. */
  public static NodeAddresses placeholderAddresses(
      SystemDescription system, List<String> nodes, String nodeName) {
    InetSocketAddress placeholder = Loopback.at(0);
    Map<String, InetSocketAddress> all = Maps.toMap(nodes, _ -> placeholder);
    Map<String, Integer> ports = Maps.toMap(nodes, _ -> placeholder.getPort());
    Map<String, Map<String, Integer>> extraPorts =
        Maps.transformValues(system.roleOf(nodeName).network().extraPorts(), _ -> ports);
    return new NodeAddresses(
            nodeName,
            placeholder,
            placeholder,
            placeholder,
            placeholder,
            all,
            Optional.of(placeholder),
            "data",
            all)
        .withMorePorts(extraPorts);
  }

  /** Creates the data directory of {@code node}, and writes its initial files into it. */
  public static void writeFiles(SystemDescription system, NodeAddresses node, SystemOptions options)
      throws IOException {
    writeFiles(system.files(node, options), Path.of(node.dataDirectory()));
  }

  /** Creates the directory {@code data}, and writes {@code files} into it. */
  public static void writeFiles(Map<String, String> files, Path data) throws IOException {
    Files.createDirectories(data);
    for (Map.Entry<String, String> file : files.entrySet()) {
      Path path = data.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.getValue());
      try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
        channel.force(true); // Must survive a power failure: the node does not rewrite it.
      }
    }
  }
}
