package dev.faultline.harness.differential;

import java.time.Duration;

/**
 * How long to wait for a watch stream. The API has no reliable way to ask whether all events have
 * been sent.
 *
 * @param quiet the silence after which the stream counts as drained
 * @param catchUp the time for a watch from a past revision to catch up; etcd serves those every 100
 *     ms
 * @param expected the timeout for responses that are known to be due
 */
record WatchTimeouts(Duration quiet, Duration catchUp, Duration expected) {

  static final WatchTimeouts SHORT =
      new WatchTimeouts(Duration.ofMillis(4), Duration.ofMillis(115), Duration.ofMillis(200));

  /** For confirming a mismatch that timing could explain. */
  static final WatchTimeouts LONG =
      new WatchTimeouts(Duration.ofMillis(60), Duration.ofMillis(300), Duration.ofMillis(1_500));

  /** A simulated network can be slow, and waiting costs little. */
  static final WatchTimeouts SIMULATED =
      new WatchTimeouts(Duration.ofMillis(250), Duration.ofMillis(400), Duration.ofSeconds(2));
}
