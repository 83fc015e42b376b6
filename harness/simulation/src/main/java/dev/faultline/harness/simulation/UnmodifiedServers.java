package dev.faultline.harness.simulation;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.ProgramKind;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.nemeses.Capability;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The service interface for simulating unmodified servers, which were not written for simulation.
 * The implementation is found through {@link ServiceLoader}, because it requires a newer Java than
 * the rest of Faultline.
 */
public interface UnmodifiedServers {

  /** The wall-clock time at which every simulation starts. */
  Instant EPOCH = Instant.parse("2024-01-01T00:00:00Z");

  /**
   * The environment of a simulated run of unmodified servers.
   *
   * @param scheduler the run's event loop, on which everything executes
   * @param seed the seed from which all randomness is derived
   * @param branches the points at which the run diverges from its seed
   * @param settings the latencies and background fault rates
   * @param events notified of nodes that exit unexpectedly
   * @param watch notified each time that a node's thread is scheduled
   * @param logs the directory in which each node gets a log directory
   * @param inputs the directories of the system file and of test commands, which programs must be
   *     able to read wherever they are located
   * @param breaksDisks whether the fault plan includes disk faults
   */
  record Surroundings(
      VirtualScheduler scheduler,
      Seed seed,
      List<Branch> branches,
      WorldSettings settings,
      ClusterEvents events,
      NodeWatch watch,
      Path logs,
      List<Path> inputs,
      boolean breaksDisks) {

    /**
     * Returns an independent random number generator for the component {@code name}, which follows
     * the run's branches.
     */
    public RandomGenerator chance(String name) {
      List<Branch> own =
          branches.stream()
              .map(branch -> new Branch(branch.at(), branch.seed().fork(name)))
              .toList();
      return Branch.along(scheduler, seed.fork(name).random(), own);
    }
  }

  /** The JIT compilers that the simulation's JVM uses. The choice does not affect histories. */
  enum Compilers {
    /** C1 only, for single runs and short hunts. */
    FIRST,
    /** C1 and C2. The first runs are slower, and later ones much faster. */
    BOTH
  }

  /** Thrown if a node's thread never yields. The JVM cannot execute further runs afterwards. */
  final class StandstillException extends EnvironmentException {

    private static final long serialVersionUID = 1;

    /** Creates an exception from a description of the hang and a suggested remedy. */
    public StandstillException(String what, String remedy) {
      super(what, remedy);
    }
  }

  /** A simulated cluster with background faults. */
  interface Cluster extends ManagedCluster {

    /** Enables background faults. Called when the cluster is up and clients are about to start. */
    void unleash();

    /** Stops background faults on machines. Called just before all planned faults are healed. */
    void healing();

    /**
     * Returns the work that the cluster has done so far, as far as it is observable from outside
     * the nodes.
     */
    ClusterEffort effort();

    /**
     * Returns a runner for test commands, which run in the cluster's virtual time and reach its
     * nodes as clients do.
     *
     * @throws EnvironmentException if this host cannot simulate such programs
     */
    CommandRunner commands(CommandFiles files) throws EnvironmentException, IOException;
  }

  /** Returns whether a cluster of {@code kind} simulates {@code system} as unmodified servers. */
  static boolean areIn(ClusterKind kind, SystemUnderTest system) {
    return kind == ClusterKind.SIMULATED && !(system instanceof SimulatedSystem);
  }

  /** Returns the implementation on the class path, or empty if there is none. */
  static Optional<UnmodifiedServers> find() {
    return ServiceLoader.load(UnmodifiedServers.class, UnmodifiedServers.class.getClassLoader())
        .findFirst();
  }

  /**
   * Returns the reason why {@code system} cannot be simulated, or empty if no problem can be
   * detected without running its nodes.
   */
  Optional<String> refusal(SystemUnderTest system, SystemOptions options);

  /**
   * Returns the capabilities of a simulated cluster of {@code system}.
   *
   * @throws EnvironmentException if the system cannot be simulated
   */
  Set<Capability> capabilities(SystemUnderTest system, SystemOptions options)
      throws EnvironmentException;

  /**
   * Returns whether the nodes of {@code system} are simulated as Java programs or as Linux
   * programs.
   *
   * @throws EnvironmentException if they cannot be simulated
   */
  ProgramKind kind(SystemUnderTest system, SystemOptions options) throws EnvironmentException;

  /**
   * Checks that this host can simulate non-Java programs.
   *
   * @throws EnvironmentException if it cannot; the exception suggests a remedy
   */
  void checkForLinuxPrograms() throws EnvironmentException;

  /**
   * Returns whether this JVM is patched for simulation. If it is not, {@link #command} gives the
   * command for one that is.
   */
  boolean isReady();

  /**
   * Returns the command that starts a patched JVM with this JVM's class path.
   *
   * @param main the main class to run in it
   * @throws EnvironmentException if this JDK is not supported
   */
  List<String> command(String main, List<String> arguments, Compilers compilers)
      throws EnvironmentException;

  /**
   * Returns the command for a patched JVM that executes only a few runs, and therefore uses only
   * C1.
   */
  default List<String> command(String main, List<String> arguments) throws EnvironmentException {
    return command(main, arguments, Compilers.FIRST);
  }

  /**
   * Returns method coverage for the Java server classes that this JVM has loaded. Each qualified
   * method name maps to whether the method has run in any simulation.
   */
  SortedMap<String, Boolean> methods();

  /**
   * Creates a cluster without starting its nodes.
   *
   * @throws EnvironmentException if the system's nodes cannot be simulated
   */
  Cluster create(
      SystemUnderTest system, SystemOptions options, List<String> nodes, Surroundings around)
      throws EnvironmentException, IOException;

  /**
   * Runs the event loop until {@code isOver} returns true. An exception from a task is rethrown.
   *
   * @throws EnvironmentException if a node's thread never yields
   */
  void runUntil(VirtualScheduler scheduler, BooleanSupplier isOver) throws EnvironmentException;
}
