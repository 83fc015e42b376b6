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

final class Log {
  final String key;
  final Map<Json, Message> messages = new HashMap<>();
  final Map<Long, Message> byOffset = new HashMap<>();

  /** The lowest offset that was acknowledged to a producer. */
  long begin = Long.MAX_VALUE;

  /** The highest acknowledged offset, keyed by the completion event at which it was reached. */
  final NavigableMap<Integer, Long> heads = new TreeMap<>();

  private long @Nullable [] sorted;

  Log(String key) {
    this.key = key;
  }

  @Nullable Message at(long offset) {
    return byOffset.get(offset);
  }

  long[] offsets() {
    if (sorted == null || sorted.length < byOffset.size()) {
      sorted = byOffset.keySet().stream().mapToLong(Long::longValue).sorted().toArray();
    }
    return sorted;
  }

  /**
   * Returns the index in {@code offsets()} of the first known offset greater than {@code offset}.
   */
  int after(long offset) {
    int found = Arrays.binarySearch(offsets(), offset);
    return found < 0 ? -found - 1 : found + 1;
  }

  String around(long offset) {
    int middle = Math.max(0, after(offset) - 1);
    return "the log of %s: %s"
        .formatted(
            key.isEmpty() ? "the only key" : key,
            Arrays.stream(
                    offsets(), Math.max(0, middle - 2), Math.min(offsets().length, middle + 4))
                .mapToObj(known ->
                    known
                        + " → "
                        + Complaints.text(Objects.requireNonNull(byOffset.get(known)).value))
                .collect(Collectors.joining(", ")));
  }
}
