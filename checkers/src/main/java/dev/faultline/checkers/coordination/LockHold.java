package dev.faultline.checkers.coordination;

import java.util.List;

/**
 * One period during which a process held a lock. Events are given as history indexes.
 *
 * @param acquireInvocation the invocation of the acquisition
 * @param acquireCompletion the completion of the acquisition
 * @param renewal the invocation of the last successful renewal or grant of the lease, or {@link
 *     #NONE} if there is no lease
 * @param ttlNanos the time to live of the lease
 * @param releaseInvocation the invocation of the release, or {@link #NONE}
 * @param writes the invocations of the writes performed under the lock
 * @param leasedUntilNanos the earliest time at which the lease can expire, allowing for clock drift
 * @param heldUntilNanos the time until which the process certainly held the lock: while its lease
 *     was valid and it had not released the lock, or until its last write if that is later
 */
record LockHold(
    int process,
    int acquireInvocation,
    int acquireCompletion,
    int renewal,
    long ttlNanos,
    int releaseInvocation,
    List<Integer> writes,
    long leasedUntilNanos,
    long heldUntilNanos) {

  static final int NONE = -1;
}
