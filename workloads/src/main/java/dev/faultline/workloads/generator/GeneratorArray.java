package dev.faultline.workloads.generator;

import java.util.Arrays;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * An immutable array of generators, in which finished ones are replaced by {@link
 * ChoiceGenerators#NOTHING}.
 */
final class GeneratorArray {

  private final Generator[] parts;

  /** Takes ownership of the array without copying it. */
  GeneratorArray(Generator... parts) {
    this.parts = parts;
  }

  int size() {
    return parts.length;
  }

  Generator get(int index) {
    return parts[index];
  }

  GeneratorArray with(int index, Generator generator) {
    Generator[] changed = parts.clone();
    changed[index] = generator;
    return new GeneratorArray(changed);
  }

  /** Notifies every part of {@code event}. */
  GeneratorArray update(Context context, OperationEvent event) {
    Generator[] updated = new Generator[parts.length];
    Arrays.setAll(updated, i -> parts[i].update(context, event));
    return new GeneratorArray(updated);
  }

  /**
   * Queries the parts and returns their combined step, which is the earliest invocation.
   *
   * @param first the index of the part to query first; the others follow in cyclic order
   * @param earlyExitNanos an invocation at or before this time ends the search early
   * @param query queries the part at an index
   * @param rebuild creates the successor generator from the updated parts
   */
  Step earliestStep(
      int first,
      long earlyExitNanos,
      IntFunction<Step> query,
      Function<GeneratorArray, Generator> rebuild) {
    GeneratorArray remaining = this;
    Step.Emit earliest = null;
    int earliestIndex = 0;
    long untilNanos = Long.MAX_VALUE;
    boolean done = true;
    for (int i = 0; i < parts.length; i++) {
      int index = (first + i) % parts.length;
      Step step = query.apply(index);
      done &= step instanceof Step.Done;
      if (step instanceof Step.Pending(Generator rest, long until)) {
        remaining = remaining.with(index, rest);
        untilNanos = Math.min(untilNanos, until);
      } else if (!(step instanceof Step.Emit emit)) {
        remaining = remaining.with(index, ChoiceGenerators.NOTHING);
      } else if (earliest == null
          || emit.invocation().timeNanos() < earliest.invocation().timeNanos()) {
        earliest = emit;
        earliestIndex = index;
        if (emit.invocation().timeNanos() <= earlyExitNanos) {
          break;
        }
      }
    }
    if (earliest != null && earliest.invocation().timeNanos() <= untilNanos) {
      return new Step.Emit(
          earliest.invocation(), rebuild.apply(remaining.with(earliestIndex, earliest.rest())));
    }
    // A pending part that wakes before the invocation is due may produce an earlier one.
    return done ? Step.DONE : new Step.Pending(rebuild.apply(remaining), untilNanos);
  }
}
