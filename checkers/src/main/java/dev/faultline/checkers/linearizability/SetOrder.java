package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Ordered;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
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
import java.util.stream.Stream;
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
  private static final String ACKNOWLEDGED = "its addition was acknowledged";

  /**
   * The result of a query in flight: either the element that a {@code contains} did not find, or
   * all elements that a read returned.
   */
  private record Query(int operation, int missedElement, @Nullable BitSet found, int resultSize) {

    boolean misses(int element) {
      return found == null ? missedElement == element : !found.get(element);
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
  private final Map<Json, Integer> idByElement = new HashMap<>();

  /**
   * The first addition of each element. {@code causes} records why the element had to be present:
   * the operation that observed it, and the one whose completion forced the addition.
   */
  private final Map<Integer, Integer> additions = new HashMap<>();

  private final Map<Integer, int[]> causes = new HashMap<>();
  private final BitSet presentElementIds = new BitSet();
  private final BitSet linearizedOperations = new BitSet();
  private final List<Query> queriesInFlight = new ArrayList<>();
  private final List<Integer> order = new ArrayList<>();
  private int deadlinePollCounter;

  private SetOrder(Operations operations) {
    this.operations = operations;
  }

  static Conclusion decide(Operations operations) {
    SetOrder order = new SetOrder(operations);
    for (int i = 0; i < operations.size(); i++) {
      Call call = ModelSpace.callOf(operations, i);
      boolean isUnsupported = call.answer() == Call.Answer.OK && call.result() instanceof Json.Bool;
      switch (call.f()) {
        case SetOfValues.ADD -> order.additions.putIfAbsent(order.elementId(call.argument()), i);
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
        order.processEvent(event >> 1, Operations.isCompletion(event));
      }
    } catch (NoOrderException e) {
      return e.contradiction;
    }
    return new Ordered(() -> order.order.stream().mapToInt(one -> one).toArray());
  }

  private int elementId(Json element) {
    operations
        .limits()
        .checkPeriodically(
            deadlinePollCounter++); // A single read can be as large as the whole set.
    return idByElement.computeIfAbsent(element, _ -> idByElement.size());
  }

  private void processEvent(int operation, boolean isCompletion) {
    Call call = ModelSpace.callOf(operations, operation);
    if (!isCompletion) {
      if (call.f().equals(SetOfValues.READ)
          && call.result() instanceof Json.Array(List<Json> elements)) {
        BitSet found = new BitSet();
        elements.forEach(element -> found.set(elementId(element)));
        queriesInFlight.add(new Query(operation, -1, found, elements.size()));
      } else if (call.result().equals(Json.of(false))) {
        queriesInFlight.add(new Query(operation, elementId(call.argument()), null, 0));
      }
      return;
    }
    queriesInFlight.stream()
        .filter(query -> query.operation() == operation)
        .findFirst()
        .ifPresent(query -> linearizeQuery(query, operation));
    if (call.f().equals(SetOfValues.ADD) || call.result().equals(Json.of(true))) {
      ensureAdded(elementId(call.argument()), operation, operation);
    }
    linearize(operation);
  }

  private void linearize(int operation) {
    if (!linearizedOperations.get(operation)) {
      linearizedOperations.set(operation);
      order.add(operation);
    }
  }

  /**
   * Ensures that {@code element}, which the operation {@code observer} observed, has been added
   * before the operation {@code completing} completes.
   */
  private void ensureAdded(int element, int observer, int completing) {
    if (presentElementIds.get(element)) {
      return;
    }
    Integer addition = additions.get(element);
    if (addition == null || operations.invocation(addition) > operations.completion(completing)) {
      throw new NoOrderException(
          (addition == null
                  ? Contradiction.of(observer)
                  : Contradiction.of(observer, completing, addition))
              .withExplainer(
                  violation -> explainNotAdded(violation, observer, completing, element)));
    }
    queriesInFlight.stream()
        .filter(query -> query.misses(element))
        .sorted(Comparator.comparingInt(Query::resultSize))
        .toList()
        .forEach(query -> linearizeQuery(query, completing));
    if (!presentElementIds.get(element)) {
      presentElementIds.set(element);
      causes.put(element, new int[] {observer, completing});
      linearize(addition);
    }
  }

  /**
   * Linearizes a query: adds the elements that it observed, and checks that none that it missed is
   * present.
   */
  private void linearizeQuery(Query query, int completing) {
    if (!queriesInFlight.remove(query)) {
      return;
    }
    int operation = query.operation();
    int queryInvocation = operations.invocation(operation);
    BitSet found = query.found();
    int conflicting =
        presentElementIds.get(Math.max(0, query.missedElement())) ? query.missedElement() : -1;
    if (found != null) {
      BitSet toAdd = (BitSet) found.clone();
      toAdd.andNot(presentElementIds);
      // Report errors in the result itself before conflicts with other operations.
      toAdd.stream()
          .filter(element -> !additions.containsKey(element))
          .forEach(element -> ensureAdded(element, operation, completing));
      if (found.cardinality() < query.resultSize()) {
        throw new NoOrderException(
            Contradiction.of(operation)
                .withExplainer(violation ->
                    repeated(elements(operation))
                        .findFirst()
                        .map(it -> duplicate(violation.formatter(), queryInvocation, it))));
      }
      toAdd.stream().forEach(element -> ensureAdded(element, operation, completing));
      BitSet missed = (BitSet) presentElementIds.clone();
      missed.andNot(found);
      // An element observed before the query was invoked makes the clearest witness.
      conflicting =
          missed.stream()
              .filter(one ->
                  operations.completion(Objects.requireNonNull(causes.get(one))[0])
                      < queryInvocation)
              .findFirst()
              .orElse(missed.nextSetBit(0));
    }
    if (conflicting >= 0) {
      int[] cause = causes.getOrDefault(conflicting, new int[] {operation, completing});
      int missed = conflicting;
      throw new NoOrderException(
          Contradiction.of(cause[0], cause[1], operation, completing)
              .withExplainer(
                  violation -> explainMissed(violation.formatter(), cause[0], operation, missed)));
    }
    linearize(operation);
  }

  /**
   * Explains that {@code observer} observed an element whose addition was never invoked, or was
   * invoked only after {@code completing} completed.
   */
  private Optional<Explanation> explainNotAdded(
      ModelViolation violation, int observer, int completing, int element) {
    OperationFormatter formatter = violation.formatter();
    Json value = elementWithId(element);
    int observerCompletion = operations.completion(observer);
    String found =
        formatter.describeAt(
                operations.invocation(observer),
                "read element " + OperationFormatter.abbreviatedJson(value))
            + ", ";
    List<TimedOperation> adds =
        violation.nonFailed().stream()
            .filter(o -> o.call().f().equals(SetOfValues.ADD) && o.call().argument().equals(value))
            .limit(1)
            .toList();
    if (adds.isEmpty()) {
      return Optional.of(garbage(formatter, operations.invocation(observer), value));
    }
    int added = adds.getFirst().invocation();
    return added < observerCompletion
        ? explainMissed(formatter, observer, completing, element)
        : Optional.of(
            new Explanation(
                ObjectAnomaly.FUTURE_READ,
                found
                    + formatter.timeBetween(observerCompletion, added)
                    + " before any client began to add it",
                adds));
  }

  static Stream<Json> repeated(List<Json> elements) {
    Set<Json> seen = new HashSet<>();
    return elements.stream().filter(element -> !seen.add(element));
  }

  static Explanation duplicate(OperationFormatter formatter, int invocation, Json element) {
    String action = "read element " + OperationFormatter.abbreviatedJson(element) + " twice";
    return new Explanation(
        ObjectAnomaly.DUPLICATE_ELEMENT,
        formatter.describeAt(invocation, action),
        List.of(),
        null,
        ObjectAnomaly.NOT_LINEARIZABLE);
  }

  static Explanation garbage(OperationFormatter formatter, int invocation, Json element) {
    String action = "read element " + OperationFormatter.abbreviatedJson(element);
    return new Explanation(
        ObjectAnomaly.GARBAGE_READ,
        formatter.describeAt(invocation, action) + ", but no client added it",
        List.of());
  }

  static Explanation missedAddition(
      OperationFormatter formatter, TimedOperation read, TimedOperation add) {
    String sentence =
        describeMissed(
            formatter, read.invocation(), add.call().argument(), add.completion(), ACKNOWLEDGED);
    return new Explanation(ObjectAnomaly.MISSING_ELEMENT, sentence, List.of(add));
  }

  /** Describes a read that lacks {@code element}, although it followed the event {@code known}. */
  private static String describeMissed(
      OperationFormatter formatter, int read, Json element, int known, String occasion) {
    String action = "did not see element " + OperationFormatter.abbreviatedJson(element);
    return "%s, %s after %s"
        .formatted(
            formatter.describeAt(read, action), formatter.timeBetween(known, read), occasion);
  }

  /** Explains that {@code later} missed an element that {@code observer} had observed or added. */
  private Optional<Explanation> explainMissed(
      OperationFormatter formatter, int observer, int later, int element) {
    int observerInvocation = operations.invocation(observer);
    int queryInvocation = operations.invocation(later);
    String value = OperationFormatter.abbreviatedJson(elementWithId(element));
    if (operations.completion(observer) < queryInvocation) {
      boolean added = ModelSpace.callOf(operations, observer).f().equals(SetOfValues.ADD);
      return Explanation.of(
          ObjectAnomaly.MISSING_ELEMENT,
          describeMissed(
              formatter,
              queryInvocation,
              elementWithId(element),
              operations.completion(observer),
              added ? ACKNOWLEDGED : formatter.client(observerInvocation) + " saw it"));
    }
    // A long fork: each of two reads observed an element that the other missed.
    Set<Json> found = new HashSet<>(elements(observer));
    return elements(later).stream()
        .filter(other -> !found.isEmpty() && !found.contains(other))
        .findFirst()
        .map(OperationFormatter::abbreviatedJson)
        .flatMap(other -> {
          String first =
              formatter.describeAt(observerInvocation, "saw " + value + " but not " + other);
          String second =
              formatter.describeAt(queryInvocation, "saw " + other + " but not " + value);
          return Explanation.of(
              ObjectAnomaly.LONG_FORK,
              observer < later ? first + ", and " + second : second + ", and " + first);
        });
  }

  /** Returns the elements that a read returned. */
  private List<Json> elements(int operation) {
    return ModelSpace.callOf(operations, operation).result()
            instanceof Json.Array(List<Json> elements)
        ? elements
        : List.of();
  }

  private Json elementWithId(int element) {
    return idByElement.entrySet().stream()
        .filter(entry -> entry.getValue() == element)
        .findFirst()
        .orElseThrow()
        .getKey();
  }
}
