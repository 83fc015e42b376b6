package dev.faultline.harness.run.health;

import dev.faultline.checkers.recovery.Judgment;
import dev.faultline.checkers.recovery.LivenessJudge;
import dev.faultline.checkers.replicas.ReplicaLag;
import dev.faultline.harness.loop.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Waits until each node of a healed cluster has reached the position that the others had when the
 * wait began.
 *
 * <p>The {@link LivenessJudge} decides when to give up on a node. Confined to the scheduler's
 * thread.
 */
public final class CatchUpWait {

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** A node that has advanced in this many rounds is working, and is not waited for any longer. */
  private static final int ENOUGH_ADVANCES = 10;

  private final Scheduler scheduler;
  private final Supplier<CompletionStage<Positions>> poll;
  private final LivenessJudge judge;
  private final BooleanSupplier isStopped;

  /** The positions at which each awaited node has been seen. */
  private final Map<String, List<Long>> waiting = new LinkedHashMap<>();

  private final List<ReplicaLag> lags = new ArrayList<>();
  private long target;

  /**
   * Prepares a wait.
   *
   * @param poll reads the positions; in an idle cluster, it must write something first
   */
  public CatchUpWait(
      Scheduler scheduler,
      Supplier<CompletionStage<Positions>> poll,
      Duration timeout,
      BooleanSupplier isStopped) {
    this.scheduler = scheduler;
    this.poll = poll;
    this.judge = new LivenessJudge(scheduler.nowNanos(), timeout);
    this.isStopped = isStopped;
  }

  /**
   * Waits for the nodes that are behind in {@code initial}, and completes with those that still
   * are.
   */
  public CompletionStage<List<ReplicaLag>> await(Positions initial) {
    target = initial.target();
    initial.reportTo(judge, scheduler.nowNanos());
    initial
        .behind(target)
        .forEach(node -> waiting.put(node, new ArrayList<>(List.of(judge.position(node)))));
    return nextRound();
  }

  private CompletionStage<List<ReplicaLag>> nextRound() {
    if (waiting.isEmpty() || isStopped.getAsBoolean()) {
      return CompletableFuture.completedFuture(lags);
    }
    return scheduler
        .delay(INTERVAL)
        .thenCompose(unused -> poll.get())
        .thenCompose(positions -> {
          positions.reportTo(judge, scheduler.nowNanos());
          waiting.entrySet().removeIf(node -> update(node.getKey(), node.getValue()));
          return nextRound();
        });
  }

  /** Takes an answer into account, and returns whether the wait for {@code node} is over. */
  private boolean update(String node, List<Long> seen) {
    long position = judge.position(node);
    if (position >= target) {
      return true;
    }
    if (position != seen.getLast()) {
      seen.add(position);
    }
    Judgment judgment = judge.judgeReplica(node, scheduler.nowNanos());
    if (judgment.isConverging() && seen.size() <= ENOUGH_ADVANCES) {
      return false;
    }
    lags.add(ReplicaLag.judged(node, judge, judgment));
    return true;
  }
}
