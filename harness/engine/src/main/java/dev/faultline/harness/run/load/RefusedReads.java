package dev.faultline.harness.run.load;

import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.GeneratorDecorator;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Omits futile final reads in a system whose followers refuse all requests. A node that has only
 * refused for a while no longer receives the reads that another node has answered. Nothing is
 * omitted once a node has both served and failed, since the leader may have changed. Confined to
 * the scheduler's thread.
 */
final class RefusedReads {

  /** The pause after an omitted read, which lets a generator that polls reach its time limit. */
  private static final long PAUSE_NANOS = 50_000;

  /** How long a node must refuse. This is more than twice the pauses between a read's retries. */
  private static final long MIN_REFUSING_NANOS = Duration.ofSeconds(2).toNanos();

  private final List<String> nodes;
  private final Set<Operation> answered = new LinkedHashSet<>();
  private final Set<String> servingNodes = new LinkedHashSet<>();
  private final Map<String, Long> firstFailureNanos = new LinkedHashMap<>();
  private final Map<String, Outcome> lastingRefusals = new LinkedHashMap<>();
  private boolean mayHaveNewLeader;

  RefusedReads(List<String> nodes) {
    this.nodes = nodes;
  }

  void observe(FinishedOperation finished) {
    String node = finished.node();
    Operation operation = finished.operation();
    if (finished.wasServed()) {
      servingNodes.add(node);
      // Other operations, such as polls and rule queries, are repeated to get a new answer.
      if (operation.isReadOnly() && !(operation instanceof Operation.Other)) {
        answered.add(operation);
      }
    } else {
      long sinceNanos = firstFailureNanos.computeIfAbsent(node, _ -> finished.completedNanos());
      if (finished.invokedNanos() - sinceNanos >= MIN_REFUSING_NANOS
          && finished.outcome() instanceof Outcome.Fail refusal
          && refusal.error().definite()) {
        lastingRefusals.put(node, refusal);
      }
    }
    mayHaveNewLeader |= servingNodes.contains(node) && firstFailureNanos.containsKey(node);
  }

  /** Returns {@code reads} without the futile ones, which that generator sees as refused. */
  Generator omitFrom(Generator reads) {
    return new Filter(this, reads);
  }

  private Step filter(Context context, Invocation invocation, Generator rest) {
    Operation read = invocation.operation();
    int thread = invocation.thread();
    long now = context.nowNanos();
    Outcome refusal = lastingRefusals.get(nodes.get(thread % nodes.size()));
    if (refusal == null
        || mayHaveNewLeader
        || !answered.contains(read)
        || invocation.timeNanos() > now) {
      return new Step.Emit(invocation, omitFrom(rest));
    }
    int process = context.process(thread);
    Generator updated =
        rest.update(context, new OperationEvent.Invoked(now, thread, process, read))
            .update(context, new OperationEvent.Completed(now, thread, process, read, refusal));
    return new Step.Pending(omitFrom(updated), now + PAUSE_NANOS);
  }

  private record Filter(RefusedReads refused, Generator inner) implements GeneratorDecorator {
    @Override
    public Generator withInner(Generator next) {
      return refused.omitFrom(next);
    }

    @Override
    public Step emit(Context context, Invocation invocation, Generator rest) {
      return refused.filter(context, invocation, rest);
    }
  }
}
