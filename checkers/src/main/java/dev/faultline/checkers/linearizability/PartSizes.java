package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Budget;

/**
 * The memory limits that determine how a large history is divided into parts.
 *
 * @param memoryBytes the memory available for checking one part
 * @param heapBytes the maximum heap size
 * @param bytesPerEvent the estimated bytes per event during a check
 */
record PartSizes(long memoryBytes, long heapBytes, int bytesPerEvent) {

  /** The estimated bytes per event during a check, including headroom. */
  static final int BYTES_PER_EVENT = 80;

  /** The minimum bytes per event in columnar storage. */
  private static final int MIN_BYTES_PER_EVENT = 32;

  /** Returns the limits for {@code budget}, using at most half of the heap. */
  static PartSizes within(Budget budget) {
    return within(budget.memoryBytes(), Runtime.getRuntime().maxMemory(), BYTES_PER_EVENT);
  }

  static PartSizes within(long budgetBytes, long heapBytes, int bytesPerEvent) {
    return new PartSizes(Math.min(budgetBytes, heapBytes / 2), heapBytes, bytesPerEvent);
  }

  long maxEvents() {
    return memoryBytes / bytesPerEvent;
  }

  /** Returns whether a part with {@code events} events is too large even to load. */
  boolean exceedsHeap(long events) {
    return events * MIN_BYTES_PER_EVENT > heapBytes;
  }
}
