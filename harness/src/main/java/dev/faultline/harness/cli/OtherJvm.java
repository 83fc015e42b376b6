package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cli.FaultlineCommand.GracefulExit;
import dev.faultline.harness.process.ParentDeath;
import dev.faultline.harness.run.Preparation;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.UnmodifiedServers;
import dev.faultline.harness.simulation.UnmodifiedServers.Compilers;
import dev.faultline.harness.system.ProgramKind;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.results.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Runs a whole command line again in a JVM whose own classes are rewritten, which unmodified
 * servers are simulated in.
 */
final class OtherJvm {

  /** The exit code of a hunt that is to go on in a new JVM; people never see it. */
  static final int GO_ON = 75;

  /** Stands for {@link ExitCode#INVALID}, as which a JVM that cannot begin exits too. */
  private static final int BROKEN_PROMISE = 76;

  /** The exit code of a process that the system has ended, as it does for want of memory. */
  private static final int KILLED = 137;

  /** How many runs of unmodified servers a JVM makes at most: it keeps something of each. */
  static final int MOST_RUNS = 100;

  /** The second compiler pays from the fifth run of Linux programs on. */
  private static final Effort LONG_FOR_LINUX = new Effort(10, Duration.ofMinutes(2));

  /** Servers in Java give it minutes of work, which only all runs of a JVM repay. */
  private static final Effort LONG_FOR_JAVA = new Effort(MOST_RUNS, Duration.ofMinutes(10));

  private record Effort(long runs, Duration time) {

    boolean reaches(Effort least) {
      return runs >= least.runs && time.compareTo(least.time) >= 0;
    }
  }

  private OtherJvm() {}

  /** Tells whether {@code system} is simulated as it is released. */
  static boolean isUnmodified(SystemUnderTest system) {
    return !(system instanceof SimulatedSystem);
  }

  /** Chooses for a hunt of at most {@code runs} in at most {@code time}. */
  static Compilers compilers(Scenario common, long runs, Duration time) {
    Effort most = new Effort(runs, time);
    boolean isLong =
        most.reaches(LONG_FOR_JAVA) || (most.reaches(LONG_FOR_LINUX) && takesLinuxPrograms(common));
    return isLong ? Compilers.BOTH : Compilers.FIRST;
  }

  private static boolean takesLinuxPrograms(Scenario scenario) {
    UnmodifiedServers servers = UnmodifiedServers.find().orElseThrow();
    return Preparation.ask(
        scenario,
        system -> {
          try {
            return servers.kind(system, scenario.cluster().options()) == ProgramKind.LINUX;
          } catch (EnvironmentException unused) {
            return false; // The other JVM says why.
          }
        });
  }

  static boolean isHere() {
    return UnmodifiedServers.find().filter(UnmodifiedServers::isReady).isPresent();
  }

  /** Returns what this JVM exits with for {@code status}; the one that started it reads that. */
  static int told(int status) {
    return status == ExitCode.INVALID.status() && isHere() ? BROKEN_PROMISE : status;
  }

  static int run(CommandSpec command) throws EnvironmentException, IOException {
    return run(command, Compilers.FIRST);
  }

  static int run(CommandSpec command, Compilers compilers)
      throws EnvironmentException, IOException {
    return run(command.root().commandLine().getParseResult().originalArgs(), compilers);
  }

  static int run(List<String> words, Compilers compilers) throws EnvironmentException, IOException {
    UnmodifiedServers servers = UnmodifiedServers.find().orElseThrow();
    Process jvm =
        new ProcessBuilder(
                ParentDeath.endsInOrder(servers.command(Main.class.getName(), words, compilers)))
            .inheritIO()
            .start();
    // It shows what it has found by then; Ctrl-C has reached it too.
    try (GracefulExit unused = new GracefulExit(jvm::destroy)) {
      int status = jvm.onExit().join().exitValue();
      if (status == ExitCode.INVALID.status() || status == KILLED) {
        throw new EnvironmentException(
            "the simulator's JVM exited unexpectedly with code " + status,
            "It may have run out of memory. FAULTLINE_HEAP sets its heap size, such as 4g.");
      }
      return status == BROKEN_PROMISE ? ExitCode.INVALID.status() : status;
    }
  }
}
