package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.NodeSnapshot;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.sites.CallSites;
import dev.faultline.harness.system.Launch;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The simulated machine of one node. It runs the node's program and keeps its disk across restarts.
 * All methods are called by tasks on the run's event loop, and none of them blocks.
 */
public interface NodeMachine {

  /**
   * The configuration of a machine.
   *
   * @param node the name of the node, which also identifies it in network links
   * @param launch the command that starts the program
   * @param dataDirectory the program's data directory and initial working directory, which must
   *     exist
   * @param output an existing directory for assertions and histories, to which the program may also
   *     write
   * @param log the file to which the program's output is appended; its directory must exist
   * @param clock the clock that the program sees
   * @param onExit receives, on the event loop, the exit code of a program that exited on its own;
   *     never called for one that was already {@linkplain #kill killed}
   * @param triggerPowerFailure called from any thread to trigger a random power failure; the
   *     cluster then calls {@link #losePower}
   * @param container the container in which the program runs, or null for a program of the host
   */
  record Setup(
      String node,
      Launch launch,
      Path dataDirectory,
      Path output,
      Path log,
      SimulatedClock clock,
      IntConsumer onExit,
      Runnable triggerPowerFailure,
      @Nullable NodeContainer container) {
    /** Configures a machine for a program of the host. */
    public Setup(
        String node,
        Launch launch,
        Path dataDirectory,
        Path output,
        Path log,
        SimulatedClock clock,
        IntConsumer onExit,
        Runnable triggerPowerFailure) {
      this(node, launch, dataDirectory, output, log, clock, onExit, triggerPowerFailure, null);
    }

    /** Returns a copy whose program is that of {@code container}. */
    public Setup in(NodeContainer container) {
      return new Setup(
          node,
          container.launch(),
          dataDirectory,
          output,
          log,
          clock,
          onExit,
          triggerPowerFailure,
          container);
    }
  }

  /** Returns warnings about how the simulated program differs from a real process. */
  List<String> simulationWarnings();

  /** Makes the programs that start from now on report their calls to {@code sites}. */
  default void reportCallsTo(CallSites sites) {}

  /** Starts the program, which must not be running. */
  void start() throws IOException;

  /**
   * Like {@link #start}, with emulated files as the standard input and output. Only standard error
   * goes to the log. The command must be a shell, which may execute another program.
   */
  default void startWithStreams(Descriptor input, Descriptor output) throws IOException {
    throw new UnsupportedOperationException("only Linux programs have emulated standard streams");
  }

  /**
   * Kills the program immediately if it is running. The operating system stays up, so written data
   * is kept and peers see their connections close. Also called after the program has exited on its
   * own.
   */
  void kill() throws IOException;

  /**
   * Sends SIGTERM, or its container's stop signal, to the program if it is running. Its exit is
   * reported like any other.
   */
  void terminate() throws IOException;

  /** Sets the command for the next starts. The program must not be running. */
  void install(Launch launch) throws EnvironmentException, IOException;

  /** Replaces the machine's container, and keeps its volumes. The program must not be running. */
  default void install(NodeContainer container) throws EnvironmentException, IOException {
    throw new UnsupportedOperationException("only Linux programs run in containers");
  }

  /**
   * Starts a command inside the machine's container, like {@code docker exec}. It has the
   * container's user, variables, files and network, and is paused and killed with it.
   *
   * @param command the command line, and additional variables
   * @throws IOException if the container is not running
   */
  default ContainerCommand execute(Launch command) throws IOException {
    throw new UnsupportedOperationException("only Linux programs run in containers");
  }

  /**
   * Makes the files durable as they are, so that the caller may change them. The program must not
   * be running.
   */
  void makeWritesDurable() throws IOException;

  /**
   * Simulates a power failure: the program and its operating system stop without a graceful close
   * of connections, and unsynced writes are lost.
   */
  void losePower() throws IOException;

  /**
   * Suspends all of the program's threads until {@link #resume} is called. Time continues to pass.
   */
  void pause();

  /** Resumes a paused program. */
  void resume();

  /** Applies the background fault rates in {@code rates}. All earlier writes become durable. */
  void setFaultRates(SimulatorFaultRates rates);

  /** Notifies the machine that the workload's faults are over, and the cluster must now recover. */
  default void beginRecovery() {}

  /** Applies a disk fault from the fault plan. */
  void setDisk(DiskState state);

  /** Returns the disk state that the fault plan has set. */
  DiskState disk();

  /**
   * Releases the host resources of the disk, so that no power loss can undo earlier changes. The
   * program must not be running.
   */
  void close() throws IOException;

  /**
   * Takes the stacks of the program's threads, and writes any core files and {@link
   * NodeSnapshot#CONTAINER} into {@code directory}, unless that is null.
   */
  default NodeSnapshot snapshot(@Nullable Path directory) throws IOException {
    return NodeSnapshot.EMPTY;
  }

  /**
   * Copies each volume that the machine shares with others to its mount point below {@code root}.
   * This also works after {@link #close}.
   */
  default void copySharedVolumes(Path root) throws IOException {}

  /** Returns the number of fsyncs across all restarts, or 0 if it is unknown. */
  default long syncCount() {
    return 0;
  }

  /**
   * Returns whether a disk operation has failed during the program's current or most recent
   * incarnation.
   */
  boolean hasDiskFailed();

  /** See {@link ProgramDisk#stalledUntilNanos}. */
  long stalledUntilNanos();

  /**
   * Returns the most recent feature that the program requested and the simulator does not provide,
   * or null if there was none. If there was one, an exit may not be the program's fault.
   */
  @Nullable String unsupportedFeature();
}
