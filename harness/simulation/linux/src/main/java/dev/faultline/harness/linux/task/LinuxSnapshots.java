package dev.faultline.harness.linux.task;

import dev.faultline.harness.simulation.NodeSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Takes the stacks and core files of all processes of a node. */
public final class LinuxSnapshots {

  private LinuxSnapshots() {}

  /** Writes {@code core.PID} into {@code directory} for each process, and returns all stacks. */
  public static NodeSnapshot take(SimulatedKernel kernel, LinuxNode node, Path directory)
      throws IOException {
    List<NodeSnapshot.ThreadStack> stacks = new ArrayList<>();
    List<NodeSnapshot.Core> cores = new ArrayList<>();
    try {
      kernel.onTracerThread(() -> {
        for (LinuxProcess process : node.processes()) {
          if (!process.hasExited()) {
            NodeSnapshot.Core core = writeCore(process, directory);
            cores.add(core);
            for (LinuxThread thread : process.threads()) {
              String title =
                  "thread %d of process %d (%s): %s"
                      .formatted(
                          thread.tid(),
                          process.pid(),
                          core.program().getFileName(),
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

  private static NodeSnapshot.Core writeCore(LinuxProcess process, Path directory) {
    try {
      Path file = directory.resolve("core." + process.pid());
      Path link =
          Path.of("/proc", Integer.toString(process.threads().getFirst().tracee.tid()), "exe");
      new CoreFile(process, directory.toAbsolutePath().resolve(NodeSnapshot.DATA)).write(file);
      return new NodeSnapshot.Core(
          file, process.node().view().codeFile(Files.readSymbolicLink(link)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
