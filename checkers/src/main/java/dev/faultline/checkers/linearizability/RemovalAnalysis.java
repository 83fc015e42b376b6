package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.RegisterSpace;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which operations can be removed from a counterexample so that the rest still refutes the
 * whole history.
 *
 * <p>A read-only operation can always be removed. A register write {@code w} can be removed if no
 * kept operation {@code o} could have observed it. That holds for {@code o} if it neither requires
 * the value of {@code w} nor is a refusal; or if it completed before {@code w} was invoked; or if a
 * kept write lies between them in real-time order, that is, was invoked after {@code w} completed
 * and completed before {@code o} was invoked. In any linearization of all operations, {@code o}
 * then observes a value written by a kept operation, so the linearization stays valid without
 * {@code w}. Writes to objects other than registers are never removed.
 */
final class RemovalAnalysis {

  private static final int ANY_VALUE = -1;

  private final Operations operations;

  /**
   * Operation indexes in event order, shifted left by one; the low bit distinguishes completions
   * from invocations.
   */
  private final int[] packedEvents;

  /**
   * The register's state space, or null if the object is not a register. In that case only
   * read-only operations can be removed.
   */
  private final @Nullable RegisterSpace register;

  /**
   * For each operation, the event index before which all completed writes are hidden from it by an
   * intervening kept write.
   */
  private final int[] hiddenBefore;

  /**
   * For each value, the minimum {@code hiddenBefore} of the kept operations that could observe the
   * value and complete after the current position of the backward scan. The entry for {@link
   * #ANY_VALUE} covers the operations that observe every value.
   */
  private final Map<Integer, Integer> observers = new HashMap<>();

  /**
   * Creates the analysis for {@code operations}. Once their time limit expires, it allows no more
   * removals.
   */
  RemovalAnalysis(Operations operations) {
    this.operations = operations;
    packedEvents = operations.events();
    register = operations.space() instanceof RegisterSpace space ? space : null;
    hiddenBefore = new int[operations.size()];
  }

  /**
   * Clears bits in {@code removed} until the operations still in the set can all be removed
   * together. Returns false if time runs out.
   *
   * <p>Keeping an operation can require keeping earlier writes that it may have observed. The scan
   * therefore runs backwards, so that a chain of compare-and-sets takes one round instead of one
   * round per operation.
   */
  boolean restrictToRemovable(BitSet removed) {
    int before;
    do {
      if (operations.limits().isTimeUp()) {
        return false;
      }
      before = removed.cardinality();
      prepareBackwardScan(removed);
      for (int i = packedEvents.length - 1; i >= 0; i--) {
        int operation = packedEvents[i] >> 1;
        boolean isRetained = !removed.get(operation);
        if (Operations.isCompletion(packedEvents[i])
            ? isRetained
            : !isRetained && mayBeObserved(operation)) {
          removed.clear(operation);
          observe(operation);
        }
      }
    } while (removed.cardinality() < before);
    return true;
  }

  /**
   * Recomputes {@code hiddenBefore}, and resets {@code observers} to the kept indeterminate
   * operations.
   */
  private void prepareBackwardScan(BitSet removed) {
    observers.clear();
    int latest = 0;
    for (int event : packedEvents) {
      int operation = event >> 1;
      if (!Operations.isCompletion(event)) {
        hiddenBefore[operation] = latest;
        if (operations.isIndeterminate(operation) && !removed.get(operation)) {
          observe(operation);
        }
      } else if (!removed.get(operation) && !operations.isReadOnly(operation)) {
        latest = Math.max(latest, operations.invocation(operation));
      }
    }
  }

  /** Records the value that a kept operation can observe. */
  private void observe(int operation) {
    int call = operations.call(operation);
    if (register != null && !register.isBlind(call)) {
      int observedValue =
          register.requires(call) == RegisterSpace.NONE ? ANY_VALUE : register.requires(call);
      observers.merge(observedValue, hiddenBefore[operation], Math::min);
    }
  }

  /** Returns whether a kept operation could have observed the effect of {@code write}. */
  private boolean mayBeObserved(int write) {
    return !operations.isReadOnly(write)
        && (register == null
            || mayBeObserved(write, register.writes(operations.call(write)))
            || mayBeObserved(write, ANY_VALUE));
  }

  private boolean mayBeObserved(int write, int value) {
    Integer threshold = observers.get(value);
    return threshold != null && threshold <= operations.completion(write);
  }
}
