package dev.faultline.checkers.linearizability.search;

import dev.faultline.checkers.linearizability.operations.RegisterSpace;
import dev.faultline.checkers.linearizability.operations.StateSpace;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes the successors of a configuration, each by linearizing one more operation in flight.
 *
 * <p>Configurations are expanded only at the completion of an operation that has no final
 * linearization point yet. No operation is linearized earlier than necessary (just-in-time
 * linearization: Lowe 2017), unless doing so loses no continuation.
 *
 * <p><b>Soundness: reaching the end proves that a linearization exists.</b> Every configuration
 * that was not joined is real (see {@link ConfigurationLayout}). Skipping some successors, for any
 * reason, cannot create a configuration that is not real.
 *
 * <p><b>Completeness: an empty frontier proves that none exists.</b> The claim is that if a
 * configuration, real or joined, has a continuation to the end of the history, then so does one of
 * its successors. Choose a continuation with the fewest visible operations, where a blind operation
 * directly before an overwriting one counts as hidden. Either its first step is explored, or one of
 * the following exchange arguments gives a continuation that is no longer and whose first step is
 * explored:
 *
 * <ul>
 *   <li><em>Operations that leave the state unchanged.</em> No configuration requires such an
 *       operation, because its <em>must</em> bit is cleared on invocation and on entering a state.
 *       If it hides no required operation, it can be removed from the continuation, which
 *       contradicts minimality. An overwriting operation that does hide a required one is explored,
 *       whether or not it will complete.
 *   <li><em>Absorption of blind operations.</em> Clearing <em>must</em> bits only adds
 *       continuations.
 *   <li><em>Equal calls.</em> Suppose that the continuation starts with A, and that B has an equal
 *       call, completes earlier and was explored instead. If B occurs later in the continuation,
 *       swap the two: A completes later, so it also meets B's deadline. If B does not occur,
 *       replace A with B. That leaves A unused, which is allowed only if A is not required. But B
 *       stands in for a required A only if B is required too, and then the first case applies.
 *   <li><em>Dominance and joining.</em> The dominating or joined configuration has all
 *       continuations of the other, except that read-only operations may be omitted from them,
 *       which makes none longer.
 *   <li><em>Useful values.</em> See {@link UsefulValues}.
 * </ul>
 *
 * <p>Each step shortens the remaining continuation, so the completing operation is eventually
 * linearized.
 */
final class Expansion {

  private final Timeline timeline;
  private final StateSpace space;
  private final ConfigurationLayout layout;
  private final InFlight inFlight;
  private final @Nullable UsefulValues useful;
  private final @Nullable LinearizationTrail trail;

  private long[] current;
  private final long[] child;
  private long[] triedStamps = new long[16];
  private long generation;

  Expansion(
      Timeline timeline,
      ConfigurationLayout layout,
      InFlight inFlight,
      @Nullable LinearizationTrail trail) {
    this.timeline = timeline;
    this.layout = layout;
    this.inFlight = inFlight;
    this.trail = trail;
    space = timeline.operations.space();
    useful =
        space instanceof RegisterSpace register
            ? new UsefulValues(register, timeline, inFlight)
            : null;
    current = new long[layout.stride];
    child = new long[layout.stride];
  }

