package dev.faultline.workloads.coordination;

import dev.faultline.checkers.coordination.ElectionChecker;
import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.coordination.LockChecker;
import dev.faultline.checkers.coordination.LockFunctions;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.FinalReads;
import dev.faultline.workloads.Option;
import dev.faultline.workloads.StandardWorkload;
import dev.faultline.workloads.Workload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.client.StoredOperation.Effect;
import dev.faultline.workloads.coordination.ExclusiveResourceClient.ExclusiveResource;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.objects.ObjectOperation;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The lock, fenced-lock and leader election workloads. See the package documentation. */
public final class ExclusiveResourceWorkload {

  private static final String INAPPLICABLE_REASON = "the workload has no locks";

  public static final Option<Boolean> USE_LOCK_SERVICE =
      new Option<>(
          "locking",
          "WAY",
          "service",
          "How clients acquire locks: service (etcd's lock API) or recipe (a transaction that creates the lock's key).",
          INAPPLICABLE_REASON,
          ExclusiveResourceWorkload::parseUseLockService,
          useLockService -> useLockService ? "service" : "recipe");

  private static final Option<Integer> TTL =
      Option.number(
          "lease-ttl",
          "2",
          "Time to live of a client's lease, in seconds.",
          "the workload has no leases",
          1,
          3_600);

  /** Only fencing tokens protect against a stalled holder, so {@code lock} has none by default. */
  private static final int FENCED_STALL_PERCENT = 20;

  public static final Option<Optional<Integer>> STALL_PERCENT =
      new Option<>(
          "stalled-holders",
          "N",
          "",
          "Percentage of lock holders that stall until their lease has expired and then continue, as after a long GC pause. Default: 0 for lock, and 20 for fenced-lock.",
          INAPPLICABLE_REASON,
          text ->
              text.isEmpty() ? Optional.empty() : Optional.of(Option.numberBetween(0, 100, text)),
          percent -> percent.map(String::valueOf).orElse(""));

  /** The factory of the {@code lock} workload. */
  public static final WorkloadFactory LOCK =
      lockWorkloadFactory(
          "lock", "Write while holding a lease-based lock. Checks mutual exclusion.", false);

  /** The factory of the {@code fenced-lock} workload. */
  public static final WorkloadFactory FENCED_LOCK =
      lockWorkloadFactory(
          "fenced-lock",
          "Like lock, with fencing tokens. Checks that no write takes effect after one with a higher token.",
          true);

  /** The factory of the {@code election} workload. */
  public static final WorkloadFactory ELECTION =
      new WorkloadFactory(
          "election",
          "Elect leaders that publish values. Checks that there is one leader at a time, that observers see its latest value, and that a dead leader is replaced.",
          List.of(Option.KEYS, TTL),
          options -> electionWorkload(options.of(Option.KEYS), options.of(TTL)));

  private static final ExclusiveResource LEADERSHIP =
      new ExclusiveResource(
          LockOperation.Campaign::new, LockOperation.Proclaim::new, LockOperation.Resign::new);

  private static final int STALLED_LEADER_PERCENT = 10;

  /**
   * How long a leader's lease may outlive its TTL. The cluster may notice the expiry late, or may
   * have elected a new leader of its own, which restarts lease timers.
   */
  private static final int LEASE_GRACE_SECONDS = 13;

  /** The limit on the final phase, to which a run allows at most one minute. */
  private static final int MAX_FINAL_PHASE_SECONDS = 55;

  /** The part of the final phase that remains if the final reads reach their own limit. */
  private static final int MAX_HANDOVER_SECONDS = 20;

  /** Operations per second during the handover. */
  private static final int HANDOVER_RATE = 50;

  private static final String LOCK_KEY = "lock";
  private static final String ELECTION_KEY = "election";

  private ExclusiveResourceWorkload() {}

  private static boolean parseUseLockService(String mode) {
    return switch (mode) {
      case "service" -> true;
      case "recipe" -> false;
      default ->
          throw new IllegalArgumentException("'" + mode + "' is not valid; use service or recipe");
    };
  }

  private static WorkloadFactory lockWorkloadFactory(
      String name, String description, boolean fenced) {
    return new WorkloadFactory(
        name,
        description,
        List.of(Option.KEYS, USE_LOCK_SERVICE, TTL, STALL_PERCENT),
        options -> lockWorkload(name, options, fenced));
  }

  private static Workload lockWorkload(String name, Option.Values options, boolean fenced) {
    LockFunctions vocabulary = fenced ? LockFunctions.FENCED_LOCK : LockFunctions.LOCK;
    Set<Class<? extends Operation>> needs = new LinkedHashSet<>(List.of(Operation.Read.class));
    needs.add(fenced ? LockOperation.FencedAcquire.class : LockOperation.Acquire.class);
    needs.add(fenced ? StoredOperation.class : Operation.Write.class);
    return new StandardWorkload(
        name,
        needs,
        List.of(
            LockFunctions.GRANT,
            LockFunctions.RENEW,
            vocabulary.acquire(),
            vocabulary.write(),
            vocabulary.release(),
            LockFunctions.READ),
        fenced ? FencingChecker.NAME : LockChecker.NAME,
        !fenced, // Lease expiry depends on the leader's clock; fencing tokens do not.
        (nodes, concurrency) -> lockMainPhase(options, fenced, concurrency),
        (nodes, keys) ->
            FinalReads.onEachNode(nodes.size(), keys.stream().map(Operation.Read::new).toList())
                .then(
                    handover(
                        lockResource(options, fenced),
                        LOCK_KEY + 0,
                        options.of(TTL),
                        nodes.size())));
  }

