package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * Runs non-Java programs as nodes of simulated clusters. The implementation is found through {@link
 * ServiceLoader}. Without one, only Java programs can be nodes.
 */
public interface NodePrograms {

  /**
   * A variable of a launch that lists directories to search after {@code PATH}. The program sees
   * one more entry in {@code PATH} instead, whatever their number and names.
   */
  String FALLBACK_PATH = "FAULTLINE_FALLBACK_PATH";

  /** The advice for a Java version on which unmodified programs cannot be simulated. */
  String JAVA_REMEDY =
      "Install JDK 25.0.3 or a later update (https://adoptium.net/temurin/releases/?version=25), and set JAVA_HOME to it.";

  /** Returns the implementation on the class path, if there is one. */
  static Optional<NodePrograms> find() {
    return ServiceLoader.load(NodePrograms.class, NodePrograms.class.getClassLoader()).findFirst();
  }

  /**
   * Returns the implementation on the class path.
   *
   * @throws EnvironmentException if there is none
   */
  static NodePrograms require() throws EnvironmentException {
    return find()
        .orElseThrow(() ->
            new EnvironmentException(
                "the Linux simulator is not on the class path",
                "Add faultline-linux, or use the 'faultline' command."));
  }

  /**
   * Checks that {@code launch} can run as a node, as far as that can be determined without running
   * it.
   *
   * @throws EnvironmentException if this host cannot run it; the exception suggests a remedy
   */
  void check(Launch launch) throws EnvironmentException;

  /**
   * Checks that this host can run such programs at all.
   *
   * @throws EnvironmentException if it cannot; the exception suggests a remedy
   */
  void checkHost() throws EnvironmentException;

  /**
   * Checks that this host can run programs in a {@link NodeContainer}.
   *
   * @throws EnvironmentException if it cannot; the exception suggests a remedy
   */
  void checkContainers() throws EnvironmentException;

  /** Returns the directory in which the {@link ScratchFolder} of containers must be. */
  Path containerScratchParent() throws EnvironmentException;

  /**
   * Creates the machine factory for a cluster. It holds no resources until a program starts.
   *
   * @param context the event loop that runs all threads of all nodes, and the seed from which
   *     random generators are forked
   * @param network the network that the nodes share with each other and with clients
   * @param scratch where the programs see the directory that has their files
   */
  Machines begin(SimulationContext context, LoopbackNetwork network, ScratchPaths scratch)
      throws EnvironmentException;

  /** Creates the machines of one cluster. */
  interface Machines extends AutoCloseable {

    /** Creates the machine for a node without starting its program. */
    NodeMachine machine(NodeMachine.Setup setup) throws EnvironmentException, IOException;

    /**
     * Like {@link #machine}, for a program whose files other simulations will use. It sees the real
     * paths of its inputs, because it may store them.
     */
    NodeMachine initializationMachine(NodeMachine.Setup setup)
        throws EnvironmentException, IOException;

    /**
     * Creates the machine for a one-off program that is not a node, such as a test command.
     *
     * @param number distinguishes programs with the same name, starting at 1; each gets its own
     *     random generators and process IDs
     */
    NodeMachine commandMachine(NodeMachine.Setup setup, int number)
        throws EnvironmentException, IOException;

    /** Releases the resources that the machines share. All their programs must have terminated. */
    @Override
    void close();
  }
}
