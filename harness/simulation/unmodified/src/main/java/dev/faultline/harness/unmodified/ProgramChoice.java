package dev.faultline.harness.unmodified;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.FirstStart;
import dev.faultline.harness.cluster.LinkBackend;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.ProgramKind;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.etcd.EtcdServer;
import dev.faultline.harness.unmodified.JavaCommand.OtherProgramException;
import dev.faultline.nemeses.Capability;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The choice between simulating nodes as Java programs or as Linux programs. The user's option
 * takes precedence over the system's preference. Without either, Java is chosen if the command
 * allows it.
 *
 * @param remark a message that explains the choice to the user
 */
record ProgramChoice(ProgramKind kind, String remark) {

  private static final ProgramChoice JAVA =
      new ProgramChoice(ProgramKind.JAVA, "nodes run as Java programs inside Faultline's JVM");

  /**
   * Chooses the simulator for {@code system}.
   *
   * @throws EnvironmentException if the program cannot be simulated at all, or not in the requested
   *     way
   */
  static ProgramChoice of(SystemUnderTest system, SystemOptions options)
      throws EnvironmentException {
    Launch launch = system.process(FirstStart.nowhere(system, List.of("n1")), options);
    Optional<ProgramKind> asked = options.simulatedAs().or(system::simulatedAs);
    if (asked.isPresent() && asked.get() == ProgramKind.LINUX) {
      return linux(launch, "");
    }
    try {
      JavaCommand.of(launch);
      return JAVA;
    } catch (OtherProgramException e) {
      if (asked.isPresent()) {
        throw e;
      }
      return linux(launch, e.what() + "; ");
    }
  }

  /** Returns the capabilities that nodes of {@code system} have in the chosen simulator. */
  Set<Capability> capabilities(SystemUnderTest system) {
    Set<Capability> all =
        EnumSet.copyOf(ClusterKind.SIMULATED.capabilities(LinkBackend.SIMULATED, system));
    if (kind == ProgramKind.LINUX) {
      all.addAll(EnumSet.of(Capability.DISK, Capability.DISK_STALL));
      if (system instanceof EtcdServer) {
        all.add(Capability.MEMBERS);
      }
    }
    return all;
  }

  /**
   * Chooses the Linux simulator after checking that it can run {@code launch}. {@code why} is a
   * prefix for messages.
   */
  private static ProgramChoice linux(Launch launch, String why) throws EnvironmentException {
    programs(why).check(launch);
    return new ProgramChoice(ProgramKind.LINUX, why + "nodes run as Linux programs");
  }

  /**
   * Returns the Linux simulator. {@code why} is a prefix for the error message if it is
   * unavailable.
   */
  static NodePrograms programs(String why) throws EnvironmentException {
    return NodePrograms.find()
        .orElseThrow(() ->
            new EnvironmentException(
                why
                    + "simulating Linux programs requires Java 25 and faultline-linux on the class path",
                "Use the 'faultline' command with a JDK 25, or --cluster process."));
  }
}
