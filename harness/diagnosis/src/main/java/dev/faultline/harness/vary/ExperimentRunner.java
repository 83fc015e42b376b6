package dev.faultline.harness.vary;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.faultline.checkers.Verdict;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.run.worker.WorkerLostException;
import dev.faultline.harness.story.NodeEventCollector;
import dev.faultline.harness.system.NodeWatch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Executes the runs of experiments.
 *
 * <p>Real runs cannot be repeated, and simulations of unmodified programs are too slow to repeat
 * after the time limit. Both therefore write a directory, which is deleted unless the experiment
 * keeps the run. An in-process simulation is repeated when it is to be stored.
 *
 * <p>An experiment sees one run after another. Idle workers execute the runs of its {@linkplain
 * Experiment#forecast forecast} in advance, so its results do not depend on their number.
 */
public final class ExperimentRunner {

  private final Optional<Path> runsDirectory;
  private final CompletableFuture<?> cancellation;
  private final Workers workers;
  private long lastRunNanos;

  /**
   * Creates a runner.
   *
   * @param runsDirectory the parent of run directories; may be empty if all runs are simulated, and
   *     none is stored
   * @param cancellation abandons the run in progress, and ends every experiment, when it completes
   */
  public ExperimentRunner(
      Optional<Path> runsDirectory, Workers workers, CompletableFuture<?> cancellation) {
    this.runsDirectory = runsDirectory;
    this.cancellation = cancellation;
    this.workers = workers;
  }

  /** Runs {@code experiment}, and returns whether it was completed in time. */
  public <V extends Variation> boolean run(Experiment<V> experiment)
      throws IOException, EnvironmentException {
    try (Execution<V> execution = new Execution<>(experiment)) {
      for (Optional<V> next = experiment.next(); next.isPresent(); next = experiment.next()) {
        if (cancellation.isDone() || !execution.runOnce(next.get())) {
          return false;
        }
      }
      return true;
    }
  }

  /**
   * Executes one run, whose directory is kept if it is INVALID. Returns empty if it was abandoned
   * or could not start.
   */
  public Optional<RunOutcome> runOnce(Candidate candidate)
      throws IOException, EnvironmentException {
    try (PendingRun run =
        new PendingRun(
            candidate,
            NodeWatch.NONE,
            runsDirectory,
            outcome -> outcome.verdict() instanceof Verdict.Invalid,
            workers,
            cancellation)) {
      return run.take();
    }
  }

  /** Returns the number of runs that can execute at once. */
  public int parallelism() {
    return workers.parallelism();
  }

  /** Returns the real time that the most recently recorded run took. */
  public long lastRunNanos() {
    return lastRunNanos;
  }

  /** Identifies a run. A run that was started in advance is used only if all three still match. */
  private record RunKey(Variation variation, int number, Candidate candidate) {}

  /** The state of one experiment while it runs. */
  private final class Execution<V extends Variation> implements Closeable {
    private final Experiment<V> experiment;
    private final Multiset<V> recordedRuns = HashMultiset.create();
    private final Map<RunKey, PendingRun> pending = new LinkedHashMap<>();

    Execution(Experiment<V> experiment) {
      this.experiment = experiment;
    }

    /** Records the next run of {@code variation}. Returns false if it was abandoned. */
    boolean runOnce(V variation) throws IOException, EnvironmentException {
      startForecastRuns();
      try (PendingRun run = pendingRun(variation, recordedRuns.add(variation, 1))) {
        pending.values().remove(run);
        Optional<RunOutcome> outcome = run.take();
        lastRunNanos = run.elapsedNanos();
        if (outcome.isPresent()) {
          experiment.record(variation, outcome.get());
        } else if (cancellation.isDone() || run.failure().isEmpty()) {
          return false; // Nodes that are interrupted while they start cause a failure too.
        } else if (run.failure().get() instanceof WorkerLostException lost) {
          experiment.recordLoss(variation, lost);
        } else {
          experiment.recordError(variation, run.failure().get());
        }
        return true;
      }
    }

    private void startForecastRuns() throws IOException {
      if (experiment.forecast(1).isEmpty()) {
        return;
      }
      workers.expect(Math.max(workers.finishedRuns(), experiment.minRemainingRuns()));
      if (parallelism() > 1) {
        Multiset<V> numbers = HashMultiset.create(recordedRuns);
        // Twice as many, so that one slow run does not leave the other workers idle.
        for (V variation : experiment.forecast(2 * parallelism())) {
          pendingRun(variation, numbers.add(variation, 1)).startInBackground();
        }
      }
    }

    private PendingRun pendingRun(V variation, int number) throws IOException {
      RunKey key = new RunKey(variation, number, variation.run(number));
      PendingRun run = pending.get(key);
      if (run == null) {
        run =
            new PendingRun(
                key.candidate,
                variation.watch(),
                runsDirectory,
                outcome ->
                    outcome.verdict() instanceof Verdict.Invalid
                        && experiment.shouldRetain(variation, outcome),
                workers,
                cancellation);
        pending.put(key, run);
      }
      return run;
    }

    @Override
    public void close() throws IOException {
      pending.values().forEach(PendingRun::cancel);
      for (PendingRun run : pending.values()) {
        run.close();
      }
    }
  }

  /** Stores a run that an experiment has kept, and makes it the latest. */
  public RunOutcome.Stored store(RunOutcome outcome) throws IOException, EnvironmentException {
    if (outcome.stored().isPresent()) {
      outcome.stored().get().report().directory().makeLatest();
      return outcome.stored().get();
    }
    try (RunSetup setup = outcome.candidate().prepare(runsDirectory.orElseThrow())) {
      NodeEventCollector nodeEvents = NodeEventCollector.of(setup.request());
      return RunOutcome.Stored.of(
          new Run(setup.request().with(nodeEvents), RunListener.SILENT).execute(), nodeEvents);
    }
  }
}
