package dev.faultline.harness.simulation;

/**
 * One occurrence of a fault that the simulator chose at random. Two runs that are identical up to
 * that moment report equal values, so a value from one run identifies the fault in the other.
 *
 * @param nanos the simulator's time
 * @param node the affected node, or the sender of the affected message
 * @param subject the receiver of a message, the name of a file or function, or empty
 * @param durationNanos the length of a delay or stall, or 0
 */
public record InjectedFault(
    long nanos, Kind kind, String node, String subject, long durationNanos) {

  /** The faults that can be suppressed individually. */
  public enum Kind {
    /** A message arrives late. On a TCP connection, a lost segment has this effect too. */
    DELAY,
    /** A message outside a TCP connection is lost. */
    DROP,
    /** A sync takes much longer than usual. */
    STALL,
    /** The power of a node fails briefly. */
    POWER_LOSS,
    /** A power loss discards the unsynced changes of one file. */
    LOST_WRITE,
    /** A thread is suspended inside the function that the subject names. */
    THREAD_STALL
  }
}
