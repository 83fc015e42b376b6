package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Signal.SIGKILL;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.linux.fs.ContainerFileSystem;
import dev.faultline.harness.linux.fs.ContainerStorage;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.fs.PrivateDirectories;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.ProcessLifecycle;
import dev.faultline.harness.linux.task.SignalInfo;
import dev.faultline.harness.simulation.programs.NodeContainer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A program in a container, whose writable layer exists from the first start until it is
 * uninstalled.
 */
final class InstalledContainer implements MachineProgram {
  private final NodeContainer definition;
  private final ContainerStorage storage;
  private final PrivateDirectories directories;
  private final int stopSignal;
  private @Nullable ContainerFileSystem files;

  InstalledContainer(
      NodeContainer definition, ContainerStorage storage, PrivateDirectories directories)
      throws EnvironmentException {
    this.definition = definition;
    this.storage = storage;
    this.directories = directories;
    this.stopSignal =
        SignalNames.parse(definition.stopSignal())
            .orElseThrow(() ->
                new EnvironmentException(
                    "the stop signal '%s' of %s is unknown"
                        .formatted(definition.stopSignal(), definition.hostName()),
                    "Use a name such as SIGTERM, or a number from 1 to 64."));
  }

  ContainerStorage storage() {
    return storage;
  }

  /** See {@link ContainerFileSystem#copyOtherFiles}. Does nothing before the first start. */
  void copyOtherFiles(Path to) throws IOException {
    if (files != null) {
      files.copyOtherFiles(to);
    }
  }

  /** Returns a container that has the volumes of this one. */
  InstalledContainer successor(NodeContainer next) throws EnvironmentException {
    return new InstalledContainer(next, storage, directories);
  }

  @Override
  public FileSystemView prepareStart(ProcessLifecycle lifecycle, LinuxDisk disk)
      throws IOException {
    if (files == null) {
      files = lifecycle.createContainer(definition, storage, disk);
    }
    files.prepareStart();
    disk.clearIpc(); // Docker creates an IPC namespace for each start.
    return new FileSystemView(files, directories, disk.model().directory());
  }

  @Override
  public void start(ProcessLifecycle lifecycle, LinuxNode node) throws IOException {
    lifecycle.startInContainer(node, definition.launch(), null);
  }

  @Override
  public void terminate(ProcessLifecycle lifecycle, LinuxNode node) {
    LinuxProcess main = node.processes().getFirst();
    if (stopSignal == SIGKILL) {
      lifecycle.kill(main);
    } else if (!main.hasExited()) {
      lifecycle.signals().send(main, SignalInfo.toProcess(stopSignal, 0));
    }
  }

  @Override
  public void losePower() {
    // Every start empties the tmpfs mounts.
  }

  @Override
  public void uninstall(LinuxDisk disk) throws IOException {
    try (ContainerFileSystem _ = files) {
      files = null;
      disk.setMounts(List.of(), UnaryOperator.identity());
    }
  }
}
