package dev.faultline.harness.differential;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.harness.EnvironmentException;
import java.io.IOException;
import java.util.Collections;

/**
 * Decides whether a mismatch that did not repeat at once is an intermittent bug of one server, or
 * was caused by timing. It is a bug if it keeps recurring with long timeouts, while the reference
 * always gives the same answer. Not thread-safe.
 */
final class IntermittentMismatches {

  /** A difference in one answer of ten recurs in this many repetitions nine times out of ten. */
  private static final int REPETITIONS = 24;

  /** Limits the time spent on a busy machine, which causes the same symptoms again and again. */
  private static final int MAX_ATTEMPTS_PER_SYMPTOM = 3;

  /** Limits the time spent on a server whose events are often late. */
  private static final int MAX_SLOW_FAILURES = 2;

  private final Trials trials;
  private final int batchSize;
  private final Multiset<Symptom> attempts = LinkedHashMultiset.create();
  private int slowFailures;

  IntermittentMismatches(Trials trials, int batchSize) {
    this.trials = trials;
    this.batchSize = batchSize;
  }

  boolean confirm(Mismatch mismatch) throws EnvironmentException, IOException {
    if (Sequences.isSlow(mismatch.evidence())
        || mismatch.evidence().stream().anyMatch(Sequences::writesBulkData)
        || mismatch.trial().hasLostAnswer()
        || mismatch.mayBeEtcdRace()
        || slowFailures >= MAX_SLOW_FAILURES
        || attempts.add(mismatch.signature().symptom(), 1) >= MAX_ATTEMPTS_PER_SYMPTOM
        || !recurs(mismatch, WatchTimeouts.SHORT, 1)) {
      return false;
    }
    // One stall of the machine can outlast even the long timeouts.
    boolean isConfirmed = recurs(mismatch, WatchTimeouts.LONG, 2);
    slowFailures += isConfirmed ? 0 : 1;
    return isConfirmed;
  }

  private boolean recurs(Mismatch mismatch, WatchTimeouts timeouts, int times)
      throws EnvironmentException, IOException {
    int recurrences = 0;
    for (int done = 0; done < REPETITIONS * (recurrences + 1); done += batchSize) {
      for (Trial trial :
          trials.execute(Collections.nCopies(batchSize, mismatch.evidence()), timeouts)) {
        if (trial.hasLostAnswer()
            || !trial.expected().answers().get(mismatch.index()).equals(mismatch.expected())) {
          return false;
        }
        if (mismatch.recursIn(trial) && ++recurrences == times) {
          return true;
        }
      }
    }
    return false;
  }
}
