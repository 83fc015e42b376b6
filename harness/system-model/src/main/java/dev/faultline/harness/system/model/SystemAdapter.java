package dev.faultline.harness.system.model;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramKind;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Converts a system that is written in Java, against the stable API, to a {@link
 * SystemDescription}. The code that runs and checks clusters sees only the result.
 */
public final class SystemAdapter {

  private SystemAdapter() {}

  /** Returns what listings show of {@code system}, without describing its roles. */
  public static SystemInfo infoOf(SystemUnderTest system) {
    return new SystemInfo(
        system.name(), system.description(), Optional.empty(), system.facts(), system.deviations());
  }

  /** Describes {@code system} before the nodes of a cluster have been chosen. */
  public static SystemDescription describe(SystemUnderTest system) {
    return describe(system, List.of(SystemDescription.FIRST_NODE));
  }

  /** Describes {@code system}, which may derive its roles from the names of the {@code nodes}. */
  public static SystemDescription describe(SystemUnderTest system, List<String> nodes) {
    Roles layout = system.roles(nodes);
    Map<String, RoleDescription> roles = new LinkedHashMap<>();
    for (Role role : layout.all()) {
      boolean receivesWorkload = !Collections.disjoint(role.nodes(), layout.clientNodes());
      roles.put(
          role.name(),
          describeRole(system, system.systemOf(role.nodes().getFirst()), receivesWorkload));
    }
    TlsSupport tls = context -> system.withTls(context).map(secured -> describe(secured, nodes));
    FaultSource faults = system::faults;
    Abilities abilities = Abilities.of(tls, faults);
    if (system instanceof SimulatedSystem simulated) {
      abilities = abilities.with(new InProcessNodes(simulated));
    }
    return new SystemDescription(
        infoOf(system),
        layout.named().isEmpty() ? SystemDescription.ONE_ROLE : layout,
        roles,
        system::startStages,
        system.rules(),
        system.huntVariants(),
        abilities);
  }

  private static RoleDescription describeRole(
      SystemUnderTest system, SystemUnderTest roleSystem, boolean receivesWorkload) {
    SystemDriver driver = receivesWorkload ? system : roleSystem;
    Abilities abilities = Abilities.of().with(StatusReporting.of(driver));
    if (receivesWorkload) {
      abilities = abilities.with(Upgradable.TO_ANY_VERSION);
      if (system.changesMembers()) {
        abilities = abilities.with(new MembershipChanges.ThroughDriver(system));
      }
    }
    return new RoleDescription(
        new Launcher(system, roleSystem.simulatedAs()),
        new NodeNetwork(
            roleSystem.peerRouting(),
            roleSystem.morePorts(),
            roleSystem.servesMetrics(),
            roleSystem.simulatedHosts()),
        new Probes(roleSystem),
        roleSystem.timekeeping(),
        driver,
        abilities);
  }

  /** The stable API launches the nodes of every role through the whole system. */
  private record Launcher(SystemUnderTest system, Optional<ProgramKind> simulatedAs)
      implements NodeLauncher {

    @Override
    public Optional<ContainerImage> image(String node, SystemOptions options) {
      return system.imageOf(node, options);
    }

    @Override
    public Launch process(NodeAddresses node, SystemOptions options) throws EnvironmentException {
      return system.process(node, options);
    }

    @Override
    public Launch container(NodeAddresses node, SystemOptions options) {
      return system.container(node, options);
    }

    @Override
    public Map<String, String> files(NodeAddresses node, SystemOptions options) {
      return system.files(node, options);
    }

    @Override
    public List<String> simulatedInit(NodeAddresses node, SystemOptions options) {
      return system.simulatedInit(node, options);
    }

    @Override
    public Optional<String> refusal(SystemOptions options) {
      return system.refusal(options);
    }

    @Override
    public boolean isEnvironmentFailure(int exitCode) {
      return system.isEnvironmentFailure(exitCode);
    }
  }

  private record Probes(SystemUnderTest roleSystem) implements HealthProbes {

    @Override
    public CompletionStage<Void> checkHealth(
        InetSocketAddress client, Optional<InetSocketAddress> metrics, Duration timeout) {
      return roleSystem.checkHealth(client, metrics, timeout);
    }

    @Override
    public CompletionStage<Long> probePeer(
        InetSocketAddress address, int payloadBytes, Duration timeout) {
      return roleSystem.probePeer(address, payloadBytes, timeout);
    }
  }
}
