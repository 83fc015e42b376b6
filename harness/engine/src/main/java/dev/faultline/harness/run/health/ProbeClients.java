package dev.faultline.harness.run.health;

import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import java.time.Duration;

/**
 * Chooses the clients for recovery probes. A short timeout notices a recovery soon, but a cluster
 * that has become slow would fail every probe. Probes therefore get the long timeout once the
 * workload's operations keep succeeding late. Not thread-safe.
 */
public final class ProbeClients {

  /** One outage delays many concurrent operations, so only those that do not overlap count. */
  private static final int MIN_SLOW_SUCCESSES = 3;

  private final ClientSource shortSource;
  private final ClientSource longSource;
  private final Duration shortTimeout;
  private int slowSuccesses;
  private long lastSlowSuccessNanos;

  public ProbeClients(ClientSource shortSource, ClientSource longSource, Duration shortTimeout) {
    this.shortSource = shortSource;
    this.longSource = longSource;
    this.shortTimeout = shortTimeout;
  }

  /** Takes an operation into account that was invoked after healing. */
  void observe(FinishedOperation finished) {
    if (finished.wasServed()
        && finished.invokedNanos() >= lastSlowSuccessNanos
        && finished.completedNanos() - finished.invokedNanos() > shortTimeout.toNanos()) {
      slowSuccesses++;
      lastSlowSuccessNanos = finished.completedNanos();
    }
  }

  ClientSource current() {
    return slowSuccesses < MIN_SLOW_SUCCESSES ? shortSource : longSource;
  }
}
