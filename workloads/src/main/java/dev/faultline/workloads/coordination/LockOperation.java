package dev.faultline.workloads.coordination;

import dev.faultline.checkers.coordination.LockFunctions;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Operation;

/**
 * An operation on a lock, a leader election, or the lease that backs either. Clients declare
 * support for each by its class. The result is null unless documented otherwise.
 */
public sealed interface LockOperation extends Operation.Other {

  /** The metadata field that holds the ID of a newly granted lease. */
  String LEASE = "lease";

  /**
   * The metadata field that holds the store's own key for the acquired lock or leadership, if there
   * is one.
   */
  String STORE_KEY = "storeKey";

  /** The error code for a lock that another client holds. The failing client keeps its lease. */
  String LOCK_HELD = LockFunctions.TAKEN;

  /** The error code for a client whose lease no longer exists. */
  String LEASE_ENDED = "lease-ended";

  /**
   * A process's view of the lock or leadership that it holds.
   *
   * @param storeKey the key that represents it in the store
   * @param token the token returned when it was acquired
   * @param writeCount the number of writes made while holding it
   */
  record Ownership(long lease, String storeKey, long token, int writeCount) {}

  /** Obtains a lease. The result is its time to live, and the metadata contains its ID. */
  record Grant(String key, long ttlSeconds) implements LockOperation {}

  /**
   * Renews a lease. The result is its time to live. Counts as read-only because no key changes: a
   * process that gets no response continues, and relies on the previous renewal.
   */
  record Renew(String key, long lease) implements LockOperation {}

  /**
   * Acquires a lock. The result is a number that is unique to this holder.
   *
   * @param blocking whether to queue for the lock, if the store offers the choice; otherwise the
   *     client tries again later
   */
  record Acquire(String key, long lease, boolean blocking) implements LockOperation {}

  /** Acquires a lock. The result is a fencing token, greater than that of every previous holder. */
  record FencedAcquire(String key, long lease, boolean blocking) implements LockOperation {}

  /** Releases a lock, if the process still holds it. */
  record Release(String key, Ownership lock) implements LockOperation {}

  /**
   * Campaigns for leadership. The result is a token, as for locks. A new leader's initial value is
   * 0.
   */
  record Campaign(String key, long lease) implements LockOperation {}

  /** Publishes the leader's next value. The result is the leader's token and that value. */
  record Proclaim(String key, Ownership leadership) implements LockOperation {}

  /** Resigns leadership. */
  record Resign(String key, Ownership leadership) implements LockOperation {}

  /**
   * Queries the current leader. The result is its token and its latest value, or null if there is
   * no leader.
   */
  record Observe(String key) implements LockOperation {}

  /**
   * Takes over from a leader that has stopped renewing its lease, and immediately steps down. The
   * result is a token.
   */
  record TakeOver(String key, long ttlSeconds) implements LockOperation {}

  @Override
  default String f() {
    return switch (this) {
      case Grant _ -> LockFunctions.GRANT;
      case Renew _ -> LockFunctions.RENEW;
      case Acquire _ -> LockFunctions.LOCK.acquire();
      case FencedAcquire _ -> LockFunctions.FENCED_LOCK.acquire();
      case Release _ -> LockFunctions.LOCK.release();
      case Campaign _ -> LockFunctions.ELECTION.acquire();
      case Proclaim _ -> LockFunctions.ELECTION.write();
      case Resign _ -> LockFunctions.ELECTION.release();
      case Observe _ -> LockFunctions.OBSERVE;
      case TakeOver _ -> LockFunctions.TAKE_OVER;
    };
  }

  @Override
  default Json value() {
    return switch (this) {
      case Grant(String _, long ttlSeconds) -> Json.of(ttlSeconds);
      case Proclaim(String _, Ownership leadership) ->
          Json.array(Json.of(leadership.token()), Json.of(leadership.writeCount() + 1L));
      default -> Json.NULL;
    };
  }

  @Override
  default boolean isReadOnly() {
    return this instanceof Renew || this instanceof Observe;
  }
}
