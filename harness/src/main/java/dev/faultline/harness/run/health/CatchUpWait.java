package dev.faultline.harness.run.health;

import dev.faultline.checkers.replicas.ReplicaLag;
import dev.faultline.harness.loop.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits until each node of a healed cluster has reached the position that the others had when the
 * wait began.
 *
 * <p>A node is <em>stuck</em> only if it reports one position for the whole timeout, while others
 * keep advancing. A slow node therefore never is, and neither is one that learns of a commit only
 * with the next write. Confined to the scheduler's thread.
 */
public final class CatchUpWait {

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** A node that has advanced in this many rounds is working, and is not waited for any longer. */
  private static final int ENOUGH_ADVANCES = 10;

  /** The number of rounds in which a stuck node must have answered, and others have advanced. */
  private static final int MIN_MISSED_ADVANCES = 5;

  /** The number of rounds after the timeout in which a node may still turn out to be stuck. */
  private static final int MAX_EXTRA_ROUNDS = 10;

  /** The progress of one node. */
  private static final class Progress {
    long position;
    long changedNanos;
    int advances;

    /** The rounds since {@link #changedNanos} in which it answered and others advanced. */
    int missedAdvances;

    /** All rounds since {@link #changedNanos}. */
    int stillRounds;

    int extraRounds;
  }

  private final Scheduler scheduler;
  private final Supplier<CompletionStage<Positions>> poll;
  private final Duration timeout;
  private final BooleanSupplier isStopped;
  private final Map<String, Progress> waiting = new LinkedHashMap<>();
  private final List<ReplicaLag> lags = new ArrayList<>();
  private long target;
  private long highest;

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
    this.timeout = timeout;
    this.isStopped = isStopped;
  }

  /**
   * Waits for the nodes that are behind in {@code initial}, and completes with those that still
   * are.
   */
  public CompletionStage<List<ReplicaLag>> await(Positions initial) {
    target = initial.target();
    highest = initial.highestApplied();
    for (String node : initial.behind(target)) {
      Progress progress = new Progress();
      progress.position = Objects.requireNonNull(initial.applied().get(node));
      progress.changedNanos = scheduler.nowNanos();
      waiting.put(node, progress);
    }
    return nextRound();
  }

  private CompletionStage<List<ReplicaLag>> nextRound() {
    if (waiting.isEmpty() || isStopped.getAsBoolean()) {
      return CompletableFuture.completedFuture(lags);
    }
    CompletableFuture<@Nullable Void> due = new CompletableFuture<>();
    scheduler.after(INTERVAL.toNanos(), () -> due.complete(null));
    return due.thenCompose(unused -> poll.get())
        .thenCompose(positions -> {
          boolean haveOthersAdvanced = positions.highestApplied() > highest;
          highest = Math.max(highest, positions.highestApplied());
          waiting
              .entrySet()
              .removeIf(node ->
                  update(
                      node.getKey(),
                      node.getValue(),
                      positions.applied().get(node.getKey()),
                      haveOthersAdvanced));
          return nextRound();
        });
  }

  /** Takes an answer into account, and returns whether the wait for {@code node} is over. */
  private boolean update(
      String node, Progress progress, @Nullable Long position, boolean haveOthersAdvanced) {
    progress.stillRounds++;
    if (position != null && position != progress.position) {
      progress.position = position;
      progress.changedNanos = scheduler.nowNanos();
      progress.advances++;
      progress.missedAdvances = 0;
      progress.stillRounds = 0;
    } else if (position != null && haveOthersAdvanced) {
      progress.missedAdvances++;
    }
    if (progress.position >= target) {
      return true;
    }
    long stillNanos = scheduler.nowNanos() - progress.changedNanos;
    if (progress.extraRounds == 0
        && stillNanos < timeout.toNanos()
        && progress.advances < ENOUGH_ADVANCES) {
      return false;
    }
    boolean isStuck = position != null && progress.missedAdvances >= MIN_MISSED_ADVANCES;
    // The node may have missed only this poll, or too few rounds may have fit into the timeout.
    boolean mayBeStuck =
        stillNanos >= timeout.toNanos()
            && (progress.missedAdvances > 0 || progress.stillRounds < MIN_MISSED_ADVANCES);
    if (!isStuck && mayBeStuck && progress.extraRounds < MAX_EXTRA_ROUNDS) {
      progress.extraRounds++;
      return false;
    }
    lags.add(new ReplicaLag(node, progress.position, highest, isStuck ? stillNanos : 0, ""));
    return true;
  }
}
