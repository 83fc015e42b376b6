package dev.faultline.harness.explain;

import com.google.common.io.MoreFiles;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.logs.LogFiles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.harness.run.replay.Divergence;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.story.NodeEventCollector;
import dev.faultline.harness.story.Story;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.harness.vary.Candidate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An instrumented replay of a stored run.
 *
 * @param violation the violation of the stored run
 * @param history the history of the replay
 * @param offsetNanos the simulator's time at which the run's clock shows 0
 */
record Replay(
    Candidate candidate,
    Violation violation,
    History history,
    Platform platform,
    long offsetNanos,
    Capture capture,
    List<StoryStep> story) {

  /**
   * Replays a simulated run.
   *
   * @param logs an empty directory, which receives the logs as they were at the violation
   * @param stopSignal abandons the replay when it completes
   * @return empty if the replay was abandoned
   */
  static Optional<Replay> of(
      StoredFinding stored, Violation violation, Path logs, CompletableFuture<?> stopSignal)
      throws IOException, EnvironmentException {
    Candidate candidate = stored.candidate();
    try (RunSetup setup = candidate.prepare(Path.of(""))) {
      Simulator simulator = setup.request().simulator().orElseThrow();
      long offsetNanos =
          NemesisEvents.clockIn(violation.history())
              .map(clock -> Duration.between(simulator.epoch(), clock.wallAt(0)).toNanos())
              .orElse(0L);
      NodeEventCollector nodes = NodeEventCollector.of(setup.request());
      Map<Path, Long> logSizes = new LinkedHashMap<>();
      Capture capture =
          new Capture(offsetNanos, violation.nanos(), nodes, () -> recordLogSizes(logs, logSizes));
      Optional<SimulatedRun> replayed =
          SimulatedRun.of(setup.request().with(capture), logs, stopSignal);
      for (Map.Entry<Path, Long> log : logSizes.entrySet()) {
        try (FileChannel file = FileChannel.open(log.getKey(), StandardOpenOption.WRITE)) {
          file.truncate(log.getValue());
        }
      }
      return replayed.map(run ->
          new Replay(
              candidate,
              violation,
              run.history(),
              simulator.platform(),
              offsetNanos,
              capture,
              Story.of(stored.report(), nodes, List.of())));
    }
  }

  /**
   * Notes the size of each node's log. Timestamps can be coarse or missing, but sizes are exact.
   */
  private static void recordLogSizes(Path logs, Map<Path, Long> sizes) {
    try {
      for (Path node : MoreFiles.listFiles(logs)) {
        for (Path log : LogFiles.list(node, "*.log")) {
          sizes.put(log, Files.size(log));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the first event of the stored run, up to its violation, that the replay does not repeat
   * exactly; empty if there is none.
   */
  Optional<Divergence> divergence() {
    return Divergence.of(violation.history(), history)
        .filter(first -> first.index() <= violation.lastEvent());
  }

  /**
   * Returns a copy whose candidate lacks the faults that began after the violation. In a variation
   * of the run, such a fault could cause the same violation, and make an earlier one look
   * unnecessary.
   */
  Replay withoutLateFaults() {
    Candidate earlier =
        candidate.withoutStepsInSameSetup(
            candidate.stepsAfter(violation.history(), violation.lastEvent()));
    return new Replay(earlier, violation, history, platform, offsetNanos, capture, story);
  }

  /** Returns the simulator's time at which the workload and the faults begin. */
  long mainPhaseNanos() {
    return offsetNanos
        + FaultWindows.of(violation.history()).phase(Phase.MAIN).map(Phase::timeNanos).orElse(0L);
  }
}
