package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Signal.SIGTERM;

import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.ProcessLifecycle;
import dev.faultline.harness.linux.task.SignalInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A program that is a file of the host. */
record HostProgram(ProgramInvocation invocation, FileSystemView view, Path workingDirectory)
    implements MachineProgram {
  @Override
  public FileSystemView prepareStart(ProcessLifecycle lifecycle, LinuxDisk disk) {
    return view;
  }

  @Override
  public void start(ProcessLifecycle lifecycle, LinuxNode node) throws IOException {
    ProgramInvocation portable = PortableInvocation.of(invocation, view);
    lifecycle.start(node, portable.command(), portable.environment(), workingDirectory);
  }

  @Override
  public void terminate(ProcessLifecycle lifecycle, LinuxNode node) {
    for (LinuxProcess each : List.copyOf(node.processes())) {
      if (!each.hasExited()) {
        lifecycle.signals().send(each, SignalInfo.toProcess(SIGTERM, 0));
      }
    }
  }

  @Override
  public void losePower() throws IOException {
    view.directories().losePower();
  }

  @Override
  public void uninstall(LinuxDisk disk) {}
}
