/**
 * The transactional workloads: {@code append} on lists, and {@code wr} on registers.
 *
 * <h2>The problem</h2>
 *
 * Isolation anomalies appear across keys: each key may be linearizable while multi-key transactions
 * are not even serializable. To prove an anomaly, a checker must know which write each read saw,
 * and the version order of each key.
 *
 * <h2>The design</h2>
 *
 * The design follows Elle (Kingsbury and Alvaro, VLDB 2020). Every transaction has one to four
 * micro-operations on a few keys. Values are unique within a key. With {@code append}, a read
 * returns the whole list, which reveals the order of all earlier appends. With {@code wr}, etcd's
 * mod revisions give the order. A key that reaches its write limit leaves the window of active keys
 * and is replaced by a new one. Lists therefore stay short, and every key ends with reads of a
 * state that no longer changes. Writes that definitely failed do not count against the limit. One
 * read in sixteen revisits a key that has left the window, because data lost in an outage is only
 * detected if it is read again. Each key in the window is half as likely to be chosen as the
 * previous one, so one key is heavily contended and others are nearly idle.
 *
 * <p>With {@code -serializable-reads}, any node may serve reads from its local state. Such a system
 * is serializable, because writes are guarded, but must not pass as strict serializable. This tests
 * the checker as much as the system.
 *
 * <h2>A worked example</h2>
 *
 * Suppose that the keys {@code t4 t5 t6} are active, with a limit of eight writes each. A
 * transaction appends 3 to {@code t4}, reads {@code t6}, and appends 4 to {@code t4}. Once {@code
 * t4} has its eighth element, {@code t7} replaces it.
 *
 * <p>Tested by {@code TransactionWorkloadTest} and {@code LongForkWorkloadTest}.
 */
@NullMarked
package dev.faultline.workloads.transaction;

import org.jspecify.annotations.NullMarked;
