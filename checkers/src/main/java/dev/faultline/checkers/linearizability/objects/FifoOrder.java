package dev.faultline.checkers.linearizability.objects;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm.Ordered;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operation;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.Wording;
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
  private final Set<Json> repeated = new HashSet<>();

  /** Whether each operation is a put. Cached because it is queried several times per step. */
  private final boolean[] puts;

  /** The take of each put and the put of each take, or {@link #NONE}. */
  private final int[] partner;

  /**
   * For each put, the invocation of its take; {@code lastTake} holds the latest possible
   * linearization point of that take.
   */
  private final int[] firstTake;

  private final int[] lastTake;
  private boolean anyLost;

  FifoOrder(Operations operations, Sequence model) {
    this.operations = operations;
    partner = new int[operations.size()];
    firstTake = new int[partner.length];
    lastTake = new int[partner.length];
    puts = new boolean[partner.length];
    for (int i = 0; i < puts.length; i++) {
      puts[i] = operations.callOf(i).f().equals(model.put());
    }
    Arrays.fill(partner, NONE);
    Arrays.fill(firstTake, Operation.NEVER);
    Arrays.fill(lastTake, Operation.NEVER);
    Map<Json, Deque<Integer>> open = new HashMap<>();
    for (int event : operations.events()) {
      int i = event >> 1;
      Json value = value(i);
      if (isPut(i) && !Operations.isCompletion(event)) {
        if (value instanceof Json.Null || open.containsKey(value)) {
          repeated.add(value); // Null is ambiguous with the result of a take on an empty queue.
        }
        open.computeIfAbsent(value, unused -> new ArrayDeque<>()).add(i);
      } else if (!isPut(i) && Operations.isCompletion(event) && !(value instanceof Json.Null)) {
        pair(open.getOrDefault(value, new ArrayDeque<>()).remove(), i, operations.completion(i));
      }
      anyLost |= !isPut(i) && operations.isIndeterminate(i);
    }
  }

  private void pair(int put, int take, int last) {
    partner[put] = take;
    partner[take] = put;
    firstTake[put] = operations.invocation(take);
    lastTake[put] = last;
  }

  /** Returns all operations except those on values that are enqueued more than once or are null. */
  int[] withoutRepeated() {
    return all(i -> isLostTake(i) || !repeated.contains(value(i))).toArray();
  }

  private boolean isPut(int operation) {
    return puts[operation];
  }

  private Json value(int operation) {
    Call call = operations.callOf(operation);
    return isPut(operation) ? call.argument() : call.result();
  }

  private boolean isLostTake(int operation) {
    return operation != NONE && !isPut(operation) && operations.isIndeterminate(operation);
  }

  Conclusion decide() {
    Conclusion tooFew = anyLost ? lend() : null;
    return tooFew == null ? order() : tooFew;
  }

  /**
   * Assigns indeterminate takes to values that must have left the queue. Returns null on success,
   * and a contradiction or an undecided result if there are too few.
   */
  private @Nullable Conclusion lend() {
    Deque<Integer> takes = new ArrayDeque<>();
    Deque<Integer> left = new ArrayDeque<>();
    Deque<Integer> foundNothing = new ArrayDeque<>();
    Set<Integer> evidence = new LinkedHashSet<>();
    boolean isProof = true;
    int inside = 0;
    for (int event : operations.events()) {
      int i = event >> 1;
      boolean completes = Operations.isCompletion(event);
      int now = completes ? operations.completion(i) : operations.invocation(i);
      if (isPut(i) && completes) {
        inside += partner[i] != NONE && firstTake[i] > now ? 1 : 0;
        if (partner[i] == NONE) {
          left.add(i);
        }
      } else if (isLostTake(i)) {
        takes.add(i);
      } else if (!completes && !isPut(i) && !isTaken(i)) {
        foundNothing.add(i);
      } else if (!completes && !isPut(i)) {
        inside -= operations.completion(partner[i]) < now ? 1 : 0;
      }
      int reason = NONE;
      int due = 0;
      if (completes && !isPut(i) && (isTaken(i) || foundNothing.remove((Integer) i))) {
        int came = operations.invocation(isTaken(i) ? partner[i] : i);
        due = (int) left.stream().takeWhile(one -> operations.completion(one) < came).count();
        reason = i;
      } else if (inside == 0 && !foundNothing.isEmpty() && left.size() <= takes.size()) {
        due = left.size();
        reason = foundNothing.getFirst();
        foundNothing.clear();
      }
      for (; due > 0; due--) {
        int value = left.remove();
        isProof &= operations.completion(value) < operations.invocation(reason) || isTaken(reason);
        evidence.addAll(List.of(value, reason));
        if (isTaken(reason)) {
          evidence.add(partner[reason]);
        }
        if (takes.isEmpty()) {
          all(this::isLostTake)
              .filter(lost -> operations.invocation(lost) < now)
              .forEach(evidence::add);
          return isProof ? tooFew(evidence, value, reason) : ObjectAlgorithm.UNDECIDED;
        }
        pair(value, takes.remove(), now);
      }
    }
    return null;
  }

  /**
   * Returns the contradiction that no indeterminate take remains to remove {@code value}, which
   * blocks {@code take}.
   */
  private Contradiction tooFew(Set<Integer> evidence, int value, int take) {
    return Contradiction.of(evidence.stream())
        .describedAs(
            isTaken(take) ? ObjectAnomaly.OVERTAKEN : ObjectAnomaly.NOT_EMPTY,
            wording ->
                isTaken(take)
                    ? tooEarly(wording, value, partner[take])
                    : neverEmpty(wording, take, evidence.stream().filter(this::isPut).toList()));
  }

  private boolean isTaken(int take) {
    return partner[take] != NONE;
  }

  private IntStream all(IntPredicate which) {
    return IntStream.range(0, partner.length).filter(which);
  }

  private Conclusion order() {
    Deque<Integer> line = new ArrayDeque<>();
    BitSet out = new BitSet();
    List<Integer> putting = new ArrayList<>();
    List<Integer> foundNothing = new ArrayList<>();
    List<Integer> order = new ArrayList<>(partner.length);
    for (int event : operations.events()) {
      int i = event >> 1;
      boolean completes = Operations.isCompletion(event);
      int now = completes ? operations.completion(i) : operations.invocation(i);
      if (!completes && isPut(i) && (partner[i] != NONE || !operations.isIndeterminate(i))) {
        putting.add(i);
      } else if (!completes && !isPut(i) && partner[i] == NONE && !isLostTake(i)) {
        foundNothing.add(i);
      }
      int put = !completes ? NONE : isPut(i) ? i : partner[i];
      if (putting.contains(put)) {
        List<Integer> first =
            putting.stream()
                .filter(other -> other != put && lastTake[other] < firstTake[put])
                .sorted(Comparator.comparingInt(other -> lastTake[other]))
                .toList();
        for (int next : first) {
          line.add(next);
          order.add(next);
        }
        line.add(put);
        order.add(put);
        putting.removeIf(other -> other == put || first.contains(other));
      }
      while (!line.isEmpty() && firstTake[line.getFirst()] <= now) {
        out.set(line.getFirst());
        order.add(partner[line.remove()]);
      }
      if (line.isEmpty()) {
        order.addAll(foundNothing);
        foundNothing.clear();
      }
      if (completes && !isPut(i) && (put == NONE ? foundNothing.contains(i) : !out.get(put))) {
        return put == NONE ? covered(i) : overtaken(put);
      }
    }
    int[] all = order.stream().mapToInt(one -> one).toArray();
    return operations.isOrder(all, operations.limits())
        ? new Ordered(() -> all)
        : ObjectAlgorithm.UNDECIDED;
  }

  /**
   * Returns the latest possible linearization point of {@code put}: its completion, or that of its
   * take if earlier.
   */
  private int lastPut(int put) {
    return Math.min(operations.completion(put), lastTake[put]);
  }

  /**
   * Finds a witness of a FIFO violation: a value enqueued before {@code late} but not dequeued
   * before it.
   */
  private Conclusion overtaken(int late) {
    return all(this::isPut)
        .filter(put -> lastPut(put) < operations.invocation(late))
        .filter(put -> firstTake[put] > lastTake[late] && !isLostTake(partner[put]))
        .mapToObj(put ->
            (Conclusion)
                witness(List.of(put, late))
                    .describedAs(ObjectAnomaly.OVERTAKEN, wording -> tooEarly(wording, put, late)))
        .findFirst()
        .orElse(ObjectAlgorithm.UNDECIDED);
  }

  /**
   * Finds a smallest set of values whose time in the queue covers the whole interval of {@code
   * take}, which found the queue empty.
   */
  private Conclusion covered(int take) {
    List<Integer> cover = new ArrayList<>();
    int moment = operations.invocation(take);
    while (moment < operations.completion(take)) {
      int from = moment;
      int longest =
          all(this::isPut)
              .filter(put -> lastPut(put) < from && firstTake[put] > from)
              .filter(put -> !anyLost || (partner[put] != NONE && !isLostTake(partner[put])))
              .boxed()
              .max(Comparator.comparingInt(put -> firstTake[put]))
              .orElse(NONE);
      if (longest == NONE) {
        return ObjectAlgorithm.UNDECIDED;
      }
      cover.add(longest);
      moment = firstTake[longest];
    }
    List<Integer> inside = List.copyOf(cover);
    cover.add(take);
    return witness(cover)
        .describedAs(ObjectAnomaly.NOT_EMPTY, wording -> neverEmpty(wording, take, inside));
  }

  /** Describes a {@code take} that found the queue empty although it held a value throughout. */
  private String neverEmpty(Wording wording, int take, List<Integer> inside) {
    String values = inside.stream().sorted().map(this::text).collect(Collectors.joining(", "));
    return wording.describeAt(operations.invocation(take), "found the queue empty")
        + (inside.size() == 1
            ? ", but it held " + values + " the whole time"
            : ", but it held at least one of " + values + " the whole time");
  }

  /**
   * Describes that the value of {@code late} was dequeued while the earlier value of {@code put}
   * was still in the queue.
   */
  private String tooEarly(Wording wording, int put, int late) {
    return "%s, but %s, enqueued %s before %s, was still in the queue"
        .formatted(
            wording.describeAt(operations.invocation(partner[late]), "dequeued " + text(late)),
            text(put),
            wording.between(operations.completion(put), operations.invocation(late)),
            text(late));
  }

  private String text(int put) {
    return Wording.text(value(put));
  }

  private Contradiction witness(List<Integer> some) {
    return Contradiction.of(
        some.stream()
            .flatMap(one -> partner[one] == NONE ? Stream.of(one) : Stream.of(one, partner[one])));
  }
}
