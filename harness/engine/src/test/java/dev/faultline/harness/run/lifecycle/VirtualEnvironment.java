package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.HistoryLines;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.run.health.LogTail;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** A world of the caller's thread: its time jumps, and what is written stays in memory. */
final class VirtualEnvironment implements RunEnvironment {

  final VirtualScheduler scheduler = new VirtualScheduler();

  /** The history as its file would be. */
  final StringBuilder lines = new StringBuilder();

  /** What the log of every node says. */
  List<String> log = List.of();

  long backgroundFaultsUntilNanos = Long.MIN_VALUE;

  private final Thread thread = Thread.currentThread();
  private final HistoryBuilder history = new HistoryBuilder();
  private final BiFunction<VirtualScheduler, ClusterEvents, ManagedCluster> clusters;
  private int recorded;

  VirtualEnvironment(BiFunction<VirtualScheduler, ClusterEvents, ManagedCluster> clusters) {
    this.clusters = clusters;
  }

  /** Lets time pass until {@code stage} is complete, or there is nothing more to do. */
  <T> CompletionStage<T> play(CompletionStage<T> stage) {
    while (!stage.toCompletableFuture().isDone() && scheduler.runNext()) {
      // Each call is a task.
    }
    return stage;
  }

  History history() {
    return history.build();
  }

  @Override
  public Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public long backgroundFaultsUntilNanos() {
    return backgroundFaultsUntilNanos;
  }

  @Override
  public InstantSource wallClock() {
    return () -> Instant.EPOCH.plusNanos(scheduler.nowNanos());
  }

  @Override
  public ManagedCluster createCluster(ClusterEvents events) {
    return clusters.apply(scheduler, events);
  }

  @Override
  public Optional<Path> logDirectory() {
    return Optional.empty();
  }

  @Override
  public LogTail log(String node) {
    return LogTail.of("memory", log);
  }

  @Override
  public Path logFile(String node) {
    return Path.of("/nonexistent", node);
  }

  @Override
  public String startupAdvice() {
    return "There is nowhere to look.";
  }

  @Override
  public <T> T await(CompletionStage<T> stage) {
    return play(stage).toCompletableFuture().join();
  }

  @Override
  public void beforeClientsStart() {}

  void record(Event event) {
    if (Thread.currentThread() != thread) {
      throw new IllegalStateException("a run in virtual time went to another thread");
    }
    HistoryLines.append(lines, recorded++, event);
    history.append(event);
  }
}
