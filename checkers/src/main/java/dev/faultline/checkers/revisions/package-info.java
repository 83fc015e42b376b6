/**
 * Checks reads and watches against the revision order of a store such as etcd.
 *
 * <h2>The problem</h2>
 *
 * Stores such as etcd number their changes: each write gets a store-wide revision, which all of its
 * changes share. Watchers follow these revisions. After losing a connection, a watcher resumes on
 * another node from the revision after the last one that it saw. Few tests check this guarantee,
 * although caches, controllers and service discovery depend on it. A watcher that misses one event
 * may act on wrong data forever.
 *
 * <h2>The guarantees</h2>
 *
 * Watches must satisfy the guarantees that etcd documents:
 *
 * <ul>
 *   <li><em>Ordered</em>: revisions never decrease.
 *   <li><em>Unique</em>: no event is delivered twice.
 *   <li><em>Reliable</em>: a watch that delivers two revisions delivers all revisions between them.
 *   <li><em>Atomic</em>: all events of a revision are delivered in one response.
 *   <li><em>Resumable</em>: a watch from a revision starts with the first change at or after it.
 *   <li><em>Bookmarkable</em>: after a progress notification for a revision, no event up to that
 *       revision follows.
 * </ul>
 *
 * <p>If previous values were requested, each must be the key's value just before the event.
 *
 * <p>A multi-key read must see the store exactly as it was at the revision that it returns, and
 * never part of a write. The revision of a linearizable read or a write must not be lower than any
 * revision returned to a client before it began. A read served locally by one node may be stale.
 *
 * <h2>The design</h2>
 *
 * <p>Every value is written only once, so it identifies its write. {@code KnownChanges} collects
 * the changes at each revision. An acknowledged write has the revision that it returned, and an
 * indeterminate write gets its revision from the first watch that delivered it. Each watch and read
 * is then compared with these changes. A change that only a read reveals, such as a missing key,
 * has no exact revision but lies within a known range ({@code Sightings}). A watch that covers the
 * whole range must deliver it. The running time is linear in the number of events, times the number
 * of clients that received each.
 *
 * <p>No clocks are compared: only the order of events in the history matters. Unknown revisions may
 * belong to other clients, and are never reported as missed. Every deletion must be attributable to
 * a client, and an indeterminate deletion can explain at most one. A deletion whose key may already
 * have been absent is not required to appear in watches, unless one of them delivered it.
 *
 * <h2>Example</h2>
 *
 * <pre>{@code
 * process 2  write {"k1":5,"k3":null}  ok, revision 42
 * process 7  watch 41                  ok [[41,{"k2":4}],[42,{"k1":5}],[45,{}]]
 * }</pre>
 *
 * Process 7 received only half of revision 42, followed by a progress notification for revision 45.
 *
 * <p>Tested by {@code RevisionOracleTest} and {@code RevisionCheckerTest}.
 */
@NullMarked
package dev.faultline.checkers.revisions;

import org.jspecify.annotations.NullMarked;
