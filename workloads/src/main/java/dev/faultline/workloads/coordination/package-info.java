/**
 * Workloads for lease-based locks and leader elections.
 *
 * <h2>The problem</h2>
 *
 * A distributed lock is released when its holder's lease expires, so that no process waits forever
 * for a dead one. However, a process that stalls for longer than its lease (in a garbage collection
 * or a VM migration) does not know that it has lost the lock, and continues its work concurrently
 * with the next holder. No lock service can prevent this. The protected resource can, by rejecting
 * a fencing token that is older than one it has already seen.
 *
 * <h2>The design</h2>
 *
 * Each process ({@code ExclusiveResourceClient}) is a state machine with three states: no lease,
 * holding a lease, and holding the lock. It acquires the lock, writes a few times to the protected
 * key, and releases the lock. Lease renewals are ordinary operations, and some are sent so late
 * that they race with the expiry. A process trusts its lease for three quarters of the TTL, counted
 * from when it requested the renewal. After that it does not write until it has renewed the lease.
 * The exception is a <em>sleeper</em>, a holder that stalls in the middle of its work for 1.5 to 3
 * times the TTL and then continues as if no time had passed.
 *
 * <p>The value written is the token itself. {@code lock} writes it unconditionally, and {@code
 * fenced-lock} only if the key does not hold a greater one. A process that stops waiting for a lock
 * also revokes its lease, so that no lock is orphaned. After the final reads, a few clients compete
 * for one lock until it has changed hands.
 *
 * <p>{@code election} works in the same way, with leadership instead of a lock ({@code
 * ExclusiveResource} abstracts over both). A leader publishes increasing numbers, and one thread of
 * each group observes the leader and its latest value. In the final phase, when all leaders have
 * gone without resigning, a new candidate must be able to take over.
 *
 * <p>{@link dev.faultline.checkers.coordination} describes how the history is checked, and the
 * assumptions about clocks.
 *
 * <h2>A worked example</h2>
 *
 * <pre>
 * process 3  grant 2        ok 2       meta: the lease ID
 * process 3  acquire        ok 41
 * process 3  write 41       ok
 * process 3  renew          ok 2
 * process 3  write 41       ok
 * process 3  release        ok
 * </pre>
 *
 * <p>Tested by {@code LockWorkloadsTest}.
 */
@NullMarked
package dev.faultline.workloads.coordination;

import org.jspecify.annotations.NullMarked;
