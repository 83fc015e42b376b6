package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.model.SystemDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * The service interface of the module that runs Java code in virtual time, in a JVM whose JDK
 * classes are patched. Java servers need that JVM, and so do clients that use threads or the JDK's
 * sockets. The implementation is found through {@link ServiceLoader}.
 */
public interface PatchedJvm {

  /** The JIT compilers that the patched JVM uses. The choice does not affect histories. */
  enum Compilers {
    /** C1 only, for single runs and short hunts. */
    FIRST,
    /** C1 and C2. The first runs are slower, and later ones much faster. */
    BOTH
  }

  /** Thrown if a program cannot run inside this JVM, but might run as a Linux program. */
  final class UnsupportedProgramException extends EnvironmentException {

    /** Creates an exception from the reason and a suggested remedy. */
    public UnsupportedProgramException(String message, String remedy) {
      super(message, remedy);
    }
  }

  /** Returns the implementation on the class path, or empty if there is none. */
  static Optional<PatchedJvm> find() {
    return ServiceLoader.load(PatchedJvm.class, PatchedJvm.class.getClassLoader()).findFirst();
  }

  /** Returns whether this JVM is patched. If it is not, {@link #command} starts one that is. */
  boolean isThisJvmPatched();

  /** Returns whether the current thread belongs to a simulated process. Requires a patched JVM. */
  boolean isSimulatedThread();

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
   * Returns the simulator that runs the nodes of {@code system} as Java programs.
   *
   * @param launch the command of one of its nodes
   * @throws EnvironmentException if that command cannot run inside a patched JVM
   */
  Simulator simulator(SystemDescription system, SystemOptions options, Launch launch)
      throws EnvironmentException;

  /** Returns the means to run a system's clients and probes on simulated threads. */
  ClientHost.Provider clientThreads();

  /**
   * Returns method coverage for the Java server classes that this JVM has loaded. Each qualified
   * method name maps to whether the method has run in any simulation.
   */
  Map<String, Boolean> methodCoverage();
}
