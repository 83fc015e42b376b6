package dev.faultline.checkers.linearizability.objects;

import dev.faultline.checkers.linearizability.operations.Operation;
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
  private final int[] begins;
  private final int[] places;

  /** Schedules the blocks in the order given by {@code sequence}. */
  BlockLayout(ZoneAlgorithm zones, int[] sequence) {
    this.zones = zones;
    space = zones.space;
    operations = zones.operations;
    begins = new int[sequence.length];
    places = new int[operations.size() + 1];
    int latest = NONE;
    for (int place = 0; place < sequence.length; place++) {
      operations.limits().look(place);
      int block = sequence[place];
      int invoked = block == zones.initial ? NONE : operations.invocation(block);
      begins[place] = Math.max(latest, invoked);
      latest = Math.max(begins[place], zones.lastInvocation[block]);
      places[block] = place;
    }
  }

  boolean refusalsFit() {
    for (int i = 0; i < operations.size(); i++) {
      operations.limits().look(i);
      int refuted = space.refutes(operations.call(i));
      if (refuted != NONE && momentOfRefusal(i, refuted) >= operations.completion(i)) {
        return false;
      }
    }
    return true;
  }

  private int end(int place) {
    return place + 1 < begins.length ? begins[place + 1] : Operation.NEVER;
  }

  /** Returns the linearization, omitting the indeterminate writes that did not take effect. */
  int[] order() {
    int[] moments = new int[operations.size()];
    int[] ranks = new int[moments.length]; // Breaks ties between equal moments.
    for (int i = 0; i < moments.length; i++) {
      operations.limits().look(i);
      int call = operations.call(i);
      if (!zones.happened[i]) {
        continue;
      }
      if (space.leaves(call) != NONE) {
        moments[i] = begins[places[i]];
        ranks[i] = 2 * places[i];
      } else if (space.needs(call) != NONE) {
        int place = places[zones.blockOf[space.needs(call)]];
        moments[i] = Math.max(begins[place], operations.invocation(i));
        ranks[i] = 2 * place + 1;
      } else {
        moments[i] = momentOfRefusal(i, space.refutes(call));
        ranks[i] = Operation.NEVER;
      }
    }
    return IntStream.range(0, moments.length)
        .filter(i -> zones.happened[i])
        .boxed()
        .sorted(Comparator.<Integer>comparingInt(i -> moments[i]).thenComparingInt(i -> ranks[i]))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  /**
   * Returns the earliest linearization point of an operation that observed that the value was not
   * {@code refuted}, or that observed nothing. Returns {@code NEVER} if that value was written
   * several times, because it is then unknown when the register held it.
   */
  private int momentOfRefusal(int operation, int refuted) {
    int invocation = operations.invocation(operation);
    int block = refuted == NONE ? NONE : zones.blockOf[refuted];
    if (block < NONE) {
      return Operation.NEVER;
    }
    if (block == NONE || !zones.happened[block] || invocation < begins[places[block]]) {
      return invocation;
    }
    return Math.max(invocation, end(places[block]));
  }
}
