package dev.faultline.harness.linux;

import java.util.ArrayList;
import java.util.List;

/**
 * Whether a signal has stopped a process, as SIGSTOP does until SIGCONT comes, and what its parent
 * has not heard of that.
 */
final class GroupStop {

  /** What wait4(2) tells of a stop, with the signal above that, and of its end. */
  static final int STOPPED = 0x7f;

  static final int CONTINUED = 0xffff;

  // What those who wait want to hear of.
  private static final int STOPS = 2;
  private static final int ENDS_OF_STOPS = 8;

  private final List<LinuxThread> held = new ArrayList<>();
  private boolean isStopped;
  private int status;

  boolean isStopped() {
    return isStopped;
  }

  /** Keeps a thread that could go on until the process does. */
  void hold(LinuxThread thread) {
    held.add(thread);
  }

  void begin(int signal) {
    isStopped = true;
    status = signal << Byte.SIZE | STOPPED;
  }

  /** Ends it; returns the threads that can go on. */
  List<LinuxThread> end() {
    isStopped = false;
    status = CONTINUED;
    List<LinuxThread> free = List.copyOf(held);
    held.clear();
    return free;
  }

  // What the parent hears.

  /** Returns what a parent that waits with {@code options} is told of it; 0 for nothing. */
  int news(int options) {
    int asked = status == CONTINUED ? ENDS_OF_STOPS : STOPS;
    return (options & asked) != 0 ? status : 0;
  }

  /** Notes that the parent knows. */
  void told() {
    status = 0;
  }
}
