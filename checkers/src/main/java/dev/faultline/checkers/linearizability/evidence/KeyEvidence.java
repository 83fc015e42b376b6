package dev.faultline.checkers.linearizability.evidence;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Witness;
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
 * Builds the finding for a violation on one key: a small non-linearizable set of operations and a
 * sentence that explains it.
 */
public final class KeyEvidence {

  /**
   * The time limit for shrinking one violation. Stopping early gives larger evidence, but never
   * wrong evidence.
   */
  private static final Duration SHRINK_TIME = Duration.ofSeconds(3);

  /**
   * How long shrinking may continue after the deadline, so that a violation found just before the
   * deadline still gets evidence.
   */
  private static final Duration GRACE = Duration.ofMillis(50);

  /** The approximate memory of an {@code Operation} object, including its call and values. */
  private static final long BYTES_AN_OBJECT = 200;

  /** The maximum number of operations in a finding. Larger evidence is too long to be useful. */
  private static final int MAX_OPERATIONS = 1_000;

  private final KeyHistory key;

  public KeyEvidence(KeyHistory key) {
    this.key = key;
  }

  /**
   * Returns a finding for the non-linearizable {@code operations}, where {@code completion} is the
   * completion event of the operation that cannot be linearized. The violation is already proven,
   * so this method returns a finding even if the {@code limits} are exhausted or the explanation
   * fails; it then names only that operation.
   */
  public Finding ofViolation(
      Operations operations, int completion, Limits limits, BiConsumer<Integer, Long> shrunk) {
    long deadlineNanos =
        Math.min(
            limits.clock().getAsLong() + SHRINK_TIME.toNanos(),
            limits.deadlineNanos() + GRACE.toNanos());
    Limits keyLimits = new Limits(deadlineNanos, limits.memoryBytes(), limits.clock());
    try {
      return explain(operations, completion, keyLimits, shrunk);
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      return unexplained(completion, e);
    }
  }

  /** Returns a finding that needs neither the model nor the operation's values. */
  private Finding unexplained(int completion, Throwable failure) {
    History history = key.history();
    Witness witness = new Witness(history);
    int invocation = history.counterpart(completion);
    String sentence =
        "the %s of %s at %s is impossible; the explanation failed with %s"
            .formatted(
                history.f(invocation), witness.client(invocation), witness.at(invocation), failure);
    return new Finding(
            Finding.Severity.VIOLATION,
            ObjectAnomaly.NO_ORDER,
            ObjectAnomaly.NO_ORDER.headline(sentence),
            history.key(invocation),
            List.of(history.place(invocation), history.place(completion)),
            List.of())
        .withImpossibleEvent(history.place(completion));
  }

  private Finding explain(
      Operations operations, int completion, Limits keyLimits, BiConsumer<Integer, Long> shrunk) {
    try {
      if (!keyLimits.isTimeUp()
          && key.invocations().length * BYTES_AN_OBJECT <= keyLimits.memoryBytes()) {
        Finding finding = shrunk(operations.within(keyLimits), completion, shrunk);
        if (finding.events().size() <= 2 * MAX_OPERATIONS) {
          return finding;
        }
      }
    } catch (BudgetSpentException | OutOfMemoryError unused) {
      // Fall back to reporting only the operation that cannot be linearized.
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

  private Finding shrunk(
      Operations operations, int completion, BiConsumer<Integer, Long> onShrunk) {
    Shrinker.Shrunk shrunk = Shrinker.shrink(operations, completion);
    onShrunk.accept(shrunk.kept().size(), shrunk.states());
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
        .with(
            About.NOTHING.withFormerly(
                explanation.formerly() == kind ? "" : explanation.formerly().word()))
        .withImpossibleEvent(history.place(Math.max(impossible, history.counterpart(impossible))));
  }

  /**
   * Returns the number of redeliveries if the model is a queue that allows them, and 0 otherwise.
   */
  public long redeliveries(Limits limits) {
    return key.model() instanceof UnorderedQueue queue && queue.redelivers()
        ? UnorderedQueue.redeliveries(possible(limits))
        : 0;
  }

  /**
   * Returns a finding if an enqueued value was never delivered although the queue was drained. This
   * can occur even in a linearizable history.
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
