package dev.faultline.checkers.service;

/** Estimates how often requests fail while the system works, as with load shedding. */
final class UsualFailures {
  /** Only so many failures of each gap count, so that outages do not. */
  private static final int MAX_OF_GAP = 15;

  private long failures;
  private long successes;

  /** Adds the failures of a gap that has ended, and that success if it {@code isCounted}. */
  void add(int failuresOfGap, boolean isCounted) {
    failures += Math.min(failuresOfGap, MAX_OF_GAP);
    successes += isCounted && failuresOfGap < MAX_OF_GAP ? 1 : 0;
  }

  double rate() {
    return (failures + 1.0) / (failures + successes + 2);
  }
}
