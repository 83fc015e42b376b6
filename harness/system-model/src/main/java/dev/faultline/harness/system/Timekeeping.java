package dev.faultline.harness.system;

import java.util.Locale;

/** How a system's nodes read the time, which determines the clock faults that can be injected. */
public enum Timekeeping {
  /** Not declared. All clock faults are available in a simulated cluster, and none elsewhere. */
  UNKNOWN("it does not declare how its nodes read the time"),
  /**
   * Nodes read the time from the kernel without libc, as Go programs do, so the calls cannot be
   * intercepted.
   */
  KERNEL(
      "its nodes read the time from the kernel without libc, so the calls cannot be intercepted"),
  /**
   * Nodes read the time through libc. If libfaketime is installed (Debian package faketime), the
   * wall clock of a process can be changed. Monotonic clocks are unaffected.
   */
  LIBC(
      "its nodes read the time through libc, so only the wall clock of a process can be set,"
          + " and only if libfaketime is installed (Debian: apt install faketime)"),
  /** Nodes use only a monotonic clock, and ignore the wall clock. */
  MONOTONIC("its nodes never read the wall clock, so setting it has no effect"),
  /**
   * Nodes use only a monotonic clock, and expose it on their metrics port. {@code GET /clock}
   * returns its value in nanoseconds, and {@code POST /clock?rate=1.5} makes it run at 1.5 times
   * the normal speed.
   */
  SERVED("its nodes never read the wall clock, so setting it has no effect");

  private final String reason;

  Timekeeping(String reason) {
    this.reason = reason;
  }

  /** Returns whether nodes depend on their machine's wall clock, or might do so. */
  public boolean mayUseWallClock() {
    return switch (this) {
      case UNKNOWN, KERNEL, LIBC -> true;
      case MONOTONIC, SERVED -> false;
    };
  }

  /** Returns the name of this value in a system file. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns a clause about the system that explains why a clock fault is unsupported. */
  public String reason() {
    return reason;
  }
}
