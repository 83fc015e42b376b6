package dev.faultline.harness.run.health;

import dev.faultline.checkers.faults.StateSample;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Polls the states of nodes throughout a run. Each node has at most one query in flight, so its
 * samples are in order, and a silent node does not delay the others. The waits of a run share these
 * answers.
 *
 * <p>Leaders can change once per election timeout, so the polls follow that. The history gets every
 * change of role or term, but other answers only four times a second. Confined to the scheduler's
 * thread.
 */
public final class StateSampler {

  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(250);
  private static final int POLLS_PER_ELECTION_TIMEOUT = 4;
  private static final int MAX_POLLS_PER_SAMPLE = 10;

  private final Scheduler scheduler;
  private final Cluster cluster;
  private final Predicate<String> isSupervised;
  private final Consumer<StateSample> onSample;
  private final Map<String, NodePoller> pollers = new LinkedHashMap<>();
  private final int pollsPerSample;
  private long polls;

  /** Allows one extra poll per interval, because a node may change its term with every answer. */
  private boolean mayPollEarly;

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
      Duration electionTimeout,
      Predicate<String> isSupervised,
      Consumer<StateSample> onSample) {
    this.scheduler = scheduler;
    this.cluster = cluster;
    this.isSupervised = isSupervised;
    this.onSample = onSample;
    this.pollsPerSample =
        Math.clamp(
            Math.ceilDiv(
                POLLS_PER_ELECTION_TIMEOUT * SAMPLE_INTERVAL.toNanos(),
                Math.max(1, electionTimeout.toNanos())),
            1,
            MAX_POLLS_PER_SAMPLE);
    nodes.forEach(node -> pollers.put(node, new NodePoller(node)));
  }

  /**
   * Polls until {@link #stop}. All nodes are asked at once, so that their positions often match.
   */
  public void poll() {
    if (!stopped && !pollers.isEmpty()) {
      if (polls++ % pollsPerSample == 0) {
        pollers.values().forEach(poller -> poller.isSampleDue = true);
      }
      mayPollEarly = true;
      pollers.values().forEach(NodePoller::poll);
      scheduler.after(SAMPLE_INTERVAL.toNanos() / pollsPerSample, this::poll);
    }
  }

  /**
   * Completes with the next answer of {@code node}. A node that is not being polled is asked now.
   */
  CompletionStage<NodeStatus> nextStatus(String node) {
    NodePoller poller = pollers.get(node);
    return poller == null || stopped ? cluster.status(node) : poller.nextAnswer.copy();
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
    private boolean isSampleDue;
    private boolean wasRoleConfirmed;
    private CompletableFuture<NodeStatus> nextAnswer = new CompletableFuture<>();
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
        boolean hasSameRole = before != null && confirmsRole(before, first);
        if (hasSameRole && wasRoleConfirmed && !isSampleDue) {
          return;
        }
        if (before != null && hasSameRole && confirmsHash(before, first)) {
          report(before, first);
        } else {
          query(second -> report(first, second));
          if (before != null && !hasSameRole && mayPollEarly) {
            mayPollEarly = false;
            pollers.values().forEach(NodePoller::poll);
          }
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
          (status, failure) -> {
            CompletableFuture<NodeStatus> answer = nextAnswer;
            nextAnswer = new CompletableFuture<>();
            isQuerying = false;
            if (status == null) {
              interrupt();
              answer.completeExceptionally(failure);
              return;
            }
            if (interruptions == interruptionsBefore && !stopped) {
              onAnswer.accept(status.state());
            }
            answer.complete(status);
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
              !confirmsRole(before, state),
              !confirmsHash(before, state),
              previous == null || isSupervised.test(node)));
      previous = state;
      isSampleDue = false;
      wasRoleConfirmed = confirmsRole(before, state);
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
