package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.linearizability.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.RegisterSpace;
import dev.faultline.checkers.linearizability.operations.StateSpace;
import dev.faultline.checkers.linearizability.search.Search;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.util.BitSet;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Minimizes a non-linearizable set of operations by delta debugging (ddmin: Zeller &amp;
 * Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002).
 *
 * <p>Not every non-linearizable subset is evidence: removing a write makes any read of its value
 * illegal. A removal is therefore tried only if {@link RemovalAnalysis} allows it, that is, if
 * every linearization of all operations would remain valid without the removed ones. The remaining
 * operations then refute the whole history.
 */
final class Shrinker {

  private final Operations window;
  private final int blocked;
  private final RemovalAnalysis removal;

  /**
   * The operations removed so far. Invariant: they can be removed together, and the rest is not
   * linearizable.
   */
  private BitSet removed = new BitSet();

  private long statesExplored;

  /**
   * Creates a shrinker for {@code window}, in which {@code blocked} is the first operation that
   * cannot be linearized.
   */
  private Shrinker(Operations window, int blocked) {
    this.window = window;
    this.blocked = blocked;
    removal = new RemovalAnalysis(window);
  }

  /**
   * A minimized non-linearizable set of operations.
   *
   * @param statesExplored the number of configurations explored while shrinking
   * @param conclusion the result of the model's specialized algorithm for these operations, if it
   *     has one
   */
  record Result(Operations retained, long statesExplored, Conclusion conclusion) {}

  /**
   * Minimizes the non-linearizable {@code operations} as far as their limits allow. {@code
   * completion} is the completion event of the first operation that cannot be linearized.
   */
  static Result shrink(Operations operations, int completion) {
    // Later events are not needed for the refutation.
    Operations prefix = operations.prefixUpTo(completion);
    int blocked = prefix.completedBy(completion);
    Conclusion conclusion = conclusion(prefix);
    int[] witness =
        conclusion instanceof Contradiction contradiction
            // The blocked operation may not be in the witness: it may only have ruled out the last
            // explanation for it.
            ? IntStream.concat(contradiction.operations(), IntStream.of(blocked))
                .sorted()
                .distinct()
                .toArray()
            : uniqueValueWitness(prefix, blocked);
    if (witness.length > 0) {
      return new Result(prefix.subset(witness), 0, conclusion);
    }
    Shrinker first = new Shrinker(relaxed(prefix, prefix.call(blocked)), blocked);
    if (first.tryKeepSuffix() || first.isNonLinearizableWithout(new BitSet())) {
      Operations retained = prefix.subset(first.shrink());
      return new Result(
          retained, first.statesExplored, conclusion(retained.withLimits(Limits.NONE)));
    }
    // The search used all results, including later ones, so one of those may be part of the
    // evidence.
    Operations withResults =
        prefix.space() instanceof RegisterSpace ? prefix : operations.invokedBefore(completion);
    Shrinker second = new Shrinker(withResults, withResults.completedBy(completion));
    var _ = second.tryKeepSuffix();
    Operations retained = withResults.subset(second.shrink());
    return new Result(
        retained,
        first.statesExplored + second.statesExplored,
        conclusionUpTo(completion, retained));
  }

  /**
   * Runs the model's specialized algorithm. Registers are skipped, because the zone algorithm gives
   * no witness and takes as long as a search here.
   */
  private static Conclusion conclusion(Operations operations) {
    return operations.space() instanceof ModelSpace
        ? Linearization.decideWithoutSearch(operations)
        : ObjectAlgorithm.UNDECIDED;
  }

  /**
   * Runs the model's specialized algorithm, but discards a contradiction that involves a completion
   * after {@code event}. The operations that explain such a result may have been invoked after
   * {@code event}, and so be missing from {@code operations}.
   */
  private static Conclusion conclusionUpTo(int event, Operations operations) {
    Conclusion conclusion = conclusion(operations.withLimits(Limits.NONE));
    return conclusion instanceof Contradiction contradiction
            && contradiction
                .operations()
                .filter(i -> !operations.isIndeterminate(i))
                .anyMatch(i -> operations.completion(i) > event)
        ? ObjectAlgorithm.UNDECIDED
        : conclusion;
  }

