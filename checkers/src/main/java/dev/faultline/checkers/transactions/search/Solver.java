package dev.faultline.checkers.transactions.search;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Decides whether one history satisfies one level. An instance is used once. */
interface Solver {

  /** Returns an order that satisfies the level, or null if there is none. */
  @Nullable Schedule solve();

  /** After {@link #solve} returned null, returns transactions that have no order by themselves. */
  BitSet core();

  /** Describes how far an interrupted {@link #solve} got. */
  String progress();
}
