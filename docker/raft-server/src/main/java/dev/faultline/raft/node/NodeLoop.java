package dev.faultline.raft.node;

import dev.faultline.raft.node.Node.NodeEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Steps a node with all events received since the last step, and whenever its deadline is reached.
 */
final class NodeLoop<R> {

  interface Timing {

    long nowNanos();

    long draw();

    void at(long timeNanos, Runnable task);
  }

  private final Node<R> node;
  private final Timing timing;
  private final Runnable step = this::step;
  private List<NodeEvent<R>> events = new ArrayList<>();

  /**
   * The event list of the previous step. It is reused because there can be one step per message.
   */
  private List<NodeEvent<R>> taken = new ArrayList<>();

  private long wakesNanos = Long.MAX_VALUE;

  NodeLoop(Node<R> node, Timing timing) {
    this.node = node;
    this.timing = timing;
  }

  boolean take(NodeEvent<R> event) {
    if (events.isEmpty()) {
      timing.at(timing.nowNanos(), step);
    }
    return events.add(event);
  }

  private void step() {
    List<NodeEvent<R>> batch = events;
    events = taken;
    taken = batch;
    node.step(batch, timing.nowNanos(), timing.draw());
    batch.clear();
    scheduleWakeUp();
  }

  /**
   * Schedules a wake-up for the node's next deadline. Every heartbeat postpones the deadline, so
   * the timer is moved to a later time only after it has fired.
   */
  void scheduleWakeUp() {
    long deadlineNanos = node.nextDeadlineNanos();
    if (deadlineNanos < wakesNanos) {
      wakesNanos = deadlineNanos;
      timing.at(deadlineNanos, () -> wake(deadlineNanos));
    }
  }

  private void wake(long setForNanos) {
    if (setForNanos != wakesNanos) {
      return; // This timer was superseded by an earlier deadline.
    }
    wakesNanos = Long.MAX_VALUE;
    if (node.nextDeadlineNanos() <= timing.nowNanos()) {
      step();
    } else {
      scheduleWakeUp();
    }
  }

  void end() {
    node.end(events);
  }
}
