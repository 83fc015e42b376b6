package dev.faultline.workloads.coordination;

import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.coordination.LockOperation.Possession;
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
 * @param sleepersInHundred the percentage of holders that stall for longer than the TTL
 * @param askedNanos the invocation time of the operation in flight
 */
record ExclusiveResourceClient(
    ExclusiveResource custody,
    int ttlSeconds,
    int sleepersInHundred,
    String key,
    long askedNanos,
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
      BiFunction<String, Possession, Operation> write,
      BiFunction<String, Possession, Operation> release) {}

  /**
   * A process's own view of what it holds.
   *
   * @param lease its lease, or null if it has none
   * @param held the lock or leadership that it holds, or null
   * @param writes the number of writes that it will make before releasing
   * @param sleepAfter the number of writes after which it stalls; 0 if it does not stall
   * @param idleUntilNanos when its pause ends or ended; 0 if it has not paused. After a pause it
   *     continues as if no time had passed.
   */
  record State(
      @Nullable Lease lease,
      @Nullable Possession held,
      int writes,
      int sleepAfter,
      long idleUntilNanos) {

    static final State NOTHING = new State(null, null, 0, 0, 0);
  }

  /**
   * A process's view of its lease, measured by its own clock.
   *
   * @param ttlNanos the time to live
   * @param renewedNanos when the process requested the last successful renewal
   * @param dueNanos when it will request the next renewal
   */
  record Lease(long id, long ttlNanos, long renewedNanos, long dueNanos) {

    /**
     * The fraction of the TTL for which a lease is trusted. The margin allows for clock drift and
     * for the time that work takes.
     */
    private static final double TRUSTED_SHARE = 0.75;

    private static final double EARLIEST_SHARE = 0.3;

    /**
     * The latest renewal, as a fraction of the TTL. Above 1 so that some renewals race with the
     * expiry.
     */
    private static final double LATEST_SHARE = 1.05;

    static Lease renewed(long id, Outcome.Ok answer, long askedNanos, RandomGenerator random) {
      long ttlNanos =
          answer.value() instanceof Json.Int(long seconds) ? TimeUnit.SECONDS.toNanos(seconds) : 0;
      double share = random.nextDouble(EARLIEST_SHARE, LATEST_SHARE);
      return new Lease(id, ttlNanos, askedNanos, askedNanos + (long) (share * ttlNanos));
    }

    /** Reports whether the process may still assume that the lease has not expired. */
    boolean isTrusted(long nowNanos) {
      return nowNanos < renewedNanos + (long) (TRUSTED_SHARE * ttlNanos);
    }
  }

  /**
   * The percentage of processes that idle after obtaining a lease, for at least {@code
   * SHORTEST_IDLENESS} of its TTL.
   */
  private static final int IDLE_IN_HUNDRED = 30;

  private static final double SHORTEST_IDLENESS = 0.5;

  private static final int MAX_WRITES = 6;

  /** The shortest and longest stall of a holder, in multiples of the TTL. */
  private static final double SHORTEST_SLEEP = 1.5;

  private static final double LONGEST_SLEEP = 3;

  /** The error codes of operations that never reached a node. */
  private static final List<String> UNHEARD = List.of("not-connected", "not-sent");

  ExclusiveResourceClient(
      ExclusiveResource custody, int ttlSeconds, int sleepersInHundred, String key) {
    this(custody, ttlSeconds, sleepersInHundred, key, 0, State.NOTHING);
  }

  @Override
  public Step next(Context context) {
    if (context.free().isEmpty()) {
      return Step.Pending.untilEvent(this);
    }
    long now = context.nowNanos();
    return now < state.idleUntilNanos()
        ? new Step.Pending(this, state.idleUntilNanos())
        : new Step.Emit(new Invocation(now, context.free().get(0), operation(now)), this);
  }

  private Operation operation(long now) {
    Lease lease = state.lease();
    Possession held = state.held();
    if (lease == null) {
      return new LockOperation.Grant(key, ttlSeconds);
    }
    boolean isDue = now >= lease.dueNanos() || (held != null && !lease.isTrusted(now));
    if (isDue && state.idleUntilNanos() == 0) {
      return new LockOperation.Renew(key, lease.id());
    }
    if (held == null) {
      return custody.acquire().apply(key, lease.id());
    }
    return (held.written() < state.writes() ? custody.write() : custody.release()).apply(key, held);
  }

  @Override
  public Generator update(Context context, OperationEvent event) {
    return switch (event) {
      case OperationEvent.Invoked invoked -> with(invoked.timeNanos(), state);
      case OperationEvent.Completed completed ->
          with(askedNanos, after(completed, context.random()));
    };
  }

  private ExclusiveResourceClient with(long asked, State next) {
    return new ExclusiveResourceClient(custody, ttlSeconds, sleepersInHundred, key, asked, next);
  }

  private State after(OperationEvent.Completed completed, RandomGenerator random) {
    return switch (completed.outcome()) {
      case Outcome.Ok ok -> afterSuccess(completed, ok, random);
      case Outcome.Fail(OperationError error) when isNoLoss(completed.operation(), error) -> state;
      case Outcome unused -> State.NOTHING;
    };
  }

  private State afterSuccess(
      OperationEvent.Completed completed, Outcome.Ok ok, RandomGenerator random) {
    Lease lease = state.lease();
    Possession held = state.held();
    if (lease == null) {
      return granted(ok, random);
    }
    if (completed.operation() instanceof LockOperation.Renew) {
      Lease renewed = Lease.renewed(lease.id(), ok, askedNanos, random);
      return new State(renewed, held, state.writes(), state.sleepAfter(), state.idleUntilNanos());
    }
    if (held == null) {
      return got(lease, ok, random);
    }
    return held.written() < state.writes()
        ? used(lease, held, completed.timeNanos(), random)
        : new State(lease, null, 0, 0, 0);
  }

  private State granted(Outcome.Ok ok, RandomGenerator random) {
    long id = resultField(ok, LockOperation.LEASE) instanceof Json.Int(long number) ? number : 0;
    Lease lease = Lease.renewed(id, ok, askedNanos, random);
    double idle = random.nextDouble(SHORTEST_IDLENESS, 1) * lease.ttlNanos();
    boolean isIdle = random.nextInt(100) < IDLE_IN_HUNDRED;
    return new State(lease, null, 0, 0, isIdle ? askedNanos + (long) idle : 0);
  }

  private State got(Lease lease, Outcome.Ok ok, RandomGenerator random) {
    String name =
        resultField(ok, LockOperation.STORE_KEY) instanceof Json.Text(String it) ? it : key;
    long token = ok.value() instanceof Json.Int(long number) ? number : 0;
    int writes = random.nextInt(2, MAX_WRITES + 1);
    boolean sleeps = random.nextInt(100) < sleepersInHundred;
    int sleepAfter = sleeps ? random.nextInt(1, writes) : 0;
    return new State(lease, new Possession(lease.id(), name, token, 0), writes, sleepAfter, 0);
  }

  private State used(Lease lease, Possession held, long nowNanos, RandomGenerator random) {
    int written = held.written() + 1;
    double sleep = random.nextDouble(SHORTEST_SLEEP, LONGEST_SLEEP) * lease.ttlNanos();
    long idleUntil =
        written == state.sleepAfter() ? nowNanos + (long) sleep : state.idleUntilNanos();
    Possession used = new Possession(lease.id(), held.storeKey(), held.token(), written);
    return new State(lease, used, state.writes(), state.sleepAfter(), idleUntil);
  }

  private static @Nullable Json resultField(Outcome.Ok ok, String name) {
    return ok.meta() == null ? null : ok.meta().members().get(name);
  }

  /**
   * Reports whether the process keeps its state after this failure. A process that has lost its
   * lease, or is unsure what it holds, starts over with a new lease.
   */
  private static boolean isNoLoss(Operation operation, OperationError error) {
    return UNHEARD.contains(error.code())
        || switch (operation) {
          case Operation.Write unused -> true;
          case StoredOperation unused -> !error.code().equals(FencingChecker.REFUSED);
          case LockOperation.Renew unused when !error.definite() -> true;
          default -> error.code().equals(LockOperation.TAKEN);
        };
  }
}
