package dev.faultline.harness.run;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.lifecycle.ClusterPhase;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.replay.Divergence;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.simulation.NodeSnapshot;
import dev.faultline.harness.simulation.VirtualCluster;
import dev.faultline.harness.simulation.sites.SourceLines;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The state of a simulated run at one instant, which a replay has written to a directory.
 *
 * @param nodes what was written for each node
 * @param divergence the first event in which the replay differs from the stored history
 */
public record Inspection(List<Node> nodes, Optional<Divergence> divergence) {

  /** One node. Its files are in {@code data}, and its threads in {@code stacks.txt}. */
  public record Node(String name, NodeCondition condition, NodeSnapshot snapshot) {}

  /**
   * Replays a run up to the time {@code at} of its history, and writes each node's files, stacks
   * and core files into a subdirectory of {@code directory}. The logs so far go to {@code logs}
   * there.
   *
   * @param stored the history that the replay should repeat
   * @param cancellation abandons the replay when it completes
   * @return empty if the replay ended or was abandoned before that time
   */
  public static Optional<Inspection> of(
      RunRequest request,
      History stored,
      Duration at,
      Path directory,
      CompletableFuture<Void> cancellation)
      throws EnvironmentException, IOException {
    SimulatedEnvironment environment =
        new SimulatedEnvironment(request, directory.resolve("logs"), cancellation);
    List<Event> replayed = new ArrayList<>();
    CompletableFuture<Inspection> captured = new CompletableFuture<>();
    Runnable capture =
        () -> {
          try {
            captured.complete(
                new Inspection(
                    writeNodeSnapshots(environment.cluster(), directory),
                    Divergence.of(stored, replayed)
                        .filter(first -> first.timeNanos() < at.toNanos())));
          } catch (IOException e) {
            captured.completeExceptionally(e);
          }
          cancellation.complete(null);
        };
    Recorder recorder =
        event -> {
          if (replayed.isEmpty()) { // The first event marks time 0.
            environment.scheduler().after(at.toNanos(), capture);
          }
          replayed.add(event);
        };
    var _ =
        environment.awaitUnlessAbandoned(
            new ClusterPhase(
                    request,
                    environment,
                    () -> recorder,
                    RunListener.SILENT,
                    new Interruptions(),
                    null)
                .execute(),
            new Interruptions());
    if (!captured.isDone()) {
      return Optional.empty();
    }
    Inspection inspection = LocalEnvironment.joinAndUnwrap(captured);
    inspection.writeStacks(
        directory); // Outside the event loop, since finding source lines is slow.
    return Optional.of(inspection);
  }

  private static List<Node> writeNodeSnapshots(VirtualCluster cluster, Path directory)
      throws IOException {
    List<Node> nodes = new ArrayList<>();
    for (String name : cluster.nodes()) {
      Path folder = Files.createDirectories(directory.resolve(name));
      cluster.copyData(name, folder.resolve(NodeSnapshot.DATA));
      nodes.add(new Node(name, cluster.processCondition(name), cluster.snapshot(name, folder)));
    }
    return nodes;
  }

  private void writeStacks(Path directory) throws IOException {
    SourceLines sourceLines = new SourceLines();
    // Resolving all frames together starts addr2line only once for each binary.
    var _ =
        sourceLines.resolve(
            nodes.stream()
                .flatMap(node -> node.snapshot.threads().stream())
                .flatMap(thread -> thread.frames().stream())
                .toList());
    for (Node node : nodes) {
      StringBuilder text = new StringBuilder();
      for (NodeSnapshot.ThreadStack thread : node.snapshot.threads()) {
        text.append(thread.title()).append('\n');
        sourceLines
            .resolve(thread.frames())
            .forEach(frame -> text.append("    ").append(frame).append('\n'));
        text.append('\n');
      }
      if (!text.isEmpty()) {
        Files.writeString(directory.resolve(node.name).resolve("stacks.txt"), text);
      }
    }
  }

  /** Creates a new directory, since the user may have put files into that of an earlier call. */
  public static Path createDumpDirectory(RunDirectory run, Duration time) throws IOException {
    Path parent = Files.createDirectories(run.path().resolve("inspect"));
    String name = BigDecimal.valueOf(time.toNanos(), 9).stripTrailingZeros().toPlainString() + "s";
    Path dumpDirectory = parent.resolve(name);
    for (int number = 2; Files.exists(dumpDirectory); number++) {
      dumpDirectory = parent.resolve(name + "-" + number);
    }
    return Files.createDirectory(dumpDirectory);
  }
}
