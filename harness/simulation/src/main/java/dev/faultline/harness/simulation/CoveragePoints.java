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
  private static final long PAIR_WINDOW_NANOS = Duration.ofSeconds(1).toNanos();

  private static final class Point {
    private final String name;
    private final int index;
    private long hitCount;
    private long lastHitNanos;

    /** The numbers of the coverage points that this one has closely followed. */
    private final BitSet predecessors = new BitSet();

    private Point(String name, int index) {
      this.name = name;
      this.index = index;
    }
  }

  private final Map<String, Point> byName = new HashMap<>();
  private final List<Point> pointsByIndex = new ArrayList<>();
  private final SortedMap<String, Long> pairFirstSeenNanos = new TreeMap<>();
  private @Nullable Point lastHitPoint;

  /** Records that a coverage point has been reached. */
  void recordHit(String name, long nowNanos) {
    Point point = byName.get(name);
    if (point == null) {
      point = new Point(name, pointsByIndex.size());
      byName.put(name, point);
      pointsByIndex.add(point);
    }
    // If the same point repeats, its pairs with all other points were recorded last time.
    List<Point> candidates = point == lastHitPoint ? List.of(point) : pointsByIndex;
    for (Point earlier : candidates) {
      if (nowNanos - earlier.lastHitNanos <= PAIR_WINDOW_NANOS
          && earlier.hitCount > 0
          && !point.predecessors.get(earlier.index)) {
        point.predecessors.set(earlier.index);
        pairFirstSeenNanos.put(earlier.name + ", then " + name, nowNanos);
      }
    }
    point.hitCount++;
    point.lastHitNanos = nowNanos;
    lastHitPoint = point;
  }

  /** Returns how often each coverage point was reached. */
  SortedMap<String, Long> counts() {
    SortedMap<String, Long> counts = new TreeMap<>();
    pointsByIndex.forEach(point -> counts.put(point.name, point.hitCount));
    return counts;
  }

  /** Returns the time, in nanoseconds, at which each pair first occurred. */
  SortedMap<String, Long> pairFirstSeenNanos() {
    return Collections.unmodifiableSortedMap(pairFirstSeenNanos);
  }
}
