package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One kind of harm to an invalid register or set. The search ends at a key's first violation, so it
 * shows neither how much of the key is harmed, nor in which other ways.
 *
 * @param kind {@code LOST_WRITE} for lost or stale data
 * @param count a lower bound for the harmed operations
 * @param evidence ends with the first read that shows it
 * @param explanation may scan the whole history, so it is computed only on demand
 */
record KeyHarm(
    ObjectAnomaly kind,
    long count,
    List<TimedOperation> evidence,
    Supplier<Optional<Explanation>> explanation) {

  /** Finds the harms to a register, given {@code all} its operations in the order of invocation. */
  static List<KeyHarm> ofRegister(
      Model<?> model, List<TimedOperation> all, OperationFormatter formatter) {
    Map<Object, Integer> writtenUntil = new HashMap<>(Map.of(model.initial(), -1));
    Set<Json> refused = new HashSet<>();
    for (TimedOperation each : all) {
      // A store with stale data may also apply a compare-and-set that it has refused, which is no
      // further harm.
      TimedOperation write =
          each.call().answer() == Call.Answer.REFUSED ? each.asIndeterminate() : each;
      Json value = write.access(model).leaves();
      if (value != null && write.isFailed()) {
        refused.add(value);
      } else if (value != null) {
        writtenUntil.merge(value, write.completion(), Math::max);
      }
    }
    // For each read, by when the oldest value was written that it or a later read returned.
    NavigableMap<Integer, Integer> oldestFrom = new TreeMap<>();
    int oldest = Integer.MAX_VALUE;
    List<TimedOperation> missed = new ArrayList<>();
    Map<ObjectAnomaly, List<TimedOperation>> unwritten = new TreeMap<>();
    List<TimedOperation> acknowledged = all.stream().filter(KeyHarm::isAcknowledged).toList();
    for (TimedOperation each : acknowledged.reversed()) {
      RegisterAccess access = each.access(model);
      Map.Entry<Integer, Integer> later = oldestFrom.higherEntry(each.completion());
      if (access.leaves() != null && later != null && later.getValue() < each.invocation()) {
        missed.add(each);
      }
      Json value = access.needs();
      if (value != null && writtenUntil.containsKey(value)) {
        oldest = Math.min(oldest, writtenUntil.getOrDefault(value, oldest));
        oldestFrom.put(each.invocation(), oldest);
      } else if (value != null) {
        unwritten
            .computeIfAbsent(
                refused.contains(value) ? ObjectAnomaly.ABORTED_READ : ObjectAnomaly.GARBAGE_READ,
                _ -> new ArrayList<>())
            .add(each);
      }
    }
    List<KeyHarm> harms = new ArrayList<>();
    if (!missed.isEmpty()) {
      TimedOperation write = missed.getLast();
      TimedOperation read =
          acknowledged.stream()
              .filter(write::precedes)
              .filter(each ->
                  writtenUntil.getOrDefault(each.access(model).needs(), Integer.MAX_VALUE)
                      < write.invocation())
              .findFirst()
              .orElseThrow();
      harms.add(
          harm(
              ObjectAnomaly.LOST_WRITE,
              missed.size(),
              model,
              new ModelViolation(List.of(write, read), read, all, formatter)));
    }
    unwritten.forEach((kind, reads) ->
        harms.add(
            harm(
                kind,
                reads.size(),
                model,
                new ModelViolation(List.of(reads.getLast()), reads.getLast(), all, formatter))));
    return harms;
  }

  private static KeyHarm harm(
      ObjectAnomaly kind, long count, Model<?> model, ModelViolation first) {
    return new KeyHarm(
        kind, count, first.counterexample(), () -> RegisterAnomalies.find(model, first));
  }

  /** Like {@link #ofRegister}. The counts are those of the last read. */
  static List<KeyHarm> ofSet(List<TimedOperation> all, OperationFormatter formatter) {
    Set<Json> removed = argumentsOf(SetOfValues.REMOVE, all.stream().filter(it -> !it.isFailed()));
    Set<Json> added = argumentsOf(SetOfValues.ADD, all.stream());
    List<TimedOperation> kept =
        acknowledged(SetOfValues.ADD, all).stream()
            .filter(add -> !removed.contains(add.call().argument()))
            .toList();
    List<TimedOperation> reads = acknowledged(SetOfValues.READ, all);
    return Stream.of(
            ofReads(
                reads,
                ObjectAnomaly.LOST_WRITE,
                read -> {
                  Set<Json> found = new HashSet<>(elementsOf(read));
                  return kept.stream()
                      .filter(add -> add.precedes(read) && !found.contains(add.call().argument()));
                },
                (read, add) -> SetOrder.missedAddition(formatter, read, add)),
            ofReads(
                reads,
                ObjectAnomaly.DUPLICATE_ELEMENT,
                read -> SetOrder.repeated(elementsOf(read)),
                (read, element) -> SetOrder.duplicate(formatter, read.invocation(), element)),
            ofReads(
                reads,
                ObjectAnomaly.GARBAGE_READ,
                read -> elementsOf(read).stream().filter(element -> !added.contains(element)),
                (read, element) -> SetOrder.garbage(formatter, read.invocation(), element)))
        .flatMap(Optional::stream)
        .toList();
  }

  private static <T> Optional<KeyHarm> ofReads(
      List<TimedOperation> reads,
      ObjectAnomaly kind,
      Function<TimedOperation, Stream<T>> violations,
      BiFunction<TimedOperation, T, Explanation> explainer) {
    for (TimedOperation read : reads) {
      Optional<T> first = violations.apply(read).findFirst();
      if (first.isPresent()) {
        long count = Math.max(1, violations.apply(reads.getLast()).count());
        return Optional.of(
            new KeyHarm(
                kind, count, List.of(read), () -> first.map(it -> explainer.apply(read, it))));
      }
    }
    return Optional.empty();
  }

  private static List<Json> elementsOf(TimedOperation read) {
    return Members.elements(read.call().result());
  }

  private static Set<Json> argumentsOf(String f, Stream<TimedOperation> operations) {
    return operations
        .filter(each -> each.call().f().equals(f))
        .map(each -> each.call().argument())
        .collect(Collectors.toSet());
  }

  private static List<TimedOperation> acknowledged(String f, List<TimedOperation> all) {
    return all.stream().filter(each -> isAcknowledged(each) && each.call().f().equals(f)).toList();
  }

  private static boolean isAcknowledged(TimedOperation operation) {
    return !operation.isIndeterminate() && operation.call().answer() == Call.Answer.OK;
  }
}
