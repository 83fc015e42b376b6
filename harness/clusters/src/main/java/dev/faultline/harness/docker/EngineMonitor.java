package dev.faultline.harness.docker;

import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Monitors the container engine, to distinguish an engine shutdown from node crashes.
 *
 * <p>During a graceful shutdown, the engine first stops the containers, and closes their event
 * streams normally. This class therefore polls the engine, and attributes an exit to the node only
 * if the engine keeps responding for a while afterwards. Thread-safe.
 */
final class EngineMonitor implements AutoCloseable {

  private static final long POLL_INTERVAL_SECONDS = 2;
  private static final int MAX_UNANSWERED_POLLS = 3;
  private static final int POLLS_AFTER_EXIT = 3;

  private final Engine engine;
  private final ClusterEvents events;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("docker-watch").factory());
  private int unansweredPolls;

  EngineMonitor(Engine engine, ClusterEvents events) {
    this.engine = engine;
    this.events = events;
  }

  void start() {
    var _ =
        timer.scheduleWithFixedDelay(
            this::pingAndReportIfUnresponsive,
            POLL_INTERVAL_SECONDS,
            POLL_INTERVAL_SECONDS,
            TimeUnit.SECONDS);
  }

  private void pingAndReportIfUnresponsive() {
    unansweredPolls = engine.isResponsive() ? 0 : unansweredPolls + 1;
    if (unansweredPolls == MAX_UNANSWERED_POLLS) {
      events.lost("the container engine stopped responding");
    }
  }

  /**
   * Reports either a node's exit or an engine shutdown. Blocks for a few seconds. A negative exit
   * code means that the engine does not know the real one, and is treated as a shutdown.
   *
   * @return whether the node exited on its own
   */
  boolean reportExit(NodeExit exit) {
    boolean engineAlive = exit.exitCode() >= 0 && engine.isResponsive();
    for (int i = 0; engineAlive && i < POLLS_AFTER_EXIT; i++) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      engineAlive = engine.isResponsive();
    }
    if (engineAlive) {
      events.exited(exit);
    } else {
      events.lost("the container engine shut down, which also stopped node " + exit.node());
    }
    return engineAlive;
  }

  void reportMonitoringFailure(Throwable failure) {
    events.lost(
        engine.isResponsive()
            ? "lost track of a node in the container engine: " + failure
            : "the container engine stopped responding");
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
