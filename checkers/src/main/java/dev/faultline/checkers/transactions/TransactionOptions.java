package dev.faultline.checkers.transactions;

import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.checkers.transactions.models.ModelLattice;
import dev.faultline.checkers.transactions.search.Level;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The options for checking a history of transactions.
 *
 * @param models the consistency models that must hold
 * @param anomalies additional anomalies to forbid, including all their special cases
 * @param linearizableKeys whether to assume that each register or list is individually linearizable
 * @param sequentialKeys whether to assume that each register is individually sequentially
 *     consistent; applies only to {@link Workload#WR}
 * @param wfrKeys whether to assume that writes follow reads: a transaction that reads and then
 *     writes a register writes a later version than it read; also applies only to registers
 * @param examples the maximum number of examples to keep per anomaly
 */
public record TransactionOptions(
    Set<ConsistencyModel> models,
    Set<Anomaly> anomalies,
    boolean linearizableKeys,
    boolean sequentialKeys,
    boolean wfrKeys,
    int examples) {

  /** The default number of examples per anomaly. */
  public static final int EXAMPLES = 8;

  public TransactionOptions {
    models = Collections.unmodifiableSet(new LinkedHashSet<>(models));
    anomalies = Collections.unmodifiableSet(new LinkedHashSet<>(anomalies));
    if (models.isEmpty() && anomalies.isEmpty()) {
      throw new IllegalArgumentException("name a model, or an anomaly, to check for");
    }
    if (examples < 1) {
      throw new IllegalArgumentException("examples must be at least 1, not " + examples);
    }
  }

  /** Returns the default options, which check strict serializability. */
  public static TransactionOptions standard() {
    return of(ConsistencyModel.STRICT_SERIALIZABLE);
  }

  /** Returns options that check {@code model} without additional assumptions about keys. */
  public static TransactionOptions of(ConsistencyModel model) {
    return new TransactionOptions(Set.of(model), Set.of(), false, false, false, EXAMPLES);
  }

  /**
   * Returns equivalent options in the terms that the checker decides. For transactions, {@code
   * causal} is causal consistency with sessions. An anomaly that defines a weak level stands for
   * that level.
   */
  TransactionOptions normalized() {
    Set<ConsistencyModel> all = new LinkedHashSet<>(models);
    if (all.remove(ConsistencyModel.CAUSAL)) {
      all.add(ConsistencyModel.STRONG_SESSION_CAUSAL);
    }
    for (Anomaly anomaly : anomalies) {
      if (anomaly.compareTo(Anomaly.OTV) >= 0) {
        all.addAll(
            ModelLattice.ruledOutBy(Set.of(anomaly)).weakest().stream()
                .filter(model -> Level.of(model).filter(Level::isWeak).isPresent())
                .toList());
      }
    }
    return new TransactionOptions(
        all, anomalies, linearizableKeys, sequentialKeys, wfrKeys, examples);
  }

  Set<VersionSource> assumedVersionOrderSources() {
    Set<VersionSource> sources = EnumSet.noneOf(VersionSource.class);
    if (wfrKeys) {
      sources.add(VersionSource.WFR_KEYS);
    }
    if (sequentialKeys) {
      sources.add(VersionSource.SEQUENTIAL_KEYS);
    }
    if (linearizableKeys) {
      sources.add(VersionSource.LINEARIZABLE_KEYS);
    }
    return sources;
  }
}
