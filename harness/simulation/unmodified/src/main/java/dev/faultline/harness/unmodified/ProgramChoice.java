package dev.faultline.harness.unmodified;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.FirstStart;
import dev.faultline.harness.cluster.LinkBackend;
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
 * What the programs of nodes are taken for. Users decide, or else the system; or else it is a Java
 * program if it can be one, and a Linux program if not.
 *
 * @param remark what was chosen, for people
 */
record ProgramChoice(ProgramKind kind, String remark) {

  private static final ProgramChoice JAVA =
      new ProgramChoice(ProgramKind.JAVA, "nodes run as Java programs inside Faultline's JVM");

  /**
   * Chooses.
   *
   * @throws EnvironmentException if the program cannot be simulated, at all or as it was asked for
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

  /** Returns what can be done to nodes of {@code system} that run so. */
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

  /** Checks that it can be a Linux program; {@code why} stands before what is said. */
  private static ProgramChoice linux(Launch launch, String why) throws EnvironmentException {
    programs(why).check(launch);
    return new ProgramChoice(ProgramKind.LINUX, why + "nodes run as Linux programs");
  }

  /** Returns what runs Linux programs; {@code why} stands before what is said if nothing does. */
  static NodePrograms programs(String why) throws EnvironmentException {
    return NodePrograms.find()
        .orElseThrow(() ->
            new EnvironmentException(
                why
                    + "simulating Linux programs requires Java 25 and faultline-linux on the class path",
                "Use the 'faultline' command with a JDK 25, or --cluster process."));
  }
}
