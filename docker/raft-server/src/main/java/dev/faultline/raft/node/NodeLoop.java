package dev.faultline.raft.node;

import dev.faultline.raft.node.Node.NodeEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Steps a node with all events received since the last step, and whenever its deadline is reached.
 */
final class NodeLoop<R> {

  interface Scheduler {

    long nowNanos();

    long nextEntropy();

    void scheduleAt(long timeNanos, Runnable task);
  }

  private final Node<R> node;
  private final Scheduler scheduler;
  private final Runnable step = this::step;
  private List<NodeEvent<R>> events = new ArrayList<>();

  /**
   * The event list of the previous step. It is reused because there can be one step per message.
   */
  private List<NodeEvent<R>> spareEvents = new ArrayList<>();

  private long wakeUpNanos = Long.MAX_VALUE;

  NodeLoop(Node<R> node, Scheduler scheduler) {
    this.node = node;
    this.scheduler = scheduler;
  }

  /** Queues an event for the next step. Always returns true. */
  boolean submit(NodeEvent<R> event) {
    if (events.isEmpty()) {
      scheduler.scheduleAt(scheduler.nowNanos(), step);
    }
    return events.add(event);
  }

  private void step() {
    List<NodeEvent<R>> batch = events;
    events = spareEvents;
    spareEvents = batch;
    node.step(batch, scheduler.nowNanos(), scheduler.nextEntropy());
    batch.clear();
    scheduleWakeUp();
  }

  /**
   * Schedules a wake-up for the node's next deadline. Every heartbeat postpones the deadline, so
   * the timer is moved to a later time only after it has fired.
   */
  void scheduleWakeUp() {
    long deadlineNanos = node.nextDeadlineNanos();
    if (deadlineNanos < wakeUpNanos) {
      wakeUpNanos = deadlineNanos;
      scheduler.scheduleAt(deadlineNanos, () -> wake(deadlineNanos));
    }
  }

  private void wake(long scheduledNanos) {
    if (scheduledNanos != wakeUpNanos) {
      return; // This timer was superseded by an earlier deadline.
    }
    wakeUpNanos = Long.MAX_VALUE;
    if (node.nextDeadlineNanos() <= scheduler.nowNanos()) {
      step();
    } else {
      scheduleWakeUp();
    }
  }

  /** Fails all pending and queued client requests, because the node has stopped. */
  void end() {
    node.end(events);
  }
}
