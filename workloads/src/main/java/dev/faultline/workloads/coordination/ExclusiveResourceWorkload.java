package dev.faultline.workloads.coordination;

import dev.faultline.checkers.coordination.ElectionChecker;
import dev.faultline.checkers.coordination.FencingChecker;
import dev.faultline.checkers.coordination.LockChecker;
import dev.faultline.checkers.coordination.Vocabulary;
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
import java.util.Set;

/** The lock, fenced-lock and leader election workloads. See the package documentation. */
public final class ExclusiveResourceWorkload {

  private static final String UNUSED = "the workload has no locks";

  private static final Option<Boolean> WAITS =
      new Option<>(
          "locking",
          "WAY",
          "service",
          "How clients acquire locks: service (etcd's lock API) or recipe (a transaction that creates the lock's key).",
          UNUSED,
          ExclusiveResourceWorkload::waits,
          waits -> waits ? "service" : "recipe");

  private static final Option<Integer> TTL =
      Option.number(
          "lease-ttl",
          "2",
          "Time to live of a client's lease, in seconds.",
          "the workload has no leases",
          1,
          3_600);

  private static final Option<Integer> SLEEPERS =
      Option.number(
          "sleepers",
          "20",
          "Percentage of lock holders that stall until their lease has expired and then continue, as after a long GC pause.",
          UNUSED,
          0,
          100);

  /** The factory of the {@code lock} workload. */
  public static final WorkloadFactory LOCK =
      factory("lock", "Write while holding a lease-based lock. Checks mutual exclusion.", false);

  /** The factory of the {@code fenced-lock} workload. */
  public static final WorkloadFactory FENCED_LOCK =
      factory(
          "fenced-lock",
          "Like lock, with fencing tokens. Checks that no write takes effect after one with a higher token.",
          true);

  /** The factory of the {@code election} workload. */
  public static final WorkloadFactory ELECTION =
      new WorkloadFactory(
          "election",
          "Elect leaders that publish values. Checks that there is one leader at a time, that observers see its latest value, and that a dead leader is replaced.",
          List.of(Option.KEYS, TTL),
          chosen -> election(chosen.of(Option.KEYS), chosen.of(TTL)));

  private static final ExclusiveResource OFFICE =
      new ExclusiveResource(
          LockOperation.Campaign::new, LockOperation.Proclaim::new, LockOperation.Resign::new);

  private static final int SLEEPING_LEADERS_IN_HUNDRED = 10;

  /**
   * How long a leader's lease may outlive its TTL. The cluster may notice the expiry late, or may
   * have elected a new leader of its own, which restarts lease timers.
   */
  private static final int SECONDS_BEYOND_LEASE = 13;

  /** The limit on the final phase, to which a run allows at most one minute. */
  private static final int MAX_SECONDS = 55;

  /** The part of the final phase that remains if the final reads reach their own limit. */
  private static final int MAX_HANDOVER_SECONDS = 20;

  /** Operations per second during the handover. */
  private static final int HANDOVER_RATE = 50;

  private static final String LOCK_KEY = "lock";
  private static final String ELECTION_KEY = "election";

  private ExclusiveResourceWorkload() {}

  private static boolean waits(String way) {
    return switch (way) {
      case "service" -> true;
      case "recipe" -> false;
      default ->
          throw new IllegalArgumentException("'" + way + "' is not valid; use service or recipe");
    };
  }

  private static WorkloadFactory factory(String name, String description, boolean fenced) {
    return new WorkloadFactory(
        name,
        description,
        List.of(Option.KEYS, WAITS, TTL, SLEEPERS),
        chosen -> lock(name, chosen, fenced));
  }

  private static Workload lock(String name, Option.Values chosen, boolean fenced) {
    Vocabulary words = fenced ? Vocabulary.FENCED_LOCK : Vocabulary.LOCK;
    Set<Class<? extends Operation>> needs = new LinkedHashSet<>(List.of(Operation.Read.class));
    needs.add(fenced ? LockOperation.FencedAcquire.class : LockOperation.Acquire.class);
    needs.add(fenced ? StoredOperation.class : Operation.Write.class);
    return new StandardWorkload(
        name,
        needs,
        List.of(
            Vocabulary.GRANT,
            Vocabulary.RENEW,
            words.acquire(),
            words.write(),
            words.release(),
            Vocabulary.READ),
        fenced ? FencingChecker.NAME : LockChecker.NAME,
        !fenced, // Lease expiry depends on the leader's clock; fencing tokens do not.
        (nodes, concurrency) -> locking(chosen, fenced, concurrency),
        (nodes, keys) ->
            FinalReads.throughEach(nodes.size(), keys.stream().map(Operation.Read::new).toList())
                .then(handover(locks(chosen, fenced), LOCK_KEY + 0, chosen.of(TTL), nodes.size())));
  }

