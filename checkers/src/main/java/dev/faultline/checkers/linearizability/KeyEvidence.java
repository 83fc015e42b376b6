package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Explanations;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.linearizability.ModelViolation.Explanation;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.RegisterSpace;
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
final class KeyEvidence {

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
  private static final long BYTES_PER_OPERATION = 200;

  /** The maximum number of operations in a finding. Larger evidence is too long to be useful. */
  private static final int MAX_OPERATIONS = 1_000;

  private final KeyHistory keyHistory;

  public KeyEvidence(KeyHistory keyHistory) {
    this.keyHistory = keyHistory;
  }

  /**
   * Returns a finding for the non-linearizable {@code operations}, where {@code completion} is the
   * completion event of the operation that cannot be linearized. The violation is already proven,
   * so this method returns a finding even if the {@code limits} are exhausted or the explanation
   * fails; it then names only that operation. After shrinking, {@code onShrunk} receives the number
   * of operations retained and of states explored.
   */
  public Finding ofViolation(
      Operations operations, int completion, Limits limits, BiConsumer<Integer, Long> onShrunk) {
    long deadlineNanos =
        Math.min(
            limits.clock().getAsLong() + SHRINK_TIME.toNanos(),
            limits.deadlineNanos() + GRACE.toNanos());
    Limits keyLimits = new Limits(deadlineNanos, limits.memoryBytes(), limits.clock());
    return Explanations.explainOrFallback(
        () -> explainWithinLimits(operations, completion, keyLimits, onShrunk),
        explanationFailure -> fallbackFinding(completion, explanationFailure));
  }

  /** Returns a finding that needs neither the model nor the operation's values. */
  private Finding fallbackFinding(int completion, String explanationFailure) {
    History history = keyHistory.history();
    FindingFactory findingFactory = new FindingFactory(history);
    int invocation = history.counterpart(completion);
    String sentence =
        "the %s of %s at %s is impossible; %s"
            .formatted(
                history.f(invocation),
                findingFactory.client(invocation),
                findingFactory.timeOf(invocation),
                explanationFailure);
    return new Finding(
            Finding.Severity.VIOLATION,
            ObjectAnomaly.NOT_LINEARIZABLE,
            ObjectAnomaly.NOT_LINEARIZABLE.headline(sentence),
            history.key(invocation),
            List.of(history.place(invocation), history.place(completion)),
            List.of())
        .withImpossibleEvent(history.place(completion));
  }

  private Finding explainWithinLimits(
      Operations operations, int completion, Limits keyLimits, BiConsumer<Integer, Long> onShrunk) {
    try {
      if (!keyLimits.isTimeUp()
          && keyHistory.invocations().length * BYTES_PER_OPERATION <= keyLimits.memoryBytes()) {
        Finding finding = shrinkAndExplain(operations.withLimits(keyLimits), completion, onShrunk);
        if (finding.events().size() <= 2 * MAX_OPERATIONS) {
          return finding;
        }
      }
    } catch (BudgetExceededException | OutOfMemoryError _) {
      // Fall back to reporting only the operation that cannot be linearized.
    }
    TimedOperation blocked = keyHistory.operation(keyHistory.history().counterpart(completion));
    String sentence =
        formatter(operations).describe(blocked)
            + ", which is impossible; give the check more time or memory to see why";
    return finding(
        List.of(blocked),
        blocked,
        new Explanation(ObjectAnomaly.NOT_LINEARIZABLE, sentence, List.of()),
        operations.space() instanceof RegisterSpace);
  }

  private Finding shrinkAndExplain(
      Operations operations, int completion, BiConsumer<Integer, Long> onShrunk) {
    Shrinker.Result shrunk = Shrinker.shrink(operations, completion);
    onShrunk.accept(shrunk.retained().size(), shrunk.statesExplored());
    List<TimedOperation> counterexample = toOperationList(shrunk.retained());
    TimedOperation blocked = counterexample.get(shrunk.retained().completedBy(completion));
    OperationFormatter formatter = formatter(operations);
    ModelViolation violation =
        new ModelViolation(counterexample, blocked, keyHistory.all(operations.limits()), formatter);
    boolean isRegister = operations.space() instanceof RegisterSpace;
    Optional<Explanation> specific =
        isRegister
            ? RegisterAnomalies.find(keyHistory.model(), violation)
            : shrunk.conclusion() instanceof Contradiction contradiction
                ? contradiction.explainer().apply(violation)
                : Optional.empty();
    Explanation explanation =
        specific
            .or(() ->
                keyHistory.model() instanceof ObjectAlgorithm algorithm
                    ? algorithm.explain(violation)
                    : Optional.empty())
            .orElseGet(() -> {
              String sentence = formatter.describeImpossible(blocked, counterexample);
              if (isRegister && blocked.access(keyHistory.model()).refutes() != null) {
                return new Explanation(ObjectAnomaly.FALSE_REFUSAL, sentence, List.of());
              }
              ObjectAnomaly kind =
                  isRegister ? ObjectAnomaly.IMPOSSIBLE_ORDER : ObjectAnomaly.NOT_LINEARIZABLE;
              return new Explanation(
                  kind, sentence, List.of(), null, ObjectAnomaly.NOT_LINEARIZABLE);
            });
    return finding(counterexample, blocked, explanation, isRegister);
  }

