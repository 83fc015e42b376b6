package dev.faultline.harness.run.load;

import dev.faultline.workloads.client.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tracks the final reads that have succeeded through no node, for example during an election. */
final class UnansweredReads {
  private final Map<Operation, Boolean> wasAnswered = new LinkedHashMap<>();

  void observe(Operation operation, boolean succeeded) {
    // Other read-only operations, such as polls, depend on the client's earlier operations.
    if (Repetition.supports(operation) && operation.isReadOnly()) {
      wasAnswered.merge(operation, succeeded, Boolean::logicalOr);
    }
  }

  /** Returns the unanswered reads. */
  List<Operation> toRetry() {
    return wasAnswered.entrySet().stream()
        .filter(read -> !read.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }
}