  private static ExclusiveResource lockResource(Option.Values options, boolean fenced) {
    boolean useLockService = options.of(USE_LOCK_SERVICE);
    return fenced
        ? new ExclusiveResource(
            (key, lease) -> new LockOperation.FencedAcquire(key, lease, useLockService),
            (key, lock) -> fencedWrite(key, lock.token()),
            LockOperation.Release::new)
        : new ExclusiveResource(
            (key, lease) -> new LockOperation.Acquire(key, lease, useLockService),
            (key, lock) -> new Operation.Write(key, lock.token()),
            LockOperation.Release::new);
  }

  /**
   * Returns the end of the final phase, in which one client per node competes for the lock or
   * leadership {@code key} until each has held it once.
   *
   * <p>The main phase alone may end without any holder. A client whose response was lost holds the
   * resource without knowing it, and frequent elections keep extending its lease. This phase
   * outlasts such a lease, so a system that has recovered always gets to grant the resource.
   */
  private static Generator handover(
      ExclusiveResource resource, String key, int ttlSeconds, int nodeCount) {
    Generator once =
        Generators.eachProcess(new ExclusiveResourceClient(resource, ttlSeconds, 0, key))
            .limitOk(
                1,
                operation ->
                    operation instanceof LockOperation.Release
                        || operation instanceof LockOperation.Resign);
    return Generators.eachThread(once)
        .stagger(HANDOVER_RATE)
        .onThreads(thread -> thread < nodeCount)
        .timeLimit(
            Duration.ofSeconds(Math.min(ttlSeconds + LEASE_GRACE_SECONDS, MAX_HANDOVER_SECONDS)));
  }

  private static Generator lockMainPhase(Option.Values options, boolean fenced, int concurrency) {
    Option.requireThreads(options.of(Option.KEYS), concurrency);
    ExclusiveResource locks = lockResource(options, fenced);
    int stallPercent = options.of(STALL_PERCENT).orElse(fenced ? FENCED_STALL_PERCENT : 0);
    return Generators.perKey(
        options.of(Option.KEYS),
        (number, _) ->
            Generators.eachProcess(
                new ExclusiveResourceClient(
                    locks, options.of(TTL), stallPercent, LOCK_KEY + number)));
  }

  private static Workload electionWorkload(int electionCount, int ttlSeconds) {
    LockFunctions vocabulary = LockFunctions.ELECTION;
    return new StandardWorkload(
        "election",
        Set.of(LockOperation.Campaign.class),
        List.of(
            LockFunctions.GRANT,
            LockFunctions.RENEW,
            vocabulary.acquire(),
            vocabulary.write(),
            vocabulary.release(),
            LockFunctions.OBSERVE,
            LockFunctions.TAKE_OVER),
        ElectionChecker.NAME,
        true, // Lease expiry depends on the leader's clock.
        (nodes, concurrency) -> electionMainPhase(electionCount, ttlSeconds, concurrency),
        (nodes, keys) ->
            FinalReads.onEachNode(
                    nodes.size(),
                    keys.stream().map(key -> new LockOperation.TakeOver(key, ttlSeconds)).toList(),
                    ttlSeconds + LEASE_GRACE_SECONDS, // Each attempt takes about a second.
                    Duration.ofSeconds(2 * ttlSeconds + 2 * LEASE_GRACE_SECONDS))
                .then(handover(LEADERSHIP, ELECTION_KEY + 0, ttlSeconds, nodes.size()))
                .timeLimit(Duration.ofSeconds(MAX_FINAL_PHASE_SECONDS)));
  }

  /**
   * Returns the main phase of the election workload. In each group of two or more threads, one
   * observes the leader and the others are candidates.
   */
  private static Generator electionMainPhase(int electionCount, int ttlSeconds, int concurrency) {
    Option.requireThreads(electionCount, concurrency);
    return Generators.perKey(
        electionCount,
        (number, _) -> {
          String key = ELECTION_KEY + number;
          Generator candidates =
              Generators.eachProcess(
                  new ExclusiveResourceClient(LEADERSHIP, ttlSeconds, STALLED_LEADER_PERCENT, key));
          return concurrency / electionCount > 1
              ? Generators.reserve(1, Generators.draw(_ -> new LockOperation.Observe(key)))
                  .rest(candidates)
              : candidates;
        });
  }

  /**
   * Returns an operation that writes {@code token} unless the key already holds a greater token.
   */
  private static Operation fencedWrite(String key, long token) {
    return ObjectOperation.change(
        LockFunctions.FENCED_LOCK.write(),
        key,
        Json.of(token),
        storedToken -> {
          long highest = storedToken.isEmpty() ? 0 : Long.parseLong(storedToken);
          return token < highest
              ? new Effect.Refused(
                  new OperationError(
                      FencingChecker.REFUSED,
                      "the resource has already seen the higher token " + highest,
                      true))
              : new Effect.Changed(Map.of(key, Long.toString(token)), Json.of(token));
        });
  }
}
