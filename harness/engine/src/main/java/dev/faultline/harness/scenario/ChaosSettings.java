package dev.faultline.harness.scenario;

import dev.faultline.harness.cluster.ClusterKind;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The sources that report the faults which an external chaos tool injects during the run.
 *
 * @param file a file to which the tool appends a line when a fault begins or ends
 * @param command a command that prints such lines for the duration of the run
 */
public record ChaosSettings(Optional<Path> file, Optional<String> command) {

  public static final ScenarioKey<Optional<Path>> CHAOS_FILE =
      new ScenarioKey<Optional<Path>>(
              "chaos-file",
              "FILE",
              "",
              "File in which an external chaos tool logs its faults, in lines such as '2026-11-23T15:45:21Z loss n1,n2 begin'. They are added to the history.",
              (given, _) -> given.nonEmptyText().map(given::file),
              file -> file.map(path -> ScenarioKey.quoted(path.toString())).orElse(""))
          .unusedWhen(ChaosSettings::unusedReason);

  public static final ScenarioKey<Optional<String>> CHAOS_COMMAND =
      ScenarioKey.text(
              "chaos-command",
              "COMMAND",
              "Shell command that runs during the test and prints lines in the format of --chaos-file.")
          .unusedWhen(ChaosSettings::unusedReason);

  public static final List<ScenarioKey<?>> KEYS = List.of(CHAOS_FILE, CHAOS_COMMAND);

  private static Optional<String> unusedReason(Scenario scenario) {
    return Scenario.reasonIf(
        scenario.cluster().kind() == ClusterKind.SIMULATED,
        "external tools cannot inject faults into a simulated cluster");
  }

  /**
   * Maps each name that an external tool may use for a node to that node. The accepted names are
   * the node's own name, its host, and its client address.
   */
  public static Map<String, String> nodeAliases(ClusterSettings cluster) {
    Map<String, String> nodeAliases = new LinkedHashMap<>();
    List<String> nodes = cluster.nodeNames();
    for (int i = 0; i < nodes.size(); i++) {
      if (i < cluster.hosts().hosts().size()) {
        nodeAliases.put(cluster.hosts().hosts().get(i), nodes.get(i));
      }
      if (i < cluster.endpoints().size()) {
        InetSocketAddress endpoint = cluster.endpoints().get(i);
        String address = endpoint.getAddress().getHostAddress();
        // Nodes behind forwarded ports share one address.
        if (cluster.endpoints().stream().filter(one -> hasSameAddress(one, endpoint)).count()
            == 1) {
          nodeAliases.put(address, nodes.get(i));
        }
        nodeAliases.put(address + ":" + endpoint.getPort(), nodes.get(i));
      }
    }
    nodes.forEach(node -> nodeAliases.put(node, node));
    return nodeAliases;
  }

  private static boolean hasSameAddress(InetSocketAddress one, InetSocketAddress other) {
    return one.getAddress().equals(other.getAddress());
  }
}
