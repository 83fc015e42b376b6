package dev.faultline.harness.shrink;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.Preparation;
import dev.faultline.harness.run.Run;
import dev.faultline.harness.run.RunListener;
import dev.faultline.harness.run.RunReport;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.WorldOptions;
import dev.faultline.results.FindingKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs that tell whether a candidate shows the finding.
 *
 * <p>In simulated clusters, each thing that a candidate leaves out changes all that happens later
 * by chance. So a candidate is tried with its own seed and with others; the one that shows the
 * finding becomes a part of what is found. A candidate whose runs are short gets more of them: as
 * many as fit into the time that the asked number took before.
 *
 * <p>Real nodes do not do the same again for the same seed: a candidate is simply run as often as
 * one has patience for. Of all runs only the directory of the last one that showed the finding
 * stays.
 */
final class Trials {

  private final FindingKind kind;
  private final boolean simulated;
  private final Path out;
  private final TimeLimit limit;
  private long runs;

  /** How long the last simulated run took that showed the finding. */
  private long shownNanos;

  /** The last run with real nodes that showed the finding. */
  private @Nullable RunReport kept;

  /**
   * Prepares them.
   *
   * @param out where the directories of runs with real nodes lie
   */
  Trials(FindingKind kind, boolean simulated, Path out, TimeLimit limit) {
    this.kind = kind;
    this.simulated = simulated;
    this.out = out;
    this.limit = limit;
  }

  /**
   * Runs {@code candidate} up to {@code most} times, until it shows the finding. What cannot be run
   * at all, such as a plan that names nodes which there are not, does not show it.
   *
   * @param below what the {@linkplain ShownFinding#burden burden} of the run must stay below
   */
  Optional<ShownFinding> show(Candidate candidate, int most, long below)
      throws IOException, EnvironmentException {
    Candidate next = candidate;
    long begunNanos = System.nanoTime();
    long enoughNanos = most * shownNanos;
    for (int i = 0; i < most || System.nanoTime() - begunNanos < enoughNanos; i++) {
      if (limit.isOver()) {
        return Optional.empty();
      }
      long runNanos = System.nanoTime();
      runs++;
      try (PlannedRun planned = PlannedRun.of(next);
          Preparation preparation = planned.prepare(out)) {
        Optional<ShownFinding> shown =
            simulated ? simulate(next, preparation, below) : carryOut(planned, preparation, below);
        if (shown.isPresent()) {
          shownNanos = simulated ? System.nanoTime() - runNanos : 0;
          return shown;
        }
      } catch (UserError unused) {
        return Optional.empty(); // Such as fewer clients than the workload takes.
      } catch (EnvironmentException e) {
        if (!simulated && !limit.isOver()) {
          throw e;
        }
        // With this seed a node ended before there was a cluster, which another finding is; or the
        // search was stopped while nodes started.
      }
      if (simulated) {
        next =
            candidate
                .with(Scenario.SEED, candidate.scenario().seed().fork("run " + runs))
                .with(WorldOptions.BRANCH, ""); // Only the seed that it left has a course to leave.
      }
    }
    return Optional.empty();
  }

  private Optional<ShownFinding> simulate(Candidate candidate, Preparation preparation, long below)
      throws IOException, EnvironmentException {
    SimulatedRun run = SimulatedRun.of(preparation.request());
    return shown(candidate, run.history(), run.results(), below);
  }

  private Optional<ShownFinding> carryOut(PlannedRun planned, Preparation preparation, long below)
      throws IOException, EnvironmentException {
    Run run = new Run(preparation.request(), RunListener.SILENT);
    limit.whenStopped(run::interrupt);
    RunReport report = run.execute();
    planned.settle(report.directory());
    Optional<ShownFinding> shown =
        shown(planned.candidate(), report.history(), report.results(), below);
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

  private Optional<ShownFinding> shown(
      Candidate candidate, History history, List<CheckResult> results, long below) {
    return kind.isIn(results)
        ? Optional.of(new ShownFinding(candidate, candidate.scenario(), history, results))
            .filter(shown -> shown.burden() < below)
        : Optional.empty();
  }

  /** Returns how many runs were made. */
  long runs() {
    return runs;
  }

  /** Returns the last run with real nodes that showed the finding. */
  RunReport kept() {
    return Objects.requireNonNull(kept, "no run reproduced the finding");
  }
}
