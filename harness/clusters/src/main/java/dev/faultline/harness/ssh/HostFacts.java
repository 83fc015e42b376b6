package dev.faultline.harness.ssh;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ledger.ProcessTable;
import dev.faultline.nemeses.Capability;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The properties of all hosts, and the checks and port choices that depend on them. */
final class HostFacts {

  /** Below the ephemeral port range; see {@link dev.faultline.harness.process.Ports}. */
  private static final int FIRST_PORT = 10_000;

  private static final int LAST_PORT = 32_000;

  private static final String NO_NETWORK_FAULTS_HINT =
      "run without network faults: --faults kill,pause.";

  private static final String NO_CLOCK_FAULTS_HINT = "remove 'clock' from --faults.";

  private final Map<String, Map<String, String>> facts;
  private final Map<String, String> hostNames;
  private final RandomGenerator random;
  private final Set<Integer> portsInUse = new LinkedHashSet<>();
  private final Set<Integer> assignedPorts = new LinkedHashSet<>();

  /**
   * Collects the facts of all hosts.
   *
   * @param facts the output of {@code host.sh facts} for each node's host
   * @param hostNames the name of each node's host, for messages
   * @param random chooses ports
   */
  HostFacts(
      Map<String, Map<String, String>> facts,
      Map<String, String> hostNames,
      RandomGenerator random) {
    this.facts = new LinkedHashMap<>(facts);
    this.hostNames = hostNames;
    this.random = random;
    for (String node : facts.keySet()) {
      Splitter.on(',')
          .omitEmptyStrings()
          .split(fact(node, "taken"))
          .forEach(port -> portsInUse.add(Integer.parseInt(port, 16)));
    }
  }

  private String fact(String node, String factName) {
    return Objects.requireNonNull(
        Objects.requireNonNull(facts.get(node), node).get(factName), factName);
  }

  /**
   * Checks that network faults are possible. They require root and a few programs, and Faultline
   * must not run on one of the hosts.
   *
   * @param requiredCapabilities the capabilities that the fault plan requires
   */
  void checkLinks(Set<Capability> requiredCapabilities) throws EnvironmentException {
    Set<String> programs = new LinkedHashSet<>(List.of("nft", "bash", "timeout"));
    if (requiredCapabilities.contains(Capability.SLOW)
        || requiredCapabilities.contains(Capability.BANDWIDTH)) {
      programs.addAll(List.of("ip", "tc"));
    }
    if (requiredCapabilities.contains(Capability.BANDWIDTH)) {
      programs.add("ping");
    }
    Set<String> addresses = new LinkedHashSet<>();
    facts.keySet().forEach(node -> addresses.add(fact(node, "address")));
    for (String node : facts.keySet()) {
      if (!fact(node, "user").equals("0")) {
        throw new EnvironmentException(
            "network faults over SSH require root, but the user on "
                + hostNames.get(node)
                + " is not root",
            "Use --user root, or " + NO_NETWORK_FAULTS_HINT);
      }
      if (addresses.contains(fact(node, "from"))) {
        throw new EnvironmentException(
            "this machine is one of the hosts, so a partition would also cut off the clients",
            "Run Faultline on another machine, or " + NO_NETWORK_FAULTS_HINT);
      }
      for (String missingProgram : Splitter.on(',').split(fact(node, "lacks"))) {
        if (programs.contains(missingProgram)) {
          throw new EnvironmentException(
              "network faults require "
                  + missingProgram
                  + ", which is not installed on "
                  + hostNames.get(node),
              "Install it there, or " + NO_NETWORK_FAULTS_HINT);
        }
      }
    }
  }

  /** Returns the request that tests whether {@code node}'s host can delay packets to its peers. */
  String[] shapingRequest(String node) {
    return Stream.concat(
            Stream.of("check_shaping"),
            facts.keySet().stream()
                .filter(peer -> !peer.equals(node))
                .map(peer -> fact(peer, "address")))
        .toArray(String[]::new);
  }

