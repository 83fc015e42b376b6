package dev.faultline.harness.nemesis;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the current leader by querying all nodes concurrently. If several claim leadership, the one
 * with the highest term wins, since the others do not yet know that they were replaced. The result
 * is returned as soon as a majority has responded and none of them reports a later term. Otherwise
 * a paused node would delay a fault that should start milliseconds after an election.
 */
record LeaderFinder(ClusterAccess access) {

  /** Finds the leader of the nodes that get clients. */
  void find(Consumer<@Nullable NodeStatus> onResult) {
    find(access.roles.clientNodes(), onResult);
  }

  void find(List<String> candidates, Consumer<@Nullable NodeStatus> onResult) {
    Cluster cluster = access.cluster;
    StatusQueryRound poll = new StatusQueryRound(candidates.size(), onResult);
    for (String node : candidates) {
      access.call(
          () -> cluster.status(node),
          ClusterAccess.QUERY_TIMEOUT,
          (status, _) -> poll.onResponse(status));
    }
  }

  private static final class StatusQueryRound {
    private final int nodeCount;
    private final Consumer<@Nullable NodeStatus> onResult;

    /** The number of queries that have ended, including those that failed or timed out. */
    private int responseCount;

    private int successfulResponseCount;
    private long highestTerm = Long.MIN_VALUE;
    private boolean reported;
    private @Nullable NodeStatus leader;

    StatusQueryRound(int nodeCount, Consumer<@Nullable NodeStatus> onResult) {
      this.nodeCount = nodeCount;
      this.onResult = onResult;
    }

    void onResponse(@Nullable NodeStatus status) {
      responseCount++;
      if (status != null) {
        successfulResponseCount++;
        highestTerm = Math.max(highestTerm, status.term());
        if (status.claimsLeadership() && (leader == null || status.term() > leader.term())) {
          leader = status;
        }
      }
      boolean isConclusive =
          leader != null && leader.term() >= highestTerm && successfulResponseCount > nodeCount / 2;
      if (!reported && (isConclusive || responseCount == nodeCount)) {
        reported = true;
        onResult.accept(leader);
      }
    }
  }

  /**
   * Polls for the first leader change. The notification lags behind the election by up to one
   * polling interval.
   */
  static final class ChangeWatcher {

    private static final Duration INTERVAL = Duration.ofMillis(20);

    private final Scheduler loop;
    private final LeaderFinder finder;
    private final Runnable onChange;
    private @Nullable NodeStatus initialLeader;
    private boolean stopped;

    ChangeWatcher(Scheduler loop, LeaderFinder finder, Runnable onChange) {
      this.loop = loop;
      this.finder = finder;
      this.onChange = onChange;
    }

    void pollLeader() {
      if (!stopped) {
        finder.find(this::onResponse);
      }
    }

    void stop() {
      stopped = true;
    }

    private void onResponse(@Nullable NodeStatus leader) {
      if (stopped) {
        return;
      }
      if (initialLeader == null) {
        initialLeader = leader;
      } else if (leader != null && leader.term() > initialLeader.term()) {
        stopped = true;
        onChange.run();
        return;
      }
      loop.after(INTERVAL.toNanos(), this::pollLeader);
    }
  }
}
