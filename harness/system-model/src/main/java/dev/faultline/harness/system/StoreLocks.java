package dev.faultline.harness.system;

import dev.faultline.checkers.coordination.LockFunctions;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.coordination.LockOperation.Ownership;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Executes lock and election operations through a {@link LockDriver}'s leases. An election consists
 * of a lock and a key that holds the leader's token and its latest proclaimed value. A leader
 * cannot write that key once a later leader has done so.
 */
final class StoreLocks {

  private record GrantedLease(LockDriver.Lease lease, long ttlSeconds) {}

  /** Executes an operation on the store's keys. */
  interface KeyExecutor {
    Outcome perform(Operation operation) throws Exception;
  }

  private static final Outcome OK_WITHOUT_VALUE = new Outcome.Ok(Json.NULL, null);

  private final LockDriver driver;
  private final Duration timeout;
  private final String keyPrefix;
  private final Map<Long, GrantedLease> leases = new ConcurrentHashMap<>();
  private final AtomicLong lastLeaseId = new AtomicLong();

  StoreLocks(LockDriver driver, Duration timeout, String keyPrefix) {
    this.keyPrefix = keyPrefix;
    this.driver = driver;
    this.timeout = timeout;
  }

  /**
   * Executes {@code operation}.
   *
   * @param gate passed before anything that other clients can observe, which excludes granting a
   *     lease
   */
  Outcome perform(
      InetSocketAddress node,
      LockOperation operation,
      KeyExecutor keyExecutor,
      BlockingClients.Gate gate)
      throws Exception {
    if (operation instanceof LockOperation.Grant(String _, long ttlSeconds)) {
      GrantedLease granted = grantLease(node, ttlSeconds);
      long leaseId = lastLeaseId.incrementAndGet();
      leases.put(leaseId, granted);
      return new Outcome.Ok(
          operation.value(), new Json.Obj(Map.of(LockOperation.LEASE, Json.of(leaseId))));
    }
    gate.pass();
    return switch (operation) {
      case LockOperation.Grant unused -> throw new AssertionError(unused);
      case LockOperation.Renew(String _, long lease) ->
          leaseById(lease).lease().renew()
              ? new Outcome.Ok(Json.of(leaseById(lease).ttlSeconds()), null)
              : definiteFailure(LockOperation.LEASE_ENDED, "the lease is over");
      case LockOperation.Acquire(String key, long lease, boolean _) ->
          acquire(leaseById(lease), key);
      case LockOperation.FencedAcquire(String key, long lease, boolean _) ->
          acquire(leaseById(lease), key);
      case LockOperation.Release(String key, Ownership held) -> release(key, held);
      case LockOperation.Campaign(String key, long lease) ->
          campaign(leaseById(lease), key, keyExecutor);
      case LockOperation.Proclaim(String key, Ownership leadership) ->
          keyExecutor.perform(
              new WriteProclamation(key, leadership.token(), leadership.writeCount() + 1L));
      case LockOperation.Resign(String key, Ownership leadership) -> release(key, leadership);
      case LockOperation.Observe(String key) ->
          toObserveOutcome(
              keyExecutor.perform(
                  new Operation.Transaction(List.of(new MicroOperation.ReadList(key)), false)));
      case LockOperation.TakeOver(String key, long ttlSeconds) -> {
        GrantedLease granted = grantLease(node, ttlSeconds);
        Outcome elected = campaign(granted, key, keyExecutor);
        granted.lease().release(lockName(key));
        yield elected instanceof Outcome.Fail
            ? definiteFailure(LockFunctions.GAVE_UP, "another client still led")
            : elected;
      }
    };
  }

  private GrantedLease grantLease(InetSocketAddress node, long ttlSeconds) throws Exception {
    return new GrantedLease(
        driver.lease(node, Duration.ofSeconds(ttlSeconds), timeout), ttlSeconds);
  }

  private GrantedLease leaseById(long leaseId) {
    return Objects.requireNonNull(leases.get(leaseId), "no such lease");
  }

  private String lockName(String key) {
    return keyPrefix + key + ".lock";
  }

  private static Outcome definiteFailure(String code, String reason) {
    return new Outcome.Fail(new OperationError(code, reason, true));
  }

  private Outcome acquire(GrantedLease granted, String key) throws Exception {
    OptionalLong token = granted.lease().acquire(lockName(key));
    return token.isPresent()
        ? new Outcome.Ok(Json.of(token.getAsLong()), null)
        : definiteFailure(LockOperation.LOCK_HELD, "another client had it");
  }

  private Outcome release(String key, Ownership held) throws Exception {
    leaseById(held.lease()).lease().release(lockName(key));
    return OK_WITHOUT_VALUE;
  }

  /** Acquires leadership and proclaims the value 0, which fences off all earlier leaders. */
  private Outcome campaign(GrantedLease granted, String key, KeyExecutor keyExecutor)
      throws Exception {
    Outcome acquired = acquire(granted, key);
    if (!(acquired instanceof Outcome.Ok(Json.Int(long token), var _))) {
      return acquired;
    }
    Outcome proclaimed = keyExecutor.perform(new WriteProclamation(key, token, 0));
    return proclaimed instanceof Outcome.Ok
        ? acquired
        : proclaimed; // After a failure the client gets a new lease.
  }

  /** Extracts the leader's token and proclaimed value from a read of the election's key. */
  private static Outcome toObserveOutcome(Outcome listReadOutcome) {
    return listReadOutcome instanceof Outcome.Ok(Json.Array(List<Json> steps), var _)
            && steps.getFirst() instanceof Json.Array(List<Json> step)
        ? new Outcome.Ok(step.getLast().equals(Json.array()) ? Json.NULL : step.getLast(), null)
        : listReadOutcome;
  }

  /** Writes a leader's proclaimed value, unless a leader with a greater token has written one. */
  private record WriteProclamation(String key, long token, long proclaimedValue)
      implements StoredOperation {

    @Override
    public String f() {
      return LockFunctions.ELECTION.write();
    }

    @Override
    public Json value() {
      return Json.array(Json.of(token), Json.of(proclaimedValue));
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }

    @Override
    public List<String> storedIn() {
      return List.of(key);
    }

    @Override
    public Effect on(Map<String, String> texts) {
      long last = Long.parseLong(texts.getOrDefault(key, "0").split(" ", 2)[0]);
      return last > token
          ? new Effect.Refused(
              new OperationError("not-elected", "leader " + last + " has followed", true))
          : new Effect.Changed(Map.of(key, token + " " + proclaimedValue), value());
    }
  }
}
