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
  private interface DiskTask {
    void run() throws Throwable;
  }

  /**
   * The longest write that may block the node's thread. A heartbeat delayed this long is still on
   * time.
   */
  private static final long MAX_INLINE_WRITE_NANOS = 2_000_000;

  private final LogStorage storage;
  private final NodePolicy policy;
  private final Executor node;
  private final LongConsumer onPersisted;
  private final Consumer<Compaction> onCompacted;
  private final FatalErrorHandler onFatal;
  private final BlockingQueue<DiskTask> queue = new LinkedBlockingQueue<>();
  private final CompletableFuture<Void> terminated = new CompletableFuture<>();
  private final Thread thread;

  /**
   * The writes collected by the node's thread, which it performs or hands over after the current
   * step.
   */
  private List<Effect.Persist> pendingWrites = new ArrayList<>();

  /**
   * The number of tasks that the disk thread has not finished. While it is zero, the node's thread
   * owns the storage.
   */
  private final AtomicInteger unfinishedTasks = new AtomicInteger();

  private volatile boolean isDiskFast;

  // Confined to the disk thread.
  private final List<Effect.Persist> batch = new ArrayList<>();
  private @Nullable Compaction compaction;
  private boolean stopped;

  /** The sequence number of the last submitted write, which may still be pending. */
  private volatile long lastSubmittedSequence;

  DiskWriter(
      String name,
      LogStorage storage,
      NodePolicy policy,
      Executor nodeThread,
      LongConsumer onPersisted,
      Consumer<Compaction> onCompacted,
      FatalErrorHandler onFatal) {
    this.storage = storage;
    this.policy = policy;
    this.node = nodeThread;
    this.onPersisted = onPersisted;
    this.onCompacted = onCompacted;
    this.onFatal = onFatal;
    this.thread = Thread.ofPlatform().name(name).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** Queues a write. Like {@link #submit(Compaction)}, it must be called on the node's thread. */
  void submit(Effect.Persist persist) {
    lastSubmittedSequence = persist.sequence();
    if (!policy.keeps(Rule.SAFE_BUFFER_HANDOFF)) {
      batch.add(persist);
      runOnDiskThread(() -> {});
      return;
    }
    pendingWrites.add(persist);
    if (pendingWrites.size() == 1) {
      afterStep(this::flushPendingWrites);
    }
  }

  /**
   * Queues a compaction behind the writes submitted earlier, so that a snapshot on disk never has a
   * higher term than the stored one.
   */
  void submit(Compaction next) {
    afterStep(() -> runOnDiskThread(() -> compaction = next));
  }

  /**
   * Runs {@code work} on the node's thread after the step's messages to peers and clients are sent.
   */
  private void afterStep(Runnable work) {
    node.execute(() -> node.execute(work));
  }

  private void runOnDiskThread(DiskTask work) {
    unfinishedTasks.incrementAndGet();
    queue.add(work);
  }

  private void flushPendingWrites() {
    List<Effect.Persist> next = pendingWrites;
    pendingWrites = new ArrayList<>();
    boolean hasSnapshot = false;
    for (Effect.Persist persist : next) {
      hasSnapshot |= persist.snapshot() != null;
    }
    if (!isDiskFast
        || hasSnapshot
        || unfinishedTasks.get() > 0
        || !policy.keeps(Rule.REPORT_ONLY_SYNCED_WRITES)) {
      runOnDiskThread(() -> batch.addAll(next));
      return;
    }
    try {
      write(next);
    } catch (Throwable e) {
      runOnDiskThread(() -> {
        throw e;
      });
    }
  }

  private void run() {
    try {
      int tasksRun = 0;
      while (!stopped) {
        if (compaction == null) {
          queue.take().run();
          tasksRun++;
        }
        for (DiskTask next = queue.poll(); next != null; next = queue.poll()) {
          next.run();
          tasksRun++;
        }
        write(batch);
        batch.clear();
        if (compaction != null && !storage.continueCompaction(compaction)) {
          onCompacted.accept(compaction);
          compaction = null;
        }
        if (compaction == null) {
          unfinishedTasks.addAndGet(-tasksRun);
          tasksRun = 0;
        }
      }
    } catch (InterruptedException e) {
      onFatal.fatal("the disk thread was interrupted", e);
    } catch (Throwable e) {
      onFatal.fatal(String.valueOf(e.getMessage()), e);
    } finally {
      terminated.complete(null);
    }
  }

  private void write(List<Effect.Persist> writes) throws IOException {
    if (!writes.isEmpty()) {
      long startNanos = System.nanoTime();
      storage.write(writes);
      isDiskFast = System.nanoTime() - startNanos < MAX_INLINE_WRITE_NANOS;
      long written = writes.getLast().sequence();
      onPersisted.accept(
          policy.keeps(Rule.REPORT_ONLY_SYNCED_WRITES) ? written : lastSubmittedSequence);
    }
  }

  /** Completes the submitted writes and stops the disk thread. Not interruptible. */
  void close() {
    CompletableFuture.runAsync(this::flushPendingWrites, node).join();
    queue.add(() -> stopped = true);
    terminated.join();
  }
}
