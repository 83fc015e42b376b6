/**
 * Checks lease-based locks, fencing tokens and leader elections for provable violations of mutual
 * exclusion.
 *
 * <h2>The problem</h2>
 *
 * A lease expires without any action by its holder, so the history does not show when a lock was
 * lost. An ordinary mutex model would therefore report a violation whenever a process acquires a
 * lock that was not released. In addition, many apparent overlaps are harmless: a delayed response,
 * an unconfirmed release, or a renewal that may have failed.
 *
 * <h2>Mutual exclusion</h2>
 *
 * A process acquires the lock at some instant between its request and the response. It then holds
 * the lock at least until the <em>later</em> of these two instants:
 *
 * <ul>
 *   <li>the expiry of its lease, measured from the <em>invocation</em> of the last successful
 *       renewal, or the invocation of its release if that is earlier;
 *   <li>the invocation of its last write under the lock, since it acted as the holder at that time.
 * </ul>
 *
 * Two holds violate mutual exclusion if neither can have ended before the other's acquisition
 * completed ({@code Overlap}). Unknown outcomes are resolved in the system's favor: an
 * indeterminate renewal counts as failed, and an indeterminate release as successful.
 *
 * <p>The first instant reflects the system's guarantee, and the second the client's belief. A
 * client that stops in time, by its own clock, never acts beyond the first. A client that pauses
 * for longer than its lease and then continues does, which demonstrates why a lock without a
 * fencing token is unsafe.
 *
 * <p><b>Clock assumptions.</b> The nodes' clocks run at most 10% faster than the clock that
 * recorded the history, and do not jump. Slow clocks are harmless. It is also a violation if a node
 * reports a lease as expired before it can have been.
 *
 * <p>A store with revision numbers also reports the revision at which a process held the lock. Two
 * holders at the same revision are a violation regardless of clocks.
 *
 * <h2>Fencing tokens</h2>
 *
 * {@link dev.faultline.checkers.coordination.FencingChecker} checks the resource that the lock
 * protects. Each holder sends its token with every write, and the resource rejects tokens lower
 * than one that it has already seen. Two processes may then both believe that they hold the lock.
 * The checker requires only that tokens increase, and that no write takes effect after one with a
 * higher token. This needs no clock assumptions.
 *
 * <h2>Elections</h2>
 *
 * Leadership is a lock whose holder can also proclaim values. {@link
 * dev.faultline.checkers.coordination.ElectionChecker} checks mutual exclusion as above, and checks
 * observations by their order alone. Successive leaders have increasing numbers, and each proclaims
 * increasing values. No response may be older than one that completed before its invocation, or
 * than one at an earlier revision. An observer must not see a value that no leader proclaimed, or
 * see no leader while a lease is certainly valid. Once all faults are healed and the cluster
 * responds, a silent leader must be replaced within its lease time plus five seconds, or the
 * verdict is UNKNOWN.
 *
 * <h2>Example</h2>
 *
 * The lease lasts 2 s, of which 1.8 s are relied on:
 *
 * <pre>
 *   0.0 s  process 3  grant 2       ok
 *   0.1 s  process 3  acquire       ok   process 3 holds the lock until at least 1.8 s
 *   2.6 s  process 7  acquire       ok   allowed: the lease may have expired
 *   4.0 s  process 3  write         ok   violation: process 3 still acts as the holder
 * </pre>
 *
 * <p>Tested by {@code LockOracleTest}, {@code ElectionCheckerTest} and {@code FencingCheckerTest}.
 */
@NullMarked
package dev.faultline.checkers.coordination;

import org.jspecify.annotations.NullMarked;
