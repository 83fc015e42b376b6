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
  private final int[] starts;
  private final int[] positions;

  /** Schedules the blocks in the order given by {@code sequence}. */
  BlockLayout(ZoneAlgorithm zones, int[] sequence) {
    this.zones = zones;
    space = zones.space;
    operations = zones.operations;
    starts = new int[sequence.length];
    positions = new int[operations.size() + 1];
    int latest = NONE;
    for (int position = 0; position < sequence.length; position++) {
      operations.limits().checkPeriodically(position);
      int block = sequence[position];
      int invoked = block == zones.initialBlock ? NONE : operations.invocation(block);
      starts[position] = Math.max(latest, invoked);
      latest = Math.max(starts[position], zones.lastInvocation[block]);
      positions[block] = position;
    }
  }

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

  private int end(int position) {
    return position + 1 < starts.length ? starts[position + 1] : Operations.NEVER;
  }

  /** Returns the linearization, omitting the indeterminate writes that did not take effect. */
  int[] order() {
    int[] points = new int[operations.size()];
    int[] ranks = new int[points.length]; // Breaks ties between equal moments.
    for (int i = 0; i < points.length; i++) {
      operations.limits().checkPeriodically(i);
      int call = operations.call(i);
      if (!zones.tookEffect[i]) {
        continue;
      }
      if (space.writes(call) != NONE) {
        points[i] = starts[positions[i]];
        ranks[i] = 2 * positions[i];
      } else if (space.requires(call) != NONE) {
        int position = positions[zones.blockOf[space.requires(call)]];
        points[i] = Math.max(starts[position], operations.invocation(i));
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
    if (block == NONE || !zones.tookEffect[block] || invocation < starts[positions[block]]) {
      return invocation;
    }
    return Math.max(invocation, end(positions[block]));
  }
}
