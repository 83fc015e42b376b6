package dev.faultline.harness.scenario;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.harness.system.file.Systems;
import dev.faultline.workloads.Option;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cluster settings of a run: the system, the number of nodes, and how they are run.
 *
 * @param system the name of the system under test, or the absolute path of its system file
 * @param plugins the absolute paths of jars with the user's classes
 * @param links the backend that injects network faults; empty to choose one that supports the
 *     requested faults
 * @param hosts the SSH hosts
 * @param endpoints the client addresses of an existing cluster's nodes
 * @param services the node names, if the nodes are services of a Compose file or have roles
 */
public record ClusterSettings(
    String system,
    List<Path> plugins,
    ClusterKind kind,
    Optional<LinkBackend> links,
    int nodes,
    List<String> services,
    boolean tls,
    HostSettings hosts,
    List<InetSocketAddress> endpoints,
    SystemOptions options) {

  private static final int MAX_NODES = 9;

  public static final ScenarioKey<String> SYSTEM =
      new ScenarioKey<>(
          "system",
          "NAME",
          "raft",
          "System under test: a name from 'list systems', a system or Docker Compose file (*.yaml), or a class name.",
          (given, _) ->
              SystemFile.isFilePath(given.text())
                  ? given.file(given.text()).toString()
                  : Systems.canonicalName(given.text()),
          system -> SystemFile.isFilePath(system) ? ScenarioKey.quoted(system) : system);

  public static final ScenarioKey<List<Path>> PLUGIN =
      new ScenarioKey<>(
          "plugin",
          "JARS",
          "",
          "Comma-separated jars with custom systems, drivers, workloads or faults.",
          (given, _) -> given.commaSeparatedElements().map(given::file).toList(),
          ScenarioKey::quotedList);

  public static final ScenarioKey<Optional<String>> DEVIATION =
      new ScenarioKey<>(
          "deviation",
          "NAME",
          "",
          "Inject a known bug into the system. See 'list deviations'.",
          (given, all) -> {
            String system = SYSTEM.read(all);
            return given.nonEmptyText().map(name -> Systems.canonicalBugName(name, system));
          },
          name -> name.orElse(""));

  public static final ScenarioKey<ClusterKind> CLUSTER =
      ScenarioKey.choice(
          "cluster",
          "KIND",
          ClusterKind.PROCESS,
          "Where the nodes run: process (local processes), docker, simulated (deterministic simulation), ssh (on --hosts) or existing (already running at --endpoints). A Compose file implies docker.",
          ClusterKind.values(),
          ClusterKind::label);

  public static final ScenarioKey<Optional<LinkBackend>> LINKS =
      new ScenarioKey<>(
          "links",
          "KIND",
          "",
          "How network faults are injected: proxies (a TCP proxy on each link), packets (a packet filter) or direct (no network faults). Default: the first that supports the faults.",
          (given, _) ->
              given
                  .nonEmptyText()
                  .map(text ->
                      ScenarioKey.parseChoice(text, LinkBackend.values(), LinkBackend::label)),
          links -> links.map(LinkBackend::label).orElse(""));

  public static final ScenarioKey<Optional<String>> PROGRAM =
      ScenarioKey.text(
              "program",
              "FILE",
              "Server executable, or the jar that java runs. For the bundled server, the jar directory of another release. Default: the system's program, found on PATH.")
          .unusedWhen(scenario ->
              Scenario.reasonIf(
                  scenario.cluster().kind() == ClusterKind.DOCKER,
                  "--cluster docker uses --image instead"));

  public static final ScenarioKey<Optional<String>> IMAGE =
      ScenarioKey.text(
              "image",
              "NAME",
              "Container image for Docker or a simulated cluster. A simulation also accepts an image archive (*.tar). Default: the system's image.")
          .unusedWhen(scenario ->
              Scenario.reasonIf(
                  scenario.cluster().kind() == ClusterKind.PROCESS
                      || scenario.cluster().kind() == ClusterKind.SSH
                      || scenario.cluster().kind() == ClusterKind.EXISTING,
                  "it requires --cluster docker or simulated"));

  public static final ScenarioKey<List<String>> ARGUMENTS =
      new ScenarioKey<>(
          "arguments",
          "ARGS",
          "",
          "Extra arguments for every node's program, separated by spaces. NAME=VALUE sets an option of a system file or a variable of a compose file; several may be joined by commas.",
          (given, _) -> ProgramArguments.split(String.join(" ", given.parts())),
          arguments -> arguments.isEmpty() ? "" : ScenarioKey.quoted(String.join(" ", arguments)));

  public static final ScenarioKey<List<String>> SERVICES =
      new ScenarioKey<>(
          "services",
          "NAMES",
          "",
          "Comma-separated services of a compose file to inject faults into. Default: all but one-off jobs and clients.",
          (given, _) -> given.commaSeparatedElements().toList(),
          ScenarioKey::quotedList);

  public static final ScenarioKey<Integer> NODES =
      new ScenarioKey<>(
              "nodes",
              "N",
              "5",
              "Number of nodes, from 1 to 9.",
              new NodeCountReader(),
              String::valueOf)
          .unusedWhen(scenario ->
              Scenario.reasonIf(
                  !scenario.cluster().services().isEmpty(),
                  scenario.system() instanceof SystemChoice.Composed
                      ? "the nodes are the services of the compose file"
                      : "each role in the system file has its own 'count'"));

  public static final ScenarioKey<Boolean> TLS =
      ScenarioKey.flag(
          "tls",
          "Use TLS for client and peer connections, with certificates generated for the run. Not available in the in-process simulator.");

  public static final ScenarioKey<Duration> HEARTBEAT =
      ScenarioKey.positiveDurationKey("heartbeat", "100ms", "Leader heartbeat interval.");

  public static final ScenarioKey<Duration> ELECTION =
      ScenarioKey.positiveDurationKey("election", "1s", "Minimum election timeout.");

  static final List<ScenarioKey<?>> KEYS =
      Stream.concat(
              Stream.of(
                  SYSTEM, PLUGIN, DEVIATION, CLUSTER, LINKS, PROGRAM, IMAGE, ARGUMENTS, NODES,
                  SERVICES, TLS),
              HostSettings.KEYS.stream())
          .toList();

  /** The system's timing keys, which appear further down in a scenario file. */
  static final List<ScenarioKey<?>> TIMING_KEYS = List.of(HEARTBEAT, ELECTION);

  /**
   * Returns the number of hosts or endpoints that the user listed, for cluster kinds with one per
   * node.
   */
  private static Optional<String> listedNodeCount(GivenOptions all) {
    return switch (CLUSTER.read(all)) {
      case SSH -> listedNodeCount(HostSettings.HOSTS, all);
      case EXISTING -> listedNodeCount(HostSettings.ENDPOINTS, all);
      case PROCESS, DOCKER, SIMULATED -> Optional.empty();
    };
  }

  private static Optional<String> listedNodeCount(
      ScenarioKey<? extends List<?>> key, GivenOptions all) {
    return all.text(key).map(_ -> "" + key.read(all).size());
  }

  public List<String> nodeNames() {
    return services.isEmpty() ? nodeNames(nodes) : services;
  }

  static List<String> nodeNames(int nodes) {
    return IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList();
  }

  /** Reads {@code --nodes}, which a list of services, hosts or endpoints overrides. */
  private static final class NodeCountReader implements ScenarioKey.Reader<Integer> {
    @Override
    public Integer read(GivenOptions.RawValue given, GivenOptions all) {
      return Option.numberBetween(1, MAX_NODES, given.text());
    }

    @Override
    public Optional<Integer> impliedBy(GivenOptions all) {
      List<String> services = SERVICES.read(all);
      return services.isEmpty()
          ? listedNodeCount(all).map(count -> Option.numberBetween(1, MAX_NODES, count))
          : Optional.of(services.size());
    }
  }
}
