package dev.faultline.harness.simulation;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandPlace;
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
 * Simulates servers that were not written for it: Java programs as they are released. Found by
 * {@link ServiceLoader}, since it needs a later Java than the rest.
 */
public interface UnmodifiedServers {

  /** When a simulation begins, on the clock on the wall. */
  Instant EPOCH = Instant.parse("2024-01-01T00:00:00Z");

  /**
   * What a run of such servers takes place in.
   *
   * @param scheduler the run's loop, of which all that happens is a task
   * @param seed what everything that happens by chance follows from
   * @param branches where chance leaves the course of the seed
   * @param settings how bad the world is when no fault makes it worse
   * @param events told of nodes that end by themselves
   * @param watch told of each turn of each of their threads
   * @param logs where each node gets a directory for its log
   * @param inputs the directories of the system file and of test commands, which programs must be
   *     able to read wherever they are
   * @param breaksDisks whether a plan makes disks fail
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

    /** Returns chance of its own for what is called {@code name}. */
    public RandomGenerator chance(String name) {
      List<Branch> own =
          branches.stream()
              .map(branch -> new Branch(branch.at(), branch.seed().fork(name)))
              .toList();
      return Branch.along(scheduler, seed.fork(name).random(), own);
    }
  }

  /** Which of its two compilers a JVM uses. Histories are the same with either. */
  enum Compilers {
    /** The quick one alone, for single runs and short hunts. */
    FIRST,
    /** Both: the first runs cost more, and later ones much less. */
    BOTH
  }

  /** A thread of a node never gave way: this JVM can make no other run. */
  final class StandstillException extends EnvironmentException {

    private static final long serialVersionUID = 1;

    /** Makes one from what stands still and what to do about it. */
    public StandstillException(String what, String remedy) {
      super(what, remedy);
    }
  }

  /** A cluster in a world that can be bad by itself. */
  interface Cluster extends ManagedCluster {

    /** Lets the world be as bad as it is: the cluster is up, and clients are about to begin. */
    void unleash();

    /** Lets nothing hit machines any more: all that was broken is about to be healed. */
    void healing();

    /** Returns what the cluster has taken until now, as far as that can be seen from outside. */
    ClusterEffort effort();

    /**
     * Returns test commands that run in the cluster's time and reach its nodes as clients do.
     *
     * @throws EnvironmentException if this machine cannot run programs so
     */
    CommandPlace commands(CommandFiles files) throws EnvironmentException, IOException;
  }

  /** Tells whether a cluster of {@code kind} simulates the servers of {@code system} unmodified. */
  static boolean areIn(ClusterKind kind, SystemUnderTest system) {
    return kind == ClusterKind.SIMULATED && !(system instanceof SimulatedSystem);
  }

  /** Returns what can simulate unmodified servers, unless it is not on the class path. */
  static Optional<UnmodifiedServers> find() {
    return ServiceLoader.load(UnmodifiedServers.class, UnmodifiedServers.class.getClassLoader())
        .findFirst();
  }

  /**
   * Returns why {@code system} cannot be simulated; empty if it can, as far as can be told before
   * its nodes run.
   */
  Optional<String> refusal(SystemUnderTest system, SystemOptions options);

  /**
   * Returns what can be done to a cluster of {@code system}.
   *
   * @throws EnvironmentException if there can be none
   */
  Set<Capability> capabilities(SystemUnderTest system, SystemOptions options)
      throws EnvironmentException;

  /**
   * Returns what the nodes of {@code system} are taken for.
   *
   * @throws EnvironmentException if they cannot be simulated
   */
  ProgramKind kind(SystemUnderTest system, SystemOptions options) throws EnvironmentException;

  /**
   * Looks whether this machine can simulate programs that are not written in Java.
   *
   * @throws EnvironmentException if not; says what to do about it
   */
  void checkForLinuxPrograms() throws EnvironmentException;

  /** Tells whether this JVM can simulate them; else one that {@link #command} starts can. */
  boolean isReady();

  /**
   * Returns the command that starts a JVM which can, on the class path of this one.
   *
   * @param main the class to start there
   * @throws EnvironmentException if this Java is none that is known
   */
  List<String> command(String main, List<String> arguments, Compilers compilers)
      throws EnvironmentException;

  /** Returns the same for a JVM that makes few runs. */
  default List<String> command(String main, List<String> arguments) throws EnvironmentException {
    return command(main, arguments, Compilers.FIRST);
  }

  /**
   * Returns the methods of servers in Java whose classes this JVM has loaded, by their names with
   * those of their classes, and whether each has run in any simulation.
   */
  SortedMap<String, Boolean> methods();

  /**
   * Lays out a cluster, none of whose nodes runs yet.
   *
   * @throws EnvironmentException if the system's nodes are no Java programs
   */
  Cluster create(
      SystemUnderTest system, SystemOptions options, List<String> nodes, Surroundings around)
      throws EnvironmentException, IOException;

  /**
   * Lets time pass until {@code isOver}; what a task throws comes out of here.
   *
   * @throws EnvironmentException if a thread of a node never gives way
   */
  void runUntil(VirtualScheduler scheduler, BooleanSupplier isOver) throws EnvironmentException;
}
