package dev.faultline.harness.cluster;

import dev.faultline.harness.Loopback;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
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
public final class FirstStart {

  /** Allocates port numbers. */
  @FunctionalInterface
  public interface Numbers {

    /**
     * Returns the number of the named {@code port} on {@code node}. Called once per port and node.
     */
    int of(String port, String node) throws IOException;
  }

  private FirstStart() {}

  /**
   * Allocates the ports of {@link SystemUnderTest#morePorts}, and returns their numbers by port
   * name and then by node name.
   */
  public static Map<String, Map<String, Integer>> morePorts(
      SystemUnderTest system, List<String> nodes, Numbers numbers) throws IOException {
    Map<String, Map<String, Integer>> more = new LinkedHashMap<>();
    for (String node : nodes) {
      for (String port : system.systemOf(node).morePorts().keySet()) {
        more.computeIfAbsent(port, unused -> new LinkedHashMap<>())
            .put(node, numbers.of(port, node));
      }
    }
    return more;
  }

  /**
   * Returns placeholder addresses for the first of {@code nodes}, so that {@code system} can be
   * asked for its start command without a cluster.
   */
  public static NodeAddresses nowhere(SystemUnderTest system, List<String> nodes) {
    return nowhere(system, nodes, nodes.getFirst());
  }

  /** Returns placeholder addresses for {@code of}, which is one of {@code nodes}. */
  public static NodeAddresses nowhere(SystemUnderTest system, List<String> nodes, String of) {
    InetSocketAddress nowhere = Loopback.at(0);
    Map<String, InetSocketAddress> all = new LinkedHashMap<>();
    Map<String, Integer> ports = new LinkedHashMap<>();
    for (String node : nodes) {
      all.put(node, nowhere);
      ports.put(node, nowhere.getPort());
    }
    Map<String, Map<String, Integer>> more = new LinkedHashMap<>();
    system.systemOf(of).morePorts().keySet().forEach(port -> more.put(port, ports));
    return new NodeAddresses(
            of, nowhere, nowhere, nowhere, nowhere, all, Optional.of(nowhere), "data", all)
        .withMorePorts(more);
  }

  /**
   * Creates the data directory of {@code node}, and writes {@link SystemUnderTest#files} into it.
   */
  public static void writeFiles(SystemUnderTest system, NodeAddresses node, SystemOptions options)
      throws IOException {
    writeFiles(system.files(node, options), Path.of(node.dataDirectory()));
  }

  /** Creates the directory {@code data}, and writes {@code files} into it. */
  public static void writeFiles(Map<String, String> files, Path data) throws IOException {
    Files.createDirectories(data);
    for (Map.Entry<String, String> file : files.entrySet()) {
      Path place = data.resolve(file.getKey());
      Files.createDirectories(place.getParent());
      Files.writeString(place, file.getValue());
      try (FileChannel written = FileChannel.open(place, StandardOpenOption.WRITE)) {
        written.force(true); // Must survive a power failure: the node does not rewrite it.
      }
    }
  }
}
