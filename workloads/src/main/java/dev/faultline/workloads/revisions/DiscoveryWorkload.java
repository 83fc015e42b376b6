package dev.faultline.workloads.revisions;

import dev.faultline.workloads.StandardWorkload;
import dev.faultline.workloads.WorkloadFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Supply;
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
  private static final String PREFIX = "i";

  /** The shortest TTL that etcd grants. */
  private static final long TTL_SECONDS = 2;

  /** Slightly longer than the time that the checker allows for the last instances to expire. */
  private static final Duration EXPIRY_WAIT = Duration.ofSeconds(10);

  private static final Duration LIST_INTERVAL = Duration.ofMillis(200);
  private static final RevisionOperation LIST = new RevisionOperation.ListKeys(PREFIX);

  /** The factory of the {@code discovery} workload. */
  public static final WorkloadFactory FACTORY =
      new WorkloadFactory(
          NAME,
          "Service discovery: instances register with leases, renew them, and leave or die. Checks that live instances are listed and departed ones are not.",
          List.of(WatchedWorkload.BOOKMARKS),
          chosen -> withExpiryWait(watched(chosen.of(WatchedWorkload.BOOKMARKS))));

  private DiscoveryWorkload() {}

  /** Returns the workload. It trusts clocks, because lease expiry depends on the leader's clock. */
  private static StandardWorkload watched(boolean bookmarks) {
    return new WatchedWorkload(PREFIX, LIST, bookmarks, new Instances(1, new TreeMap<>()))
        .named(NAME, true, "register", "renew", "leave", "read", "watch");
  }

  private static StandardWorkload withExpiryWait(StandardWorkload workload) {
    Generator looks = Generators.draw(unused -> LIST).delay(LIST_INTERVAL).timeLimit(EXPIRY_WAIT);
    return workload.endingWith((nodes, used) -> looks.then(workload.finalPhase(nodes, used)));
  }

  /**
   * Generates the life cycle of instances, which register, renew their leases, and then leave or
   * crash. Each thread runs one instance at a time, and lists all instances between renewals.
   */
  private record Instances(long next, SortedMap<Integer, Instance> alive) implements Supply {

    /** The number of renewals per TTL. */
    private static final int RENEWALS = 3;

    private static final int ENDS_ONE_IN = 12;

    /**
     * A registered instance and its lease.
     *
     * @param renewedNanos when it registered or last requested a renewal
     */
    record Instance(String name, long lease, long renewedNanos) {}

    @Override
    public Draw draw(Context context, int thread) {
      Instance registered = alive.get(thread);
      if (registered == null) {
        return new Draw(
            new RevisionOperation.Register(PREFIX + next, next, TTL_SECONDS),
            new Instances(next + 1, alive));
      }
      long unheard = context.nowNanos() - registered.renewedNanos();
      if (unheard < TimeUnit.SECONDS.toNanos(TTL_SECONDS) / RENEWALS) {
        return new Draw(LIST, this);
      }
      SortedMap<Integer, Instance> after = new TreeMap<>(alive);
      if (context.random().nextInt(ENDS_ONE_IN) > 0) {
        after.put(thread, new Instance(registered.name(), registered.lease(), context.nowNanos()));
        return new Draw(
            new RevisionOperation.Renew(registered.name(), registered.lease()),
            new Instances(next, after));
      }
      after.remove(thread);
      Operation last =
          context.random().nextBoolean()
              ? new RevisionOperation.Leave(registered.name(), registered.lease())
              : LIST; // The instance crashes: it just stops renewing.
      return new Draw(last, new Instances(next, after));
    }

    @Override
    public Generator after(OperationEvent.Completed completed) {
      Outcome outcome = completed.outcome();
      SortedMap<Integer, Instance> now = new TreeMap<>(alive);
      if (completed.operation() instanceof RevisionOperation.Register instance
          && outcome instanceof Outcome.Ok) {
        long lease = RevisionOperation.metaLong(outcome, RevisionOperation.LEASE);
        now.put(
            completed.thread(), new Instance(instance.instance(), lease, completed.timeNanos()));
      } else if (completed.operation() instanceof RevisionOperation.Renew
          && outcome instanceof Outcome.Fail(var error)
          && error.code().equals("not-found")) {
        now.remove(completed.thread());
      }
      return now.equals(alive) ? this : new Instances(next, now);
    }
  }
}
