package dev.faultline.harness.system.file;

import com.google.common.collect.Streams;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.SimulatedHosts;
import dev.faultline.nemeses.NearestName;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The ports of a system's nodes.
 *
 * @param numbers the container port numbers that the file specifies, by port name
 */
record PortSettings(Map<String, Integer> numbers) {

  private static final int DEFAULT_CLIENT_PORT = 2379;
  private static final int DEFAULT_PEER_PORT = 2380;
  private static final int MAX_PORT = 65_535;
  private static final List<String> CLIENT_PORT_VARIABLES =
      List.of("client", "client.port", "advertised-client", "advertised-client.port");
  private static final List<String> STANDARD_PORT_NAMES =
      List.of("client", "peer", TemplateParser.METRICS_PORT_NAME);

  /**
   * Parses the {@code ports} section. Custom port names are allowed, except apparent misspellings
   * of the standard ones.
   */
  static PortSettings read(YamlNode.Mapping keys) {
    Set<String> names =
        new LinkedHashSet<>(keys.childMapping("ports", List.of()).entries().keySet());
    names.removeIf(name -> !NearestName.hint(name, STANDARD_PORT_NAMES).isEmpty());
    names.addAll(STANDARD_PORT_NAMES);
    Map<String, Integer> numbers = new LinkedHashMap<>();
    keys.childMapping("ports", List.copyOf(names))
        .texts()
        .forEach((name, digits) -> {
          if (!name.matches("[a-z]+")) {
            throw digits.error("'" + name + "' is not a valid port name; use lowercase letters");
          }
          if (!digits.value().isEmpty()) {
            numbers.put(name, parsePortNumber(digits));
          }
        });
    return new PortSettings(numbers);
  }

  private static int parsePortNumber(YamlNode.Text digits) {
    int number = digits.value().matches("\\d{1,5}") ? Integer.parseInt(digits.value()) : 0;
    if (number < 1 || number > MAX_PORT) {
      throw digits.error("'" + digits.value() + "' is not a port number between 1 and " + MAX_PORT);
    }
    return number;
  }

  int client() {
    return numbers.getOrDefault("client", DEFAULT_CLIENT_PORT);
  }

  int peer() {
    return numbers.getOrDefault("peer", DEFAULT_PEER_PORT);
  }

  int metrics() {
    return numbers.getOrDefault(TemplateParser.METRICS_PORT_NAME, client());
  }

  boolean hasMetrics() {
    return numbers.containsKey(TemplateParser.METRICS_PORT_NAME);
  }

  /**
   * Parses how simulated nodes are addressed. A program that is not told its client port can only
   * listen on the declared one, so its nodes are separate by default.
   *
   * @param launch the templates of the nodes' command, environment and files
   */
  SimulatedHosts simulatedHosts(YamlNode.Mapping keys, Iterable<Template> launch) {
    boolean hasFixedPort =
        numbers.containsKey("client")
            && Streams.stream(launch)
                .noneMatch(template -> CLIENT_PORT_VARIABLES.stream().anyMatch(template::uses));
    SimulatedHosts.Mode mode =
        keys.text(SystemFile.SIMULATED_HOSTS)
            .map(text ->
                text.choice(List.of(SimulatedHosts.Mode.values()), SimulatedHosts.Mode::word))
            .orElse(hasFixedPort ? SimulatedHosts.Mode.SEPARATE : SimulatedHosts.Mode.FORWARDED);
    return new SimulatedHosts(mode, client(), peer(), metrics());
  }

  /** Returns the additional peer ports. */
  Map<String, Integer> extraPorts() {
    Map<String, Integer> extraPorts = new LinkedHashMap<>(numbers);
    extraPorts.keySet().removeAll(STANDARD_PORT_NAMES);
    return extraPorts;
  }
}
