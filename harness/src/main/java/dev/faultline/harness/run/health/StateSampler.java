package dev.faultline.harness.run.health;

import dev.faultline.checkers.replicas.StateSample;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.NodeState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Polls the states of nodes throughout a run. Each node has at most one query in flight, so its
 * samples are in order, and a silent node does not delay the others. Confined to the scheduler's
 * thread.
 */
public final class StateSampler {

  private static final Duration INTERVAL = Duration.ofMillis(250);

  private final Scheduler scheduler;
  private final Cluster cluster;
  private final Predicate<String> isSupervised;
  private final Consumer<StateSample> onSample;
  private final Map<String, NodePoller> pollers = new LinkedHashMap<>();
  private boolean stopped;

  /**
   * Prepares to poll {@code nodes}.
   *
   * @param isSupervised whether a node may now be restarted without a call of {@link #restarting}
   */
  public StateSampler(
      Scheduler scheduler,
      Cluster cluster,
      List<String> nodes,
      Predicate<String> isSupervised,
      Consumer<StateSample> onSample) {
    this.scheduler = scheduler;
    this.cluster = cluster;
    this.isSupervised = isSupervised;
    this.onSample = onSample;
    nodes.forEach(node -> pollers.put(node, new NodePoller(node)));
  }

  /**
   * Polls until {@link #stop}. All nodes are asked at once, so that their positions often match.
   */
  public void poll() {
    if (!stopped && !pollers.isEmpty()) {
      pollers.values().forEach(NodePoller::poll);
      scheduler.after(INTERVAL.toNanos(), this::poll);
    }
  }

  public void stop() {
    stopped = true;
  }

  /** Notes that {@code node} is down, and will start again. */
  public void restarting(String node) {
    NodePoller poller = pollers.get(node);
    if (poller != null) {
      poller.interrupt();
    }
  }

  private final class NodePoller {

    private final String node;
    private boolean isQuerying;
    private int interruptions;

    /** The last answer; null if the node may have restarted since. */
    private @Nullable NodeState previous;

    NodePoller(String node) {
      this.node = node;
    }

    void interrupt() {
      interruptions++;
      previous = null;
    }

    void poll() {
      if (isQuerying) {
        return;
      }
      query(first -> {
        NodeState before = previous;
        if (before != null && confirmsRole(before, first) && confirmsHash(before, first)) {
          report(before, first);
        } else {
          query(second -> report(first, second));
        }
      });
    }

    /** Drops an answer that may come from before a restart. */
    private void query(Consumer<NodeState> onAnswer) {
      isQuerying = true;
      int interruptionsBefore = interruptions;
      TimedCall.start(
          scheduler,
          ClusterWatch.STATUS_TIMEOUT,
          "no status within ",
          () -> cluster.status(node),
          (status, unused) -> {
            isQuerying = false;
            if (status == null) {
              interrupt();
            } else if (interruptions == interruptionsBefore && !stopped) {
              onAnswer.accept(status.state());
            }
          });
    }

    private void report(NodeState before, NodeState state) {
      onSample.accept(
          new StateSample(
              node,
              state.role().map(role -> role.name().toLowerCase(Locale.ROOT)).orElse(""),
              state.term(),
              state.commit(),
              state.applied(),
              state.hash().orElse(""),
              confirmsRole(before, state),
              confirmsHash(before, state),
              previous == null || isSupervised.test(node)));
      previous = state;
    }
  }

  /**
   * In whichever order a node reads the two values, one reading of the role lies between two
   * readings of the same term. The node therefore had that role in that term.
   */
  private static boolean confirmsRole(NodeState first, NodeState second) {
    return first.role().equals(second.role()) && first.term().equals(second.term());
  }

  private static boolean confirmsHash(NodeState first, NodeState second) {
    return second.hash().isEmpty()
        || (first.hash().equals(second.hash()) && first.applied().equals(second.applied()));
  }
}
