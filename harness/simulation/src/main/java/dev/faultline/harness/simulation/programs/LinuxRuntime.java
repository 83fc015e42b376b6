package dev.faultline.harness.simulation.programs;

import com.google.common.io.Closer;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.commands.CommandFiles;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.system.client.ClientLauncher;
import dev.faultline.harness.system.machine.LocalCommand;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs the Linux programs of a {@link ProgramCluster}: nodes, client programs, test commands and
 * setup commands. It starts the Linux simulator on first use, because a cluster of Java servers may
 * never need it.
 */
final class LinuxRuntime implements Closeable {

  private final SimulationContext context;
  private final LoopbackNetwork network;
  private final ScratchFolder scratch;

  /** The machines of Linux nodes and of test commands, or null until one is needed. */
  private NodePrograms.@Nullable Machines machines;

  private @Nullable SimulatedSetup setup;
  private @Nullable ClientLauncher clientLauncher;

  /** The number of test commands and setup commands that have been started. */
  private int commandsStarted;

  LinuxRuntime(SimulationContext context, LoopbackNetwork network, ScratchFolder scratch) {
    this.context = context;
    this.network = network;
    this.scratch = scratch;
  }

  NodePrograms.Machines machines() throws EnvironmentException {
    if (machines == null) {
      machines = NodePrograms.require().begin(context, network, scratch.forLinux());
    }
    return machines;
  }

  CommandRunner createCommandRunner(CommandFiles commands)
      throws EnvironmentException, IOException {
    return new SimulatedCommands(
        commands,
        machines(),
        Files.createDirectory(scratch.path().resolve(CommandFiles.NAME)),
        () -> ++commandsStarted);
  }

  ClientLauncher createClientLauncher() throws EnvironmentException, IOException {
    clientLauncher = new SimulatedClientLauncher(machines(), context, scratch);
    return clientLauncher;
  }

  CompletionStage<ExternalCommand.Result> runSetup(
      List<String> argv, Path directory, Duration timeout) {
    try {
      if (setup == null) {
        setup =
            new SimulatedSetup(machines(), context, scratch.path().resolve(SimulatedSetup.NAME));
      }
      // The command may name the files of a Java node.
      ScratchPaths fromJava = new ScratchPaths(ScratchFolder.JAVA_PATH, scratch.path());
      return setup.run(
          argv.stream().map(fromJava::toVisible).toList(), directory, timeout, ++commandsStarted);
    } catch (EnvironmentException | IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Runs a command that lists or changes the members, and completes with its output. */
  CompletionStage<String> runMemberCommand(List<String> arguments, Path directory) {
    LocalCommand command = new LocalCommand(arguments, directory);
    return runSetup(arguments, command.directory(), LocalCommand.TIMEOUT)
        .thenApply(result -> {
          try {
            return command.outputOf(result);
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        });
  }

  @Override
  public void close() throws IOException {
    try (Closer closer = Closer.create()) { // It closes in reverse order.
      if (machines != null) {
        closer.register(machines::close);
      }
      if (setup != null) {
        closer.register(setup::close);
      }
      if (clientLauncher != null) {
        closer.register(clientLauncher);
      }
    }
  }
}
