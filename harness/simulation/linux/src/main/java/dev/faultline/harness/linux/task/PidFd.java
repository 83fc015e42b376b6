package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;

import dev.faultline.harness.simulation.kernel.Descriptor;
import org.jspecify.annotations.Nullable;

/** A descriptor that refers to a process, and becomes readable when it exits. See pidfd_open(2). */
public final class PidFd extends Descriptor {

  private final LinuxProcess process;

  private PidFd(LinuxProcess process) {
    super(process.node());
    this.process = process;
  }

  /**
   * Opens a close-on-exec descriptor for {@code target} in the calling process. {@code flags} may
   * have O_NONBLOCK.
   */
  public static int open(Call call, LinuxProcess target, long flags) {
    return OpenDescriptor.open(call, of(target), flags | O_CLOEXEC);
  }

  static PidFd of(LinuxProcess target) {
    PidFd file = new PidFd(target);
    target.pidFds().add(file);
    return file;
  }

  /** Returns the process that descriptor {@code fd} refers to, or null if it is no pidfd. */
  public static @Nullable LinuxProcess process(Call call, int fd) {
    OpenDescriptor file = OpenDescriptor.find(call, fd);
    return file != null && file.descriptor() instanceof PidFd pidFd ? pidFd.process : null;
  }

  void onExit() {
    changed(POLLIN);
  }

  @Override
  protected int events() {
    return process.hasExited() ? POLLIN : 0;
  }

  @Override
  protected void onClose() {
    process.pidFds().remove(this);
  }
}
