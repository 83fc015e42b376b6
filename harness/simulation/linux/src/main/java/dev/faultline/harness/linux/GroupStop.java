package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Wait.WCONTINUED;
import static dev.faultline.harness.linux.abi.Wait.WSTOPPED;
import static dev.faultline.harness.linux.abi.Wait.W_CONTINUED;
import static dev.faultline.harness.linux.abi.Wait.W_STOPPED;

import java.util.ArrayList;
import java.util.List;

/**
 * Whether a signal has stopped a process, as SIGSTOP does until SIGCONT comes, and what its parent
 * has not heard of that.
 */
final class GroupStop {

  private final List<LinuxThread> parked = new ArrayList<>();
  private boolean isStopped;
  private int status;

  boolean isStopped() {
    return isStopped;
  }

  /** Keeps a thread that could go on until the process does. */
  void park(LinuxThread thread) {
    parked.add(thread);
  }

  void begin(int signal) {
    isStopped = true;
    status = signal << Byte.SIZE | W_STOPPED;
  }

  /** Ends it; returns the threads that can go on. */
  List<LinuxThread> end() {
    isStopped = false;
    status = W_CONTINUED;
    List<LinuxThread> runnable = List.copyOf(parked);
    parked.clear();
    return runnable;
  }

  // What the parent hears.

  /** Returns what a parent that waits with {@code options} is told of it; 0 for nothing. */
  int unreportedStatus(int options) {
    int option = status == W_CONTINUED ? WCONTINUED : WSTOPPED;
    return (options & option) != 0 ? status : 0;
  }

  /** Notes that the parent knows. */
  void markReported() {
    status = 0;
  }
}
