package dev.faultline.harness.scenario;

import dev.faultline.harness.cluster.ClusterKind;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Who tells of faults that another tool makes during the run.
 *
 * @param file to which the tool appends when its faults begin and end
 * @param command what prints the same, and goes on for as long as the run
 */
public record ChaosSettings(Optional<Path> file, Optional<String> command) {

  public static final ScenarioKey<Optional<Path>> CHAOS_FILE =
      new ScenarioKey<Optional<Path>>(
              "chaos-file",
              "FILE",
              "",
              "File in which an external chaos tool logs its faults, in lines such as '2026-11-23T15:45:21Z loss n1,n2 begin'. They are added to the history.",
              (given, unused) -> given.optional().map(given::file),
              file -> file.map(path -> ScenarioKey.quoted(path.toString())).orElse(""))
          .unusedWhere(ChaosSettings::unused);

  public static final ScenarioKey<Optional<String>> CHAOS_COMMAND =
      ScenarioKey.text(
              "chaos-command",
              "COMMAND",
              "Shell command that runs during the test and prints lines in the format of --chaos-file.")
          .unusedWhere(ChaosSettings::unused);

  public static final List<ScenarioKey<?>> KEYS = List.of(CHAOS_FILE, CHAOS_COMMAND);

  private static Optional<String> unused(Scenario scenario) {
    return Scenario.reason(
        scenario.cluster().kind() == ClusterKind.SIMULATED,
        "external tools cannot inject faults into a simulated cluster");
  }

  /**
   * Returns the node of each name that another tool may call it by: its own, its machine's, or
   * where it serves clients.
   */
  public static Map<String, String> names(ClusterSettings cluster) {
    Map<String, String> names = new LinkedHashMap<>();
    List<String> nodes = cluster.nodeNames();
    for (int i = 0; i < nodes.size(); i++) {
      if (i < cluster.hosts().hosts().size()) {
        names.put(cluster.hosts().hosts().get(i), nodes.get(i));
      }
      if (i < cluster.endpoints().size()) {
        InetSocketAddress endpoint = cluster.endpoints().get(i);
        String address = endpoint.getAddress().getHostAddress();
        // Nodes behind forwarded ports have one address together.
        if (cluster.endpoints().stream().filter(one -> same(one, endpoint)).count() == 1) {
          names.put(address, nodes.get(i));
        }
        names.put(address + ":" + endpoint.getPort(), nodes.get(i));
      }
    }
    nodes.forEach(node -> names.put(node, node));
    return names;
  }

  private static boolean same(InetSocketAddress one, InetSocketAddress other) {
    return one.getAddress().equals(other.getAddress());
  }
}
