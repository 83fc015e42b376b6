package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Witness;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a per-key value is monotonic in real time: an operation must not return less than one
 * that completed before it began. Events must be passed in history order.
 */
final class Ascent<N extends Comparable<N>> {

  private record Observation<N>(N height, int event) {}

  private final Witness witness;
  private final Finding.Kind fall;
  private final boolean strictly;
  private final IntFunction<String> deeds;

  /**
   * For each process with a pending operation, the greatest value returned before its invocation.
   */
  private final Map<Integer, @Nullable Observation<N>> begun = new HashMap<>();

  private final Map<String, Observation<N>> greatest = new HashMap<>();

  /**
   * Creates a monotonicity check.
   *
   * @param fall the kind of finding to report when the value decreases
   * @param strictly whether a repeated value is also a violation
   * @param deeds describes the client and action of a completion, given its index
   */
  Ascent(Witness witness, Finding.Kind fall, boolean strictly, IntFunction<String> deeds) {
    this.witness = witness;
    this.fall = fall;
    this.strictly = strictly;
    this.deeds = deeds;
  }

  void invoked(int event) {
    begun.put(witness.history().process(event), greatest.get(witness.key(event)));
  }

  /**
   * Records the value that a completion returned. Returns a finding if it violates monotonicity.
   */
  Optional<Finding> completed(int event, N height) {
    Observation<N> before = begun.remove(witness.history().process(event));
    greatest.merge(
        witness.key(event),
        new Observation<>(height, event),
        (old, now) -> now.height().compareTo(old.height()) > 0 ? now : old);
    return before != null && height.compareTo(before.height()) < (strictly ? 1 : 0)
        ? Optional.of(fall(before.event(), event))
        : Optional.empty();
  }

  /** Returns the finding for two completions whose values are out of order. */
  Finding fall(int before, int after) {
    String claim =
        "%s at %s, although %s at %s"
            .formatted(
                deeds.apply(after),
                witness.at(witness.history().counterpart(after)),
                deeds.apply(before),
                witness.at(before));
    return witness.violation(fall, witness.key(after), claim, before, after);
  }
}