  private List<TimedOperation> toOperationList(Operations counterexample) {
    return IntStream.range(0, counterexample.size())
        .mapToObj(i -> {
          TimedOperation recorded = keyHistory.operation(counterexample.invocation(i));
          return counterexample.isIndeterminate(i) ? recorded.asIndeterminate() : recorded;
        })
        .toList();
  }

  private OperationFormatter formatter(Operations operations) {
    return new OperationFormatter(
        keyHistory.history(), keyHistory.model(), operations.space() instanceof RegisterSpace);
  }

  /**
   * Builds the finding from the {@code counterexample} operations and those that the explanation
   * adds.
   *
   * @param namesKey whether the sentence already names the key, as those about registers do
   */
  private Finding finding(
      List<TimedOperation> counterexample,
      TimedOperation blocked,
      Explanation explanation,
      boolean namesKey) {
    List<TimedOperation> evidence =
        Stream.concat(counterexample.stream(), explanation.additionalOperations().stream())
            .toList();
    History history = keyHistory.history();
    String name = history.key(keyHistory.invocations()[0]);
    TreeSet<Integer> events = new TreeSet<>();
    for (TimedOperation operation : evidence) {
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
            Finding.Severity.VIOLATION,
            kind,
            claim,
            name,
            List.copyOf(events.tailSet(0)),
            List.of())
        .with(
            About.NOTHING.withFormerly(
                explanation.legacyKind() == kind ? "" : explanation.legacyKind().word()))
        .withImpossibleEvent(history.place(Math.max(impossible, history.counterpart(impossible))));
  }

  /**
   * Returns the number of redeliveries if the model is a queue that allows them, and 0 otherwise.
   */
  public long redeliveries(Limits limits) {
    return keyHistory.model() instanceof UnorderedQueue queue && queue.redelivers()
        ? UnorderedQueue.redeliveries(nonFailedOperations(limits))
        : 0;
  }

  /**
   * Returns a finding if an enqueued value was never delivered although the queue was drained. This
   * can occur even in a linearizable history.
   */
  public Optional<Finding> ofLoss(Limits limits) {
    return isDrained()
        ? UnorderedQueue.findLoss(
                nonFailedOperations(limits),
                new OperationFormatter(keyHistory.history(), keyHistory.model(), false))
            .map(lost -> finding(List.of(), lost.additionalOperations().getLast(), lost, false))
        : Optional.empty();
  }

  /** Adds each harm of an invalid set, drained queue or register to {@code report}. */
  void addHarms(Report report, Operations operations, long rank, Limits limits) {
    try {
      if (keyHistory.invocations().length * BYTES_PER_OPERATION > limits.memoryBytes()) {
        return;
      }
      ofLoss(limits)
          .ifPresent(loss ->
              report.addHarm(
                  ObjectAnomaly.LOST_WRITE,
                  UnorderedQueue.countLost(nonFailedOperations(limits)),
                  () -> Optional.of(loss),
                  rank));
      Model<?> model = keyHistory.model();
      boolean isRegister = operations.space() instanceof RegisterSpace;
      List<KeyHarm> harms =
          isRegister
              ? KeyHarm.ofRegister(model, keyHistory.all(limits), formatter(operations))
              : model instanceof SetOfValues
                  ? KeyHarm.ofSet(keyHistory.all(limits), formatter(operations))
                  : List.of();
      for (KeyHarm harm : harms) {
        report.addHarm(
            harm.kind(),
            harm.count(),
            () ->
                harm.explanation()
                    .get()
                    .map(it -> finding(harm.evidence(), harm.evidence().getLast(), it, isRegister)),
            rank);
      }
    } catch (BudgetExceededException | OutOfMemoryError _) {
      // The violation is proven without its size.
    }
  }

  private boolean isDrained() {
    return keyHistory.model() instanceof UnorderedQueue
        && Arrays.stream(keyHistory.invocations())
            .anyMatch(invocation -> UnorderedQueue.isDrain(keyHistory.history().f(invocation)));
  }

  private List<TimedOperation> nonFailedOperations(Limits limits) {
    return keyHistory.all(limits).stream().filter(operation -> !operation.isFailed()).toList();
  }
}
