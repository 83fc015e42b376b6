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
import dev.faultline.checkers.linearizability.operations.Violation;
import dev.faultline.checkers.linearizability.operations.Violation.Explanation;
import dev.faultline.checkers.linearizability.operations.Wording;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides linearizability of a grow-only set by processing the events in order and linearizing each
 * operation as late as possible.
 *
 * <p>An element is added when its {@code add} completes, or when an operation that observed it
 * completes. All queries in flight that did not observe it are linearized before that: the smallest
 * reads first, each after the additions that it observed. The algorithm makes no choices and
 * linearizes nothing earlier than necessary, so if it fails, no linearization exists.
 *
 * <p>If an element is added several times, the first addition counts. An indeterminate addition
 * took effect if some operation observed its element, and is omitted otherwise. Histories with
 * removals, or with additions that return whether the set changed, are left undecided.
 */
final class SetOrder {

  /**
   * The result of a query in flight: either the element that a {@code contains} did not find, or
   * all elements that a read returned.
   */
  private record Question(int operation, int missed, @Nullable BitSet found, int size) {

    boolean misses(int element) {
      return found == null ? missed == element : !found.get(element);
    }
  }

  /** Aborts the pass with a contradiction. */
  private static final class NoOrderException extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private final transient Contradiction contradiction;

