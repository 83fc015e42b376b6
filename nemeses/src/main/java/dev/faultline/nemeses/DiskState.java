package dev.faultline.nemeses;

import java.time.Duration;

/**
 * The faults applied to a node's disk.
 *
 * @param syncDelay the additional latency of each fsync
 * @param full whether writes fail because there is no space
 * @param failing whether every fsync fails
 * @param losesUnsyncedWrites whether unsynced writes are lost when the node goes down
 */
public record DiskState(
    Duration syncDelay, boolean full, boolean failing, boolean losesUnsyncedWrites) {

  /** The fsync delay that represents a stalled disk. The fault is healed before it elapses. */
  public static final Duration STALL_DELAY = Duration.ofHours(1);

  /** A disk without any fault. */
  public static final DiskState HEALTHY = new DiskState(Duration.ZERO, false, false, false);

  /** Returns whether any disk operations fail with an error. */
  public boolean returnsErrors() {
    return full || failing;
  }

  /** Combines this state with {@code other}, keeping the worse value of each property. */
  public DiskState and(DiskState other) {
    return new DiskState(
        syncDelay.compareTo(other.syncDelay) > 0 ? syncDelay : other.syncDelay,
        full || other.full,
        failing || other.failing,
        losesUnsyncedWrites || other.losesUnsyncedWrites);
  }
}
