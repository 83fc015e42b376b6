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

  private static final class Moment {
    private final String name;
    private final int number;
    private long count;
    private long lastNanos;

    /** The numbers of the coverage points that this one has closely followed. */
    private final BitSet followed = new BitSet();

    private Moment(String name, int number) {
      this.name = name;
      this.number = number;
    }
  }

  private final Map<String, Moment> byName = new HashMap<>();
  private final List<Moment> inOrder = new ArrayList<>();
  private final SortedMap<String, Long> combinations = new TreeMap<>();
  private @Nullable Moment last;

  /** Records that a coverage point has been reached. */
  void reached(String name, long nowNanos) {
    Moment moment = byName.get(name);
    if (moment == null) {
      moment = new Moment(name, inOrder.size());
      byName.put(name, moment);
      inOrder.add(moment);
    }
    // If the same point repeats, its pairs with all other points were recorded last time.
    List<Moment> before = moment == last ? List.of(moment) : inOrder;
    for (Moment earlier : before) {
      if (nowNanos - earlier.lastNanos <= TOGETHER_NANOS
          && earlier.count > 0
          && !moment.followed.get(earlier.number)) {
        moment.followed.set(earlier.number);
        combinations.put(earlier.name + ", then " + name, nowNanos);
      }
    }
    moment.count++;
    moment.lastNanos = nowNanos;
    last = moment;
  }

  /** Returns how often each coverage point was reached. */
  SortedMap<String, Long> counts() {
    SortedMap<String, Long> counts = new TreeMap<>();
    inOrder.forEach(moment -> counts.put(moment.name, moment.count));
    return counts;
  }

  /** Returns the time, in nanoseconds, at which each pair first occurred. */
  SortedMap<String, Long> combinations() {
    return Collections.unmodifiableSortedMap(combinations);
  }
}
