package dev.faultline.harness.run;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.report.RunReport;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Executes a series of runs, sequentially or in parallel, until none are left or {@link #interrupt}
 * is called. Campaigns, comparisons and hunts are such series; they differ in how they choose the
 * next run and what they keep of it. All methods may be called from any thread.
 */
public final class RunSeries {

  private static final int MAX_REPLACEMENTS = 3;

  private final Set<Run> activeRuns = ConcurrentHashMap.newKeySet();
  private volatile boolean interrupted;

  /**
   * Supplies the runs of a series and consumes their results. All methods are called on the thread
   * that executes the series.
   *
   * @param <T> the result of a run
   */
  public interface Plan<T> {

    /**
     * Returns a task that executes the next run and returns its result, or empty if the run was
     * abandoned. This method returns empty if no runs are left, or if none can start until another
     * has finished.
     */
    Optional<Callable<Optional<T>>> next();

    /** Consumes the result of a run. Results arrive in the order in which the runs were started. */
    void accept(T outcome) throws IOException, EnvironmentException;

    /** Consumes the result of a run that finished although an earlier one was abandoned. */
    default void acceptAfterGap(T outcome) throws IOException, EnvironmentException {}

    /** Called if the series ends with an exception, before it waits for the runs in progress. */
    default void abort() {}
  }

  /**
   * Executes the runs of {@code plan}, up to {@code parallelism} in parallel. The series ends at
   * the first run that throws or is abandoned; see {@link Plan#acceptAfterGap}.
   *
   * @param maxPending the maximum number of runs that have been submitted but whose results have
   *     not been consumed
   */
  public <T> void executeAll(int parallelism, int maxPending, Plan<T> plan)
      throws IOException, EnvironmentException {
    Queue<Future<Optional<T>>> pending = new ArrayDeque<>();
    try (ExecutorService threads =
        Executors.newFixedThreadPool(
            parallelism, Thread.ofPlatform().daemon().name("run-", 1).factory())) {
      try {
        boolean noneAbandoned = true;
        while (true) {
          while (noneAbandoned && !interrupted && pending.size() < maxPending) {
            Optional<Callable<Optional<T>>> next = plan.next();
            if (next.isEmpty()) {
              break;
            }
            pending.add(threads.submit(next.get()));
          }
          if (pending.isEmpty()) {
            return;
          }
          Optional<T> outcome = result(pending.remove());
          noneAbandoned &= outcome.isPresent();
          if (noneAbandoned) {
            plan.accept(outcome.orElseThrow());
          } else if (outcome.isPresent()) {
            plan.acceptAfterGap(outcome.get());
          }
        }
      } catch (Exception e) {
        interrupt();
        plan.abort();
        throw e;
      }
    }
  }

  /**
   * Executes one run of the series on the calling thread, so that {@link #interrupt} can stop it
   * cleanly.
   */
  public RunReport execute(Run run) throws EnvironmentException, IOException {
    return execute(run, Optional.empty());
  }

  /** Like {@link #execute(Run)}, but simulates unmodified programs in one of {@code workers}. */
  public RunReport execute(Run run, Workers workers) throws EnvironmentException, IOException {
    return execute(run, Optional.of(workers));
  }

  private RunReport execute(Run run, Optional<Workers> workers)
      throws EnvironmentException, IOException {
    activeRuns.add(run);
    try {
      if (interrupted) {
        run.interrupt();
      }
      return workers.isPresent() ? run.execute(workers.get()) : run.execute();
    } finally {
      activeRuns.remove(run);
    }
  }

  /**
   * Returns the seed with which to replace a run; empty if its result is final. A run is replaced
   * at most {@value #MAX_REPLACEMENTS} times.
   *
   * @param isReplaceable whether only its plan or the machine made the run inconclusive
   * @param replaced how often the run has been replaced already
   */
  public static Optional<Seed> replacementSeed(Seed seed, boolean isReplaceable, int replaced) {
    return isReplaceable && replaced < MAX_REPLACEMENTS
        ? Optional.of(seed.fork("replacement"))
        : Optional.empty();
  }

  /** Cleanly stops the runs in progress, and prevents further runs from starting. */
  public void interrupt() {
    interrupted = true;
    activeRuns.forEach(Run::interrupt);
  }

  public boolean isInterrupted() {
    return interrupted;
  }

  /** Blocks until {@code run} has finished, and returns its result or rethrows its exception. */
  public static <T> T result(Future<T> run) throws IOException, EnvironmentException {
    try {
      return Uninterruptibles.getUninterruptibly(run);
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case EnvironmentException cause -> throw cause;
        case UserError cause -> throw cause;
        case null, default -> throw new IllegalStateException("a run was aborted", e.getCause());
      }
    }
  }
}
