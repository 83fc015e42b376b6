package dev.faultline.checkers.linearizability.evidence;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.objects.RegisterAnomalies;
import dev.faultline.checkers.linearizability.objects.UnorderedQueue;
import dev.faultline.checkers.linearizability.operations.KeyHistory;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetSpentException;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operation;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.RegisterSpace;
import dev.faultline.checkers.linearizability.operations.Violation;
import dev.faultline.checkers.linearizability.operations.Violation.Explanation;
import dev.faultline.checkers.linearizability.operations.Wording;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The evidence of a violation in the operations of one key: the few that have no order, and a
 * sentence that says what they show.
 */
public final class KeyEvidence {

  /** How long shrinking one violation may take; its result only gets smaller, never wrong. */
  private static final Duration SHRINK_TIME = Duration.ofSeconds(3);

  /**
   * How long after the deadline a violation may still be shrunk, so that one found at the last
   * moment has evidence.
   */
  private static final Duration GRACE = Duration.ofMillis(50);

  /** About what an operation takes as an object, with its call and values. */
  private static final long BYTES_AN_OBJECT = 200;

  /** Evidence of more operations is none. */
  private static final int MOST_OPERATIONS = 1_000;

  private final KeyHistory key;

  public KeyEvidence(KeyHistory key) {
    this.key = key;
  }

  /**
   * Returns the evidence that {@code operations} have no order, the one with {@code completion}
   * having no place. Never fails: that there is a violation is known. It is explained even at the
   * end of the {@code limits}.
   */
  public Finding ofViolation(
      Operations operations, int completion, Limits limits, BiConsumer<Integer, Long> shrunk) {
    long deadlineNanos =
        Math.min(
            limits.clock().getAsLong() + SHRINK_TIME.toNanos(),
            limits.deadlineNanos() + GRACE.toNanos());
    Limits own = new Limits(deadlineNanos, limits.memoryBytes(), limits.clock());
    try {
      if (!own.isTimeUp() && key.invocations().length * BYTES_AN_OBJECT <= own.memoryBytes()) {
        Finding finding = shrunk(operations.within(own), completion, shrunk);
        if (finding.events().size() <= 2 * MOST_OPERATIONS) {
          return finding;
        }
      }
    } catch (BudgetSpentException | OutOfMemoryError unused) {
      // What could not be placed is known even so.
    }
    Operation blocked = key.operation(key.history().counterpart(completion));
    String sentence =
        wording(operations).didAt(blocked)
            + ", which is impossible; give the check more time or memory to see why";
    return finding(
        List.of(blocked),
        blocked,
        new Explanation(ObjectAnomaly.NO_ORDER, sentence, List.of()),
        operations.space() instanceof RegisterSpace);
  }

  private Finding shrunk(Operations operations, int completion, BiConsumer<Integer, Long> told) {
    Shrinker.Shrunk shrunk = Shrinker.shrink(operations, completion);
    told.accept(shrunk.kept().size(), shrunk.states());
    List<Operation> kept = objects(shrunk.kept());
    Operation blocked = kept.get(shrunk.kept().completedBy(completion));
    Wording wording = wording(operations);
    Violation violation = new Violation(kept, blocked, key.all(operations.limits()), wording);
    boolean isRegister = operations.space() instanceof RegisterSpace;
    Optional<Explanation> named =
        isRegister
            ? RegisterAnomalies.find(key.model(), violation)
            : shrunk.conclusion() instanceof Contradiction contradiction
                ? contradiction.words().apply(violation)
                : Optional.empty();
    Explanation explanation =
        named
            .or(() ->
                key.model() instanceof ObjectAlgorithm object
                    ? object.explain(violation)
                    : Optional.empty())
            .orElseGet(() -> {
              boolean refuses = isRegister && blocked.access(key.model()).refutes() != null;
              return new Explanation(
                  refuses ? ObjectAnomaly.FALSE_REFUSAL : ObjectAnomaly.NO_ORDER,
                  wording.unexplained(blocked, kept),
                  List.of());
            });
    return finding(kept, blocked, explanation, isRegister);
  }

  private List<Operation> objects(Operations kept) {
    return IntStream.range(0, kept.size())
        .mapToObj(i -> {
          Operation whole = key.operation(kept.invocation(i));
          return kept.isIndeterminate(i) ? whole.unanswered() : whole;
        })
        .toList();
  }

  private Wording wording(Operations operations) {
    return new Wording(key.history(), key.model(), operations.space() instanceof RegisterSpace);
  }

  /**
   * Builds the finding from the {@code kept} operations and those that the explanation adds.
   *
   * @param namesKey whether the sentence already names the key, as those about registers do
   */
  private Finding finding(
      List<Operation> kept, Operation blocked, Explanation explanation, boolean namesKey) {
    List<Operation> evidence =
        Stream.concat(kept.stream(), explanation.further().stream()).toList();
    History history = key.history();
    String name = history.key(key.invocations()[0]);
    TreeSet<Integer> events = new TreeSet<>();
    for (Operation operation : evidence) {
      int completion = history.counterpart(operation.invocation());
      events.add(history.place(operation.invocation()));
      if (completion >= 0) {
        events.add(history.place(completion));
      }
    }
    ObjectAnomaly kind = explanation.kind();
    String claim =
        kind.headline(
            explanation.sentence() + (name == null || namesKey ? "" : " (key " + name + ")"));
    int impossible = Objects.requireNonNullElse(explanation.impossible(), blocked).invocation();
    return new Finding(
            Finding.Severity.VIOLATION, kind, claim, name, List.copyOf(events), List.of())
        .withImpossibleEvent(history.place(Math.max(impossible, history.counterpart(impossible))));
  }

  /** Returns how often a value came out of a queue again, where that is allowed. */
  public long redeliveries(Limits limits) {
    return key.model() instanceof UnorderedQueue queue && queue.redelivers()
        ? UnorderedQueue.redeliveries(possible(limits))
        : 0;
  }

  /**
   * Returns the evidence that something never came out of a queue that was drained, though every
   * operation has its place.
   */
  public Optional<Finding> ofLoss(Limits limits) {
    boolean isDrained =
        key.model() instanceof UnorderedQueue
            && Arrays.stream(key.invocations())
                .anyMatch(invocation -> UnorderedQueue.isDrain(key.history().f(invocation)));
    return isDrained
        ? UnorderedQueue.loss(possible(limits), new Wording(key.history(), key.model(), false))
            .map(lost -> finding(List.of(), lost.further().getLast(), lost, false))
        : Optional.empty();
  }

  private List<Operation> possible(Limits limits) {
    return key.all(limits).stream().filter(operation -> !operation.isFailed()).toList();
  }
}
