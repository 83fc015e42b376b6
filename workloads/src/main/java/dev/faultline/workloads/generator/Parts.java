package dev.faultline.workloads.generator;

import java.util.Arrays;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * An immutable array of generators, in which finished ones are replaced by {@link Choices#NOTHING}.
 */
final class Parts {

  private final Generator[] parts;

  /** Takes ownership of the array without copying it. */
  Parts(Generator... parts) {
    this.parts = parts;
  }

  int size() {
    return parts.length;
  }

  Generator get(int index) {
    return parts[index];
  }

  Parts with(int index, Generator generator) {
    Generator[] changed = parts.clone();
    changed[index] = generator;
    return new Parts(changed);
  }

  /** Notifies every part of {@code event}. */
  Parts update(Context context, OperationEvent event) {
    Generator[] updated = new Generator[parts.length];
    Arrays.setAll(updated, i -> parts[i].update(context, event));
    return new Parts(updated);
  }

  /**
   * Queries the parts and returns their combined step, which is the earliest invocation.
   *
   * @param first the index of the part to query first; the others follow in cyclic order
   * @param enoughNanos an invocation at or before this time ends the search early
   * @param ask queries the part at an index
   * @param rebuild creates the successor generator from the updated parts
   */
  Step soonest(
      int first, long enoughNanos, IntFunction<Step> ask, Function<Parts, Generator> rebuild) {
    Parts left = this;
    Step.Emit soonest = null;
    int soonestIndex = 0;
    long untilNanos = Long.MAX_VALUE;
    boolean done = true;
    for (int i = 0; i < parts.length; i++) {
      int index = (first + i) % parts.length;
      Step step = ask.apply(index);
      done &= step instanceof Step.Done;
      if (step instanceof Step.Pending(Generator rest, long until)) {
        left = left.with(index, rest);
        untilNanos = Math.min(untilNanos, until);
      } else if (!(step instanceof Step.Emit emit)) {
        left = left.with(index, Choices.NOTHING);
      } else if (soonest == null
          || emit.invocation().timeNanos() < soonest.invocation().timeNanos()) {
        soonest = emit;
        soonestIndex = index;
        if (emit.invocation().timeNanos() <= enoughNanos) {
          break;
        }
      }
    }
    if (soonest != null && soonest.invocation().timeNanos() <= untilNanos) {
      return new Step.Emit(
          soonest.invocation(), rebuild.apply(left.with(soonestIndex, soonest.rest())));
    }
    // A pending part that wakes before the invocation is due may produce an earlier one.
    return done ? Step.DONE : new Step.Pending(rebuild.apply(left), untilNanos);
  }
}
