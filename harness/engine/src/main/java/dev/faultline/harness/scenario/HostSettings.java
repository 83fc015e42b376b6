package dev.faultline.harness.scenario;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.TextFile;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.system.NodeAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings for a cluster of SSH hosts.
 *
 * @param hosts the SSH host names, one per node
 * @param user the login user; empty to use the SSH configuration
 * @param config an SSH configuration file to use instead of the user's
 * @param clocksMayBeSet whether faults may set the hosts' wall clocks
 */
public record HostSettings(
    List<String> hosts, Optional<String> user, Optional<Path> config, boolean clocksMayBeSet) {

  // ssh pastes the user and the host into shell commands such as ProxyCommand, so neither may
  // contain shell syntax or look like an option.
  private static final Pattern USER_NAME = Pattern.compile("[\\w.][\\w.@-]*");
  private static final Pattern HOST = Pattern.compile("(" + USER_NAME + "@)?[\\w.:][\\w.:%-]*");

  static final ScenarioKey<List<String>> HOSTS =
      new ScenarioKey<>(
              "hosts",
              "NAMES",
              "",
              "Comma-separated hosts for --cluster ssh, which run one node each. A path such as ./nodes names a file with one host per line.",
              (given, _) -> hosts(given),
              ScenarioKey::quotedList)
          .unusedWhen(HostSettings::unusedReason);

  static final ScenarioKey<Optional<String>> USER =
      new ScenarioKey<Optional<String>>(
              "user",
              "NAME",
              "",
              "User to log in as. Default: from the SSH configuration.",
              (given, _) -> given.nonEmptyText().map(HostSettings::user),
              user -> user.map(ScenarioKey::quoted).orElse(""))
          .unusedWhen(HostSettings::unusedReason);

  static final ScenarioKey<Optional<Path>> SSH_CONFIG =
      new ScenarioKey<Optional<Path>>(
              "ssh-config",
              "FILE",
              "",
              "SSH configuration file to use instead of ~/.ssh/config.",
              (given, _) -> given.nonEmptyText().map(given::file),
              file -> file.map(path -> ScenarioKey.quoted(path.toString())).orElse(""))
          .unusedWhen(HostSettings::unusedReason);

  public static final ScenarioKey<Boolean> SET_CLOCKS =
      ScenarioKey.flag(
              "set-clocks",
              "Allow --faults clock to change the hosts' system clocks. This affects every program on them. The clocks are restored afterwards.")
          .unusedWhen(HostSettings::unusedReason);

  static final ScenarioKey<List<InetSocketAddress>> ENDPOINTS =
      new ScenarioKey<List<InetSocketAddress>>(
              "endpoints",
              "ADDRS",
              "",
              "Comma-separated client addresses for --cluster existing, such as 10.0.0.1:2379.",
              (given, _) ->
                  given.commaSeparatedElements().map(HostSettings::endpoint).distinct().toList(),
              all -> ScenarioKey.quotedList(Lists.transform(all, NodeAddresses::text)))
          .unusedWhen(scenario ->
              Scenario.reasonIf(
                  scenario.cluster().kind() != ClusterKind.EXISTING,
                  "it requires --cluster existing"));

  public static final List<ScenarioKey<?>> KEYS =
      List.of(HOSTS, USER, SSH_CONFIG, SET_CLOCKS, ENDPOINTS);

  private static Optional<String> unusedReason(Scenario scenario) {
    return Scenario.reasonIf(
        scenario.cluster().kind() != ClusterKind.SSH, "it requires --cluster ssh");
  }

  /** Returns {@code name} if it is a valid user name, and throws otherwise. */
  private static String user(String name) {
    checkArgument(USER_NAME.matcher(name).matches(), "'%s' is not a valid user name", name);
    return name;
  }

  /** Parses {@code --hosts}, reads any host files, and rejects invalid or repeated hosts. */
  private static List<String> hosts(GivenOptions.RawValue given) {
    List<String> hosts = new ArrayList<>();
    given
        .commaSeparatedElements()
        .forEach(name ->
            hosts.addAll(name.contains("/") ? readHostsFile(given.file(name)) : List.of(name)));
    LinkedHashSet<String> seen = new LinkedHashSet<>();
    for (String host : hosts) {
      checkArgument(HOST.matcher(host).matches(), "'%s' is not a valid host name or address", host);
      checkArgument(seen.add(host), "'%s' is listed twice; each host runs one node", host);
    }
    return inOrderOfNodes(hosts);
  }

  /** Reads a file with one host per line, such as Jepsen's {@code nodes}. */
  private static List<String> readHostsFile(Path file) {
    try {
      List<String> names =
          TextFile.read(file)
              .lines()
              .map(line -> line.replaceFirst("#.*", "").strip())
              .filter(line -> !line.isEmpty())
              .toList();
      checkArgument(!names.isEmpty(), "%s contains no hosts; write one host per line", file);
      return names;
    } catch (NoSuchFileException _) {
      throw new IllegalArgumentException(TextFile.notFoundMessage(file));
    } catch (IOException e) {
      throw new IllegalArgumentException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * Sorts hosts that are named like the nodes (n1, n2 and so on), so that each runs the node of the
   * same name.
   */
  private static List<String> inOrderOfNodes(List<String> hosts) {
    List<String> nodes = ClusterSettings.nodeNames(hosts.size());
    return nodes.containsAll(hosts) ? nodes : List.copyOf(hosts);
  }

  /**
   * Parses an IP address and port. Host names are not resolved, because one name may stand for
   * several nodes.
   */
  private static InetSocketAddress endpoint(String text) {
    try {
      HostAndPort parts = HostAndPort.fromString(text);
      String host = parts.getHost().equals("localhost") ? "127.0.0.1" : parts.getHost();
      return new InetSocketAddress(InetAddresses.forString(host), parts.getPort());
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is not an IP address with a port, such as 10.0.0.1:2379", e);
    }
  }
}
