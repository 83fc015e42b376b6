package dev.faultline.harness.run.setup;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.cluster.Upgrade;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.nemesis.ClusterFaults;
import dev.faultline.harness.nemesis.CustomFaults;
import dev.faultline.harness.nemesis.RestartSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFeature;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.system.ContainerImage;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.StartStage;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.machine.RunCertificates;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.SupportedFaults;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultSequence;
import dev.faultline.workloads.Workload;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The fully resolved configuration of a run.
 *
 * @param simulator runs the cluster; empty if the cluster is real
 * @param faults the custom faults that the system and plugins provide
 * @param links the backend that injects network faults
 * @param upgrade the version to which the plan upgrades nodes
 * @param runsDirectory the parent directory of run directories
 * @param reproduceCommands the commands that reproduce this run, best first
 * @param certificates the TLS certificates of the nodes and clients, if TLS is enabled; {@code
 *     system} is already configured with them
 * @param keepData whether to keep the nodes' data even if the run is valid
 * @param watch observes the nodes if they are simulated
 */
public record RunRequest(
    Scenario scenario,
    SystemDescription system,
    Optional<Simulator> simulator,
    List<FaultProvider> faults,
    LinkBackend links,
    Workload workload,
    FaultPlan plan,
    Optional<Upgrade> upgrade,
    Path runsDirectory,
    List<String> reproduceCommands,
    Optional<RunCertificates> certificates,
    boolean keepData,
    NodeWatch watch) {

  public RunRequest {
    faults = List.copyOf(faults);
    reproduceCommands = List.copyOf(reproduceCommands);
  }

  /** Returns whether the run requires a JVM with patched JDK classes, and this JVM is not one. */
  public boolean needsPatchedJvm() {
    return simulator.filter(Simulator::needsPatchedJvm).isPresent();
  }

  /** Returns whether the run simulates unmodified programs. */
  public boolean simulatesPrograms() {
    return simulator.filter(Simulator::runsPrograms).isPresent();
  }

  /** Returns the stages of the cluster's start. An existing cluster is never set up. */
  public List<StartStage> startStages() {
    return scenario.cluster().kind() == ClusterKind.EXISTING
        ? List.of()
        : system.startPlan().stages(scenario.cluster().nodeNames());
  }

  /** Returns the stages whose order a restart must respect. */
  public List<StartStage> restartStages() {
    return scenario.cluster().kind() == ClusterKind.EXISTING
        ? List.of()
        : system.startPlan().restartStages(scenario.cluster().nodeNames());
  }

  /** Returns whether {@code --require-progress} is set, and applies to this run. */
  public boolean checksProgress() {
    return scenario.faults().requireProgress() && progressUnsupportedReason().isEmpty();
  }

  /** Returns whether the plan needs {@code feature} of the simulator, or the scenario forces it. */
  public boolean simulates(SimulatorFeature feature) {
    return scenario.simulatorFaults().forcedFeatures().contains(feature)
        || feature.isNeededBy(plan, scenario.cluster().nodes());
  }

  Optional<String> progressUnsupportedReason() {
    return FaultSettings.REQUIRE_PROGRESS
        .unused()
        .apply(scenario)
        .or(() ->
            FaultSequence.unsupportedReason(supportedFaults(links))
                .map(reason -> "progress checks " + reason));
  }

  private FaultSetup faultSetup() {
    return new FaultSetup(scenario, system, simulator, faults, Optional.empty());
  }

  /** Returns the faults that the cluster would support with the link backend {@code other}. */
  public SupportedFaults supportedFaults(LinkBackend other) {
    return faultSetup().supported(other);
  }

  /**
   * Returns the custom faults of the system and plugins, bound to {@code cluster}.
   *
   * @param ledger receives entries for the faults that the next run must end if this one is killed
   */
  public CustomFaults customFaults(
      Scheduler loop, ManagedCluster cluster, Consumer<String> ledger) {
    return faults.isEmpty()
        ? CustomFaults.NONE
        : new ClusterFaults(loop, cluster, faultSetup().platform(), system, faults, ledger);
  }

  /** Returns what the plan's faults may do to a node before they restart it. */
  public RestartSettings restartSettings() {
    List<String> nodes = scenario.cluster().nodeNames();
    // The files that Faultline writes are the node's configuration, not its data.
    Set<String> configuration = new HashSet<>();
    for (String node : plan.nodesOf(StandardFault.CORRUPT)) {
      configuration.addAll(
          system
              .files(
                  NodeProvisioning.placeholderAddresses(system, nodes, node),
                  scenario.cluster().options())
              .keySet());
    }
    return new RestartSettings(
        scenario.faults().wipeOnRestart(),
        scenario.seed().fork("corruption"),
        scenario.faults().corruptible().and(file -> !configuration.contains(file)),
        upgrade.map(Upgrade::nodes).orElse(List.of()));
  }

  public RunRequest with(FaultPlan other) {
    return with(simulator, other, keepData, watch);
  }

  public RunRequest with(NodeWatch other) {
    return with(simulator, plan, keepData, other);
  }

  public RunRequest keepingData(boolean keep) {
    return with(simulator, plan, keep, watch);
  }

  private RunRequest with(
      Optional<Simulator> otherSimulator, FaultPlan otherPlan, boolean keep, NodeWatch otherWatch) {
    return new RunRequest(
        scenario,
        system,
        otherSimulator,
        faults,
        links,
        workload,
        otherPlan,
        upgrade,
        runsDirectory,
        reproduceCommands,
        certificates,
        keep,
        otherWatch);
  }

  /** Returns the images that the run uses, before and after an upgrade; none outside Docker. */
  public List<ContainerImage> images() {
    if (scenario.cluster().kind() != ClusterKind.DOCKER) {
      return List.of();
    }
    return Stream.concat(
            images(system, scenario.cluster().options()),
            upgrade.stream().flatMap(next -> images(next.system(), next.options())))
        .distinct()
        .toList();
  }

  private Stream<ContainerImage> images(SystemDescription versionedSystem, SystemOptions options) {
    return containerNames().flatMap(node -> versionedSystem.imageOf(node, options).stream());
  }

  /** Includes the services of a Compose file that are not nodes. */
  private Stream<String> containerNames() {
    return (system.hasNamedRoles() ? system.layout().nodes() : scenario.cluster().nodeNames())
        .stream();
  }

  /** Returns the images that a simulated run uses, before and after an upgrade. */
  public List<ImageReference> simulatedImages() {
    if (!simulatesPrograms()) {
      return List.of();
    }
    SystemOptions options = scenario.cluster().options();
    return Stream.concat(
            containerNames().map(node -> system.simulatedImageOf(node, options)),
            upgrade.stream()
                .flatMap(next ->
                    next.nodes().stream()
                        .map(node -> next.system().simulatedImageOf(node, next.options()))))
        .flatMap(Optional::stream)
        .distinct()
        .toList();
  }

  /**
   * Unpacks the {@link #simulatedImages} unless they are cached, and returns their digests by name.
   * May contact Docker.
   *
   * @throws UserError if an image is unavailable; it reports a problem of the environment
   */
  public Map<String, String> resolveImages() {
    Map<String, String> digests = new LinkedHashMap<>();
    try {
      for (ImageReference image : simulatedImages()) {
        digests.put(image.name(), ScenarioImages.of(scenario).resolve(image).digest());
      }
    } catch (EnvironmentException e) {
      throw new UserError(e);
    }
    return digests;
  }
}
