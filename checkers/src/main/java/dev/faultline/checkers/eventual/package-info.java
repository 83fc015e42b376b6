/**
 * Checks eventually consistent sets and counters, as in Maelstrom's grow-only set, broadcast and
 * counter workloads.
 *
 * <p><b>Problem.</b> Such a store answers from one node's local state. A read may miss a change
 * until it has propagated, so no total order of operations explains the results. The store
 * guarantees only that no acknowledged update is lost, that nothing is invented or duplicated, and
 * that all nodes converge once updates stop.
 *
 * <p><b>Design.</b> {@link dev.faultline.checkers.eventual.EventualChecker} identifies the final
 * reads, which must be complete. A final read is a node's last read, if it began at least the
 * convergence time after the last update and the end of the last fault. A history does not record
 * the convergence time. It defaults to {@link
 * dev.faultline.checkers.eventual.EventualChecker#DEFAULT_CONVERGENCE_TIME}, and the user can
 * override it: {@code g-set=10} allows 10 seconds. Without any final read, the verdict is UNKNOWN.
 *
 * <p>{@code SetTracker} requires final reads to contain every element that was acknowledged or read
 * at least the convergence time earlier. {@code CounterTracker} requires them to equal the sum of
 * all acknowledged additions and some subset of the indeterminate ones. Earlier reads may be stale,
 * but must not reflect updates that had not begun. Tested by {@code EventualCheckersTest}.
 *
 * <p><b>Example.</b>
 *
 * <pre>
 *    1.0 s  n1  broadcast 7  ok
 *    1.1 s  n2  read []            allowed: 7 has not reached n2 yet
 *    9.0 s  n1  read [7]
 *    9.0 s  n2  read []            violation: n2 still lacks 7 after 8 s without updates
 * </pre>
 */
@NullMarked
package dev.faultline.checkers.eventual;

import org.jspecify.annotations.NullMarked;
