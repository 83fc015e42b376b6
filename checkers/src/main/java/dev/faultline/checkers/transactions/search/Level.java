package dev.faultline.checkers.transactions.search;

import static dev.faultline.checkers.transactions.graph.Dependency.PROCESS;
import static dev.faultline.checkers.transactions.graph.Dependency.REALTIME;

import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.util.Arrays;
import java.util.Optional;

/** An isolation level that the search decides exactly. No level implies one listed after it. */
public enum Level {
  READ_COMMITTED(ConsistencyModel.READ_COMMITTED, Reads.COMMITTED, 0),
  SESSION_READ_COMMITTED(ConsistencyModel.STRONG_SESSION_READ_COMMITTED, Reads.COMMITTED, PROCESS),
  STRONG_READ_COMMITTED(ConsistencyModel.STRONG_READ_COMMITTED, Reads.COMMITTED, REALTIME),
  MONOTONIC_ATOMIC_VIEW(ConsistencyModel.MONOTONIC_ATOMIC_VIEW, Reads.MONOTONIC, 0),
  READ_ATOMIC(ConsistencyModel.READ_ATOMIC, Reads.ATOMIC, 0),
  CAUSAL(ConsistencyModel.CAUSAL_CERONE, Reads.CAUSAL, 0),
  SESSION_MONOTONIC_ATOMIC_VIEW(
      ConsistencyModel.STRONG_SESSION_MONOTONIC_ATOMIC_VIEW, Reads.MONOTONIC, PROCESS),
  SESSION_READ_ATOMIC(ConsistencyModel.STRONG_SESSION_READ_ATOMIC, Reads.ATOMIC, PROCESS),
  SESSION_CAUSAL(ConsistencyModel.STRONG_SESSION_CAUSAL, Reads.CAUSAL, PROCESS),
  SNAPSHOT_ISOLATION(ConsistencyModel.SNAPSHOT_ISOLATION, Reads.SNAPSHOT, 0),
  SERIALIZABLE(ConsistencyModel.SERIALIZABLE, Reads.SERIAL, 0),
  SESSION_SNAPSHOT_ISOLATION(
      ConsistencyModel.STRONG_SESSION_SNAPSHOT_ISOLATION, Reads.SNAPSHOT, PROCESS),
  SESSION_SERIALIZABLE(ConsistencyModel.STRONG_SESSION_SERIALIZABLE, Reads.SERIAL, PROCESS),
  STRONG_SNAPSHOT_ISOLATION(ConsistencyModel.STRONG_SNAPSHOT_ISOLATION, Reads.SNAPSHOT, REALTIME),
  STRICT_SERIALIZABLE(ConsistencyModel.STRICT_SERIALIZABLE, Reads.SERIAL, REALTIME);

  /** The versions that a read may return, given the commit order. */
  public enum Reads {
    /** Any version that was committed earlier. */
    COMMITTED,
    /** Nothing older than the writes of the transactions that earlier reads observed. */
    MONOTONIC,
    /**
     * Nothing older than the writes of the transactions that any read of the same transaction
     * observed or, with session order, that precede it in its session.
     */
    ATOMIC,
    /** Like {@link #ATOMIC}, but transitively. */
    CAUSAL,
    /**
     * The state when the transaction took its snapshot. No other transaction may commit a write to
     * a key that it writes between that snapshot and its commit.
     */
    SNAPSHOT,
    /** The state just before the transaction. */
    SERIAL
  }

  private final ConsistencyModel model;
  private final Reads reads;

  /**
   * The order that commits must respect: {@code Dependency.PROCESS}, {@code Dependency.REALTIME},
   * or 0 for none.
   */
  private final int respectedOrderKind;

  Level(ConsistencyModel model, Reads reads, int respectedOrderKind) {
    this.model = model;
    this.reads = reads;
    this.respectedOrderKind = respectedOrderKind;
  }

  /** Returns the level that is equivalent to {@code model}, if there is one. */
  public static Optional<Level> of(ConsistencyModel model) {
    // The two differ only in predicate reads, for which see CommittedHistory.allowingPhantoms.
    return model == ConsistencyModel.REPEATABLE_READ
        ? Optional.of(SERIALIZABLE)
        : Arrays.stream(values()).filter(level -> level.model == model).findFirst();
  }

  public ConsistencyModel model() {
    return model;
  }

  public Reads reads() {
    return reads;
  }

  /** Returns whether the order must respect each session, but not real time. */
  public boolean hasSessionOrder() {
    return respectedOrderKind == PROCESS;
  }

  /** Returns whether the order must respect real time, which includes each session. */
  public boolean hasRealTimeOrder() {
    return respectedOrderKind == REALTIME;
  }

  /** Returns whether the level is weaker than snapshot isolation, and so has a polynomial check. */
  public boolean isWeak() {
    return reads != Reads.SNAPSHOT && reads != Reads.SERIAL;
  }
}
