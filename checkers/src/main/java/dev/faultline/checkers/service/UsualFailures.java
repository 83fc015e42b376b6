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

  /**
   * Returns the probability of {@code streak} failures in a row, by Laplace's rule of succession.
   * If the streak {@code wasAdded}, it is no evidence for itself.
   */
  double probabilityOf(int streak, boolean wasAdded) {
    long others = failures - (wasAdded ? Math.min(streak, MAX_OF_GAP) : 0);
    double probability = 1;
    for (int i = 0; i < streak; i++) {
      probability *= (others + i + 1.0) / (others + successes + i + 2);
    }
    return probability;
  }
}
