package dev.faultline.harness.run;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.worker.WorkerCount;
import dev.faultline.harness.run.worker.WorkerLauncher;
import dev.faultline.harness.run.worker.WorkerLostException;
import dev.faultline.harness.run.worker.WorkerPool;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.harness.simulation.sites.FunctionCoverage;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Executes the runs of one command on several cores. Thread-safe: each call blocks for one run.
 *
 * <p>A JVM can simulate only one cluster of unmodified programs at a time, so further ones go to
 * worker processes. All other runs execute on the calling thread. A new JVM spends many seconds on
 * warming up, so a command begins with one run at a time, and {@linkplain #expect grows} only if it
 * has enough work.
 */
public final class Workers implements Closeable {
  // The least remaining work for which further workers are started.
  private static final Duration MIN_TIME_TO_GROW = Duration.ofSeconds(30);
  private static final int MIN_RUNS_TO_GROW = 4;

  /** The time that a run is assumed to take until one has been measured. */
  private static final Duration MIN_RUN_TIME = Duration.ofMillis(100);

  private final int max;
  private final WorkerPool pool;
  private final Consumer<String> warnings;
  private final Map<String, Boolean> methodCoverage = new ConcurrentHashMap<>();
  private final FunctionCoverage localCoverage = new FunctionCoverage();
  private boolean hasGrown;
  private long finishedRuns;

  /** The total time of the finished runs, except for the first, which includes the warm-up. */
  private long warmNanos;

  /**
   * Creates the workers, but starts no process yet.
   *
   * @param count how many to use from the start; empty for up to one per core. Memory limits both
   * @param warnings receives, on any thread, a message for each run that is lost with its worker
   */
  public Workers(
      Optional<Integer> count, PatchedJvm.Compilers compilers, Consumer<String> warnings) {
    this.max = count.orElseGet(WorkerCount::byDefault);
    this.pool = new WorkerPool(new WorkerLauncher(WorkerMain.class, compilers));
    this.warnings = warnings;
    this.hasGrown = count.isPresent();
    count.ifPresent(pool::growTo);
  }

  /** Returns up to one worker per core. */
  public static Workers perCore(Consumer<String> warnings) {
    return new Workers(Optional.empty(), PatchedJvm.Compilers.FIRST, warnings);
  }

  /** Returns workers that execute one run at a time. */
  public static Workers single() {
    return new Workers(Optional.of(1), PatchedJvm.Compilers.FIRST, _ -> {});
  }

  /** Returns the number of simulations of unmodified programs that can now execute at once. */
  public int parallelism() {
    return pool.size();
  }

  /** Returns the upper bound of {@link #parallelism}. */
  public int maxParallelism() {
    return max;
  }

  /** Announces {@code runs} more runs, within {@code timeLeft}. This may raise the parallelism. */
  public synchronized void expect(long runs, Duration timeLeft) {
    double meanNanos =
        finishedRuns < 2
            ? (double) MIN_RUN_TIME.toNanos()
            : (double) warmNanos / (finishedRuns - 1);
    if (!hasGrown
        && runs >= MIN_RUNS_TO_GROW
        && runs * meanNanos >= MIN_TIME_TO_GROW.toNanos()
        && timeLeft.compareTo(MIN_TIME_TO_GROW) >= 0) {
      hasGrown = true;
      pool.growTo(max);
    }
  }

  /** Announces {@code runs} more runs, without a time limit. */
  public void expect(long runs) {
    expect(runs, MIN_TIME_TO_GROW);
  }

  /** Returns the number of runs so far. A search of unknown length should expect as many again. */
  public synchronized long finishedRuns() {
    return finishedRuns;
  }

  private synchronized void recordRun(long startNanos) {
    if (finishedRuns++ > 0) {
      warmNanos += System.nanoTime() - startNanos;
    }
  }

  /**
   * Executes a simulated run.
   *
   * @param cancellation abandons the run when it completes
   * @throws EnvironmentException if no run can succeed, because workers do not start or results
   *     cannot be stored
   */
  public SimulationResult simulate(SimulationTask task, CompletableFuture<?> cancellation)
      throws IOException, EnvironmentException {
    if (!task.request().simulatesPrograms()) {
      return task.execute(cancellation, _ -> {}, () -> {});
    }
    return inOwnJvm(
        task.request(),
        lease -> {
          if (cancellation.isDone()) {
            return new SimulationResult.Abandoned();
          }
          SimulationResult result =
              lease.isLocal()
                  ? task.execute(cancellation, _ -> {}, () -> {})
                  : new RemoteRun(lease.process()).simulate(task, cancellation, methodCoverage);
          if (lease.isLocal() && result instanceof SimulationResult.Checked) {
            localCoverage
                .takeChanges()
                .forEach((name, ran) -> methodCoverage.merge(name, ran, Boolean::logicalOr));
          }
          if (result instanceof SimulationResult.Failed(WorkerLostException lost, var _)) {
            warnings.accept(
                "the run with seed %s was lost: %s"
                    .formatted(task.request().scenario().seed(), lost.getMessage()));
            lease.retire();
          }
          return result;
        });
  }

  /** Executes a task that needs a JVM to itself. */
  interface ExclusiveTask<T> {
    T execute(WorkerPool.Lease lease) throws IOException, EnvironmentException;
  }

  /** Waits for a JVM in which {@code request} can be simulated, and then executes {@code task}. */
  <T> T inOwnJvm(RunRequest request, ExclusiveTask<T> task)
      throws IOException, EnvironmentException {
    try (WorkerPool.Lease lease = pool.acquire(request)) {
      long startNanos = System.nanoTime();
      try {
        if (lease.isLocal()) {
          pool.guardLocalRuns();
        }
        return task.execute(lease);
      } catch (IOException | WorkerLostException | RuntimeException e) {
        lease.retire();
        throw e;
      } finally {
        recordRun(startNanos);
      }
    }
  }

  /** Returns a copy of {@code request} whose Linux programs add to {@link #methodCoverage}. */
  public RunRequest withCoverage(RunRequest request) {
    return request.with(localCoverage);
  }

  /** Returns the functions of the simulated programs, and whether each has run in any worker. */
  public Map<String, Boolean> methodCoverage() {
    return Collections.unmodifiableMap(methodCoverage);
  }

  /** Ends the worker processes. No run may be in progress. */
  @Override
  public void close() throws IOException {
    pool.close();
  }
}