  private static ExclusiveResource locks(Option.Values chosen, boolean fenced) {
    boolean waits = chosen.of(WAITS);
    return fenced
        ? new ExclusiveResource(
            (key, lease) -> new LockOperation.FencedAcquire(key, lease, waits),
            (key, lock) -> fencedWrite(key, lock.token()),
            LockOperation.Release::new)
        : new ExclusiveResource(
            (key, lease) -> new LockOperation.Acquire(key, lease, waits),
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
      ExclusiveResource resource, String key, int ttlSeconds, int nodes) {
    Generator once =
        Generators.eachProcess(new ExclusiveResourceClient(resource, ttlSeconds, 0, key))
            .limitOk(
                1,
                done ->
                    done instanceof LockOperation.Release || done instanceof LockOperation.Resign);
    return Generators.eachThread(once)
        .stagger(HANDOVER_RATE)
        .onThreads(thread -> thread < nodes)
        .timeLimit(
            Duration.ofSeconds(Math.min(ttlSeconds + SECONDS_BEYOND_LEASE, MAX_HANDOVER_SECONDS)));
  }

  private static Generator locking(Option.Values chosen, boolean fenced, int concurrency) {
    Option.requireThreads(chosen.of(Option.KEYS), concurrency);
    ExclusiveResource locks = locks(chosen, fenced);
    return Generators.perKey(
        chosen.of(Option.KEYS),
        (number, unused) ->
            Generators.eachProcess(
                new ExclusiveResourceClient(
                    locks, chosen.of(TTL), chosen.of(SLEEPERS), LOCK_KEY + number)));
  }

  private static Workload election(int elections, int ttlSeconds) {
    Vocabulary words = Vocabulary.ELECTION;
    return new StandardWorkload(
        "election",
        Set.of(LockOperation.Campaign.class),
        List.of(
            Vocabulary.GRANT,
            Vocabulary.RENEW,
            words.acquire(),
            words.write(),
            words.release(),
            Vocabulary.OBSERVE,
            Vocabulary.TAKE_OVER),
        ElectionChecker.NAME,
        true, // Lease expiry depends on the leader's clock.
        (nodes, concurrency) -> electing(elections, ttlSeconds, concurrency),
        (nodes, keys) ->
            FinalReads.throughEach(
                    nodes.size(),
                    keys.stream().map(key -> new LockOperation.TakeOver(key, ttlSeconds)).toList(),
                    ttlSeconds + SECONDS_BEYOND_LEASE, // Each attempt takes about a second.
                    Duration.ofSeconds(2 * ttlSeconds + 2 * SECONDS_BEYOND_LEASE))
                .then(handover(OFFICE, ELECTION_KEY + 0, ttlSeconds, nodes.size()))
                .timeLimit(Duration.ofSeconds(MAX_SECONDS)));
  }

  /**
   * Returns the main phase of the election workload. In each group of two or more threads, one
   * observes the leader and the others are candidates.
   */
  private static Generator electing(int elections, int ttlSeconds, int concurrency) {
    Option.requireThreads(elections, concurrency);
    return Generators.perKey(
        elections,
        (number, unused) -> {
          String key = ELECTION_KEY + number;
          Generator candidates =
              Generators.eachProcess(
                  new ExclusiveResourceClient(
                      OFFICE, ttlSeconds, SLEEPING_LEADERS_IN_HUNDRED, key));
          return concurrency / elections > 1
              ? Generators.reserve(1, Generators.draw(unused2 -> new LockOperation.Observe(key)))
                  .rest(candidates)
              : candidates;
        });
  }

  /**
   * Returns an operation that writes {@code token} unless the key already holds a greater token.
   */
  private static Operation fencedWrite(String key, long token) {
    return ObjectOperation.change(
        Vocabulary.FENCED_LOCK.write(),
        key,
        Json.of(token),
        held -> {
          long highest = held.isEmpty() ? 0 : Long.parseLong(held);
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
