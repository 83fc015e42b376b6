package dev.faultline.harness.simulation;

import java.util.HashMap;
import java.util.Map;

/**
 * Tracks how rare each message type is, so that faults can target rare ones. Most traffic consists
 * of a few types, whereas a handful of votes decides an election. Uniformly random faults would
 * hardly ever hit those.
 */
final class MessageRarity {

  /** The maximum value that {@link #recordAndGetRarity} returns. */
  static final double MAX_RARITY = 16;

  private static final class Count {
    private long messageCount;
  }

  private final Map<Class<?>, Count> countsByType = new HashMap<>(); // Never iterated.
  private long messageCount;

  /**
   * Counts a message of type {@code kind}, and returns how many times rarer than average that type
   * is. The result is at least 1.
   */
  double recordAndGetRarity(Class<?> kind) {
    Count count = countsByType.computeIfAbsent(kind, _ -> new Count());
    count.messageCount++;
    messageCount++;
    double average = (double) messageCount / countsByType.size();
    return Math.clamp(average / count.messageCount, 1, MAX_RARITY);
  }
}
