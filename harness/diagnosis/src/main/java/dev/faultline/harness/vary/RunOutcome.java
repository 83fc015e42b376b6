package dev.faultline.harness.vary;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.report.RunReport;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.story.NodeEventCollector;
import dev.faultline.harness.story.Story;
import dev.faultline.harness.system.StoryStep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What one run of an experiment observed.
 *
 * @param sites the call sites that simulated programs reached
 * @param logs the nodes' logs, until {@link Experiment#record} returns; present only if the runner
 *     stores no runs
 * @param stored present if the run already has a directory
 */
public record RunOutcome(
    Candidate candidate,
    History history,
    List<CheckResult> results,
    Verdict verdict,
    List<SiteCount> sites,
    Optional<Path> logs,
    Optional<Stored> stored) {

  /** A run that has a directory, with the story of its finding. */
  public record Stored(RunReport report, List<StoryStep> story) {

    static Stored of(RunReport report, NodeEventCollector nodeEvents) {
      return new Stored(report, Story.of(report, nodeEvents, List.of()));
    }
  }

  /** Returns the outcome of a simulated run that has no directory. */
  public static RunOutcome of(Candidate candidate, SimulatedRun run, Optional<Path> logs) {
    return new RunOutcome(
        candidate,
        run.history(),
        run.results(),
        run.verdict(),
        run.sites(),
        logs,
        Optional.empty());
  }

  /** Returns the outcome that {@code report} describes, without taking over its directory. */
  public static RunOutcome of(Candidate candidate, RunReport report) {
    return new RunOutcome(
        candidate,
        report.history(),
        report.results(),
        report.verdict(),
        List.of(),
        Optional.empty(),
        Optional.empty());
  }

  RunOutcome storedAs(RunReport report, NodeEventCollector nodeEvents) {
    return new RunOutcome(
        candidate,
        history,
        results,
        verdict,
        sites,
        logs,
        Optional.of(Stored.of(report, nodeEvents)));
  }

  /** Deletes the run's directory, if it has one. */
  public void discard() throws IOException {
    if (stored.isPresent()) {
      FileTree.delete(stored.get().report().directory().path());
    }
  }
}
