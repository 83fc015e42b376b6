package dev.faultline.checkers.kafka;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.graph.CycleSearch;
import dev.faultline.checkers.transactions.graph.Deadline;
import dev.faultline.checkers.transactions.graph.Dependency;
import dev.faultline.checkers.transactions.graph.DependencyGraph;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds operations that polled messages which cannot have been committed yet. Either operations
 * read each other's messages in a cycle, or a message depends, possibly transitively, on an
 * operation that began after the reader completed. Both are reported as {@code G1c}; the second is
 * its real-time variant.
 */
record CommitOrder(History history, Partitions partitions, LogViolations violations) {

  void check(List<LogOperation> operations) {
    int[] invocations = new int[history.size()];
    int[] completions = new int[history.size()];
    Arrays.fill(invocations, -1);
    Arrays.fill(completions, Integer.MAX_VALUE);
    DependencyGraph.Builder builder = new DependencyGraph.Builder(history.size());
    for (LogOperation each : operations) {
      if (LogOperation.isMessageFunction(each.f())) {
        invocations[each.invocation()] = each.invocation();
        if (each.isOk()) {
          completions[each.invocation()] = each.completion();
          addEdgesFromSenders(each, builder);
        }
      }
    }
    builder.addRealTime(invocations, completions);
    DependencyGraph graph = builder.build();
    CycleSearch search = new CycleSearch(graph, Dependency.REALTIME, Deadline.never());
    for (int[] component : graph.components(Deadline.never())) {
      search.search(component).forEach(this::reportCycle);
    }
  }

  private void addEdgesFromSenders(LogOperation reader, DependencyGraph.Builder builder) {
    for (LogOperation.Polled each : reader.polled()) {
      Message message = partitions.getOrCreateLog(each.key()).messages.get(each.value());
      if (message != null && message.sendEvent >= 0 && !message.sentRepeatedly) {
        builder.add(message.sendEvent, reader.invocation(), Dependency.WR);
      }
    }
  }

  private void reportCycle(Cycle cycle) {
    if (cycle.length() == 2 && cycle.anomaly() != Anomaly.G1C) {
      return; // Already reported as a read of an unsent message.
    }
    violations.add(
        LogAnomaly.CYCLE,
        null,
        LogViolations.NO_OFFSET,
        () -> describe(cycle),
        IntStream.range(0, cycle.length()).map(cycle::node).toArray());
  }

  private String describe(Cycle cycle) {
    List<String> steps = new ArrayList<>();
    for (int i = 0; i < cycle.length(); i++) {
      steps.add(
          "#%d %s #%d"
              .formatted(
                  history.place(cycle.node(i + 1)),
                  cycle.kind(i) == Dependency.WR ? "polled a message from" : "began after",
                  history.place(cycle.node(i))));
    }
    return "transactions depend on each other in a cycle: " + String.join(", ", steps);
  }
}
