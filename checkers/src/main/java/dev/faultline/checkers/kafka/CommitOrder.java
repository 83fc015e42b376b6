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

/**
 * Finds operations that polled messages which cannot have been committed yet. Either operations
 * read each other's messages in a cycle, or a message depends, possibly transitively, on an
 * operation that began after the reader completed. Both are reported as {@code G1c}; the second is
 * its real-time variant.
 */
record CommitOrder(History history, Partitions partitions, Complaints complaints) {

  void check(List<LogOperation> operations) {
    int[] invocations = new int[history.size()];
    int[] completions = new int[history.size()];
    Arrays.fill(invocations, -1);
    Arrays.fill(completions, Integer.MAX_VALUE);
    DependencyGraph.Builder given = new DependencyGraph.Builder(history.size());
    for (LogOperation each : operations) {
      if (LogOperation.moves(each.f())) {
        invocations[each.invocation()] = each.invocation();
        if (each.isOk()) {
          completions[each.invocation()] = each.completion();
          addSenders(each, given);
        }
      }
    }
    given.addRealTime(invocations, completions);
    DependencyGraph graph = given.build();
    CycleSearch search = new CycleSearch(graph, Dependency.REALTIME, Deadline.never());
    for (int[] component : graph.components(Deadline.never())) {
      search.search(component).forEach(this::complain);
    }
  }

  private void addSenders(LogOperation reader, DependencyGraph.Builder given) {
    for (LogOperation.Polled each : reader.polled()) {
      Message message = partitions.log(each.key()).messages.get(each.value());
      if (message != null && message.sentBy >= 0 && !message.repeated) {
        given.add(message.sentBy, reader.invocation(), Dependency.WR);
      }
    }
  }

  private void complain(Cycle cycle) {
    if (cycle.length() == 2 && cycle.anomaly() != Anomaly.G1C) {
      return; // Already reported as a read of an unsent message.
    }
    List<String> steps = new ArrayList<>();
    int[] operations = new int[cycle.length()];
    for (int place = 0; place < operations.length; place++) {
      operations[place] = cycle.node(place);
      steps.add(
          "#%d %s #%d"
              .formatted(
                  history.place(cycle.node(place + 1)),
                  cycle.kind(place) == Dependency.WR ? "polled a message from" : "began after",
                  history.place(cycle.node(place))));
    }
    complaints.add(
        LogAnomaly.CYCLE,
        null,
        Complaints.NOWHERE,
        () -> "transactions depend on each other in a cycle: " + String.join(", ", steps),
        operations);
  }
}
