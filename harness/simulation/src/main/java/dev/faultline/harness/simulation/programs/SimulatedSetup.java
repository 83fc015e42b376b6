package dev.faultline.harness.simulation.programs;

import com.google.common.collect.ImmutableMap;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.commons.io.function.Uncheck;

/**
 * Runs the commands of setup steps and membership changes inside the simulation, each as a Linux
 * program on a dedicated machine. Only tasks on the run's event loop may use this class.
 */
final class SimulatedSetup {

  /** The name of the machines in network links and trace events. */
  static final String NAME = "setup";

  private final NodePrograms.Machines machines;
  private final Scheduler scheduler;
  private final SimulatedClock clock = SimulatedClock.exact();
  private final Path folder;
  private final List<NodeMachine> running = new ArrayList<>();

  /** Creates a runner whose commands get temporary directories in {@code folder}. */
  SimulatedSetup(NodePrograms.Machines machines, SimulationContext context, Path folder) {
    this.machines = machines;
    this.scheduler = context.scheduler();

    this.folder = folder;
  }

  /**
   * Runs a command; see {@link ProgramCluster#run}.
   *
   * @param number distinguishes it from all other commands of the run, including test commands
   */
  CompletionStage<ExternalCommand.Result> run(
      List<String> command, Path directory, Duration timeout, int number)
      throws IOException, EnvironmentException {
    Path home = Files.createDirectories(folder.resolve("" + number));
    Path log = Files.createDirectories(folder.resolve("logs")).resolve(number + ".log");
    List<String> argv = new ArrayList<>(SimulatedCommands.SHELL_WRAPPER);
    argv.add(directory.toString());
    argv.addAll(command);
    Launch launch =
        UserPath.addTo(
            new Launch(argv, ImmutableMap.of("HOME", home.toString(), "TMPDIR", home.toString())));
    CompletableFuture<Integer> exit = new CompletableFuture<>();
    NodeMachine machine =
        machines.commandMachine(
            new NodeMachine.Setup(NAME, launch, home, home, log, clock, exit::complete, () -> {}),
            number);
    machine.start();
    running.add(machine);
    Scheduler.Timer timer =
        scheduler.after(
            timeout.toNanos(), () -> exit.completeExceptionally(new TimeoutException()));
    return exit.whenComplete(
            (code, failure) -> {
              timer.cancel();
              kill(machine);
            })
        .thenApply(
            code -> new ExternalCommand.Result(code, readLogWithUnsupportedNote(log, machine), ""));
  }

  private static String readLogWithUnsupportedNote(Path log, NodeMachine machine) {
    String missing = machine.unsupportedFeature();
    byte[] output = Files.exists(log) ? Uncheck.apply(Files::readAllBytes, log) : new byte[0];
    return new String(output, StandardCharsets.UTF_8)
        + (missing == null ? "" : "The simulator does not provide " + missing + ".");
  }

  private void kill(NodeMachine machine) {
    running.remove(machine);
    Uncheck.run(machine::kill); // Also kills its child processes.
  }

  /** Kills the commands that are still running. */
  void close() {
    List.copyOf(running).forEach(this::kill);
  }
}
