package dev.faultline.checkers.coordination;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Witness;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Something of each key that must never fall from one operation to another that began after the
 * first had ended. It is to be told of the events in their order.
 */
final class Ascent<N extends Comparable<N>> {

  private record Told<N>(N height, int event) {}

  private final Witness witness;
  private final Finding.Kind fall;
  private final boolean strictly;
  private final IntFunction<String> deeds;

  /** For each process that waits: the greatest that was told when it began. */
  private final Map<Integer, @Nullable Told<N>> begun = new HashMap<>();

  private final Map<String, Told<N>> greatest = new HashMap<>();

  /**
   * Makes one that knows of nothing yet.
   *
   * @param fall what it is called when that falls
   * @param strictly whether nothing may come again either
   * @param deeds says who did what, by the event of the answer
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

  /** Notes what an operation was told; returns the fall that this is, if it is one. */
  Optional<Finding> told(int event, N height) {
    Told<N> before = begun.remove(witness.history().process(event));
    greatest.merge(
        witness.key(event),
        new Told<>(height, event),
        (old, now) -> now.height().compareTo(old.height()) > 0 ? now : old);
    return before != null && height.compareTo(before.height()) < (strictly ? 1 : 0)
        ? Optional.of(fall(before.event(), event))
        : Optional.empty();
  }

  /** Returns what is wrong with two answers of which the one {@code before} told more. */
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
