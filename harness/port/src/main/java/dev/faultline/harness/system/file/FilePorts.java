package dev.faultline.harness.system.file;

import dev.faultline.harness.YamlNode;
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
record FilePorts(Map<String, Integer> numbers) {

  private static final int STANDARD_CLIENT_PORT = 2379;
  private static final int STANDARD_PEER_PORT = 2380;
  private static final int HIGHEST = 65_535;
  private static final List<String> COMMON = List.of("client", "peer", FileTemplates.METRICS);

  /**
   * Parses the {@code ports} section. Custom port names are allowed, except apparent misspellings
   * of the standard ones.
   */
  static FilePorts read(YamlNode.Mapping keys) {
    Set<String> names = new LinkedHashSet<>(keys.within("ports", List.of()).entries().keySet());
    names.removeIf(name -> !NearestName.hint(name, COMMON).isEmpty());
    names.addAll(COMMON);
    Map<String, Integer> numbers = new LinkedHashMap<>();
    keys.within("ports", List.copyOf(names))
        .texts()
        .forEach((name, digits) -> {
          if (!name.matches("[a-z]+")) {
            throw digits.wrong("'" + name + "' is not a valid port name; use lowercase letters");
          }
          if (!digits.value().isEmpty()) {
            numbers.put(name, number(digits));
          }
        });
    return new FilePorts(numbers);
  }

  private static int number(YamlNode.Text digits) {
    int number = digits.value().matches("\\d{1,5}") ? Integer.parseInt(digits.value()) : 0;
    if (number < 1 || number > HIGHEST) {
      throw digits.wrong("'" + digits.value() + "' is not a port number between 1 and " + HIGHEST);
    }
    return number;
  }

  int client() {
    return numbers.getOrDefault("client", STANDARD_CLIENT_PORT);
  }

  int peer() {
    return numbers.getOrDefault("peer", STANDARD_PEER_PORT);
  }

  int metrics() {
    return numbers.getOrDefault(FileTemplates.METRICS, client());
  }

  boolean hasMetrics() {
    return numbers.containsKey(FileTemplates.METRICS);
  }

  /** Returns the additional peer ports. */
  Map<String, Integer> more() {
    Map<String, Integer> more = new LinkedHashMap<>(numbers);
    more.keySet().removeAll(COMMON);
    return more;
  }
}
