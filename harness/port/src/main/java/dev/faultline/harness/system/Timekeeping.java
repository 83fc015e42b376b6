package dev.faultline.harness.system;

import java.util.Locale;

/** The way in which the nodes of a system tell the time: it decides which clocks can be wrong. */
public enum Timekeeping {
  /** The system does not say. In a simulated cluster all clocks can be wrong, elsewhere none. */
  UNKNOWN("it does not declare how its nodes read the time"),
  /** They ask the kernel itself, past libc, as Go programs do: nothing can come between. */
  KERNEL(
      "its nodes read the time from the kernel without libc, so the calls cannot be intercepted"),
  /**
   * They ask libc. Where libfaketime is installed (Debian's package faketime), it answers them, and
   * the wall clocks of processes can be set; monotonic ones stay right.
   */
  LIBC(
      "its nodes read the time through libc, so only the wall clock of a process can be set,"
          + " and only if libfaketime is installed (Debian: apt install faketime)"),
  /** They look at a monotonic clock only: the time of day does not matter to them. */
  MONOTONIC("its nodes never read the wall clock, so setting it has no effect"),
  /**
   * They look at a monotonic clock only, and serve it beside their metrics: {@code GET /clock}
   * answers with what it shows, in nanoseconds, and {@code POST /clock?rate=1.5} makes it go half
   * as fast again.
   */
  SERVED("its nodes never read the wall clock, so setting it has no effect");

  private final String reason;

  Timekeeping(String reason) {
    this.reason = reason;
  }

  /** Tells whether the nodes go by the clock of their machine, as far as is known. */
  public boolean asksTheMachine() {
    return switch (this) {
      case UNKNOWN, KERNEL, LIBC -> true;
      case MONOTONIC, SERVED -> false;
    };
  }

  /** Returns what a system's file calls this. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns why clocks that cannot be put wrong cannot, in a clause about the system. */
  public String reason() {
    return reason;
  }
}
