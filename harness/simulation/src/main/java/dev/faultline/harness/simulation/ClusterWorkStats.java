package dev.faultline.harness.simulation;

/**
 * The work that a cluster did during a whole run. Values that its nodes do not report are 0.
 *
 * @param messages the number of messages, or TCP segments, sent to other machines
 * @param syncs the number of fsyncs
 * @param elections the number of times that a node became leader
 * @param terms the number of terms that those elections used, or 0 if the protocol's terms are not
 *     consecutive
 * @param electionNanos the total time that the winners spent as candidates
 */
public record ClusterWorkStats(
    long messages, long syncs, long elections, long terms, long electionNanos) {

  /** Counters that the nodes update as they run. All nodes of a cluster share one instance. */
  public static final class Counters {

    private long syncs;
    private long elections;
    private long terms;
    private long electionNanos;
    private long lastTerm;

    /** Records an fsync. */
    public void recordSync() {
      syncs++;
    }

    /**
     * Records that a node became leader of {@code term} after being a candidate for {@code nanos}.
     *
     * @param hasConsecutiveTerms whether terms are consecutive, that is, whether a candidate uses
     *     the next term
     */
    public void recordElection(long term, long nanos, boolean hasConsecutiveTerms) {
      if (term > lastTerm) { // Otherwise a later leader has already reported its election.
        elections++;
        terms += hasConsecutiveTerms ? term - lastTerm : 0;
        electionNanos += nanos;
        lastTerm = term;
      }
    }

    ClusterWorkStats toStats(long messages) {
      return new ClusterWorkStats(messages, syncs, elections, terms, electionNanos);
    }
  }
}
