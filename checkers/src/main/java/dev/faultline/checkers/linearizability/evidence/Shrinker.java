package dev.faultline.checkers.linearizability.evidence;

import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetSpentException;
import dev.faultline.checkers.linearizability.operations.ModelSpace;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm.Conclusion;
import dev.faultline.checkers.linearizability.operations.ObjectAlgorithm.Contradiction;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.RegisterSpace;
import dev.faultline.checkers.linearizability.operations.StateSpace;
import dev.faultline.checkers.linearizability.search.Linearization;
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
 * illegal. A removal is therefore tried only if {@link Removal} allows it, that is, if every
 * linearization of all operations would remain valid without the removed ones. The remaining
 * operations then refute the whole history.
 */
final class Shrinker {

  private final Operations window;
  private final int blocked;
  private final Removal removal;

  /**
   * The operations removed so far. Invariant: they can be removed together, and the rest is not
   * linearizable.
   */
  private BitSet removed = new BitSet();

  private long states;

  /**
   * Creates a shrinker for {@code window}, in which {@code blocked} is the first operation that
   * cannot be linearized.
   */
  private Shrinker(Operations window, int blocked) {
    this.window = window;
    this.blocked = blocked;
    removal = new Removal(window);
  }

  /**
   * A minimized non-linearizable set of operations.
   *
   * @param states the number of configurations explored while shrinking
   * @param conclusion the result of the model's specialized algorithm for these operations, if it
   *     has one
   */
  record Shrunk(Operations kept, long states, Conclusion conclusion) {}

  /**
   * Minimizes the non-linearizable {@code operations} as far as their limits allow. {@code
   * completion} is the completion event of the first operation that cannot be linearized.
   */
  static Shrunk shrink(Operations operations, int completion) {
    // Later events are not needed for the refutation.
    Operations known = operations.knownAt(completion);
    int blocked = known.completedBy(completion);
    Conclusion conclusion = conclusion(known);
    int[] few =
        conclusion instanceof Contradiction contradiction
            // The blocked operation may not be in the witness: it may only have ruled out the last
            // explanation for it.
            ? IntStream.concat(contradiction.operations(), IntStream.of(blocked))
                .sorted()
                .distinct()
                .toArray()
            : onUniqueValue(known, blocked);
    if (few.length > 0) {
      return new Shrunk(known.only(few), 0, conclusion);
    }
    Shrinker first = new Shrinker(relaxed(known, known.call(blocked)), blocked);
    if (first.leavesOutAllButLatest() || first.isBlocked(new BitSet())) {
      Operations kept = known.only(first.shrink());
      return new Shrunk(kept, first.states, conclusion(kept.within(Limits.NONE)));
    }
    // The search used all results, including later ones, so one of those may be part of the
    // evidence.
    Operations answered =
        known.space() instanceof RegisterSpace ? known : operations.invokedBefore(completion);
    Shrinker second = new Shrinker(answered, answered.completedBy(completion));
    boolean unused = second.leavesOutAllButLatest();
    Operations kept = answered.only(second.shrink());
    return new Shrunk(kept, first.states + second.states, conclusionBy(completion, kept));
  }

  /**
   * Runs the model's specialized algorithm. Registers are skipped, because the zone algorithm gives
   * no witness and takes as long as a search here.
   */
  private static Conclusion conclusion(Operations operations) {
    return operations.space() instanceof ModelSpace
        ? Linearization.withoutSearch(operations)
        : ObjectAlgorithm.UNDECIDED;
  }

  /**
   * Runs the model's specialized algorithm, but discards a contradiction that involves a completion
   * after {@code event}. The operations that explain such a result may have been invoked after
   * {@code event}, and so be missing from {@code operations}.
   */
  private static Conclusion conclusionBy(int event, Operations operations) {
    Conclusion conclusion = conclusion(operations.within(Limits.NONE));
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
  static int[] onUniqueValue(Operations known, int blocked) {
    if (!(known.space() instanceof RegisterSpace register)
        || register.needs(known.call(blocked)) == RegisterSpace.NONE) {
      return new int[0];
    }
    int value = register.needs(known.call(blocked));
    int[] makers =
        IntStream.range(0, known.size())
            .filter(i -> register.leaves(known.call(i)) == value)
            .limit(2)
            .toArray();
    int times = makers.length + (value == StateSpace.INITIAL ? 1 : 0);
    if (times == 0) {
      return new int[] {blocked};
    }
    OptionalInt rival =
        IntStream.range(0, known.size())
            .filter(i -> i != blocked && !known.isIndeterminate(i))
            .filter(i -> register.needs(known.call(i)) == value && !known.isReadOnly(i))
            .findFirst();
    return times > 1 || known.isReadOnly(blocked) || rival.isEmpty()
        ? new int[0]
        : IntStream.concat(IntStream.of(makers), IntStream.of(rival.getAsInt(), blocked))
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
    int chunks = 2;
    while (keptCount() > 2 && !window.limits().isTimeUp()) {
      if (leavesOutSomeChunk(Math.min(chunks, keptCount()))) {
        chunks = Math.max(chunks - 1, 2);
      } else if (chunks >= keptCount()) {
        break;
      } else {
        chunks *= 2;
      }
    }
    return rest(removed);
  }

  /**
   * Tries to keep only {@code blocked} and the writes that it could have observed, which is often
   * enough. Otherwise tries to keep increasingly long suffixes of the history as well. Returns
   * whether any operation was removed.
   */
  private boolean leavesOutAllButLatest() {
    int latest = 0;
    while (latest < window.size() && !window.limits().isTimeUp()) {
      BitSet earlier = new BitSet(window.size());
      earlier.set(0, window.size() - latest);
      if (leavesOut(earlier)) {
        return true;
      }
      latest = 4 * latest + 4;
    }
    return false;
  }

  private boolean leavesOutSomeChunk(int chunks) {
    int[] kept = rest(removed);
    for (int chunk = 0; chunk < chunks && !window.limits().isTimeUp(); chunk++) {
      int from = (int) ((long) kept.length * chunk / chunks);
      int to = (int) ((long) kept.length * (chunk + 1) / chunks);
      BitSet more = new BitSet(window.size());
      IntStream.range(from, to).forEach(i -> more.set(kept[i]));
      if (leavesOut(more)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Removes as many of the operations in {@code more} as is sound, provided that the rest is still
   * not linearizable. Returns whether fewer operations are kept than before.
   */
  private boolean leavesOut(BitSet more) {
    more.or(removed);
    more.clear(blocked);
    if (!removal.restrict(more)
        || more.cardinality() <= removed.cardinality()
        || !isBlocked(more)) {
      return false;
    }
    removed = more;
    return true;
  }

  private boolean isBlocked(BitSet without) {
    try {
      Operations rest = window.only(rest(without));
      if (Linearization.withoutSearch(rest) instanceof Contradiction) {
        return true;
      }
      SearchResult result = Search.run(rest, rest.limits());
      states += result.states();
      return result instanceof SearchResult.Blocked;
    } catch (BudgetSpentException unused) {
      return false;
    }
  }

  private int[] rest(BitSet without) {
    return IntStream.range(0, window.size()).filter(i -> !without.get(i)).toArray();
  }

  private int keptCount() {
    return window.size() - removed.cardinality();
  }
}
