package dev.faultline.checkers.linearizability.search;

import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Counts the configurations that a search visits, and aborts the search when it exceeds its time or
 * memory limit.
 */
final class BudgetMeter {

  private static final int LIMIT_CHECK_INTERVAL_MASK = 16 - 1;

  private final Limits limits;
  private final long fixedBytes;
  private final List<LongSupplier> tableSizes = new ArrayList<>();
  private long visitedConfigurationCount;
  private long peakBytes;
  private boolean outOfMemory;

  /**
   * Creates a meter. {@code fixedBytes} is the memory already allocated before the search starts.
   */
  BudgetMeter(Limits limits, long fixedBytes) {
    this.limits = limits;
    this.fixedBytes = fixedBytes;
    peakBytes = fixedBytes;
  }

  void trackMemory(LongSupplier bytes) {
    tableSizes.add(bytes);
  }

  /**
   * Counts one configuration, and periodically checks the limits.
   *
   * @throws BudgetExceededException if the time or memory limit is exceeded
   */
  void tick() {
    if ((visitedConfigurationCount++ & LIMIT_CHECK_INTERVAL_MASK) != 0) {
      return;
    }
    limits.check();
    long tableBytes = tableBytes();
    peakBytes = Math.max(peakBytes, fixedBytes + tableBytes);
    // Tables grow by doubling, and the old and new copies coexist during a resize.
    outOfMemory = 2 * tableBytes + fixedBytes > limits.memoryBytes();
    if (outOfMemory) {
      throw new BudgetExceededException();
    }
  }

  private long tableBytes() {
    return tableSizes.stream().mapToLong(LongSupplier::getAsLong).sum();
  }

  /** Returns the limits, for polling in loops that do not produce configurations. */
  Limits limits() {
    return limits;
  }

  boolean outOfMemory() {
    return outOfMemory;
  }

  long visitedConfigurationCount() {
    return visitedConfigurationCount;
  }

  long peakBytes() {
    return Math.max(peakBytes, fixedBytes + tableBytes());
  }
}