    NoOrderException(Contradiction contradiction) {
      super("no order", null, false, false);
      this.contradiction = contradiction;
    }
  }

  private final Operations operations;
  private final Map<Json, Integer> numbers = new HashMap<>();

  /**
   * The first addition of each element. {@code causes} records why the element had to be present:
   * the operation that observed it, and the one whose completion forced the addition.
   */
  private final Map<Integer, Integer> additions = new HashMap<>();

  private final Map<Integer, int[]> causes = new HashMap<>();
  private final BitSet there = new BitSet();
  private final BitSet placed = new BitSet();
  private final List<Question> questions = new ArrayList<>();
  private final List<Integer> order = new ArrayList<>();
  private int steps;

  private SetOrder(Operations operations) {
    this.operations = operations;
  }

  static Conclusion decide(Operations operations) {
    SetOrder order = new SetOrder(operations);
    for (int i = 0; i < operations.size(); i++) {
      Call call = operations.callOf(i);
      boolean isUnsupported = call.answer() == Call.Answer.OK && call.result() instanceof Json.Bool;
      switch (call.f()) {
        case SetOfValues.ADD -> order.additions.putIfAbsent(order.number(call.argument()), i);
        case SetOfValues.CONTAINS -> isUnsupported = false;
        case SetOfValues.READ -> {}
        default -> isUnsupported = true;
      }
      if (isUnsupported) {
        return ObjectAlgorithm.UNDECIDED;
      }
    }
    try {
      for (int event : operations.events()) {
        order.see(event >> 1, Operations.isCompletion(event));
      }
    } catch (NoOrderException e) {
      return e.contradiction;
    }
    return new Ordered(() -> order.order.stream().mapToInt(one -> one).toArray());
  }

  private int number(Json element) {
    operations.limits().look(steps++); // A single read can be as large as the whole set.
    return numbers.computeIfAbsent(element, unused -> numbers.size());
  }

  private void see(int operation, boolean completes) {
    Call call = operations.callOf(operation);
    if (!completes) {
      if (call.f().equals(SetOfValues.READ)
          && call.result() instanceof Json.Array(List<Json> elements)) {
        BitSet found = new BitSet();
        elements.forEach(element -> found.set(number(element)));
        questions.add(new Question(operation, -1, found, elements.size()));
      } else if (call.result().equals(Json.of(false))) {
        questions.add(new Question(operation, number(call.argument()), null, 0));
      }
      return;
    }
    questions.stream()
        .filter(question -> question.operation() == operation)
        .findFirst()
        .ifPresent(question -> answer(question, operation));
    if (call.f().equals(SetOfValues.ADD) || call.result().equals(Json.of(true))) {
      add(number(call.argument()), operation, operation);
    }
    place(operation);
  }

  private void place(int operation) {
    if (!placed.get(operation)) {
      placed.set(operation);
      order.add(operation);
    }
  }

  /**
   * Ensures that {@code element}, which the operation {@code seer} observed, has been added before
   * the operation {@code due} completes.
   */
  private void add(int element, int seer, int due) {
    if (there.get(element)) {
      return;
    }
    Integer addition = additions.get(element);
    if (addition == null || operations.invocation(addition) > operations.completion(due)) {
      throw new NoOrderException(
          (addition == null ? Contradiction.of(seer) : Contradiction.of(seer, due, addition))
              .explained(violation -> notAdded(violation, seer, due, element)));
    }
    questions.stream()
        .filter(question -> question.misses(element))
        .sorted(Comparator.comparingInt(Question::size))
        .toList()
        .forEach(question -> answer(question, due));
    if (!there.get(element)) {
      there.set(element);
      causes.put(element, new int[] {seer, due});
      place(addition);
    }
  }

  /**
   * Linearizes a query: adds the elements that it observed, and checks that none that it missed is
   * present.
   */
  private void answer(Question question, int due) {
    if (!questions.remove(question)) {
      return;
    }
    int operation = question.operation();
    int asked = operations.invocation(operation);
    BitSet found = question.found();
    int wrong = there.get(Math.max(0, question.missed())) ? question.missed() : -1;
    if (found != null) {
      BitSet more = (BitSet) found.clone();
      more.andNot(there);
      // Report errors in the result itself before conflicts with other operations.
      more.stream()
          .filter(element -> !additions.containsKey(element))
          .forEach(element -> add(element, operation, due));
      if (found.cardinality() < question.size()) {
        throw new NoOrderException(Contradiction.of(operation)); // A duplicate element.
      }
      more.stream().forEach(element -> add(element, operation, due));
      BitSet missed = (BitSet) there.clone();
      missed.andNot(found);
      // An element observed before the query was invoked makes the clearest witness.
      wrong =
          missed.stream()
              .filter(
                  one -> operations.completion(Objects.requireNonNull(causes.get(one))[0]) < asked)
              .findFirst()
              .orElse(missed.nextSetBit(0));
    }
    if (wrong >= 0) {
      int[] cause = causes.getOrDefault(wrong, new int[] {operation, due});
      int missed = wrong;
      throw new NoOrderException(
          Contradiction.of(cause[0], cause[1], operation, due)
              .explained(violation -> missed(violation.wording(), cause[0], operation, missed)));
    }
    place(operation);
  }

  /**
   * Explains that {@code seer} observed an element whose addition was never invoked, or was invoked
   * only after {@code due} completed.
   */
  private Optional<Explanation> notAdded(Violation violation, int seer, int due, int element) {
    Wording wording = violation.wording();
    Json value = value(element);
    int answered = operations.completion(seer);
    String found =
        wording.describeAt(operations.invocation(seer), "read element " + Wording.text(value))
            + ", ";
    List<Operation> adds =
        violation.possible().stream()
            .filter(o -> o.call().f().equals(SetOfValues.ADD) && o.call().argument().equals(value))
            .limit(1)
            .toList();
    if (adds.isEmpty()) {
      return Explanation.of(ObjectAnomaly.GARBAGE_READ, found + "but no client added it");
    }
    int added = adds.getFirst().invocation();
    return added < answered
        ? missed(wording, seer, due, element)
        : Optional.of(
            new Explanation(
                ObjectAnomaly.FUTURE_READ,
                found + wording.between(answered, added) + " before any client began to add it",
                adds));
  }

  /** Explains that {@code later} missed an element that {@code seer} had observed or added. */
  private Optional<Explanation> missed(Wording wording, int seer, int later, int element) {
    int seen = operations.invocation(seer);
    int asked = operations.invocation(later);
    String value = Wording.text(value(element));
    if (operations.completion(seer) < asked) {
      boolean added = operations.callOf(seer).f().equals(SetOfValues.ADD);
      return Explanation.of(
          ObjectAnomaly.MISSING_ELEMENT,
          "%s, %s after %s"
              .formatted(
                  wording.describeAt(asked, "did not see element " + value),
                  wording.between(operations.completion(seer), asked),
                  added ? "its addition was acknowledged" : wording.client(seen) + " saw it"));
    }
    // A long fork: each of two reads observed an element that the other missed.
    Set<Json> found = new HashSet<>(elements(seer));
    return elements(later).stream()
        .filter(other -> !found.isEmpty() && !found.contains(other))
        .findFirst()
        .map(Wording::text)
        .flatMap(other -> {
          String first = wording.describeAt(seen, "saw " + value + " but not " + other);
          String second = wording.describeAt(asked, "saw " + other + " but not " + value);
          return Explanation.of(
              ObjectAnomaly.LONG_FORK,
              seer < later ? first + ", and " + second : second + ", and " + first);
        });
  }

  /** Returns the elements that a read returned. */
  private List<Json> elements(int operation) {
    return operations.callOf(operation).result() instanceof Json.Array(List<Json> elements)
        ? elements
        : List.of();
  }

  private Json value(int element) {
    return numbers.entrySet().stream()
        .filter(entry -> entry.getValue() == element)
        .findFirst()
        .orElseThrow()
        .getKey();
  }
}