  /** Fails if any host has answered its {@link #shapingRequest} with a problem. */
  void checkShaping(Map<String, String> responses) throws EnvironmentException {
    for (Map.Entry<String, String> response : responses.entrySet()) {
      if (!response.getValue().isEmpty()) {
        throw new EnvironmentException(
            "cannot slow down the network of %s: %s"
                .formatted(hostNames.get(response.getKey()), response.getValue()),
            "Fix that on the host, or remove 'slow' and 'bandwidth' from --faults.");
      }
    }
  }

  /** Returns the identity of this machine's kernel, or an empty string if it is unknown. */
  static String localKernel() {
    String system = System.getProperty("os.name");
    // Hosts run Linux, so they cannot share the kernel of another operating system.
    return system.equals("Linux") ? ProcessTable.bootId().orElse("") : system;
  }

  /**
   * Checks that each host has a separate wall clock, and that we may set it.
   *
   * <p>All containers on a kernel share one wall clock. Each host would record another host's
   * skewed time as the correct one and restore that, which can leave the clock wrong by days.
   *
   * @param localKernel the result of {@link #localKernel}
   */
  void checkClocks(String localKernel) throws EnvironmentException {
    if (localKernel.isEmpty()) {
      throw unsafeClocksError(
          "the boot id of this machine is unknown, so a host may share its clock");
    }
    Map<String, String> kernels = new LinkedHashMap<>(ImmutableMap.of(localKernel, "this machine"));
    for (String node : facts.keySet()) {
      String name = Objects.requireNonNull(hostNames.get(node));
      if (fact(node, "boot").isEmpty()) {
        throw unsafeClocksError(
            "the boot id of " + name + " is unknown, so it may share its clock");
      }
      String other = kernels.putIfAbsent(fact(node, "boot"), name);
      if (other != null) {
        throw unsafeClocksError(
            name + " shares its kernel, and therefore its clock, with " + other);
      }
      if (Boolean.parseBoolean(fact(node, "container"))) {
        throw unsafeClocksError(name + " is a container, so its clock belongs to another machine");
      }
      if (!fact(node, "user").equals("0")) {
        throw new EnvironmentException(
            "setting the clock of " + name + " requires root",
            "Use --user root, or " + NO_CLOCK_FAULTS_HINT);
      }
    }
  }

  private static EnvironmentException unsafeClocksError(String reason) {
    return new EnvironmentException(
        "refusing --set-clocks: " + reason,
        "Use a separate physical or virtual machine for each host, or " + NO_CLOCK_FAULTS_HINT);
  }

  /**
   * Checks that each host can run at least one of the uploaded executables, if there are any.
   *
   * @param programs an executable for each architecture
   */
  void checkArchitectures(Map<String, Path> programs) throws EnvironmentException {
    for (String node : facts.keySet()) {
      String machine = fact(node, "machine");
      if (!programs.isEmpty() && !programs.containsKey(machine)) {
        throw new EnvironmentException(
            "%s is built for %s, but %s is %s"
                .formatted(
                    programs.values().iterator().next(),
                    programs.keySet().iterator().next(),
                    hostNames.get(node),
                    machine),
            "Add a build for " + machine + ", or install the system on the host.");
      }
    }
  }

  /** Assigns a new port that is free on every host. */
  int assignPort() {
    int port = random.nextInt(FIRST_PORT, LAST_PORT);
    return !portsInUse.contains(port) && assignedPorts.add(port) ? port : assignPort();
  }

  /** Assigns a new port, and returns it with the address of each node's host. */
  Map<String, InetSocketAddress> assignAddresses() {
    int port = assignPort();
    return new LinkedHashMap<>(
        Maps.toMap(
            facts.keySet(),
            node -> new InetSocketAddress(InetAddresses.forString(fact(node, "address")), port)));
  }

  /** Returns all ports assigned so far. */
  Set<Integer> assignedPorts() {
    return ImmutableSet.copyOf(assignedPorts);
  }
}
