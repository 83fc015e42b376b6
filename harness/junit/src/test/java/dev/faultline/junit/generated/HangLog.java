package dev.faultline.junit.generated;

import java.util.ArrayList;
import java.util.List;

/** Notices when a store has left too many requests of one run unanswered, away from any fault. */
final class HangLog {
  private static final int EVIDENT_HANGS = 8;

  /** A node is down for half a second, and a client waits for one second. */
  private static final long NANOS_BEFORE_RESTART = 2_000_000_000;

  private static final long NANOS_AFTER_RESTART = 500_000_000;

  private final List<Long> hangNanos = new ArrayList<>();
  private final Truth truth;
  private long restartNanos = -NANOS_AFTER_RESTART;

  HangLog(Truth truth) {
    this.truth = truth;
  }

  void hung(long nowNanos) {
    if (nowNanos - restartNanos > NANOS_AFTER_RESTART) {
      hangNanos.add(nowNanos);
    }
  }

  void restarted(long nowNanos) {
    restartNanos = nowNanos;
    hangNanos.removeIf(nanos -> nowNanos - nanos < NANOS_BEFORE_RESTART);
  }

  /** Judges the hangs that no later restart can excuse. */
  void judge(long nowNanos) {
    if (hangNanos.size() >= EVIDENT_HANGS
        && nowNanos - hangNanos.get(EVIDENT_HANGS - 1) > NANOS_BEFORE_RESTART) {
      truth.met(hangNanos.size() + " unanswered requests");
    }
  }
}
