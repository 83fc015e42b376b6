package dev.faultline.checkers.coordination;

import java.util.List;

/**
 * The function names used in histories of locks or elections.
 *
 * @param acquire the function that acquires the lock
 * @param write the function that acts under the lock
 * @param release the function that releases the lock
 */
public record LockFunctions(String acquire, String write, String release) {

  /** Obtains a lease. The argument and the result are its time to live, in seconds. */
  public static final String GRANT = "grant";

  /** Renews the process's lease. The result is its time to live, in seconds. */
  public static final String RENEW = "renew";

  /** Reads the last written value. */
  public static final String READ = "read";

  /** Returns the current leader and its latest proclaimed value. */
  public static final String OBSERVE = "observe";

  /** Tries to replace a leader that has gone silent. */
  public static final String TAKE_OVER = "take-over";

  /** The error code of a candidate that timed out and withdrew cleanly. */
  public static final String GAVE_UP = "gave-up";

  /** The error code of an attempt that did not wait, and found the lock held. */
  public static final String TAKEN = "taken";

  /** The error codes that mean that a lease no longer exists. */
  static final List<String> LEASE_EXPIRED_CODES = List.of("not-found", "lease-ended");

  /** Plain locks, under which clients may write even after their lease has expired. */
  public static final LockFunctions LOCK = new LockFunctions("acquire", "write", "release");

  /** Locks that issue fencing tokens, which the protected resource checks. */
  public static final LockFunctions FENCED_LOCK =
      new LockFunctions("acquire", "fenced-write", "release");

  /** Leader elections. */
  public static final LockFunctions ELECTION = new LockFunctions("campaign", "proclaim", "resign");
}
