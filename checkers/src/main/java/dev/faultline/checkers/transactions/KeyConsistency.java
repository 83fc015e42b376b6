package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.checkers.transactions.models.ModelLattice;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * The promise of a consistency model of transactions for each register by itself, and thereby of
 * the order of its versions.
 *
 * <p>Each promise holds for the weakest model named here, and so for all that imply it, because the
 * opposite order of two versions would close a cycle that this model forbids. Let V write v, and W
 * write w:
 *
 * <ul>
 *   <li>A transaction reads v and writes w. Were w before v, then w would lead to v by write
 *       dependencies, and V's v to its reader: {@code G1c}.
 *   <li>A transaction left v, or read it, and completed before another came that read w. Were w
 *       before v, then the latter, V, and the former would stand in a cycle with one
 *       anti-dependency: {@code G-single-item-realtime}; of one process, {@code
 *       G-single-item-process}. If the latter wrote w, there is not even that one.
 * </ul>
 *
 * <p>Weaker models allow a read to be of an older version than one that was seen before.
 */
enum KeyConsistency {
  /** No transaction sees the register go back in real time. */
  LINEARIZABLE(
      "linearizable",
      ConsistencyModel.STRONG_SNAPSHOT_ISOLATION,
      EnumSet.of(VersionSource.WFR_KEYS, VersionSource.LINEARIZABLE_KEYS)),
  /** No process sees the register go back. */
  SEQUENTIAL(
      "sequentially consistent",
      ConsistencyModel.STRONG_SESSION_SNAPSHOT_ISOLATION,
      EnumSet.of(VersionSource.WFR_KEYS, VersionSource.SEQUENTIAL_KEYS)),
  /** Who reads the register and writes it, writes a later version. */
  WRITES_FOLLOW_READS(
      "ordered so that writes follow reads",
      ConsistencyModel.READ_COMMITTED,
      EnumSet.of(VersionSource.WFR_KEYS));

  private final String word;
  private final ConsistencyModel weakest;

  @SuppressWarnings("ImmutableEnumChecker") // Nobody changes it.
  private final Set<VersionSource> sources;

  KeyConsistency(String word, ConsistencyModel weakest, Set<VersionSource> sources) {
    this.word = word;
    this.weakest = weakest;
    this.sources = sources;
  }

  /** Returns the most that {@code model} promises, if anything. */
  static Optional<KeyConsistency> of(ConsistencyModel model) {
    return Arrays.stream(values())
        .filter(promise -> ModelLattice.implies(model, promise.weakest))
        .findFirst();
  }

  String word() {
    return word;
  }

  ConsistencyModel weakest() {
    return weakest;
  }

  Set<VersionSource> sources() {
    return sources;
  }
}
