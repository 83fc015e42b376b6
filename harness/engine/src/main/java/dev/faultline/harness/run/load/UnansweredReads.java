package dev.faultline.harness.run.load;

import com.google.common.collect.Maps;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.rules.NamedOperation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tracks the final reads that have succeeded through no node, for example during an election. */
final class UnansweredReads {
  private final Map<Operation, Boolean> wasAnswered = new LinkedHashMap<>();
  private final Map<String, Boolean> wasRuleAnswered = new LinkedHashMap<>();

  void observe(Operation operation, boolean succeeded) {
    if (operation instanceof NamedOperation.RuleQuery query) {
      wasRuleAnswered.merge(query.name(), succeeded, Boolean::logicalOr);
    }
    // Other read-only operations, such as polls, depend on the client's earlier operations.
    if (Repetition.supports(operation) && operation.isReadOnly()) {
      wasAnswered.merge(operation, succeeded, Boolean::logicalOr);
    }
  }

  /** Returns the rules whose queries have all failed. */
  List<String> rules() {
    return List.copyOf(Maps.filterValues(wasRuleAnswered, answered -> !answered).keySet());
  }

  /** Returns the unanswered reads. */
  List<Operation> toRetry() {
    return wasAnswered.entrySet().stream()
        .filter(read -> !read.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }
}
