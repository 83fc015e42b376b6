package dev.faultline.raft.node;

import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Rule;
import dev.faultline.raft.log.LogStorage;
import dev.faultline.raft.log.LogStorage.Compaction;
import dev.faultline.raft.node.NodeRuntime.FatalErrorHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log, combining all pending writes into one (group commit). The queue needs no bound,
 * because the protocol holds those entries in memory anyway.
 *
 * <p>While the disk is fast, the node's thread writes directly after sending the messages of its
 * step, because a handoff to another thread and back takes as long as the sync. A dedicated disk
 * thread takes over while the disk is slow or a snapshot is being written. A locally taken snapshot
 * is written in parts, interleaved with log writes.
 */
final class DiskWriter {

  /** A task for the disk thread. If one fails, nothing is ever written again. */
  private interface Work {
    void run() throws Throwable;
  }

  /**
   * The longest write that may block the node's thread. A heartbeat delayed this long is still on
   * time.
   */
  private static final long QUICK_NANOS = 2_000_000;

  private final LogStorage storage;
  private final NodePolicy policy;
  private final Executor node;
  private final LongConsumer persisted;
  private final Consumer<Compaction> compacted;
  private final FatalErrorHandler fatal;
  private final BlockingQueue<Work> queue = new LinkedBlockingQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Thread thread;

  /**
   * The writes collected by the node's thread, which it performs or hands over after the current
   * step.
   */
  private List<Effect.Persist> gathered = new ArrayList<>();

  /**
   * The number of tasks that the disk thread has not finished. While it is zero, the node's thread
   * owns the storage.
   */
  private final AtomicInteger handedOver = new AtomicInteger();

  private volatile boolean isQuick;

  // Confined to the disk thread.
  private final List<Effect.Persist> batch = new ArrayList<>();
  private @Nullable Compaction compaction;
  private boolean stopped;

  /** The sequence number of the last submitted write, which may still be pending. */
  private volatile long submitted;

  DiskWriter(
      String name,
      LogStorage storage,
      NodePolicy policy,
      Executor node,
      LongConsumer persisted,
      Consumer<Compaction> compacted,
      FatalErrorHandler fatal) {
    this.storage = storage;
    this.policy = policy;
    this.node = node;
    this.persisted = persisted;
    this.compacted = compacted;
    this.fatal = fatal;
    this.thread = Thread.ofPlatform().name(name).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** Queues a write. Like {@link #submit(Compaction)}, it must be called on the node's thread. */
  void submit(Effect.Persist persist) {
    submitted = persist.sequence();
    if (!policy.keeps(Rule.HAND_OVER_WRITES)) {
      batch.add(persist);
      handOver(() -> {});
      return;
    }
    gathered.add(persist);
    if (gathered.size() == 1) {
      afterStep(this::writeGathered);
    }
  }

  /**
   * Queues a compaction behind the writes submitted earlier, so that a snapshot on disk never has a
   * higher term than the stored one.
   */
  void submit(Compaction next) {
    afterStep(() -> handOver(() -> compaction = next));
  }

  /**
   * Runs {@code work} on the node's thread after the step's messages to peers and clients are sent.
   */
  private void afterStep(Runnable work) {
    node.execute(() -> node.execute(work));
  }

  private void handOver(Work work) {
    handedOver.incrementAndGet();
    queue.add(work);
  }

  private void writeGathered() {
    List<Effect.Persist> next = gathered;
    gathered = new ArrayList<>();
    boolean isLarge = false;
    for (Effect.Persist persist : next) {
      isLarge |= persist.snapshot() != null;
    }
    if (!isQuick || isLarge || handedOver.get() > 0 || !policy.keeps(Rule.REPORT_WHAT_WAS_SYNCED)) {
      handOver(() -> batch.addAll(next));
      return;
    }
    try {
      write(next);
    } catch (Throwable e) {
      handOver(() -> {
        throw e;
      });
    }
  }

  private void run() {
    try {
      int taken = 0;
      while (!stopped) {
        if (compaction == null) {
          queue.take().run();
          taken++;
        }
        for (Work next = queue.poll(); next != null; next = queue.poll()) {
          next.run();
          taken++;
        }
        write(batch);
        batch.clear();
        if (compaction != null && !storage.compactMore(compaction)) {
          compacted.accept(compaction);
          compaction = null;
        }
        if (compaction == null) {
          handedOver.addAndGet(-taken);
          taken = 0;
        }
      }
    } catch (InterruptedException e) {
      fatal.fatal("the disk thread was interrupted", e);
    } catch (Throwable e) {
      fatal.fatal(String.valueOf(e.getMessage()), e);
    } finally {
      ended.complete(null);
    }
  }

  private void write(List<Effect.Persist> writes) throws IOException {
    if (!writes.isEmpty()) {
      long startNanos = System.nanoTime();
      storage.write(writes);
      isQuick = System.nanoTime() - startNanos < QUICK_NANOS;
      long written = writes.getLast().sequence();
      persisted.accept(policy.keeps(Rule.REPORT_WHAT_WAS_SYNCED) ? written : submitted);
    }
  }

  /** Completes the submitted writes and stops the disk thread. Not interruptible. */
  void close() {
    CompletableFuture.runAsync(this::writeGathered, node).join();
    queue.add(() -> stopped = true);
    ended.join();
  }
}
