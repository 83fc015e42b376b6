package dev.faultline.workloads.revisions;

import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.OperationEvent;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Generates the main phase of the {@code watch} workload with long-lived streams. The first threads
 * are {@link StreamingWatcher}s, and the others write and occasionally read.
 *
 * <p>This is one generator, so that the watchers know the newest revision and the last compaction.
 * They make no other calls, because after a timeout their client would be replaced.
 *
 * @param watchers the state of each watcher that has begun, by thread
 */
record StreamingClients(
    int watcherThreadCount,
    Set<WatchStyle> styles,
    String prefix,
    boolean requestsProgress,
    SortedMap<Integer, StreamingWatcher> watchers,
    Writers writers)
    implements OnDemandGenerator {

  private static final int READS_ONE_IN = 25;

  @Override
  public NextOperation draw(Context context, int thread) {
    if (thread >= watcherThreadCount
        || writers.latestRevision() == WatchWorkloadTemplate.NO_REVISION) {
      if (context.random().nextInt(READS_ONE_IN) == 0) {
        return new NextOperation(writers.read(), this);
      }
      NextOperation write = writers.draw(context, thread);
      return new NextOperation(
          write.operation(), withUpdatedState(watchers, (Writers) write.rest()));
    }
    StreamingWatcher watcher =
        watchers
            .getOrDefault(thread, StreamingWatcher.of(styles, prefix))
            .next(writers, context.nowNanos(), context.random());
    return new NextOperation(
        watcher.createPollOperation(requestsProgress, context.nowNanos(), context.random()),
        withUpdatedState(thread, watcher));
  }

  @Override
  public Generator afterCompletion(OperationEvent.Completed completed) {
    StreamingWatcher watcher = watchers.get(completed.thread());
    return watcher == null
        ? withUpdatedState(watchers, writers.afterCompletion(completed))
        : withUpdatedState(completed.thread(), watcher.after(completed.outcome()));
  }

  private StreamingClients withUpdatedState(int thread, StreamingWatcher watcher) {
    SortedMap<Integer, StreamingWatcher> changed = new TreeMap<>(watchers);
    changed.put(thread, watcher);
    return withUpdatedState(changed, writers);
  }

  private StreamingClients withUpdatedState(
      SortedMap<Integer, StreamingWatcher> newWatchers, Writers newWriters) {
    return new StreamingClients(
        watcherThreadCount, styles, prefix, requestsProgress, newWatchers, newWriters);
  }
}
