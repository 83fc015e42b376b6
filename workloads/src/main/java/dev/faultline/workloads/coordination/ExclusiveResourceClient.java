package dev.faultline.workloads.coordination;

import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.coordination.LockOperation.Ownership;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The endless generator of one process in a lock or election workload. The process obtains a lease,
 * and then repeatedly acquires the lock or leadership, writes a few times, and releases it.
 *
 * @param ttlSeconds the time to live of the lease
 * @param stallPercent the percentage of holders that stall for longer than the TTL
 * @param invokedNanos the invocation time of the operation in flight
 */
record ExclusiveResourceClient(
    ExclusiveResource resource,
    int ttlSeconds,
    int stallPercent,
    String key,
    long invokedNanos,
    State state)
    implements Generator {

  /**
   * The operations on an exclusive resource, either a lock or leadership. Each function creates an
   * operation from the key and either the lease ID or the holder's state.
   *
   * @param acquire acquires the resource
   * @param write does something that only the holder may do
   * @param release releases the resource
   */
  record ExclusiveResource(
      BiFunction<String, Long, Operation> acquire,
      BiFunction<String, Ownership, Operation> write,
      BiFunction<String, Ownership, Operation> release) {}

  /**
   * A process's own view of what it holds.
   *
   * @param lease its lease, or null if it has none
   * @param held the lock or leadership that it holds, or null
   * @param plannedWrites the number of writes that it will make before releasing
   * @param stallAfterWrites the number of writes after which it stalls; 0 if it does not stall
   * @param idleUntilNanos when its pause ends or ended; 0 if it has not paused. After a pause it
   *     continues as if no time had passed.
   */
  record State(
      @Nullable Lease lease,
      @Nullable Ownership held,
      int plannedWrites,
      int stallAfterWrites,
      long idleUntilNanos) {

    static final State INITIAL = new State(null, null, 0, 0, 0);
  }

  /**
   * A process's view of its lease, measured by its own clock.
   *
   * @param ttlNanos the time to live
   * @param renewedNanos when the process requested the last successful renewal
   * @param renewalDueNanos when it will request the next renewal
   */
  record Lease(long id, long ttlNanos, long renewedNanos, long renewalDueNanos) {

    /**
     * The fraction of the TTL for which a lease is trusted. The margin allows for clock drift and
     * for the time that work takes.
     */
    private static final double TRUSTED_TTL_FRACTION = 0.75;

    private static final double MIN_RENEWAL_FRACTION = 0.3;

    /**
     * The latest renewal, as a fraction of the TTL. Above 1 so that some renewals race with the
     * expiry.
     */
    private static final double MAX_RENEWAL_FRACTION = 1.05;

    static Lease fromResponse(
        long id, Outcome.Ok response, long invokedNanos, RandomGenerator random) {
      long ttlNanos =
          response.value() instanceof Json.Int(long seconds)
              ? TimeUnit.SECONDS.toNanos(seconds)
              : 0;
      double fraction = random.nextDouble(MIN_RENEWAL_FRACTION, MAX_RENEWAL_FRACTION);
      return new Lease(id, ttlNanos, invokedNanos, invokedNanos + (long) (fraction * ttlNanos));
    }

    /** Reports whether the process may still assume that the lease has not expired. */
    boolean isTrusted(long nowNanos) {
      return nowNanos < renewedNanos + (long) (TRUSTED_TTL_FRACTION * ttlNanos);
    }
  }

  /**
   * The percentage of processes that idle after obtaining a lease, for at least {@code
   * MIN_IDLE_TTL_FRACTION} of its TTL.
   */
  private static final int IDLE_PERCENT = 30;

  private static final double MIN_IDLE_TTL_FRACTION = 0.5;

  private static final int MAX_WRITES = 6;

  /** The shortest and longest stall of a holder, in multiples of the TTL. */
  private static final double MIN_STALL_TTLS = 1.5;

  private static final double MAX_STALL_TTLS = 3;

  /** The error codes of operations that never reached a node. */
  private static final List<String> UNSENT_ERROR_CODES = List.of("not-connected", "not-sent");

  ExclusiveResourceClient(
      ExclusiveResource resource, int ttlSeconds, int stallPercent, String key) {
    this(resource, ttlSeconds, stallPercent, key, 0, State.INITIAL);
  }

  @Override
  public Step next(Context context) {
    if (context.free().isEmpty()) {
      return Step.Pending.untilEvent(this);
    }
    long now = context.nowNanos();
    return now < state.idleUntilNanos()
        ? new Step.Pending(this, state.idleUntilNanos())
        : new Step.Emit(new Invocation(now, context.free().get(0), nextOperation(now)), this);
  }

  private Operation nextOperation(long nowNanos) {
    Lease lease = state.lease();
    Ownership held = state.held();
    if (lease == null) {
      return new LockOperation.Grant(key, ttlSeconds);
    }
    boolean isDue =
        nowNanos >= lease.renewalDueNanos() || (held != null && !lease.isTrusted(nowNanos));
    if (isDue && state.idleUntilNanos() == 0) {
      return new LockOperation.Renew(key, lease.id());
    }
    if (held == null) {
      return resource.acquire().apply(key, lease.id());
    }
    return (held.writeCount() < state.plannedWrites() ? resource.write() : resource.release())
        .apply(key, held);
  }

  @Override
  public Generator update(Context context, OperationEvent event) {
    return switch (event) {
      case OperationEvent.Invoked invoked -> withState(invoked.timeNanos(), state);
      case OperationEvent.Completed completed ->
          withState(invokedNanos, stateAfter(completed, context.random()));
    };
  }

  private ExclusiveResourceClient withState(long newInvokedNanos, State next) {
    return new ExclusiveResourceClient(
        resource, ttlSeconds, stallPercent, key, newInvokedNanos, next);
  }

  private State stateAfter(OperationEvent.Completed completed, RandomGenerator random) {
    return switch (completed.outcome()) {
      case Outcome.Ok ok -> afterSuccess(completed, ok, random);
      case Outcome.Fail(OperationError error) when preservesState(completed.operation(), error) ->
          state;
      case Outcome _ -> State.INITIAL;
    };
  }

  private State afterSuccess(
      OperationEvent.Completed completed, Outcome.Ok ok, RandomGenerator random) {
    Lease lease = state.lease();
    Ownership held = state.held();
    if (lease == null) {
      return afterGrant(ok, random);
    }
    if (completed.operation() instanceof LockOperation.Renew) {
      Lease renewed = Lease.fromResponse(lease.id(), ok, invokedNanos, random);
      return new State(
          renewed, held, state.plannedWrites(), state.stallAfterWrites(), state.idleUntilNanos());
    }
    if (held == null) {
      return afterAcquire(lease, ok, random);
    }
    return held.writeCount() < state.plannedWrites()
        ? afterWrite(lease, held, completed.timeNanos(), random)
        : new State(lease, null, 0, 0, 0);
  }

  private State afterGrant(Outcome.Ok ok, RandomGenerator random) {
    long id = metadataField(ok, LockOperation.LEASE) instanceof Json.Int(long number) ? number : 0;
    Lease lease = Lease.fromResponse(id, ok, invokedNanos, random);
    double idle = random.nextDouble(MIN_IDLE_TTL_FRACTION, 1) * lease.ttlNanos();
    boolean isIdle = random.nextInt(100) < IDLE_PERCENT;
    return new State(lease, null, 0, 0, isIdle ? invokedNanos + (long) idle : 0);
  }

  private State afterAcquire(Lease lease, Outcome.Ok ok, RandomGenerator random) {
    String name =
        metadataField(ok, LockOperation.STORE_KEY) instanceof Json.Text(String it) ? it : key;
    long token = ok.value() instanceof Json.Int(long number) ? number : 0;
    int plannedWrites = random.nextInt(2, MAX_WRITES + 1);
    boolean stalls = random.nextInt(100) < stallPercent;
    int stallAfterWrites = stalls ? random.nextInt(1, plannedWrites) : 0;
    return new State(
        lease, new Ownership(lease.id(), name, token, 0), plannedWrites, stallAfterWrites, 0);
  }

  private State afterWrite(Lease lease, Ownership held, long nowNanos, RandomGenerator random) {
    int written = held.writeCount() + 1;
    double stallNanos = random.nextDouble(MIN_STALL_TTLS, MAX_STALL_TTLS) * lease.ttlNanos();
    long idleUntil =
        written == state.stallAfterWrites() ? nowNanos + (long) stallNanos : state.idleUntilNanos();
    Ownership updated = new Ownership(lease.id(), held.storeKey(), held.token(), written);
    return new State(lease, updated, state.plannedWrites(), state.stallAfterWrites(), idleUntil);
  }

  private static @Nullable Json metadataField(Outcome.Ok ok, String name) {
    return ok.meta() == null ? null : ok.meta().members().get(name);
  }

  /**
   * Reports whether the process keeps its state after this failure. A process that has lost its
   * lease, or is unsure what it holds, starts over with a new lease.
   */
  private static boolean preservesState(Operation operation, OperationError error) {
    return UNSENT_ERROR_CODES.contains(error.code())
        || switch (operation) {
          case Operation.Write _ -> true;
          case StoredOperation _ -> !error.code().equals(FencingChecker.REFUSED);
          case LockOperation.Renew _ when !error.definite() -> true;
          default -> error.code().equals(LockOperation.LOCK_HELD);
        };
  }
}
