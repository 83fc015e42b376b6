package dev.faultline.harness.run;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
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
 * Many runs, one after another or several at once, until there are no more or {@link #interrupt} is
 * called. Campaigns, comparisons and hunts are such series: what differs is which run comes next,
 * and what is kept of it. All methods may be called from any thread.
 */
public final class RunSeries {

  private final Set<Run> underWay = ConcurrentHashMap.newKeySet();
  private volatile boolean interrupted;

  /**
   * The runs of a series. Both methods are called by the thread that makes the series.
   *
   * @param <T> what comes of a run
   */
  public interface Plan<T> {

    /**
     * Returns what makes the next run, and then returns what came of it, or nothing if the run was
     * given up. Empty if there is no other run, or none before another one has ended.
     */
    Optional<Callable<Optional<T>>> next();

    /** Takes what came of a run. They come in the order in which they began. */
    void take(T made) throws IOException;
  }

  /**
   * Makes the runs of {@code plan}. The first that breaks off ends the others, as does the first
   * that was given up; what comes after it is not taken.
   *
   * @param ahead how many runs may have begun, or be about to, before the first of them is taken
   */
  public <T> void make(int atOnce, int ahead, Plan<T> plan)
      throws IOException, EnvironmentException {
    Queue<Future<Optional<T>>> begun = new ArrayDeque<>();
    try (ExecutorService threads =
        Executors.newFixedThreadPool(
            atOnce, Thread.ofPlatform().daemon().name("run-", 1).factory())) {
      try {
        boolean complete = true;
        while (true) {
          while (complete && !interrupted && begun.size() < ahead) {
            Optional<Callable<Optional<T>>> next = plan.next();
            if (next.isEmpty()) {
              break;
            }
            begun.add(threads.submit(next.get()));
          }
          if (begun.isEmpty()) {
            return;
          }
          Optional<T> made = result(begun.remove());
          complete &= made.isPresent();
          if (complete) {
            plan.take(made.orElseThrow());
          }
        }
      } catch (Exception e) {
        interrupt();
        throw e;
      }
    }
  }

  /** Makes one run of the series on this thread; {@link #interrupt} ends it in order. */
  public RunReport execute(Run run) throws EnvironmentException, IOException {
    underWay.add(run);
    try {
      if (interrupted) {
        run.interrupt();
      }
      return run.execute();
    } finally {
      underWay.remove(run);
    }
  }

  /** Ends the runs that are going on in order, and begins no other. */
  public void interrupt() {
    interrupted = true;
    underWay.forEach(Run::interrupt);
  }

  public boolean isInterrupted() {
    return interrupted;
  }

  /** Blocks until {@code run} is over; returns its result, or throws why there is none. */
  private static <T> T result(Future<T> run) throws IOException, EnvironmentException {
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
