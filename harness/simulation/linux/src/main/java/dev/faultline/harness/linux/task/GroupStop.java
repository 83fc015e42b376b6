package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Wait.WCONTINUED;
import static dev.faultline.harness.linux.abi.Wait.WSTOPPED;
import static dev.faultline.harness.linux.abi.Wait.W_CONTINUED;
import static dev.faultline.harness.linux.abi.Wait.W_STOPPED;

import java.util.ArrayList;
import java.util.List;

/**
 * The job-control state of a process: whether a signal such as SIGSTOP has stopped it, and which
 * change its parent has not yet waited for. ptrace(2) calls this state group-stop.
 */
public final class GroupStop {

  private final List<LinuxThread> parked = new ArrayList<>();
  private boolean isStopped;
  private int unreportedWaitStatus;

  public boolean isStopped() {
    return isStopped;
  }

  /** Holds a runnable thread until the process continues. */
  void park(LinuxThread thread) {
    parked.add(thread);
  }

  void markStoppedBy(int signal) {
    isStopped = true;
    unreportedWaitStatus = signal << Byte.SIZE | W_STOPPED;
  }

  /** Continues the process, and returns the threads that were parked. */
  List<LinuxThread> end() {
    isStopped = false;
    unreportedWaitStatus = W_CONTINUED;
    List<LinuxThread> runnable = List.copyOf(parked);
    parked.clear();
    return runnable;
  }

  // Reporting to the parent.

  /**
   * Returns the unreported wait status if WSTOPPED or WCONTINUED in {@code options} selects it,
   * else 0.
   */
  public int unreportedStatus(int options) {
    int option = unreportedWaitStatus == W_CONTINUED ? WCONTINUED : WSTOPPED;
    return (options & option) != 0 ? unreportedWaitStatus : 0;
  }

  /** Clears the status after the parent has waited for it. */
  public void markReported() {
    unreportedWaitStatus = 0;
  }
}
