package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Signal.SIGIO;
import static dev.faultline.harness.simulation.kernel.Poll.POLLERR;
import static dev.faultline.harness.simulation.kernel.Poll.POLLHUP;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;

import dev.faultline.harness.simulation.kernel.Descriptor;

/**
 * Sends SIGIO to the owner of an open file when input arrives. See O_ASYNC and F_SETOWN in
 * fcntl(2).
 */
public final class SignalDrivenIo implements Descriptor.Watcher {

  private final SimulatedKernel kernel;
  private final LinuxNode node;
  private final Descriptor file;
  private boolean isEnabled;
  private int owner;

  SignalDrivenIo(LinuxThread creator, Descriptor file) {
    this.kernel = creator.kernel();
    this.node = creator.process().node();
    this.file = file;
    file.watch(this);
  }

  /** Returns whether O_ASYNC is set. */
  public boolean isEnabled() {
    return isEnabled;
  }

  public void setEnabled(boolean isEnabled) {
    this.isEnabled = isEnabled;
  }

  /** Returns the virtual pid that gets the signal, a negated process group id, or 0 if unset. */
  public int owner() {
    return owner;
  }

  public void setOwner(int owner) {
    this.owner = owner;
  }

  @Override
  public void changed(int ready) {
    if (isEnabled && !file.isClosed() && (ready & (POLLIN | POLLHUP | POLLERR)) != 0) {
      // Use a separate task, because another thread may be in the middle of a system call now.
      var _ = kernel.scheduler().forAnyThread().after(0, this::signalOwner);
    }
  }

  private void signalOwner() {
    for (LinuxProcess each : node.processes()) {
      if ((each.pid() == owner || each.pgid() == -owner) && !each.hasExited()) {
        kernel.lifecycle().signals().sendFromTimer(each, null, SIGIO);
      }
    }
  }
}
