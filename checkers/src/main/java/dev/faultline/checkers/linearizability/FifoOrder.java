package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Ordered;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides linearizability of a FIFO queue in which each value is enqueued once, by greedily
 * constructing a linearization in event order. Below, a <em>put</em> is an enqueue and a
 * <em>take</em> is a dequeue.
 *
 * <p>A put is linearized as late as possible, at its completion, after any puts in flight whose
 * values were taken before the take of its own value was invoked. A take is linearized as early as
 * possible, as soon as its value is at the head. The queue therefore never holds more values than
 * necessary. If a value does not reach the head in time, there are two values that must each
 * precede the other. If a take that returned nothing never sees an empty queue, its whole interval
 * is covered by values that were certainly in the queue. Neither pattern is linearizable, and every
 * other history is (Henzinger, Sezgin &amp; Vafeiadis, "Aspect-Oriented Linearizability Proofs",
 * CONCUR 2013; Bouajjani, Emmi, Enea &amp; Hamza, "On Reducing Linearizability to State
 * Reachability", ICALP 2015). The linearization is verified by replay.
 *
 * <p><b>Indeterminate takes</b> are assigned beforehand to values that no completed take returned
 * but that must have left the queue, either before a later value was taken or before a take that
 * returned nothing. Once invoked, all indeterminate takes are interchangeable, and unassigned
 * values stay in the queue, so the earliest assignment is as good as any. If there are too few of
 * them, the history is not linearizable.
 *
 * <p>Equal values are paired with their takes in the order in which they were enqueued. A
 * linearization found this way is still valid, but failing to find one then proves nothing.
 */
final class FifoOrder {

  private static final int NONE = -1;

  private final Operations operations;

  /** The enqueued values that are null or are enqueued more than once. */
  private final Set<Json> ambiguousValues = new HashSet<>();

  /** Whether each operation is a put. Cached because it is queried several times per step. */
  private final boolean[] puts;

  /** The take of each put and the put of each take, or {@link #NONE}. */
  private final int[] partner;

  /**
   * For each put, the invocation of its take; {@code latestTakePoint} holds the latest possible
   * linearization point of that take.
   */
  private final int[] earliestTakePoint;

  private final int[] latestTakePoint;
  private boolean hasIndeterminateTake;

  FifoOrder(Operations operations, Sequence model) {
    this.operations = operations;
    partner = new int[operations.size()];
    earliestTakePoint = new int[partner.length];
    latestTakePoint = new int[partner.length];
    puts = new boolean[partner.length];
    for (int i = 0; i < puts.length; i++) {
      puts[i] = ModelSpace.callOf(operations, i).f().equals(model.put());
    }
    Arrays.fill(partner, NONE);
    Arrays.fill(earliestTakePoint, Operations.NEVER);
    Arrays.fill(latestTakePoint, Operations.NEVER);
    Map<Json, Deque<Integer>> putsByValue = new HashMap<>();
    for (int event : operations.events()) {
      int i = event >> 1;
      Json value = enqueuedOrDequeuedValue(i);
      if (isPut(i) && !Operations.isCompletion(event)) {
        if (value instanceof Json.Null || putsByValue.containsKey(value)) {
          ambiguousValues.add(
              value); // Null is ambiguous with the result of a take on an empty queue.
        }
        putsByValue.computeIfAbsent(value, _ -> new ArrayDeque<>()).add(i);
      } else if (!isPut(i) && Operations.isCompletion(event) && !(value instanceof Json.Null)) {
        pairPutWithTake(
            putsByValue.getOrDefault(value, new ArrayDeque<>()).remove(),
            i,
            operations.completion(i));
      }
      hasIndeterminateTake |= !isPut(i) && operations.isIndeterminate(i);
    }
  }

  private void pairPutWithTake(int put, int take, int takeDeadlineEvent) {
    partner[put] = take;
    partner[take] = put;
    earliestTakePoint[put] = operations.invocation(take);
    latestTakePoint[put] = takeDeadlineEvent;
  }

  /** Returns all operations except those on values that are enqueued more than once or are null. */
  int[] unambiguousOperations() {
    return operationsMatching(
            i -> isIndeterminateTake(i) || !ambiguousValues.contains(enqueuedOrDequeuedValue(i)))
        .toArray();
  }

  private boolean isPut(int operation) {
    return puts[operation];
  }

  private Json enqueuedOrDequeuedValue(int operation) {
    Call call = ModelSpace.callOf(operations, operation);
    return isPut(operation) ? call.argument() : call.result();
  }

  private boolean isIndeterminateTake(int operation) {
    return operation != NONE && !isPut(operation) && operations.isIndeterminate(operation);
  }

  Conclusion decide() {
    Conclusion failure = hasIndeterminateTake ? assignIndeterminateTakes() : null;
    return failure == null ? linearizeGreedily() : failure;
  }

  /**
   * Assigns indeterminate takes to values that must have left the queue. Returns null on success,
   * and a contradiction or an undecided result if there are too few.
   */
  private @Nullable Conclusion assignIndeterminateTakes() {
    Deque<Integer> takes = new ArrayDeque<>();
    Deque<Integer> unmatchedPuts = new ArrayDeque<>();
    Deque<Integer> emptyTakes = new ArrayDeque<>();
    Set<Integer> evidence = new LinkedHashSet<>();
    boolean isProof = true;
    int queued = 0;
    for (int event : operations.events()) {
      int i = event >> 1;
      boolean completes = Operations.isCompletion(event);
      int now = completes ? operations.completion(i) : operations.invocation(i);
      if (isPut(i) && completes) {
        queued += partner[i] != NONE && earliestTakePoint[i] > now ? 1 : 0;
        if (partner[i] == NONE) {
          unmatchedPuts.add(i);
        }
      } else if (isIndeterminateTake(i)) {
        takes.add(i);
      } else if (!completes && !isPut(i) && !isPaired(i)) {
        emptyTakes.add(i);
      } else if (!completes && !isPut(i)) {
        queued -= operations.completion(partner[i]) < now ? 1 : 0;
      }
      int forcingTake = NONE;
      int requiredTakes = 0;
      if (completes && !isPut(i) && (isPaired(i) || emptyTakes.remove((Integer) i))) {
        int cutoff = operations.invocation(isPaired(i) ? partner[i] : i);
        requiredTakes =
            (int)
                unmatchedPuts.stream()
                    .takeWhile(one -> operations.completion(one) < cutoff)
                    .count();
        forcingTake = i;
      } else if (queued == 0 && !emptyTakes.isEmpty() && unmatchedPuts.size() <= takes.size()) {
        requiredTakes = unmatchedPuts.size();
        forcingTake = emptyTakes.getFirst();
        emptyTakes.clear();
      }
      for (; requiredTakes > 0; requiredTakes--) {
        int value = unmatchedPuts.remove();
        isProof &=
            operations.completion(value) < operations.invocation(forcingTake)
                || isPaired(forcingTake);
        evidence.addAll(List.of(value, forcingTake));
        if (isPaired(forcingTake)) {
          evidence.add(partner[forcingTake]);
        }
        if (takes.isEmpty()) {
          operationsMatching(this::isIndeterminateTake)
              .filter(take -> operations.invocation(take) < now)
              .forEach(evidence::add);
          return isProof ? tooFewTakes(evidence, value, forcingTake) : ObjectAlgorithm.UNDECIDED;
        }
        pairPutWithTake(value, takes.remove(), now);
      }
    }
    return null;
  }

  /**
   * Returns the contradiction that no indeterminate take remains to remove {@code value}, which
   * blocks {@code take}.
   */
  private Contradiction tooFewTakes(Set<Integer> evidence, int value, int take) {
    return Contradiction.of(evidence.stream())
        .describedAs(
            isPaired(take) ? ObjectAnomaly.OUT_OF_ORDER_DELIVERY : ObjectAnomaly.NOT_EMPTY,
            formatter ->
                isPaired(take)
                    ? describeOutOfOrder(formatter, value, partner[take])
                    : describeNonEmpty(
                        formatter, take, evidence.stream().filter(this::isPut).toList()));
  }

  private boolean isPaired(int take) {
    return partner[take] != NONE;
  }

  private IntStream operationsMatching(IntPredicate filter) {
    return IntStream.range(0, partner.length).filter(filter);
  }

  private Conclusion linearizeGreedily() {
    Deque<Integer> queue = new ArrayDeque<>();
    BitSet dequeued = new BitSet();
    List<Integer> putsInFlight = new ArrayList<>();
    List<Integer> emptyTakes = new ArrayList<>();
    List<Integer> order = new ArrayList<>(partner.length);
    for (int event : operations.events()) {
      int i = event >> 1;
      boolean completes = Operations.isCompletion(event);
      int now = completes ? operations.completion(i) : operations.invocation(i);
      if (!completes && isPut(i) && (partner[i] != NONE || !operations.isIndeterminate(i))) {
        putsInFlight.add(i);
      } else if (!completes && !isPut(i) && partner[i] == NONE && !isIndeterminateTake(i)) {
        emptyTakes.add(i);
      }
      int put = !completes ? NONE : isPut(i) ? i : partner[i];
      if (putsInFlight.contains(put)) {
        List<Integer> first =
            putsInFlight.stream()
                .filter(other -> other != put && latestTakePoint[other] < earliestTakePoint[put])
                .sorted(Comparator.comparingInt(other -> latestTakePoint[other]))
                .toList();
        for (int next : first) {
          queue.add(next);
          order.add(next);
        }
        queue.add(put);
        order.add(put);
        putsInFlight.removeIf(other -> other == put || first.contains(other));
      }
      while (!queue.isEmpty() && earliestTakePoint[queue.getFirst()] <= now) {
        dequeued.set(queue.getFirst());
        order.add(partner[queue.remove()]);
      }
      if (queue.isEmpty()) {
        order.addAll(emptyTakes);
        emptyTakes.clear();
      }
      if (completes && !isPut(i) && (put == NONE ? emptyTakes.contains(i) : !dequeued.get(put))) {
        return put == NONE ? nonEmptyWitness(i) : outOfOrderWitness(put);
      }
    }
    int[] all = order.stream().mapToInt(one -> one).toArray();
    return operations.isLinearization(all, operations.limits())
        ? new Ordered(() -> all)
        : ObjectAlgorithm.UNDECIDED;
  }

  /**
   * Returns the latest possible linearization point of {@code put}: its completion, or that of its
   * take if earlier.
   */
  private int latestPutPoint(int put) {
    return Math.min(operations.completion(put), latestTakePoint[put]);
  }

  /**
   * Finds a witness of a FIFO violation: a value enqueued before {@code laterPut} but not dequeued
   * before it.
   */
  private Conclusion outOfOrderWitness(int laterPut) {
    return operationsMatching(this::isPut)
        .filter(put -> latestPutPoint(put) < operations.invocation(laterPut))
        .filter(put ->
            earliestTakePoint[put] > latestTakePoint[laterPut]
                && !isIndeterminateTake(partner[put]))
        .mapToObj(put ->
            (Conclusion)
                contradictionWithPartners(List.of(put, laterPut))
                    .describedAs(
                        ObjectAnomaly.OUT_OF_ORDER_DELIVERY,
                        formatter -> describeOutOfOrder(formatter, put, laterPut)))
        .findFirst()
        .orElse(ObjectAlgorithm.UNDECIDED);
  }

  /**
   * Finds a smallest set of values whose time in the queue covers the whole interval of {@code
   * take}, which found the queue empty.
   */
  private Conclusion nonEmptyWitness(int take) {
    List<Integer> cover = new ArrayList<>();
    int coveredUntil = operations.invocation(take);
    while (coveredUntil < operations.completion(take)) {
      int from = coveredUntil;
      int longest =
          operationsMatching(this::isPut)
              .filter(put -> latestPutPoint(put) < from && earliestTakePoint[put] > from)
              .filter(put ->
                  !hasIndeterminateTake
                      || (partner[put] != NONE && !isIndeterminateTake(partner[put])))
              .boxed()
              .max(Comparator.comparingInt(put -> earliestTakePoint[put]))
              .orElse(NONE);
      if (longest == NONE) {
        return ObjectAlgorithm.UNDECIDED;
      }
      cover.add(longest);
      coveredUntil = earliestTakePoint[longest];
    }
    List<Integer> queued = List.copyOf(cover);
    cover.add(take);
    return contradictionWithPartners(cover)
        .describedAs(
            ObjectAnomaly.NOT_EMPTY, formatter -> describeNonEmpty(formatter, take, queued));
  }

  /** Describes a {@code take} that found the queue empty although it held a value throughout. */
  private String describeNonEmpty(
      OperationFormatter formatter, int take, List<Integer> queuedPuts) {
    String values =
        queuedPuts.stream().sorted().map(this::valueText).collect(Collectors.joining(", "));
    return formatter.describeAt(operations.invocation(take), "found the queue empty")
        + (queuedPuts.size() == 1
            ? ", but it held " + values + " the whole time"
            : ", but it held at least one of " + values + " the whole time");
  }

  /**
   * Describes that the value of {@code laterPut} was dequeued while the earlier value of {@code
   * put} was still in the queue.
   */
  private String describeOutOfOrder(OperationFormatter formatter, int put, int laterPut) {
    return "%s, but %s, enqueued %s before %s, was still in the queue"
        .formatted(
            formatter.describeAt(
                operations.invocation(partner[laterPut]), "dequeued " + valueText(laterPut)),
            valueText(put),
            formatter.timeBetween(operations.completion(put), operations.invocation(laterPut)),
            valueText(laterPut));
  }

  private String valueText(int put) {
    return OperationFormatter.abbreviatedJson(enqueuedOrDequeuedValue(put));
  }

  private Contradiction contradictionWithPartners(List<Integer> operationIndexes) {
    return Contradiction.of(
        operationIndexes.stream()
            .flatMap(one -> partner[one] == NONE ? Stream.of(one) : Stream.of(one, partner[one])));
  }
}
