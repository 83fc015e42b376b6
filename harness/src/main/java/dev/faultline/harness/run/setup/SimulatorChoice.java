package dev.faultline.harness.run.setup;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.simulation.InProcessSimulator;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.programs.ClientHost;
import dev.faultline.harness.simulation.programs.EventLoopClientHost;
import dev.faultline.harness.simulation.programs.LinuxSimulator;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.harness.simulation.programs.PatchedJvm.UnsupportedProgramException;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.ProgramKind;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.file.HttpMaintenance;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.harness.system.model.InProcessNodes;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the simulator for a system. A {@link SimulatedSystem} runs in process. For any other,
 * {@code --simulated-as} takes precedence over the system's preference. Without either, the nodes
 * run as Java programs if their command allows it, and otherwise as Linux programs. This is decided
 * for each role.
 */
final class SimulatorChoice {

  private SimulatorChoice() {}

  /**
   * Returns the simulator for {@code system}.
   *
   * @param hasBlockingCustomFaults whether the run asks for custom faults that block
   * @throws UserError if it cannot be simulated, as far as that is known without running its nodes
   */
  static Simulator of(
      SystemDescription system, SystemOptions options, boolean hasBlockingCustomFaults) {
    Optional<SimulatedSystem> inProcess = inProcess(system);
    if (inProcess.isPresent()) {
      return new InProcessSimulator(inProcess.get(), options);
    }
    if (system.has(ComposeProject.class)) {
      throw ComposeProject.requiresDocker();
    }
    PatchedJvm jvm =
        PatchedJvm.find()
            .orElseThrow(
                () -> cannotSimulateError(system, "faultline-unmodified is not on the class path"));
    try {
      return chooseJavaOrLinuxSimulator(system, options, hasBlockingCustomFaults, jvm);
    } catch (Program.NotInstalledException e) {
      throw new UserError(e);
    } catch (EnvironmentException e) {
      throw cannotSimulateError(system, e.what());
    }
  }

  /** Returns the code of {@code system} if it is written for simulation, and otherwise empty. */
  static Optional<SimulatedSystem> inProcess(SystemDescription system) {
    return system.ability(InProcessNodes.class).map(InProcessNodes::code);
  }

  private static Simulator chooseJavaOrLinuxSimulator(
      SystemDescription system,
      SystemOptions options,
      boolean hasBlockingCustomFaults,
      PatchedJvm jvm)
      throws EnvironmentException {
    Roles roles = system.exampleLayout();
    List<String> javaNodes = new ArrayList<>();
    Optional<Simulator> javaSimulator = Optional.empty();
    String notJavaReason = "";
    for (Role role : roles.all()) {
      String node = role.nodes().getFirst();
      Launch launch =
          system.process(
              NodeProvisioning.placeholderAddresses(system, roles.nodes(), node), options);
      Optional<ProgramKind> requested =
          options.simulatedAs().or(system.roleOf(node).launcher()::simulatedAs);
      if (requested.orElse(ProgramKind.JAVA) == ProgramKind.JAVA) {
        try {
          javaSimulator = Optional.of(jvm.simulator(system, options, launch));
          javaNodes.addAll(role.nodes());
          continue;
        } catch (UnsupportedProgramException e) {
          if (requested.isPresent()) {
            throw e;
          }
          notJavaReason = role.name().isEmpty() ? e.what() + "; " : "";
        }
      }
      linuxPrograms().check(launch);
    }
    if (javaNodes.size() == roles.nodes().size()) {
      return javaSimulator.orElseThrow();
    }
    // Custom faults block, so they need threads. A hunt may draw those that the system defines.
    boolean needsThreads =
        !javaNodes.isEmpty()
            || !EventLoopClientHost.supports(system)
            || hasBlockingCustomFaults
            || !system.faults().stream().allMatch(HttpMaintenance.class::isInstance)
            || system.startPlan().stages(roles.nodes()).stream()
                .flatMap(stage -> stage.setup().stream())
                .anyMatch(step -> step.action() instanceof SetupStep.Request);
    ClientHost.Provider clients = needsThreads ? jvm.clientThreads() : EventLoopClientHost.PROVIDER;
    String description =
        javaNodes.isEmpty()
            ? notJavaReason + "nodes run as Linux programs"
            : "in Faultline's JVM: %s; the other nodes run as Linux programs"
                .formatted(String.join(", ", javaNodes));
    return new LinuxSimulator(system, options, clients, javaNodes, description, 0);
  }

  /**
   * Returns the runner of Linux programs.
   *
   * @throws UserError if this machine cannot simulate them; it reports a problem of the environment
   */
  static NodePrograms linuxPrograms() {
    try {
      NodePrograms programs = NodePrograms.require();
      programs.checkHost();
      return programs;
    } catch (EnvironmentException e) {
      throw new UserError(e);
    }
  }

  private static UserError cannotSimulateError(SystemDescription system, String reason) {
    return new UserError("cluster", system.name() + " cannot be simulated: " + reason);
  }
}
