package dev.faultline.harness.explain;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.simulation.InjectedFault;
import dev.faultline.harness.simulation.TraceEvent;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.sites.SourceLines;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.results.explain.Explanation.Stack;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Replays a run of Linux programs once more, to record which functions ran in a few intervals.
 *
 * <p>The stack of the thread that sends a response rarely contains the code that computed it: in
 * most servers, the handler has returned by then. The intervals are known only after the first
 * replay, so this takes a second one, which ends with the last interval.
 */
final class CallRecorder implements Tracer {

  /**
   * An interval of one node, on the run's clock.
   *
   * @param toNanos a time at which the node sends a message
   */
  record Interval(String node, long fromNanos, long toNanos, String title) {}

  private final List<CallWindow> windows;
  private final long lastWindowEndNanos;
  private final CompletableFuture<Boolean> pastLastWindow = new CompletableFuture<>();
  private final List<TraceEvent.FunctionEntered> calls = new ArrayList<>();

  /**
   * For each window that ended with a message, as in the first replay, the number of calls before
   * that message. The calls right after it have the same time, but did not lead to it.
   */
  private final Map<CallWindow, Integer> callsBeforeResponse = new LinkedHashMap<>();

  private CallRecorder(List<CallWindow> windows) {
    this.windows = windows;
    this.lastWindowEndNanos = windows.stream().mapToLong(CallWindow::toNanos).max().orElseThrow();
  }

  /**
   * Returns a call tree for each interval in which functions with names ran.
   *
   * @param stopSignal abandons the replay when it completes
   */
  static List<Stack> record(
      Replay replay, List<Interval> intervals, SourceLines lines, CompletableFuture<?> stopSignal)
      throws IOException, EnvironmentException {
    if (replay.platform() != Platform.LINUX_SIMULATOR
        || intervals.isEmpty()
        || stopSignal.isDone()) {
      return List.of();
    }
    long offset = replay.offsetNanos();
    CallRecorder recorder =
        new CallRecorder(
            intervals.stream()
                .map(each ->
                    new CallWindow(each.node, offset + each.fromNanos, offset + each.toNanos))
                .toList());
    try (RunSetup setup = replay.candidate().prepare(Path.of(""))) {
      var _ =
          SimulatedRun.of(
              setup.request().with(recorder),
              CompletableFuture.anyOf(stopSignal, recorder.pastLastWindow));
    }
    List<Stack> trees = new ArrayList<>();
    for (int i = 0; i < intervals.size(); i++) {
      Interval interval = intervals.get(i);
      List<String> tree = recorder.callTreeLines(recorder.windows.get(i), lines);
      if (!tree.isEmpty()) {
        trees.add(new Stack(interval.fromNanos, interval.node, interval.title, tree, List.of()));
      }
    }
    return Collections.unmodifiableList(trees);
  }

  private List<String> callTreeLines(CallWindow window, SourceLines lines) {
    List<TraceEvent.FunctionEntered> within =
        calls.stream()
            .limit(callsBeforeResponse.getOrDefault(window, 0))
            .filter(call -> window.contains(call.node(), call.nanos()))
            .toList();
    // One lookup for all frames is much faster than one per stack.
    var _ = lines.resolve(within.stream().flatMap(call -> call.stack().stream()).toList());
    CallTree tree = new CallTree();
    within.forEach(call -> tree.add(lines.resolve(call.stack())));
    return tree.lines();
  }

  @Override
  public List<CallWindow> callWindows() {
    return windows;
  }

  @Override
  public boolean allows(InjectedFault fault) {
    return true;
  }

  @Override
  public void onEvent(NodeEvent event) {
    if (event instanceof TraceEvent.FunctionEntered call) {
      calls.add(call);
    } else if (event instanceof TraceEvent.SegmentSent) {
      windows.stream()
          .filter(window -> window.node().equals(event.node()) && window.toNanos() == event.nanos())
          .forEach(window -> callsBeforeResponse.put(window, calls.size()));
    }
    if (event.nanos() > lastWindowEndNanos) {
      pastLastWindow.complete(true);
    }
  }
}
