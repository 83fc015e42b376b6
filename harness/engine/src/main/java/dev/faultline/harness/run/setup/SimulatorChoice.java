package dev.faultline.harness.run.setup;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.NodeProvisioning;
import dev.faultline.harness.compose.ComposeProject;
import dev.faultline.harness.compose.SimulationLimits;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.image.ImageResolver;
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
import dev.faultline.harness.system.model.ProgramCounterpart;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the simulator for a system. A {@link SimulatedSystem} runs in process. For any other,
 * {@code --simulated-as} takes precedence over the system's preference. Without either, the nodes
 * run as Java programs if their command allows it, and otherwise as Linux programs. This is decided
 * for each role. A role that runs in its image is always a Linux program.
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
      SystemDescription system,
      SystemOptions options,
      ImageResolver images,
      boolean hasBlockingCustomFaults) {
    if (options.simulatedAs().equals(Optional.of(ProgramKind.IMAGE))
        && system.exampleLayout().nodes().stream()
            .allMatch(node -> system.simulatedImageOf(node, options).isEmpty())) {
      throw new UserError(
          "simulated-as",
          options.program().isPresent()
              ? "containers cannot run --program; name the build with --image"
              : system.name()
                  + " has no image to simulate; remove --simulated-as"
                  + ProgramCounterpart.suggestionFor(system));
    }
    Optional<SimulatedSystem> inProcess = inProcess(system);
    if (inProcess.isPresent()) {
      return new InProcessSimulator(inProcess.get(), options);
    }
    system.ability(ComposeProject.class).ifPresent(SimulationLimits::check);
    PatchedJvm jvm =
        PatchedJvm.find()
            .orElseThrow(
                () -> cannotSimulateError(system, "faultline-unmodified is not on the class path"));
    try {
      return chooseJavaOrLinuxSimulator(system, options, images, hasBlockingCustomFaults, jvm);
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
      ImageResolver images,
      boolean hasBlockingCustomFaults,
      PatchedJvm jvm)
      throws EnvironmentException {
    Roles roles = system.exampleLayout();
    List<String> javaNodes = new ArrayList<>();
    Optional<Simulator> javaSimulator = Optional.empty();
    String notJavaReason = "";
    Set<String> imageNames = new LinkedHashSet<>();
    for (Role role : roles.all()) {
      String node = role.nodes().getFirst();
      Optional<ImageReference> image = system.simulatedImageOf(node, options);
      if (image.isPresent()) {
        requireContainers(image.get(), options);
        imageNames.add(image.get().name());
        continue;
      }
      Launch launch =
          system.process(
              NodeProvisioning.placeholderAddresses(system, roles.nodes(), node), options);
      Optional<ProgramKind> requested =
          Stream.of(options.simulatedAs(), system.roleOf(node).launcher().simulatedAs())
              .flatMap(Optional::stream)
              .filter(kind -> kind != ProgramKind.IMAGE)
              .findFirst();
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
    if (!imageNames.isEmpty()) {
      description += "; images: " + String.join(", ", imageNames);
    }
    return new LinuxSimulator(system, options, images, clients, javaNodes, description);
  }

  private static void requireContainers(ImageReference image, SystemOptions options) {
    if (options.simulatedAs().equals(Optional.of(ProgramKind.JAVA))) {
      throw new UserError(
          "simulated-as",
          "the image "
              + image.name()
              + " can run only in the Linux simulator; remove --simulated-as");
    }
    try {
      linuxPrograms().checkContainers();
    } catch (EnvironmentException e) {
      throw new UserError(e);
    }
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
