package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Signal.SIGKILL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.faultline.harness.linux.fs.ContainerFileSystem;
import dev.faultline.harness.simulation.programs.ContainerCommand;
import dev.faultline.harness.system.Launch;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A command in a running container. Its processes belong to the container's {@link LinuxNode}, but
 * are not under test: they have no failpoints, breakpoints or coverage.
 */
public final class RunningCommand implements ContainerCommand {
  private static final int NOT_EXECUTABLE_EXIT_CODE = 126;
  private static final int NOT_FOUND_EXIT_CODE = 127;
  private static final int SIGNAL_EXIT_CODE_BASE = 128;

  /** Of longer output, the end is kept. */
  private static final int MAX_OUTPUT_BYTES = 16 << 20;

  private final SimulatedKernel kernel;
  private final LinuxNode node;
  private final Path output;
  private final Path outputOnHost;
  private final Set<String> notes = new LinkedHashSet<>();
  private final CompletableFuture<Result> result = new CompletableFuture<>();
  private final Refusals refusals;
  private boolean hasExited;

  private RunningCommand(SimulatedKernel kernel, LinuxNode node) throws IOException {
    this.kernel = kernel;
    this.node = node;
    this.refusals = new Refusals(kernel.scheduler()::nowNanos, /* isCommand= */ true);
    this.output = ContainerFileSystem.SIMULATOR_FILES.resolve("output-" + node.processes().size());
    this.outputOnHost = Files.createFile(node.view().onHost(output));
  }

  /** Starts a command in the container of {@code node}. */
  public static ContainerCommand start(SimulatedKernel kernel, LinuxNode node, Launch launch)
      throws IOException {
    RunningCommand command = new RunningCommand(kernel, node);
    kernel.onTracerThread(() -> command.launch(launch));
    return command;
  }

  private void launch(Launch launch) {
    if (node.isTerminating()) { // The main process has exited, but the caller cannot know yet.
      notifyExit(SIGKILL);
      return;
    }
    try {
      kernel.lifecycle().startInContainer(node, launch, this);
    } catch (IOException e) {
      notes.add(e.getMessage() + "\n");
      finish(e instanceof FileNotFoundException ? NOT_FOUND_EXIT_CODE : NOT_EXECUTABLE_EXIT_CODE);
    }
  }

  /** Converts a status of wait(2) to an exit code, as a shell does. */
  public static int exitCode(int waitStatus) {
    int signal = waitStatus & 0x7f;
    return signal == 0 ? waitStatus >> Byte.SIZE & 0xff : SIGNAL_EXIT_CODE_BASE + signal;
  }

  /** Returns the file in the container that receives the output. */
  Path output() {
    return output;
  }

  void reportUnsupported(String feature) {
    refusals.add(feature);
    notes.add("[simulation: the simulator does not provide " + feature + "]\n");
  }

  /** Reports the exit of the command's first process. */
  void notifyExit(int waitStatus) {
    finish(exitCode(waitStatus));
  }

  private void finish(int exitCode) {
    hasExited = true;
    Result ended =
        new Result(exitCode, takeOutput() + String.join("", notes), refusals.possibleExitCause());
    // If the main process has exited, its report is about to be posted, and must come first.
    kernel.scheduler().post(() -> kernel.scheduler().post(() -> result.complete(ended)));
  }

  private String takeOutput() {
    if (!Files.isRegularFile(outputOnHost, NOFOLLOW_LINKS)) {
      return "";
    }
    try (InputStream in = Files.newInputStream(outputOnHost, NOFOLLOW_LINKS)) {
      in.skipNBytes(Math.max(0, Files.size(outputOnHost) - MAX_OUTPUT_BYTES));
      Files.delete(outputOnHost);
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public CompletionStage<Result> onExit() {
    return result;
  }

  @Override
  public void cancel() {
    if (!hasExited) {
      kernel.onTracerThread(() ->
          List.copyOf(node.processes()).reversed().stream()
              .filter(process -> equals(process.command()))
              .forEach(kernel.lifecycle()::kill));
    }
  }
}
