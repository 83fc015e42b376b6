package dev.faultline.harness.run.load;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Relates the timeouts of a group of requests to the <em>age</em> of their connections, which is
 * the number of answers that a connection has carried. Lost requests and stalls occur at any age,
 * and some connection outlives them. If a server stops answering used connections, none does. Not
 * thread-safe.
 */
final class HangPattern {
  private static final int MAX_HANGS = 256;

  /** The latest hangs among which a pattern may begin. */
  private static final int MAX_CANDIDATES = 64;

  // The hangs that suggest, and that confirm, a fixed and a varying limit of the age.
  private static final int SUSPECT_FIXED = 3;
  private static final int CONFIRM_FIXED = 4;
  private static final int SUSPECT_VARYING = 6;
  private static final int CONFIRM_VARYING = 12;

  /** Below this age, timeouts have similar ages by chance. */
  private static final int MIN_VARYING_AGE = 10;

  private static final double SIGNIFICANCE = 1e-6;

  /**
   * A request that timed out.
   *
   * @param answeredNanos when its connection carried its last answer
   * @param burst equal for requests between which nothing was served, as during one stall
   * @param wasOvertaken whether its node served a later request in the meantime
   */
  record Hang(
      String node,
      String kind,
      int age,
      long openedNanos,
      long answeredNanos,
      long invokedNanos,
      long waitedNanos,
      long burst,
      boolean wasOvertaken) {}

  private record Success(long nanos, int age) {}

  private final Deque<Hang> hangs = new ArrayDeque<>();

  /** The successes whose age no later one has reached, in order of time. */
  private final Deque<Success> peaks = new ArrayDeque<>();

  private long successes;
  private long timeouts;

  void served(long nanos, int age) {
    successes++;
    while (!peaks.isEmpty() && peaks.getLast().age() <= age) {
      peaks.removeLast();
    }
    peaks.add(new Success(nanos, age));
  }

  void timedOut(Hang hang) {
    timeouts++;
    hangs.add(hang);
    if (hangs.size() > MAX_HANGS) {
      hangs.remove();
    }
  }

  /** Returns the highest age at which a request succeeded since {@code nanos}; -1 if none did. */
  int maxAgeSince(long nanos) {
    return peaks.stream()
        .filter(peak -> peak.nanos() >= nanos)
        .mapToInt(Success::age)
        .findFirst()
        .orElse(-1);
  }

  /** Returns an age that connections seem unable to reach; 0 if there is no such suspicion. */
  int suspectedLimit() {
    int limit = 0;
    List<Hang> used = select(hang -> hang.age() > 0);
    for (Hang first : used.subList(Math.max(0, used.size() - MAX_CANDIDATES), used.size())) {
      long since = first.openedNanos();
      int maxAge = maxAgeSince(since);
      if (maxAge < 0 || 2 * first.age() <= maxAge) {
        continue;
      }
      List<Hang> later = used.stream().filter(hang -> hang.answeredNanos() >= since).toList();
      limit = Math.max(limit, limitOf(later.stream().filter(hang -> hang.age() > maxAge).toList()));
      List<Hang> overtaken = later.stream().filter(Hang::wasOvertaken).toList();
      if (areMostly(overtaken, hang -> isNear(hang, maxAge), SUSPECT_VARYING)) {
        limit = Math.max(limit, 2 * maxAge);
      }
    }
    return limit;
  }

  /** Like {@link #suspectedLimit}, for a limit that took effect only after the faults. */
  int suspectedLateLimit(long healedNanos, long recoveredNanos) {
    List<Hang> unrefuted =
        select(hang ->
            (hang.answeredNanos() >= healedNanos || hang.invokedNanos() >= recoveredNanos)
                && hang.age() > 0
                && hang.age() > maxAgeSince(hang.invokedNanos()));
    return limitOf(unrefuted);
  }

  private static int limitOf(List<Hang> hangs) {
    return hangs.size() < SUSPECT_FIXED
        ? 0
        : hangs.stream().mapToInt(Hang::age).max().orElseThrow();
  }

  void clear() {
    hangs.clear();
    peaks.clear();
    successes = 0;
    timeouts = 0;
  }

  /**
   * Returns the hangs that show a limit in a period without faults; empty if chance explains them.
   */
  List<Hang> confirmedHangs(long startNanos, long endNanos, long maxLatencyNanos) {
    int maxAge = maxAgeSince(startNanos);
    // A connection that has been silent since before the period may have been broken by a fault.
    // A client that waited less than another answer took may have given up too soon.
    List<Hang> all =
        select(hang -> hang.answeredNanos() >= startNanos && hang.waitedNanos() > maxLatencyNanos);
    List<Hang> beyond = all.stream().filter(hang -> hang.age() > maxAge).toList();
    int bursts = countBursts(beyond);
    if (bursts >= CONFIRM_FIXED && chanceOfTimeouts(bursts) < SIGNIFICANCE) {
      return beyond;
    }
    // Only a short life shows anything: other connections had the time to grow much older.
    Predicate<Hang> isAtLimit =
        hang ->
            isNear(hang, maxAge)
                && 3 * (hang.answeredNanos() - hang.openedNanos()) < endNanos - startNanos;
    return successes > 0 && areMostly(all, isAtLimit, CONFIRM_VARYING)
        ? all.stream().filter(isAtLimit).toList()
        : List.of();
  }

  /** Returns the probability that {@code count} requests, chosen at random, all timed out. */
  private double chanceOfTimeouts(int count) {
    double chance = 1;
    for (int i = 0; i < count; i++) {
      chance *= (double) (timeouts - i) / (timeouts + successes - i);
    }
    return chance;
  }

  private List<Hang> select(Predicate<Hang> test) {
    return hangs.stream().filter(test).toList();
  }

  private static boolean isNear(Hang hang, int maxAge) {
    return hang.age() >= MIN_VARYING_AGE && 2 * hang.age() > maxAge;
  }

  /** Returns whether four hangs in five pass {@code test}, in at least {@code minBursts} bursts. */
  private static boolean areMostly(List<Hang> hangs, Predicate<Hang> test, int minBursts) {
    List<Hang> matching = hangs.stream().filter(test).toList();
    return 5 * matching.size() >= 4 * hangs.size() && countBursts(matching) >= minBursts;
  }

  private static int countBursts(List<Hang> hangs) {
    return (int) hangs.stream().mapToLong(Hang::burst).distinct().count();
  }
}
