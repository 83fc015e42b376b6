package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Ordered;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides linearizability of an unordered queue in O(n log n). It never leaves a history undecided.
 *
 * <p>Enqueuing as early and dequeuing as late as possible constrains all other operations least, so
 * each enqueue is linearized at its invocation and each dequeue at its completion. If a dequeued
 * value is absent in that order, it was dequeued more often than its enqueues had been invoked, and
 * no linearization exists.
 *
 * @param put the function that enqueues a value
 * @param redelivers whether a dequeued value remains available for redelivery
 */
record UnorderedQueueOrder(String put, boolean redelivers) {

  Conclusion decide(Operations operations) {
    int[] order =
        Operations.sorted(
            operations.size(),
            i ->
                isPut(ModelSpace.callOf(operations, i))
                    ? operations.invocation(i)
                    : operations.completion(i));
    Map<Json, Integer> queued = new HashMap<>();
    for (int i = 0; i < order.length; i++) {
      Call call = ModelSpace.callOf(operations, order[i]);
      if (isPut(call)) {
        queued.merge(call.argument(), 1, Integer::sum);
        continue;
      }
      for (Json value : UnorderedQueue.dequeued(call)) {
        if (redelivers ? !queued.containsKey(value) : queued.merge(value, -1, Integer::sum) < 0) {
          return Contradiction.of(
                  Arrays.stream(order, 0, i + 1)
                      .filter(one -> enqueuesOrDequeues(ModelSpace.callOf(operations, one), value))
                      .toArray())
              .withExplainer(violation -> explanation(violation, value));
        }
      }
    }
    return new Ordered(() -> order);
  }

  private boolean isPut(Call call) {
    return call.f().equals(put);
  }

  private boolean enqueuesOrDequeues(Call call, Json value) {
    return isPut(call)
        ? call.argument().equals(value)
        : UnorderedQueue.dequeued(call).contains(value);
  }

  /**
   * Explains a value that was dequeued without being enqueued, or more often than it was enqueued.
   */
  private Optional<Explanation> explanation(ModelViolation violation, Json value) {
    TimedOperation blocked = violation.blocked();
    OperationFormatter formatter = violation.formatter();
    String clause =
        formatter.describeAt(
                blocked.invocation(), "removed " + OperationFormatter.abbreviatedJson(value))
            + ", ";
    long puts = violation.counterexample().stream().filter(o -> isPut(o.call())).count();
    if (puts > 0) {
      String other =
          violation.counterexample().stream()
              .filter(o -> !isPut(o.call()) && !o.equals(blocked))
              .findFirst()
              .map(o -> formatter.describeAt(o.invocation(), "had already removed it"))
              .orElse("it was removed more often");
      String times = puts == 1 ? "once" : puts + " times";
      return Explanation.of(
          ObjectAnomaly.DUPLICATE_DELIVERY,
          clause + "but it was added only " + times + " and " + other);
    }
    return violation.failed().stream()
        .filter(o -> o.invocation() < blocked.completion())
        .filter(o -> isPut(o.call()) && o.call().argument().equals(value))
        .findFirst()
        .map(failed ->
            new Explanation(
                ObjectAnomaly.ABORTED_READ,
                "%sbut its %s by %s %s"
                    .formatted(
                        clause,
                        put,
                        formatter.client(failed.invocation()),
                        formatter.describeFailure(failed)),
                List.of(failed)))
        .or(() ->
            Explanation.of(
                ObjectAnomaly.GARBAGE_READ, clause + "but no client had added it by then"));
  }
}
