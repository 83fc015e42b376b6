package dev.faultline.harness.system;

import dev.faultline.checkers.coordination.Vocabulary;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.coordination.LockOperation.Possession;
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

  private record Granted(LockDriver.Lease lease, long ttlSeconds) {}

  /** Executes an operation on the store's keys. */
  interface Keys {
    Outcome perform(Operation operation) throws Exception;
  }

  private static final Outcome DONE = new Outcome.Ok(Json.NULL, null);

  private final LockDriver driver;
  private final Duration timeout;
  private final String prefix;
  private final Map<Long, Granted> leases = new ConcurrentHashMap<>();
  private final AtomicLong lastLease = new AtomicLong();

  StoreLocks(LockDriver driver, Duration timeout, String prefix) {
    this.prefix = prefix;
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
      InetSocketAddress node, LockOperation operation, Keys keys, BlockingClients.Gate gate)
      throws Exception {
    if (operation instanceof LockOperation.Grant(String unused, long ttlSeconds)) {
      Granted granted = grant(node, ttlSeconds);
      long number = lastLease.incrementAndGet();
      leases.put(number, granted);
      return new Outcome.Ok(
          operation.value(), new Json.Obj(Map.of(LockOperation.LEASE, Json.of(number))));
    }
    gate.pass();
    return switch (operation) {
      case LockOperation.Grant unused -> throw new AssertionError(unused);
      case LockOperation.Renew(String unused, long lease) ->
          granted(lease).lease().renew()
              ? new Outcome.Ok(Json.of(granted(lease).ttlSeconds()), null)
              : failed(LockOperation.LEASE_ENDED, "the lease is over");
      case LockOperation.Acquire(String key, long lease, boolean unused) ->
          acquire(granted(lease), key);
      case LockOperation.FencedAcquire(String key, long lease, boolean unused) ->
          acquire(granted(lease), key);
      case LockOperation.Release(String key, Possession held) -> release(key, held);
      case LockOperation.Campaign(String key, long lease) -> campaign(granted(lease), key, keys);
      case LockOperation.Proclaim(String key, Possession office) ->
          keys.perform(new Say(key, office.token(), office.written() + 1L));
      case LockOperation.Resign(String key, Possession office) -> release(key, office);
      case LockOperation.Observe(String key) ->
          heard(
              keys.perform(
                  new Operation.Transaction(List.of(new MicroOperation.ReadList(key)), false)));
      case LockOperation.TakeOver(String key, long ttlSeconds) -> {
        Granted granted = grant(node, ttlSeconds);
        Outcome elected = campaign(granted, key, keys);
        granted.lease().release(lock(key));
        yield elected instanceof Outcome.Fail
            ? failed(Vocabulary.GAVE_UP, "another client still led")
            : elected;
      }
    };
  }

  private Granted grant(InetSocketAddress node, long ttlSeconds) throws Exception {
    return new Granted(driver.lease(node, Duration.ofSeconds(ttlSeconds), timeout), ttlSeconds);
  }

  private Granted granted(long lease) {
    return Objects.requireNonNull(leases.get(lease), "no such lease");
  }

  private String lock(String key) {
    return prefix + key + ".lock";
  }

  private static Outcome failed(String code, String why) {
    return new Outcome.Fail(new OperationError(code, why, true));
  }

  private Outcome acquire(Granted granted, String key) throws Exception {
    OptionalLong token = granted.lease().acquire(lock(key));
    return token.isPresent()
        ? new Outcome.Ok(Json.of(token.getAsLong()), null)
        : failed(LockOperation.TAKEN, "another client had it");
  }

  private Outcome release(String key, Possession held) throws Exception {
    granted(held.lease()).lease().release(lock(key));
    return DONE;
  }

  /** Acquires leadership and proclaims the value 0, which fences off all earlier leaders. */
  private Outcome campaign(Granted granted, String key, Keys keys) throws Exception {
    Outcome got = acquire(granted, key);
    if (!(got instanceof Outcome.Ok(Json.Int(long token), var unused))) {
      return got;
    }
    Outcome proclaimed = keys.perform(new Say(key, token, 0));
    return proclaimed instanceof Outcome.Ok
        ? got
        : proclaimed; // After a failure the client gets a new lease.
  }

  private static Outcome heard(Outcome read) {
    return read instanceof Outcome.Ok(Json.Array(List<Json> steps), var unused)
            && steps.getFirst() instanceof Json.Array(List<Json> step)
        ? new Outcome.Ok(step.getLast().equals(Json.array()) ? Json.NULL : step.getLast(), null)
        : read;
  }

  /** Writes a leader's proclaimed value, unless a leader with a greater token has written one. */
  private record Say(String key, long token, long word) implements StoredOperation {

    @Override
    public String f() {
      return Vocabulary.ELECTION.write();
    }

    @Override
    public Json value() {
      return Json.array(Json.of(token), Json.of(word));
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
          : new Effect.Changed(Map.of(key, token + " " + word), value());
    }
  }
}