  /**
   * Returns a few register operations that refute the whole history without a search, because
   * {@code blocked} cannot have observed a value that the register held at most once. Returns an
   * empty array if this argument does not apply.
   *
   * <p>If the value is neither written nor initial, {@code blocked} alone refutes the history. If
   * it has exactly one source, a write or the initial state, then the register holds it during a
   * single interval, because every operation takes effect at most once. An operation that replaces
   * the value ends that interval. Two completed operations that both replaced it therefore refute
   * the history, regardless of their timing and of all other operations. The write of the value is
   * kept to show where it came from.
   *
   * <p>An indeterminate operation may have written the value, so it counts as a source, but not as
   * an operation that replaced the value.
   */
  static int[] uniqueValueWitness(Operations prefix, int blocked) {
    if (!(prefix.space() instanceof RegisterSpace register)
        || register.requires(prefix.call(blocked)) == RegisterSpace.NONE) {
      return new int[0];
    }
    int value = register.requires(prefix.call(blocked));
    int[] writers =
        IntStream.range(0, prefix.size())
            .filter(i -> register.writes(prefix.call(i)) == value)
            .limit(2)
            .toArray();
    int sources = writers.length + (value == StateSpace.INITIAL ? 1 : 0);
    if (sources == 0) {
      return new int[] {blocked};
    }
    OptionalInt otherReplacer =
        IntStream.range(0, prefix.size())
            .filter(i -> i != blocked && !prefix.isIndeterminate(i))
            .filter(i -> register.requires(prefix.call(i)) == value && !prefix.isReadOnly(i))
            .findFirst();
    return sources > 1 || prefix.isReadOnly(blocked) || otherReplacer.isEmpty()
        ? new int[0]
        : IntStream.concat(IntStream.of(writers), IntStream.of(otherReplacer.getAsInt(), blocked))
            .sorted()
            .toArray();
  }

  /**
   * Returns a relaxation of a register history in which every compare-and-set other than the call
   * {@code strict} becomes an unconditional write of its new value.
   *
   * <p>Every linearization of the original history is also one of the relaxed history, so refuting
   * the relaxed history refutes the original. The counterexample can be smaller, because it needs
   * no writes to explain the values that the compare-and-sets expected.
   */
  static Operations relaxed(Operations operations, int strict) {
    return operations.space() instanceof RegisterSpace register
        ? operations.withCalls(call -> call == strict ? call : register.unconditional(call))
        : operations;
  }

  /**
   * Runs ddmin and returns a small non-linearizable subset, which always includes {@code blocked}.
   */
  private int[] shrink() {
    int chunkCount = 2;
    while (retainedCount() > 2 && !window.limits().isTimeUp()) {
      if (tryRemoveChunk(Math.min(chunkCount, retainedCount()))) {
        chunkCount = Math.max(chunkCount - 1, 2);
      } else if (chunkCount >= retainedCount()) {
        break;
      } else {
        chunkCount *= 2;
      }
    }
    return operationIndexesExcept(removed);
  }

  /**
   * Tries to keep only {@code blocked} and the writes that it could have observed, which is often
   * enough. Otherwise tries to keep increasingly long suffixes of the history as well. Returns
   * whether any operation was removed.
   */
  private boolean tryKeepSuffix() {
    int suffixLength = 0;
    while (suffixLength < window.size() && !window.limits().isTimeUp()) {
      BitSet earlier = new BitSet(window.size());
      earlier.set(0, window.size() - suffixLength);
      if (tryRemove(earlier)) {
        return true;
      }
      suffixLength = 4 * suffixLength + 4;
    }
    return false;
  }

  private boolean tryRemoveChunk(int chunkCount) {
    int[] retained = operationIndexesExcept(removed);
    for (int chunk = 0; chunk < chunkCount && !window.limits().isTimeUp(); chunk++) {
      int from = (int) ((long) retained.length * chunk / chunkCount);
      int to = (int) ((long) retained.length * (chunk + 1) / chunkCount);
      BitSet candidates = new BitSet(window.size());
      IntStream.range(from, to).forEach(i -> candidates.set(retained[i]));
      if (tryRemove(candidates)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Removes as many of the operations in {@code candidates} as is sound, provided that the rest is
   * still not linearizable. Returns whether fewer operations are kept than before.
   */
  private boolean tryRemove(BitSet candidates) {
    candidates.or(removed);
    candidates.clear(blocked);
    if (!removal.restrictToRemovable(candidates)
        || candidates.cardinality() <= removed.cardinality()
        || !isNonLinearizableWithout(candidates)) {
      return false;
    }
    removed = candidates;
    return true;
  }

  private boolean isNonLinearizableWithout(BitSet excluded) {
    try {
      Operations remaining = window.subset(operationIndexesExcept(excluded));
      if (Linearization.decideWithoutSearch(remaining) instanceof Contradiction) {
        return true;
      }
      SearchResult result = Search.run(remaining, remaining.limits());
      statesExplored += result.states();
      return result instanceof SearchResult.NotLinearizable;
    } catch (BudgetExceededException _) {
      return false;
    }
  }

  private int[] operationIndexesExcept(BitSet excluded) {
    return IntStream.range(0, window.size()).filter(i -> !excluded.get(i)).toArray();
  }

  private int retainedCount() {
    return window.size() - removed.cardinality();
  }
}
