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
  void find(Consumer<@Nullable NodeStatus> then) {
    find(access.roles.clientNodes(), then);
  }

  void find(List<String> among, Consumer<@Nullable NodeStatus> then) {
    Cluster cluster = access.cluster;
    Poll poll = new Poll(among.size(), then);
    for (String node : among) {
      access.call(
          () -> cluster.status(node),
          ClusterAccess.QUERY_TIMEOUT,
          (status, unused) -> poll.answered(status));
    }
  }

  private static final class Poll {
    private final int nodes;
    private final Consumer<@Nullable NodeStatus> then;
    private int answers;
    private int statuses;
    private long highestTerm = Long.MIN_VALUE;
    private boolean reported;
    private @Nullable NodeStatus leader;

    Poll(int nodes, Consumer<@Nullable NodeStatus> then) {
      this.nodes = nodes;
      this.then = then;
    }

    void answered(@Nullable NodeStatus status) {
      answers++;
      if (status != null) {
        statuses++;
        highestTerm = Math.max(highestTerm, status.term());
        if (status.claimsLeadership() && (leader == null || status.term() > leader.term())) {
          leader = status;
        }
      }
      boolean sure = leader != null && leader.term() >= highestTerm && statuses > nodes / 2;
      if (!reported && (sure || answers == nodes)) {
        reported = true;
        then.accept(leader);
      }
    }
  }

  /**
   * Polls for the first leader change. The notification lags behind the election by up to one
   * polling interval.
   */
  static final class Watch {

    private static final Duration INTERVAL = Duration.ofMillis(20);

    private final Scheduler loop;
    private final LeaderFinder finder;
    private final Runnable changed;
    private @Nullable NodeStatus first;
    private boolean over;

    Watch(Scheduler loop, LeaderFinder finder, Runnable changed) {
      this.loop = loop;
      this.finder = finder;
      this.changed = changed;
    }

    void query() {
      if (!over) {
        finder.find(this::answered);
      }
    }

    void stop() {
      over = true;
    }

    private void answered(@Nullable NodeStatus leader) {
      if (over) {
        return;
      }
      if (first == null) {
        first = leader;
      } else if (leader != null && leader.term() > first.term()) {
        over = true;
        changed.run();
        return;
      }
      loop.after(INTERVAL.toNanos(), this::query);
    }
  }
}
