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
  private final @Nullable UsefulValues usefulValues;
  private final @Nullable LinearizationTrail trail;

  private long[] currentConfiguration;
  private final long[] successorBuffer;

  /**
   * For each call, twice the number of the last expansion that tried it, plus 1 if its operation
   * was required.
   */
  private long[] triedStamps = new long[16];

  private long expansionNumber;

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
    usefulValues =
        space instanceof RegisterSpace register
            ? new UsefulValues(register, timeline, inFlight)
            : null;
    currentConfiguration = new long[layout.stride];
    successorBuffer = new long[layout.stride];
  }

  /**
   * Passes to {@code onSuccessor} each successor of {@code configuration} that is worth exploring
   * before the operation {@code completing} completes. The array passed to {@code onSuccessor} is
   * reused for the next successor.
   */
  void expand(long[] configuration, int completing, Consumer<long[]> onSuccessor) {
    currentConfiguration = configuration;
    if (usefulValues != null) {
      usefulValues.computeFor(currentConfiguration, layout);
    }
    expansionNumber++;
    for (int i = 0; i < inFlight.count(); i++) {
      int operation = inFlight.operation(i);
      int call = timeline.callNumber(operation);
      int slot = timeline.slotOrClass[operation];
      int word = slot >> ConfigurationLayout.LOG2_BITS_PER_WORD;
      long bit = 1L << slot;
      boolean isRequired = (currentConfiguration[layout.mustOffset + word] & bit) != 0;
      if (!isRequired && (currentConfiguration[layout.mayOffset + word] & bit) == 0) {
        continue;
      }
      int next = nextState(call, isRequired, operation == completing);
      if (next != StateSpace.IMPOSSIBLE) {
        System.arraycopy(currentConfiguration, 0, successorBuffer, 0, layout.stride);
        successorBuffer[layout.mayOffset + word] &= ~bit;
        successorBuffer[layout.mustOffset + word] &= ~bit;
        linearize(operation, call, next);
        onSuccessor.accept(successorBuffer);
      }
    }
    for (int i = 0; i < timeline.classCalls.length; i++) {
      int call = timeline.classCalls[i];
      int used = layout.usedCount(currentConfiguration, i);
      int next =
          used < inFlight.invokedCount(i) ? nextState(call, false, false) : StateSpace.IMPOSSIBLE;
      if (next != StateSpace.IMPOSSIBLE) {
        System.arraycopy(currentConfiguration, 0, successorBuffer, 0, layout.stride);
        layout.use(successorBuffer, i);
        linearize(timeline.classes[i][used], call, next);
        onSuccessor.accept(successorBuffer);
      }
    }
  }

  /**
   * Returns the state after {@code call}, or {@code IMPOSSIBLE} if the call is illegal or a
   * reduction prunes it.
   */
  private int nextState(int call, boolean isRequired, boolean isCompletingOperation) {
    int state = (int) currentConfiguration[0];
    int next = space.step(state, call);
    boolean isUseful =
        next != StateSpace.IMPOSSIBLE
            && (next != state || absorbsBlindOperation(call))
            && !wasTried(call, isRequired)
            && (isCompletingOperation
                || usefulValues == null
                || usefulValues.isUseful(next)
                || (isRequired && !space.isBlind(call)));
    return isUseful ? next : StateSpace.IMPOSSIBLE;
  }

  /**
   * Returns whether {@code call} overwrites the state while a blind operation is still required.
   * That operation can be hidden directly before the call, so the call is useful even if it leaves
   * the state unchanged.
   */
  private boolean absorbsBlindOperation(int call) {
    boolean absorbsBlindOperation = false;
    for (int i = 0; i < layout.wordsPerSlotSet && space.overwrites(call); i++) {
      absorbsBlindOperation |=
          (currentConfiguration[layout.mustOffset + i] & inFlight.blind[i]) != 0;
    }
    return absorbsBlindOperation;
  }

  /**
   * Returns whether an operation with an equal call and an earlier completion was already explored
   * in this expansion, and records the call if not. An optional operation cannot stand in for a
   * required one, which would remain required.
   */
  private boolean wasTried(int call, boolean isRequired) {
    if (call >= triedStamps.length) {
      triedStamps = Arrays.copyOf(triedStamps, Math.max(call + 1, 2 * triedStamps.length));
    }
    long optionalStamp = 2 * expansionNumber;
    long requiredStamp = optionalStamp + 1;
    if (triedStamps[call] == requiredStamp || (triedStamps[call] == optionalStamp && !isRequired)) {
      return true;
    }
    triedStamps[call] = isRequired ? requiredStamp : optionalStamp;
    return false;
  }

  /**
   * Linearizes an operation in {@link #successorBuffer}, together with the operations that are
   * unobservable at that point: the blind operations that it overwrites go directly before it, and
   * the operations that leave the new state unchanged go directly after it.
   */
  private void linearize(int operation, int call, int state) {
    if (space.overwrites(call)) {
      clearMustBits(inFlight.blind, 0);
    }
    successorBuffer[0] = state;
    if (trail != null) {
      successorBuffer[layout.width] = trail.add(successorBuffer[layout.width], operation);
    }
    clearMustBits(inFlight.cachedSlots, inFlight.noOpSlotsOffset(state));
  }

  /** Clears the <em>must</em> bits of the operations in the bit set {@code slots[from..]}. */
  private void clearMustBits(long[] slots, int from) {
    for (int i = 0; i < layout.wordsPerSlotSet; i++) {
      long required = successorBuffer[layout.mustOffset + i] & slots[from + i];
      successorBuffer[layout.mustOffset + i] ^= required;
      for (; trail != null && required != 0; required &= required - 1) {
        int slot =
            (i << ConfigurationLayout.LOG2_BITS_PER_WORD) + Long.numberOfTrailingZeros(required);
        successorBuffer[layout.width] =
            trail.add(successorBuffer[layout.width], inFlight.operationInSlot(slot));
      }
    }
  }
}
