package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a per-key value is monotonic in real time: an operation must not return less than one
 * that completed before it began. Events must be passed in history order.
 */
final class MonotonicityCheck<N extends Comparable<N>> {

  private record Observation<N>(N value, int event) {}

  private final FindingFactory findingFactory;
  private final Finding.Kind kind;
  private final boolean strictly;
  private final IntFunction<String> describeCompletion;

  /**
   * For each process with a pending operation, the greatest value returned before its invocation.
   */
  private final Map<Integer, @Nullable Observation<N>> maxAtInvocation = new HashMap<>();

  private final Map<String, Observation<N>> maxObservedByKey = new HashMap<>();

  /**
   * Creates a monotonicity check.
   *
   * @param kind the kind of finding to report when the value decreases
   * @param strictly whether a repeated value is also a violation
   * @param describeCompletion describes the client and action of a completion, given its index
   */
  MonotonicityCheck(
      FindingFactory findingFactory,
      Finding.Kind kind,
      boolean strictly,
      IntFunction<String> describeCompletion) {
    this.findingFactory = findingFactory;
    this.kind = kind;
    this.strictly = strictly;
    this.describeCompletion = describeCompletion;
  }

  void onInvocation(int event) {
    maxAtInvocation.put(
        findingFactory.history().process(event), maxObservedByKey.get(findingFactory.key(event)));
  }

  /**
   * Records the value that a completion returned. Returns a finding if it violates monotonicity.
   */
  Optional<Finding> onCompletion(int event, N value) {
    Observation<N> before = maxAtInvocation.remove(findingFactory.history().process(event));
    maxObservedByKey.merge(
        findingFactory.key(event),
        new Observation<>(value, event),
        (old, latest) -> latest.value().compareTo(old.value()) > 0 ? latest : old);
    return before != null && value.compareTo(before.value()) < (strictly ? 1 : 0)
        ? Optional.of(violation(before.event(), event))
        : Optional.empty();
  }

  /** Returns the finding for two completions whose values are out of order. */
  Finding violation(int before, int after) {
    Supplier<String> claim =
        () ->
            "%s at %s, although %s at %s"
                .formatted(
                    describeCompletion.apply(after),
                    findingFactory.timeOf(findingFactory.history().counterpart(after)),
                    describeCompletion.apply(before),
                    findingFactory.timeOf(before));
    return findingFactory.violation(kind, findingFactory.key(after), claim, before, after);
  }
}
