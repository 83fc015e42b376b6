package dev.faultline.harness.linux;

import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.ProcessLifecycle;
import java.io.IOException;

/**
 * The program that is installed on a {@link LinuxMachine}. Only the tracer thread may start or stop
 * it.
 */
sealed interface MachineProgram permits HostProgram, InstalledContainer {
  /** Prepares a start, and returns the files as the program will see them. */
  FileSystemView prepareStart(ProcessLifecycle lifecycle, LinuxDisk disk) throws IOException;

  /** Starts the main process of {@code node}. */
  void start(ProcessLifecycle lifecycle, LinuxNode node) throws IOException;

  /** Sends the signal that requests a graceful shutdown. */
  void terminate(ProcessLifecycle lifecycle, LinuxNode node);

  /** Deletes the files that a reboot clears. */
  void losePower() throws IOException;

  /** Releases what the starts have acquired. The program must not be running. */
  void uninstall(LinuxDisk disk) throws IOException;
}
