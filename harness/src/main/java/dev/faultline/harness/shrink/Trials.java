package dev.faultline.harness.shrink;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunListener;
import dev.faultline.harness.run.RunReport;
import dev.faultline.harness.run.RunSetup;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs candidates to test whether they reproduce the finding.
 *
 * <p>In simulation, any change to a candidate alters all later random choices. A candidate is
 * therefore tried with its own seed and then with others, and the seed that reproduces the finding
 * becomes part of the result. Candidates with short runs get more attempts: as many as fit into the
 * time that the requested number would have taken before.
 *
 * <p>Real clusters are not deterministic, so a candidate is simply run up to the requested number
 * of times. Only the directory of the last run that reproduced the finding is kept.
 */
final class Trials {

  private final FindingMatcher matcher;
  private final boolean simulated;
  private final Path out;
  private final TimeLimit limit;
  private long runs;

  /** The real time taken by the last simulated run that reproduced the finding. */
  private long reproductionNanos;

  /** The last run on a real cluster that reproduced the finding. */
  private @Nullable RunReport kept;

  /**
   * Creates a runner of trials for the finding that {@code matcher} recognizes.
   *
   * @param out the parent directory for runs on real clusters
   */
  Trials(FindingMatcher matcher, boolean simulated, Path out, TimeLimit limit) {
    this.matcher = matcher;
    this.simulated = simulated;
    this.out = out;
    this.limit = limit;
  }

  /**
   * Runs {@code candidate} until it reproduces the finding, up to {@code maxRuns} times, or more
   * often if its simulated runs are short. An invalid candidate, such as one whose plan names
   * missing nodes, counts as not reproducing it.
   *
   * @param maxCost the exclusive upper bound for the run's {@linkplain Reproduction#cost cost}
   */
  Optional<Reproduction> reproduce(Candidate candidate, int maxRuns, long maxCost)
      throws IOException, EnvironmentException {
    Candidate next = candidate;
    long begunNanos = System.nanoTime();
    long enoughNanos = maxRuns * reproductionNanos;
    for (int i = 0; i < maxRuns || System.nanoTime() - begunNanos < enoughNanos; i++) {
      if (limit.isOver()) {
        return Optional.empty();
      }
      long runNanos = System.nanoTime();
      runs++;
      try (PlannedRun planned = PlannedRun.of(next);
          RunSetup preparation = planned.prepare(out)) {
        Optional<Reproduction> shown =
            simulated
                ? simulate(next, preparation, maxCost)
                : runOnCluster(planned, preparation, maxCost);
        if (shown.isPresent()) {
          reproductionNanos = simulated ? System.nanoTime() - runNanos : 0;
          return shown;
        }
      } catch (UserError unused) {
        return Optional.empty(); // For example, fewer clients than the workload needs.
      } catch (EnvironmentException e) {
        if (!simulated && !limit.isOver()) {
          throw e;
        }
        // Either a node exited during startup with this seed, which is a different finding, or the
        // search was stopped while the nodes were starting.
      }
      if (simulated) {
        next =
            candidate
                .with(Scenario.SEED, candidate.scenario().seed().fork("run " + runs))
                .with(
                    SimulatorFaultOptions.BRANCH, ""); // Branches apply only to the original seed.
      }
    }
    return Optional.empty();
  }

  /** Runs a simulated candidate once with its own seed, even if the time limit has passed. */
  Optional<Reproduction> replay(Candidate candidate) throws IOException {
    runs++;
    try (PlannedRun planned = PlannedRun.of(candidate);
        RunSetup preparation = planned.prepare(out)) {
      return simulate(candidate, preparation, Long.MAX_VALUE);
    } catch (UserError | EnvironmentException unused) {
      return Optional.empty();
    }
  }

  private Optional<Reproduction> simulate(Candidate candidate, RunSetup preparation, long maxCost)
      throws IOException, EnvironmentException {
    SimulatedRun run = SimulatedRun.of(preparation.request());
    return shown(candidate, run.history(), run.results(), maxCost);
  }

  private Optional<Reproduction> runOnCluster(
      PlannedRun planned, RunSetup preparation, long maxCost)
      throws IOException, EnvironmentException {
    Run run = new Run(preparation.request(), RunListener.SILENT);
    limit.whenStopped(run::interrupt);
    RunReport report = run.execute();
    planned.storePlanPath(report.directory());
    Optional<Reproduction> shown =
        shown(planned.candidate(), report.history(), report.results(), maxCost);
    RunReport superfluous = report;
    if (shown.isPresent()) {
      superfluous = kept;
      kept = report;
      report.directory().makeLatest();
    }
    if (superfluous != null) {
      FileTree.delete(superfluous.directory().path());
    }
    return shown;
  }

  private Optional<Reproduction> shown(
      Candidate candidate, History history, List<CheckResult> results, long maxCost) {
    return matcher.matches(history, results)
        ? Optional.of(new Reproduction(candidate, candidate.scenario(), history, results))
            .filter(shown -> shown.cost() < maxCost)
        : Optional.empty();
  }

  /** Returns the number of runs executed. */
  long runs() {
    return runs;
  }

  /** Returns the last run on a real cluster that reproduced the finding. */
  RunReport kept() {
    return Objects.requireNonNull(kept, "no run reproduced the finding");
  }
}
