package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.RegisterSpace;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Schedules the ordered blocks of {@link ZoneAlgorithm} as early as possible: a block begins as
 * soon as its write and all operations of earlier blocks have been invoked.
 */
final class BlockLayout {

  private static final int NONE = RegisterSpace.NONE;

  private final ZoneAlgorithm zones;
  private final RegisterSpace space;
  private final Operations operations;
  private final int[] startEventByPosition;
  private final int[] positionByBlock;

  /** Schedules the blocks in the order given by {@code sequence}. */
  BlockLayout(ZoneAlgorithm zones, int[] sequence) {
    this.zones = zones;
    space = zones.space;
    operations = zones.operations;
    startEventByPosition = new int[sequence.length];
    positionByBlock = new int[operations.size() + 1];
    int latest = NONE;
    for (int position = 0; position < sequence.length; position++) {
      operations.limits().checkPeriodically(position);
      int block = sequence[position];
      int invoked = block == zones.initialBlock ? NONE : operations.invocation(block);
      startEventByPosition[position] = Math.max(latest, invoked);
      latest = Math.max(startEventByPosition[position], zones.lastInvocationByBlock[block]);
      positionByBlock[block] = position;
    }
  }

  /** Returns whether this schedule has a linearization point for every refused compare-and-set. */
  boolean refusalsFit() {
    for (int i = 0; i < operations.size(); i++) {
      operations.limits().checkPeriodically(i);
      int excluded = space.excludes(operations.call(i));
      if (excluded != NONE && refusalPoint(i, excluded) >= operations.completion(i)) {
        return false;
      }
    }
    return true;
  }

  private int blockEndEvent(int position) {
    return position + 1 < startEventByPosition.length
        ? startEventByPosition[position + 1]
        : Operations.NEVER;
  }

  /** Returns the linearization, omitting the indeterminate writes that did not take effect. */
  int[] order() {
    int[] points = new int[operations.size()];
    int[] ranks = new int[points.length]; // Breaks ties between equal linearization points.
    for (int i = 0; i < points.length; i++) {
      operations.limits().checkPeriodically(i);
      int call = operations.call(i);
      if (!zones.tookEffect[i]) {
        continue;
      }
      if (space.writes(call) != NONE) {
        points[i] = startEventByPosition[positionByBlock[i]];
        ranks[i] = 2 * positionByBlock[i];
      } else if (space.requires(call) != NONE) {
        int position = positionByBlock[zones.blockOf[space.requires(call)]];
        points[i] = Math.max(startEventByPosition[position], operations.invocation(i));
        ranks[i] = 2 * position + 1;
      } else {
        points[i] = refusalPoint(i, space.excludes(call));
        ranks[i] = Operations.NEVER;
      }
    }
    return IntStream.range(0, points.length)
        .filter(i -> zones.tookEffect[i])
        .boxed()
        .sorted(Comparator.<Integer>comparingInt(i -> points[i]).thenComparingInt(i -> ranks[i]))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  /**
   * Returns the earliest linearization point of an operation that observed that the value was not
   * {@code excluded}, or that observed nothing. Returns {@code NEVER} if that value was written
   * several times, because it is then unknown when the register held it.
   */
  private int refusalPoint(int operation, int excluded) {
    int invocation = operations.invocation(operation);
    int block = excluded == NONE ? NONE : zones.blockOf[excluded];
    if (block < NONE) {
      return Operations.NEVER;
    }
    if (block == NONE
        || !zones.tookEffect[block]
        || invocation < startEventByPosition[positionByBlock[block]]) {
      return invocation;
    }
    return Math.max(invocation, blockEndEvent(positionByBlock[block]));
  }
}
