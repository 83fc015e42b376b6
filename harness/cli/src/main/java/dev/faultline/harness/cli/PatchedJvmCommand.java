package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cli.FaultlineCommand.GracefulExit;
import dev.faultline.harness.process.ParentDeathSignal;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.run.setup.ScenarioImages;
import dev.faultline.harness.run.worker.WorkerCount;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SecretReferences;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.results.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Re-executes a command line in a child JVM whose JDK classes are patched. The child shares the
 * terminal, and reports its result through its exit code.
 */
final class PatchedJvmCommand {

  /**
   * The child's exit code for {@link ExitCode#INVALID}. The usual code is ambiguous, because a JVM
   * that fails to start exits with it too.
   */
  private static final int INVALID_IN_CHILD = 76;

  /** The exit code of a process killed by SIGKILL, for example by the OOM killer. */
  private static final int SIGKILL_EXIT_CODE = 137;

  private PatchedJvmCommand() {}

  /** Returns whether this JVM is the patched child. */
  static boolean isChild() {
    return PatchedJvm.find().filter(PatchedJvm::isThisJvmPatched).isPresent();
  }

  /** Returns a test of whether the current thread belongs to a simulated process. */
  static BooleanSupplier simulatedThreads() {
    return isChild() ? PatchedJvm.find().orElseThrow()::isSimulatedThread : () -> false;
  }

  /** Returns whether the command must be re-executed in order to simulate {@code scenario}. */
  static boolean isNeededFor(Scenario scenario) {
    return RunSetup.hasSimulator(scenario, Simulator::needsPatchedJvm);
  }

  /**
   * Returns the code that this JVM must exit with for {@code status}. In a child JVM, INVALID is
   * mapped to an internal code, which the parent maps back.
   */
  static int exitStatus(int status) {
    return status == ExitCode.INVALID.status() && isChild() ? INVALID_IN_CHILD : status;
  }

  /**
   * Re-executes the command in a patched JVM with C1 only, and returns its exit status.
   *
   * @param scenarios one for each system that the command simulates
   */
  static int run(CommandSpec command, List<Scenario> scenarios)
      throws EnvironmentException, IOException {
    List<String> arguments = command.root().commandLine().getParseResult().originalArgs();
    ProcessBuilder child =
        new ProcessBuilder(
            ParentDeathSignal.withSigterm(
                PatchedJvm.find().orElseThrow().command(Main.class.getName(), arguments)));
    // A patched JVM always reports two cores.
    child.environment().put(WorkerCount.VARIABLE, Integer.toString(WorkerCount.byDefault()));
    child.environment().putAll(ScenarioImages.prepareForChild(scenarios));
    child.environment().putAll(SecretReferences.variables());
    Process jvm = child.inheritIO().start();
    // On shutdown, let the child print its findings so far. It receives Ctrl-C too.
    try (GracefulExit _ = new GracefulExit(jvm::destroy)) {
      int status = jvm.onExit().join().exitValue();
      if (status == ExitCode.INVALID.status() || status == SIGKILL_EXIT_CODE) {
        throw new EnvironmentException(
            "the simulator's JVM exited unexpectedly with code " + status,
            "It may have run out of memory. FAULTLINE_HEAP sets its heap size, such as 4g.");
      }
      return status == INVALID_IN_CHILD ? ExitCode.INVALID.status() : status;
    }
  }
}
