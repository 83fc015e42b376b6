package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A model of a queue that may deliver values in any order, with the operations {@code enqueue x},
 * {@code dequeue} and {@code drain}, which dequeues until the queue is empty and returns a list.
 * {@code push} and {@code pop} are synonyms for the first two. {@code read} lists values without
 * removing them; it may omit values that are in transit.
 *
 * <p>A value may not be dequeued more often than it was enqueued. A {@code dequeue} that returns
 * nothing imposes no constraint, because a message may be in transit to another client. A value
 * that was never dequeued although the queue was drained is lost ({@link #findLoss}).
 *
 * @param redelivers whether delivery is at-least-once: an enqueued value may be dequeued
 *     repeatedly, as when a message that one consumer did not acknowledge is redelivered to another
 */
record UnorderedQueue(boolean redelivers)
    implements BuiltInModel<Map<Json, Integer>>, ObjectAlgorithm {

  private static final String ENQUEUE = "enqueue";
  private static final String DEQUEUE = "dequeue";
  private static final String DRAIN = "drain";
  private static final String READ = "read";

  @Override
  public String name() {
    return redelivers ? "at-least-once-queue" : "unordered-queue";
  }

  @Override
  public Map<Json, Integer> initial() {
    return Map.of();
  }

  @Override
  public Call normalize(Call recorded, int process) {
    Call call = Sequence.QUEUE.normalize(recorded, process);
    return switch (call.f()) {
      case "push" -> new Call(ENQUEUE, call.argument(), call.result(), call.answer());
      case "pop" -> new Call(DEQUEUE, call.argument(), call.result(), call.answer());
      default -> call;
    };
  }

  /**
   * Applies {@code call} to the multiset of queued values. A drain removes values one by one, but
   * removing them all at its end is equivalent, because no other operation has taken them by then.
   * With redelivery, the state is the set of all values ever enqueued.
   */
  @Override
  public @Nullable Map<Json, Integer> step(Map<Json, Integer> state, Call call) {
    Map<Json, Integer> after = new HashMap<>(state);
    if (call.f().equals(ENQUEUE)) {
      after.merge(call.argument(), 1, redelivers ? Math::max : Integer::sum);
      return Collections.unmodifiableMap(after);
    }
    for (Json value : isRead(call) ? Members.elements(call.result()) : dequeued(call)) {
      if (!after.containsKey(value)) {
        return null;
      }
      if (!redelivers) {
        after.computeIfPresent(value, (_, count) -> count == 1 ? null : count - 1);
      }
    }
    return isRead(call) ? state : Collections.unmodifiableMap(after);
  }

  static boolean isRead(Call call) {
    return call.f().equals(READ);
  }

  /** Returns the indexes of the operations other than reads. */
  static int[] withoutReads(Operations operations) {
    return IntStream.range(0, operations.size())
        .filter(i -> !isRead(ModelSpace.callOf(operations, i)))
        .toArray();
  }

  /**
   * Returns the contradiction that {@code algorithm} finds among the operations with the indexes
   * {@code subset}, or else leaves the history to the general search.
   */
  static Conclusion contradictionAmong(
      int[] subset, Operations operations, Function<Operations, Conclusion> algorithm) {
    return algorithm.apply(operations.subset(subset))
            instanceof Contradiction(var witness, var explainer)
        ? new Contradiction(witness.stream().map(i -> subset[i]).toList(), explainer)
        : UNDECIDED;
  }

  /** Returns an error message unless {@code call} returned a list or nothing. */
  static @Nullable String validateListResult(Call call) {
    return call.result() instanceof Json.Array || call.result() instanceof Json.Null
        ? null
        : call.f() + " must return a list, not " + JsonWriter.toString(call.result());
  }

  /** Returns the values that {@code call} is known to have dequeued. */
  static List<Json> dequeued(Call call) {
    if (call.f().equals(ENQUEUE) || isRead(call) || call.answer() != Call.Answer.OK) {
      return List.of();
    }
    return switch (call.result()) {
      case Json.Array(List<Json> values) when call.f().equals(DRAIN) -> values;
      case Json.Null _ -> List.of();
      default -> List.of(call.result());
    };
  }

  @Override
  public boolean usesResult(Call call) {
    return !KeyHistory.normalize(this, call, 0).f().equals(ENQUEUE);
  }

  /**
   * Returns whether {@code call} leaves the queue unchanged. An indeterminate dequeue can be
   * assumed to have removed nothing.
   */
  @Override
  public boolean isReadOnly(Call call) {
    return !call.f().equals(ENQUEUE) && (redelivers || dequeued(call).isEmpty());
  }

  @Override
  public boolean isBlind(Call call) {
    return dequeued(call).isEmpty() && !isRead(call);
  }

  @Override
  public @Nullable String problem(Call call) {
    return switch (call.f()) {
      case ENQUEUE, DEQUEUE -> null;
      case DRAIN, READ -> validateListResult(call);
      default -> UnsupportedCallException.unknownFunctionMessage(name(), call);
    };
  }

  @Override
  public Conclusion decide(Operations operations) {
    int[] updates = withoutReads(operations);
    if (updates.length < operations.size()) {
      return contradictionAmong(updates, operations, this::decide);
    }
    return new UnorderedQueueOrder(ENQUEUE, redelivers).decide(operations);
  }

  public static boolean isDrain(String f) {
    return f.equals(DRAIN);
  }

  /**
   * Finds acknowledged enqueues whose values were never dequeued although the queue was drained
   * (Jepsen's {@code total-queue}).
   *
   * <p>A value counts as delivered if any operation returned it, even after the drain. Each
   * indeterminate dequeue can account for one missing value, and an indeterminate drain for all of
   * them.
   *
   * @param operations all operations that did not definitely fail
   */
  public static Optional<Explanation> findLoss(
      List<TimedOperation> operations, OperationFormatter formatter) {
    TimedOperation drain = null;
    long indeterminateDequeues = 0;
    for (TimedOperation operation : operations) {
      boolean drains = isDrain(operation.call().f());
      if (drains && !operation.isIndeterminate()) {
        drain = operation;
      } else if (operation.isIndeterminate()
          && !isEnqueue(operation)
          && !isRead(operation.call())) {
        indeterminateDequeues += drains ? Integer.MAX_VALUE : 1;
      }
    }
    Map<Json, Integer> unmatchedDequeues = dequeued(operations);
    List<TimedOperation> lostEnqueues = new ArrayList<>();
    for (TimedOperation put : operations) {
      if (drain != null
          && isEnqueue(put)
          && put.precedes(drain)
          && unmatchedDequeues.merge(put.call().argument(), -1, Integer::sum) < 0) {
        lostEnqueues.add(put);
      }
    }
    return drain == null || lostEnqueues.size() <= indeterminateDequeues
        ? Optional.empty()
        : Optional.of(explainLoss(lostEnqueues, drain, formatter));
  }

  /** Returns the number of acknowledged values that were never delivered. */
  static long countLost(List<TimedOperation> operations) {
    Set<Json> delivered = dequeued(operations).keySet();
    return operations.stream()
        .filter(each -> isEnqueue(each) && !each.isIndeterminate())
        .filter(put -> !delivered.contains(put.call().argument()))
        .count();
  }

  /** Returns the number of deliveries in excess of one per enqueue. */
  public static long redeliveries(List<TimedOperation> operations) {
    Map<Json, Integer> surplus = dequeued(operations);
    operations.stream()
        .filter(UnorderedQueue::isEnqueue)
        .forEach(put -> surplus.merge(put.call().argument(), -1, Integer::sum));
    return surplus.values().stream().mapToLong(count -> Math.max(0, count)).sum();
  }

  private static boolean isEnqueue(TimedOperation operation) {
    return operation.call().f().equals(ENQUEUE);
  }

  /** Returns how many times each value was dequeued. */
  private static Map<Json, Integer> dequeued(List<TimedOperation> operations) {
    Map<Json, Integer> dequeued = new HashMap<>();
    for (TimedOperation operation : operations) {
      dequeued(operation.call()).forEach(value -> dequeued.merge(value, 1, Integer::sum));
    }
    return dequeued;
  }

  private static Explanation explainLoss(
      List<TimedOperation> lostEnqueues, TimedOperation drain, OperationFormatter formatter) {
    TimedOperation first = lostEnqueues.getFirst();
    String countSuffix =
        lostEnqueues.size() == 1 ? "" : " (" + Plurals.of(lostEnqueues.size(), "value") + " lost)";
    String sentence =
        "%s, but it was never delivered, although %s%s"
            .formatted(
                formatter.describeAt(
                    first.invocation(),
                    "enqueued " + OperationFormatter.abbreviatedJson(first.call().argument())),
                formatter.describeAt(drain.invocation(), "drained the queue"),
                countSuffix);
    return new Explanation(ObjectAnomaly.LOST_MESSAGE, sentence, List.of(first, drain));
  }
}
