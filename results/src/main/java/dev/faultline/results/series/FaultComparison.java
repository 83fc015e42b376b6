package dev.faultline.results.series;

/**
 * Tests whether a failure needs a fault that its finding does not. Immutable.
 *
 * <p>The failure is first replayed without the fault. If it does not recur, that may be chance,
 * since any change alters the timing. Variations then run in pairs, with and without the fault, as
 * a sequential sign test.
 *
 * @param finding the known finding that seems to explain the failure
 * @param leftOut one kind of fault; or several, which are only replayed
 * @param steps the replay and the pairs so far
 * @param score rises if only the run with the fault fails, and falls if only the other does
 * @param recurred whether the replay had the harm
 */
public record FaultComparison(
    Signature finding, Reproducer run, Conditions leftOut, int steps, int score, boolean recurred) {
  /**
   * With {@link #PENALTY}, an irrelevant fault reaches this score in less than 1 % of the tests.
   */
  private static final int PROVING_SCORE = 8;

  private static final int PENALTY = 3;
  private static final int MAX_PAIRS_PER_POINT = 4;

  /** Returns this test after the next step. */
  public FaultComparison after(
      boolean failsWithFault, boolean failsWithout, boolean passesWithout) {
    int change = failsWithFault ? (passesWithout ? 1 : 0) : (failsWithout ? -PENALTY : 0);
    return new FaultComparison(
        finding,
        run,
        leftOut,
        steps + 1,
        steps == 0 ? 0 : score + change,
        steps == 0 && failsWithout);
  }

  boolean showsNeed() {
    return score >= PROVING_SCORE;
  }

  boolean isAbandoned() {
    return recurred || steps > (leftOut.names().size() > 1 ? 0 : MAX_PAIRS_PER_POINT * (score + 1));
  }

  boolean isAbout(Failure failure) {
    return run.equals(failure.reproducer()) && finding.hasSameHarm(failure.signature());
  }

  int runs() {
    return 2 * steps - 1;
  }
}
