package dev.faultline.harness.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the coverage points that a cluster's nodes reach: how often each was reached, and which
 * pairs occurred in close succession. Many bugs require such a pair.
 */
final class CoveragePoints {

  /** The maximum interval between two coverage points that count as a pair. */
  private static final long TOGETHER_NANOS = Duration.ofSeconds(1).toNanos();

  private static final class Point {
    private final String name;
    private final int number;
    private long count;
    private long lastNanos;

    /** The numbers of the coverage points that this one has closely followed. */
    private final BitSet followed = new BitSet();

    private Point(String name, int number) {
      this.name = name;
      this.number = number;
    }
  }

  private final Map<String, Point> byName = new HashMap<>();
  private final List<Point> inOrder = new ArrayList<>();
  private final SortedMap<String, Long> combinations = new TreeMap<>();
  private @Nullable Point last;

  /** Records that a coverage point has been reached. */
  void reached(String name, long nowNanos) {
    Point point = byName.get(name);
    if (point == null) {
      point = new Point(name, inOrder.size());
      byName.put(name, point);
      inOrder.add(point);
    }
    // If the same point repeats, its pairs with all other points were recorded last time.
    List<Point> before = point == last ? List.of(point) : inOrder;
    for (Point earlier : before) {
      if (nowNanos - earlier.lastNanos <= TOGETHER_NANOS
          && earlier.count > 0
          && !point.followed.get(earlier.number)) {
        point.followed.set(earlier.number);
        combinations.put(earlier.name + ", then " + name, nowNanos);
      }
    }
    point.count++;
    point.lastNanos = nowNanos;
    last = point;
  }

  /** Returns how often each coverage point was reached. */
  SortedMap<String, Long> counts() {
    SortedMap<String, Long> counts = new TreeMap<>();
    inOrder.forEach(point -> counts.put(point.name, point.count));
    return counts;
  }

  /** Returns the time, in nanoseconds, at which each pair first occurred. */
  SortedMap<String, Long> combinations() {
    return Collections.unmodifiableSortedMap(combinations);
  }
}
