package dev.faultline.harness.linux.task;

import dev.faultline.harness.simulation.NodeSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/** Takes the stacks and core files of all processes of a node. */
public final class LinuxSnapshots {

  private LinuxSnapshots() {}

  /**
   * Writes {@code core.PID} into {@code directory} for each process, unless that is null, and
   * returns all stacks.
   */
  public static NodeSnapshot take(SimulatedKernel kernel, LinuxNode node, @Nullable Path directory)
      throws IOException {
    List<NodeSnapshot.ThreadStack> stacks = new ArrayList<>();
    List<NodeSnapshot.Core> cores = new ArrayList<>();
    try {
      kernel.onTracerThread(() -> {
        for (LinuxProcess process : node.processes()) {
          if (!process.hasExited()) {
            Path program = programOf(process);
            if (directory != null) {
              cores.add(new NodeSnapshot.Core(writeCore(process, directory), program));
            }
            for (LinuxThread thread : process.threads()) {
              String title =
                  "thread %d of process %d (%s): %s"
                      .formatted(
                          thread.tid(),
                          process.pid(),
                          program.getFileName(),
                          describeState(thread));
              stacks.add(new NodeSnapshot.ThreadStack(title, thread.stack()));
            }
          }
        }
      });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return new NodeSnapshot(stacks, cores);
  }

  private static String describeState(LinuxThread thread) {
    return thread.isBlocked() && !thread.isOnRunQueue()
        ? "blocked in " + SyscallFormatter.call(thread)
        : "runnable";
  }

  private static Path programOf(LinuxProcess process) {
    return Uncheck.get(() ->
        process.node().view().codeFile(Files.readSymbolicLink(FdInfo.procPath(process, "exe"))));
  }

  private static Path writeCore(LinuxProcess process, Path directory) {
    try {
      Path file = directory.resolve("core." + process.pid());
      new CoreFile(process, directory.toAbsolutePath().resolve(NodeSnapshot.DATA)).write(file);
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