  /**
   * Passes to {@code onSuccessor} each successor of {@code configuration} that is worth exploring
   * before the operation {@code completing} completes. The array passed to {@code onSuccessor} is
   * reused for the next successor.
   */
  void expand(long[] configuration, int completing, Consumer<long[]> onSuccessor) {
    current = configuration;
    if (useful != null) {
      useful.computeFor(current, layout);
    }
    generation++;
    for (int i = 0; i < inFlight.count(); i++) {
      int operation = inFlight.operation(i);
      int call = timeline.call(operation);
      int slot = timeline.slotOrClass[operation];
      int word = slot >> ConfigurationLayout.WORD_SHIFT;
      long bit = 1L << slot;
      boolean must = (current[layout.mustOffset + word] & bit) != 0;
      if (!must && (current[layout.mayOffset + word] & bit) == 0) {
        continue;
      }
      int next = nextState(call, must, operation == completing);
      if (next != StateSpace.IMPOSSIBLE) {
        System.arraycopy(current, 0, child, 0, layout.stride);
        child[layout.mayOffset + word] &= ~bit;
        child[layout.mustOffset + word] &= ~bit;
        linearize(operation, call, next);
        onSuccessor.accept(child);
      }
    }
    for (int i = 0; i < timeline.classCalls.length; i++) {
      int call = timeline.classCalls[i];
      int used = layout.used(current, i);
      int next = used < inFlight.invoked(i) ? nextState(call, false, false) : StateSpace.IMPOSSIBLE;
      if (next != StateSpace.IMPOSSIBLE) {
        System.arraycopy(current, 0, child, 0, layout.stride);
        layout.use(child, i);
        linearize(timeline.classes[i][used], call, next);
        onSuccessor.accept(child);
      }
    }
  }

  /**
   * Returns the state after {@code call}, or {@code IMPOSSIBLE} if the call is illegal or a
   * reduction prunes it.
   */
  private int nextState(int call, boolean must, boolean completes) {
    int state = (int) current[0];
    int next = space.step(state, call);
    boolean isUseful =
        next != StateSpace.IMPOSSIBLE
            && (next != state || absorbsBlindOperation(call))
            && !wasTried(call, must)
            && (completes
                || useful == null
                || useful.isUseful(next)
                || (must && !space.isBlind(call)));
    return isUseful ? next : StateSpace.IMPOSSIBLE;
  }

  /**
   * Returns whether {@code call} overwrites the state while a blind operation is still required.
   * That operation can be hidden directly before the call, so the call is useful even if it leaves
   * the state unchanged.
   */
  private boolean absorbsBlindOperation(int call) {
    boolean absorbsBlindOperation = false;
    for (int i = 0; i < layout.slotWords && space.overwrites(call); i++) {
      absorbsBlindOperation |= (current[layout.mustOffset + i] & inFlight.blind[i]) != 0;
    }
    return absorbsBlindOperation;
  }

  /**
   * Returns whether an operation with an equal call and an earlier completion was already explored
   * in this expansion, and records the call if not. An optional operation cannot stand in for a
   * required one, which would remain required.
   */
  private boolean wasTried(int call, boolean must) {
    if (call >= triedStamps.length) {
      triedStamps = Arrays.copyOf(triedStamps, Math.max(call + 1, 2 * triedStamps.length));
    }
    long optionalStamp = 2 * generation;
    long requiredStamp = optionalStamp + 1;
    if (triedStamps[call] == requiredStamp || (triedStamps[call] == optionalStamp && !must)) {
      return true;
    }
    triedStamps[call] = must ? requiredStamp : optionalStamp;
    return false;
  }

  /**
   * Linearizes an operation in {@link #child}, together with the operations that are unobservable
   * at that point: the blind operations that it overwrites go directly before it, and the
   * operations that leave the new state unchanged go directly after it.
   */
  private void linearize(int operation, int call, int state) {
    if (space.overwrites(call)) {
      clearMustBits(inFlight.blind, 0);
    }
    child[0] = state;
    if (trail != null) {
      child[layout.width] = trail.add(child[layout.width], operation);
    }
    clearMustBits(inFlight.cachedSlots, inFlight.noOpSlotsOffset(state));
  }

  /** Clears the <em>must</em> bits of the operations in the bit set {@code slots[from..]}. */
  private void clearMustBits(long[] slots, int from) {
    for (int i = 0; i < layout.slotWords; i++) {
      long required = child[layout.mustOffset + i] & slots[from + i];
      child[layout.mustOffset + i] ^= required;
      for (; trail != null && required != 0; required &= required - 1) {
        int slot = (i << ConfigurationLayout.WORD_SHIFT) + Long.numberOfTrailingZeros(required);
        child[layout.width] = trail.add(child[layout.width], inFlight.inSlot(slot));
      }
    }
  }
}
