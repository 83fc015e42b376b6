package dev.faultline.checkers.transactions;

/** A source of knowledge about a register's version order. */
enum VersionSource {
  /** Every version follows the initial state. */
  INITIAL_STATE,
  /** The system reported the revision at which each version was written. */
  MOD_REVISIONS,
  /** The longest list that was read orders its versions, and all other versions follow them. */
  LISTS,
  /**
   * Writes are assumed to follow reads: a transaction that reads and then writes a register read an
   * earlier version than it wrote.
   */
  WFR_KEYS,
  /**
   * Each register is assumed to be sequentially consistent: no process observes an older version
   * after a newer one.
   */
  SEQUENTIAL_KEYS,
  /**
   * Each register is assumed to be linearizable: its version order agrees with the real-time order
   * of transactions.
   */
  LINEARIZABLE_KEYS
}
