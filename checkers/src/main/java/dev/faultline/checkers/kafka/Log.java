package dev.faultline.checkers.kafka;

import dev.faultline.checkers.json.Json;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The known messages of one partition, indexed by value and by offset. */
final class Log {
  final String key;
  final Map<Json, Message> messages = new HashMap<>();
  final Map<Long, Message> byOffset = new HashMap<>();

  /** The lowest offset that was acknowledged to a producer. */
  long minAcknowledgedOffset = Long.MAX_VALUE;

  /** The highest acknowledged offset, keyed by the completion event at which it was reached. */
  final NavigableMap<Integer, Long> maxOffsetByEvent = new TreeMap<>();

  private long @Nullable [] sortedOffsets;

  Log(String key) {
    this.key = key;
  }

  @Nullable Message at(long offset) {
    return byOffset.get(offset);
  }

  /** Returns the offsets of the known messages, in ascending order. */
  long[] offsets() {
    if (sortedOffsets == null || sortedOffsets.length < byOffset.size()) {
      sortedOffsets = byOffset.keySet().stream().mapToLong(Long::longValue).sorted().toArray();
    }
    return sortedOffsets;
  }

  /**
   * Returns the index in {@code offsets()} of the first known offset greater than {@code offset}.
   */
  int indexAfter(long offset) {
    int found = Arrays.binarySearch(offsets(), offset);
    return found < 0 ? -found - 1 : found + 1;
  }

  String excerptAround(long offset) {
    int middle = Math.max(0, indexAfter(offset) - 1);
    return "the log of %s: %s"
        .formatted(
            key.isEmpty() ? "the only key" : key,
            Arrays.stream(
                    offsets(), Math.max(0, middle - 2), Math.min(offsets().length, middle + 4))
                .mapToObj(knownOffset ->
                    knownOffset
                        + " → "
                        + LogViolations.text(
                            Objects.requireNonNull(byOffset.get(knownOffset)).value))
                .collect(Collectors.joining(", ")));
  }
}
