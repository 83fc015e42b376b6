package dev.faultline.harness.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.commands.RunningCommand;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.commands.TestCommandResult;
import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.system.ProgramOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Lists and runs the test commands in a service's container, alongside the service's own program.
 *
 * @param name the name of the service
 * @param container the name of its container
 * @param labels the labels for short-lived helper containers
 * @param workers the executor for blocking calls
 * @param output the service's output directory
 * @param exitWatch returns a test of whether the container's current incarnation has since been
 *     killed or has exited
 * @param startedCount the number of commands started so far
 */
record ContainerCommands(
    DockerClient client,
    String name,
    String container,
    Map<String, String> labels,
    Executor workers,
    ProgramOutput output,
    Supplier<BooleanSupplier> exitWatch,
    AtomicInteger startedCount)
    implements CommandRunner {

  private static final int EXECUTE_BITS = 0111;

  /** Exit codes from this one on come from a signal or from the container runtime. */
  private static final int FIRST_RESERVED_EXIT_CODE = 125;

  private static final Duration CONTAINER_EXIT_DELAY = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /**
   * The environment variable that identifies the processes of one command and their descendants.
   */
  private static final String MARKER_VARIABLE = "FAULTLINE_COMMAND";

  /**
   * A script that kills all marked processes, and repeats until it finds none, since they may fork
   * meanwhile. It keeps trying for two seconds if the first process has not started yet.
   */
  private static final String KILL_MARKED_SCRIPT =
      """
      looks=20
      while [ $looks -gt 0 ]; do
        left=0
        for process in /proc/[0-9]*; do
          if tr '\\0' '\\n' <$process/environ | grep -qxF -e "$0" && kill -9 ${process#/proc/}; then left=1; fi
        done
        if [ $left = 1 ]; then looks=1; else looks=$((looks - 1)); [ $looks = 0 ] || sleep 0.1; fi
      done 2>/dev/null
      """;

  @Override
  public CompletionStage<List<TestCommand>> list() {
    return CompletableFuture.supplyAsync(
        () -> {
          Map<TestCommand, Boolean> found =
              new TreeMap<>(Comparator.comparing(TestCommand::toString));
          try (TarArchiveInputStream files =
              new TarArchiveInputStream(
                  client
                      .copyArchiveFromContainerCmd(container, ComposeFile.TEST_COMMANDS_DIRECTORY)
                      .exec())) {
            for (TarArchiveEntry file = files.getNextEntry();
                file != null;
                file = files.getNextEntry()) {
              boolean isExecutable = file.isSymbolicLink() || (file.getMode() & EXECUTE_BITS) != 0;
              command(file).ifPresent(command -> found.put(command, isExecutable));
            }
          } catch (NotFoundException _) {
            return List.of();
          } catch (IOException e) {
            throw new CompletionException(e);
          }
          return TestCommand.requireExecutable(found);
        },
        workers);
  }

  /**
   * Returns the command for an archive entry {@code v1/TEMPLATE/NAME}, or empty if the entry is not
   * a file at that depth.
   */
  private static Optional<TestCommand> command(TarArchiveEntry file) {
    Path path = Path.of(file.getName());
    return !file.isDirectory() && path.getNameCount() == 3
        ? TestCommand.of(path.getName(1).toString(), path.getFileName().toString())
        : Optional.empty();
  }

  @Override
  public RunningCommand start(TestCommand command, Map<String, String> environment) {
    int commandNumber = startedCount.incrementAndGet();
    Map<String, String> variables =
        ProgramOutput.commandEnvironment(ContainerFactory.OUTPUT_MOUNT_POINT, commandNumber);
    variables.putAll(environment);
    String marker = name + "-" + commandNumber;
    variables.put(MARKER_VARIABLE, marker);
    Execution execution = new Execution(marker, commandNumber);
    workers.execute(() -> execution.launch(command, variables));
    return execution;
  }

  private final class Execution extends CapturedOutput implements RunningCommand {

    /** The value of {@code MARKER_VARIABLE} in this command's processes. */
    private final String marker;

    private final CompletableFuture<TestCommandResult> result = new CompletableFuture<>();

    /** Completes once the engine has been asked to start the command. */
    private final CompletableFuture<Execution> launched = new CompletableFuture<>();

    private final int commandNumber;
    private final BooleanSupplier containerExited = exitWatch.get();
    private volatile String execId = "";
    private volatile boolean isCancelled;

    Execution(String marker, int commandNumber) {
      this.commandNumber = commandNumber;
      this.marker = marker;
    }

    void launch(TestCommand command, Map<String, String> environment) {
      try {
        execId =
            client
                .execCreateCmd(container)
                .withCmd(
                    ComposeFile.TEST_COMMANDS_DIRECTORY
                        + "/"
                        + command.template()
                        + "/"
                        + command.file())
                .withEnv(
                    environment.entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .toList())
                .withAttachStdout(true)
                .withAttachStderr(true)
                .exec()
                .getId();
        client.execStartCmd(execId).exec(this);
        launched.complete(this);
      } catch (RuntimeException e) { // From the Docker client or its transport.
        result.completeExceptionally(
            new IOException("cannot run " + command + ": " + e.getMessage(), e));
      }
    }

    @Override
    public void onError(Throwable failure) {
      result.completeExceptionally(
          new IOException(
              "lost the connection to the container engine while the command was running",
              failure));
      super.onComplete(); // Closes the stream. Unlike onError, it logs no stack trace.
    }

    @Override
    public void onComplete() {
      super.onComplete();
      workers.execute(this::complete);
    }

    /**
     * Completes the result with the exit code and output. A command that failed because its
     * container stopped says nothing about the system, so it completes exceptionally.
     */
    private void complete() {
      try {
        Long code = client.inspectExecCmd(execId).exec().getExitCodeLong();
        if (code == null || (code != 0 && hasContainerStopped(code))) {
          throw new IOException(
              "the container of " + name + " stopped while the command was running");
        }
        if (code == 0) {
          output.commandSucceeded(commandNumber);
        }
        result.complete(new TestCommandResult(code.intValue(), text()));
      } catch (IOException | RuntimeException e) {
        result.completeExceptionally(e);
      }
    }

    /**
     * The engine reports the end of a command before the exit of the container that caused it, so
     * this waits for a while if the command was killed.
     */
    private boolean hasContainerStopped(long exitCode) {
      long deadline = System.nanoTime() + CONTAINER_EXIT_DELAY.toNanos();
      while (!containerExited.getAsBoolean()
          && Boolean.TRUE.equals(
              client.inspectContainerCmd(container).exec().getState().getRunning())) {
        if (exitCode < FIRST_RESERVED_EXIT_CODE
            || isCancelled
            || System.nanoTime() - deadline > 0) {
          return false;
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
      return true;
    }

    @Override
    public CompletionStage<TestCommandResult> onExit() {
      return result.minimalCompletionStage();
    }

    /**
     * Kills the command. The Docker API cannot stop an exec, so a helper container in the same PID
     * namespace does it.
     */
    @Override
    public void cancel() {
      isCancelled = true;
      var _ = launched.thenAcceptAsync(Execution::killProcesses, workers);
    }

    private void killProcesses() {
      if (result.isDone()) {
        return;
      }
      String helper = "";
      try {
        helper =
            client
                .createContainerCmd(Pod.IMAGE)
                .withLabels(labels)
                .withCmd("sh", "-c", KILL_MARKED_SCRIPT, MARKER_VARIABLE + "=" + marker)
                .withHostConfig(
                    HostConfig.newHostConfig()
                        .withPidMode("container:" + container)
                        .withNetworkMode("none")
                        .withCapAdd(Capability.SYS_PTRACE))
                .exec()
                .getId();
        client.startContainerCmd(helper).exec();
        client.waitContainerCmd(helper).start().awaitStatusCode();
      } catch (RuntimeException e) {
        result.completeExceptionally(
            new IOException("cannot kill the command: " + e.getMessage(), e));
      } finally {
        if (!helper.isEmpty()) {
          DockerSweeper.remove(client, helper);
        }
      }
    }
  }
}
