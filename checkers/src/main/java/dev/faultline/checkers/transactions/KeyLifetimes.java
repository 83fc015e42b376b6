package dev.faultline.checkers.transactions;

import dev.faultline.checkers.json.Json;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Finds the keys within the {@link ScanWindow} of each scan. Scans must be queried in the order in
 * which they were added.
 */
final class KeyLifetimes {
  /** Only later scans can show whether a write with an unknown outcome took effect. */
  private static final int MARGINS_AFTER_UNKNOWN_WRITE = 16;

  /** The events between which a key is covered. */
  private record Span(int key, long start, long end) {}

  private final ScanWindow window;
  private final VersionTable versions;
  private final Map<Integer, Span> spans = new HashMap<>();
  private final Queue<Span> future = new PriorityQueue<>(Comparator.comparingLong(Span::start));
  private final NavigableMap<Json, Span> current = new TreeMap<>(Selection.KEY_ORDER);

  /** The transactions with scans that are still to be queried, the first to begin first. */
  private final Queue<Transaction> scanners =
      new PriorityQueue<>(Comparator.comparingInt(Transaction::invocation));

  private boolean isComplete;

  KeyLifetimes(ScanWindow window, VersionTable versions) {
    this.window = window;
    this.versions = versions;
  }

  void addWrite(int key, Transaction writer) {
    if (!writer.isFailed()) {
      long end =
          writer.isOk()
              ? (long) writer.completion() + window.margin()
              : (writer.completion() == Transaction.NEVER
                      ? writer.invocation()
                      : writer.completion())
                  + (long) MARGINS_AFTER_UNKNOWN_WRITE * window.margin();
      spans.merge(
          key,
          new Span(key, writer.invocation() - window.margin(), end),
          (one, other) ->
              new Span(key, Math.min(one.start, other.start), Math.max(one.end, other.end)));
    }
  }

  void addScan(Transaction scanner) {
    scanners.add(scanner);
  }

  /**
   * Returns the keys that a scan of {@code scanner} covers. They include those that it writes
   * itself.
   */
  List<Integer> keysNear(Transaction scanner, Selection selection) {
    if (!isComplete) {
      isComplete = true;
      window.alwaysCovered().stream()
          .map(versions::key)
          .forEach(key -> spans.put(key, new Span(key, -1, Long.MAX_VALUE)));
      future.addAll(spans.values());
    }
    while (!future.isEmpty() && future.element().start <= scanner.completion()) {
      Span span = future.remove();
      current.put(versions.name(span.key), span);
    }
    while (scanners.element().completion() < scanner.completion()) {
      scanners.remove();
    }
    int earliest = scanners.element().invocation();
    Collection<Span> inRange = selection.valuesInRange(current);
    inRange.removeIf(span -> span.end < earliest);
    return inRange.stream()
        .filter(span -> span.end >= scanner.invocation())
        .map(Span::key)
        .toList();
  }
}
