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
 * Decides a FIFO queue into which each value is put once: walks the events, and places every
 * operation when it has to be.
 *
 * <p>Puts are placed as late as can be, at their completions, after those in flight whose values
 * were out before this one could be taken. Takes are placed as early as can be, as soon as their
 * value is in front. So at no moment must more be inside. If a value is not in front in time, there
 * are two that each must be ahead of the other; if a take that found nothing never meets an empty
 * queue, values that are certainly inside follow each other all the time. Both have no order, and
 * everything else has one (Henzinger, Sezgin &amp; Vafeiadis, "Aspect-Oriented Linearizability
 * Proofs", CONCUR 2013; Bouajjani, Emmi, Enea &amp; Hamza, "On Reducing Linearizability to State
 * Reachability", ICALP 2015). The order is replayed before it is believed.
 *
 * <p><b>Indeterminate takes</b> are given, first, to values that no other take took and that must
 * be out of the way: before a later value is taken, or for a take that found nothing. All of them
 * are alike once they are invoked, and values that are left stay, so that the earliest moment is as
 * good as any. If there are too few, there is no order.
 *
 * <p>Of equal values the one that was put in first is taken first. An order is then one all the
 * same, and that there is none proves nothing.
 */
final class FifoOrder {

  private static final int NONE = -1;

  private final Operations operations;
  private final Set<Json> repeated = new HashSet<>();

  /** Which operations put something in: asked for several times at each step. */
  private final boolean[] puts;

  /** The take of each put and the put of each take, or {@link #NONE}. */
  private final int[] partner;

  /** For each put the invocation of its take, and the last moment at which that can be placed. */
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
          repeated.add(value); // Null is also the answer of a take that found nothing.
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

  /** Returns the operations but those on values that cannot be told apart. */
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
   * Gives indeterminate takes to values that must be out of the way; tells if there are too few.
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

  /** Tells that no take is left for {@code value}, which is in the way of {@code take}. */
  private Contradiction tooFew(Set<Integer> evidence, int value, int take) {
    return Contradiction.of(evidence.stream())
        .told(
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

  /** Returns when {@code put} is over at the latest: what was taken had been put in. */
  private int lastPut(int put) {
    return Math.min(operations.completion(put), lastTake[put]);
  }

  /** Finds a value that was there before {@code late} and was not taken before it. */
  private Conclusion overtaken(int late) {
    return all(this::isPut)
        .filter(put -> lastPut(put) < operations.invocation(late))
        .filter(put -> firstTake[put] > lastTake[late] && !isLostTake(partner[put]))
        .mapToObj(put ->
            (Conclusion)
                witness(List.of(put, late))
                    .told(ObjectAnomaly.OVERTAKEN, wording -> tooEarly(wording, put, late)))
        .findFirst()
        .orElse(ObjectAlgorithm.UNDECIDED);
  }

  /** Finds the fewest values of which one was inside whenever {@code take} can have looked. */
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
        .told(ObjectAnomaly.NOT_EMPTY, wording -> neverEmpty(wording, take, inside));
  }

  /** Tells that something was inside all the time while {@code take} found nothing. */
  private String neverEmpty(Wording wording, int take, List<Integer> inside) {
    String values = inside.stream().sorted().map(this::text).collect(Collectors.joining(", "));
    return wording.told(operations.invocation(take), "found the queue empty")
        + (inside.size() == 1
            ? ", but it held " + values + " the whole time"
            : ", but it held at least one of " + values + " the whole time");
  }

  /** Tells that the value of {@code late} was taken while that of {@code put} was still inside. */
  private String tooEarly(Wording wording, int put, int late) {
    return "%s, but %s, enqueued %s before %s, was still in the queue"
        .formatted(
            wording.told(operations.invocation(partner[late]), "dequeued " + text(late)),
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
