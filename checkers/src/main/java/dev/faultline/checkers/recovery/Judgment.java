package dev.faultline.checkers.recovery;

import java.util.Optional;

/**
 * An answer of the {@link LivenessJudge}.
 *
 * @param waitedNanos for how long progress has been outstanding
 * @param excuse present if and only if the state is {@link State#EXCUSED}
 */
public record Judgment(State state, long waitedNanos, Optional<Excuse> excuse) {
  /** Whether the wait is over, and if so, whether the system is to blame. */
  public enum State {
    CONVERGING,
    STUCK,
    EXCUSED
  }

  static Judgment converging(long waitedNanos) {
    return new Judgment(State.CONVERGING, waitedNanos, Optional.empty());
  }

  static Judgment overdue(long waitedNanos, Optional<Excuse> excuse) {
    return new Judgment(excuse.isPresent() ? State.EXCUSED : State.STUCK, waitedNanos, excuse);
  }

  public boolean isConverging() {
    return state == State.CONVERGING;
  }
}
