package dev.faultline.workloads.revisions;

import dev.faultline.workloads.StandardWorkload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.OnDemandGenerator;
import dev.faultline.workloads.generator.OperationEvent;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The service discovery workload. Instances register under leases, and clients list and watch them.
 */
public final class DiscoveryWorkload {

  private static final String NAME = "discovery";
  private static final String KEY_PREFIX = "i";

  /** The shortest TTL that etcd grants. */
  private static final long TTL_SECONDS = 2;

  /** Slightly longer than the time that the checker allows for the last instances to expire. */
  private static final Duration EXPIRY_WAIT = Duration.ofSeconds(10);

  private static final Duration LIST_INTERVAL = Duration.ofMillis(200);
  private static final RevisionOperation LIST_INSTANCES =
      new RevisionOperation.ListKeys(KEY_PREFIX);

  /** The factory of the {@code discovery} workload. */
  public static final WorkloadFactory FACTORY =
      new WorkloadFactory(
          NAME,
          "Service discovery: instances register with leases, renew them, and leave or die. Checks that live instances are listed and departed ones are not.",
          List.of(WatchWorkloadTemplate.PROGRESS_REQUESTS),
          options ->
              withExpiryWait(createWorkload(options.of(WatchWorkloadTemplate.PROGRESS_REQUESTS))));

  private DiscoveryWorkload() {}

  /** Returns the workload. It trusts clocks, because lease expiry depends on the leader's clock. */
  private static StandardWorkload createWorkload(boolean requestsProgress) {
    return new WatchWorkloadTemplate(
            KEY_PREFIX, LIST_INSTANCES, requestsProgress, new Instances(1, new TreeMap<>()))
        .toWorkload(NAME, true, "register", "renew", "leave", "read", "watch");
  }

  /**
   * Makes the final phase begin by listing the instances repeatedly, while the last leases expire.
   */
  private static StandardWorkload withExpiryWait(StandardWorkload workload) {
    Generator listings =
        Generators.draw(_ -> LIST_INSTANCES).delay(LIST_INTERVAL).timeLimit(EXPIRY_WAIT);
    return workload.withFinalPhase(
        (nodes, usedKeys) -> listings.then(workload.finalPhase(nodes, usedKeys)));
  }

  /**
   * Generates the life cycle of instances, which register, renew their leases, and then leave or
   * crash. Each thread runs one instance at a time, and lists all instances between renewals.
   */
  private record Instances(long nextId, SortedMap<Integer, Instance> liveByThread)
      implements OnDemandGenerator {

    /** The number of renewals per TTL. */
    private static final int RENEWALS_PER_TTL = 3;

    /** At one in this many due renewals, the instance leaves or crashes instead. */
    private static final int EXIT_ONE_IN = 12;

    /**
     * A registered instance and its lease.
     *
     * @param renewedNanos when it registered or last requested a renewal
     */
    record Instance(String name, long lease, long renewedNanos) {}

    @Override
    public NextOperation draw(Context context, int thread) {
      Instance registered = liveByThread.get(thread);
      if (registered == null) {
        return new NextOperation(
            new RevisionOperation.Register(KEY_PREFIX + nextId, nextId, TTL_SECONDS),
            new Instances(nextId + 1, liveByThread));
      }
      long sinceRenewalNanos = context.nowNanos() - registered.renewedNanos();
      if (sinceRenewalNanos < TimeUnit.SECONDS.toNanos(TTL_SECONDS) / RENEWALS_PER_TTL) {
        return new NextOperation(LIST_INSTANCES, this);
      }
      SortedMap<Integer, Instance> updated = new TreeMap<>(liveByThread);
      if (context.random().nextInt(EXIT_ONE_IN) > 0) {
        updated.put(
            thread, new Instance(registered.name(), registered.lease(), context.nowNanos()));
        return new NextOperation(
            new RevisionOperation.Renew(registered.name(), registered.lease()),
            new Instances(nextId, updated));
      }
      updated.remove(thread);
      Operation last =
          context.random().nextBoolean()
              ? new RevisionOperation.Leave(registered.name(), registered.lease())
              : LIST_INSTANCES; // The instance crashes: it just stops renewing.
      return new NextOperation(last, new Instances(nextId, updated));
    }

    @Override
    public Generator afterCompletion(OperationEvent.Completed completed) {
      Outcome outcome = completed.outcome();
      SortedMap<Integer, Instance> updated = new TreeMap<>(liveByThread);
      if (completed.operation() instanceof RevisionOperation.Register instance
          && outcome instanceof Outcome.Ok) {
        long lease = RevisionOperation.metaLong(outcome, RevisionOperation.LEASE);
        updated.put(
            completed.thread(), new Instance(instance.instance(), lease, completed.timeNanos()));
      } else if (completed.operation() instanceof RevisionOperation.Renew
          && outcome instanceof Outcome.Fail(var error)
          && error.code().equals("not-found")) {
        updated.remove(completed.thread());
      }
      return updated.equals(liveByThread) ? this : new Instances(nextId, updated);
    }
  }
}
