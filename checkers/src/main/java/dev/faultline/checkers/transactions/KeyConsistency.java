package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.checkers.transactions.models.ModelLattice;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * A guarantee that a transactional consistency model implies for each individual register, and that
 * constrains the register's version order.
 *
 * <p>Each guarantee holds for the weakest model named here, and hence for all stronger ones,
 * because the opposite order of two versions would create a cycle that the model forbids. Let V
 * write version v, and W write version w:
 *
 * <ul>
 *   <li>W reads v and then writes w. If w preceded v, write dependencies would lead from W to V,
 *       and a read dependency from V back to W. This is {@code G1c}.
 *   <li>A transaction A wrote or read v, and completed before the invocation of a transaction B
 *       that read w. If w preceded v, then B, V and A would form a cycle with one anti-dependency.
 *       This is {@code G-single-item-realtime}, or {@code G-single-item-process} if A and B belong
 *       to the same process. If B wrote w instead of reading it, the cycle has no anti-dependency
 *       at all.
 * </ul>
 *
 * <p>Weaker models allow a read to return an older version than one observed before.
 */
enum KeyConsistency {
  /** No transaction observes an older version than a transaction that precedes it in real time. */
  LINEARIZABLE(
      "linearizable",
      ConsistencyModel.STRONG_SNAPSHOT_ISOLATION,
      EnumSet.of(VersionSource.WFR_KEYS, VersionSource.LINEARIZABLE_KEYS)),
  /** No process observes an older version than it observed before. */
  SEQUENTIAL(
      "sequentially consistent",
      ConsistencyModel.STRONG_SESSION_SNAPSHOT_ISOLATION,
      EnumSet.of(VersionSource.WFR_KEYS, VersionSource.SEQUENTIAL_KEYS)),
  /** A transaction that reads and then writes the register writes a later version than it read. */
  WRITES_FOLLOW_READS(
      "ordered so that writes follow reads",
      ConsistencyModel.READ_COMMITTED,
      EnumSet.of(VersionSource.WFR_KEYS));

  private final String label;
  private final ConsistencyModel weakestImplyingModel;

  @SuppressWarnings("ImmutableEnumChecker") // Never modified.
  private final Set<VersionSource> versionOrderSources;

  KeyConsistency(
      String label, ConsistencyModel weakestImplyingModel, Set<VersionSource> versionOrderSources) {
    this.label = label;
    this.weakestImplyingModel = weakestImplyingModel;
    this.versionOrderSources = versionOrderSources;
  }

  /** Returns the strongest guarantee that {@code model} implies, if any. */
  static Optional<KeyConsistency> of(ConsistencyModel model) {
    return Arrays.stream(values())
        .filter(guarantee -> ModelLattice.implies(model, guarantee.weakestImplyingModel))
        .findFirst();
  }

  String label() {
    return label;
  }

  ConsistencyModel weakestImplyingModel() {
    return weakestImplyingModel;
  }

  Set<VersionSource> versionOrderSources() {
    return versionOrderSources;
  }
}
