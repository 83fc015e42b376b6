package dev.faultline.checkers.revisions;

import dev.faultline.checkers.About;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.revisions.RevisionHistory.RevisionBatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks service discovery against the leases of registered instances: a live instance must not be
 * missing, and one that left long ago must not be listed.
 *
 * <p>The history's clock is compared with the store's, which is assumed to run no faster than
 * {@link #TRUSTED_TTL_FRACTION} allows. Once the history records a clock fault, the time-based
 * checks are disabled.
 *
 * <p>A lease may outlast its time to live, because the store does not expire leases while it has no
 * leader, and a new leader restarts them. An instance is therefore reported as stale only after a
 * stable period of twice the time to live plus {@link #EXPIRY_GRACE_NANOS}, which allows for a
 * leader change that no client noticed. The cluster is stable while no fault is active, no request
 * fails, and responses that require a leader keep arriving.
 */
final class InstanceChecker {

  /**
   * The fraction of a time to live that is relied on, to allow for a store clock that runs slightly
   * fast.
   */
  private static final double TRUSTED_TTL_FRACTION = 0.95;

  private static final String NOT_FOUND_ERROR_CODE = "not-found";

  private static final long EXPIRY_GRACE_NANOS = TimeUnit.SECONDS.toNanos(4);

  /** The longest gap between responses that still counts as stable. Elections take longer. */
  private static final long MAX_RESPONSE_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * An instance that registered a key under a lease, as known from its own operations.
   *
   * <p>A renewal extends the lease by its time to live from when the store processes it, which is
   * after it was sent. The lease is therefore guaranteed to exist for the time to live after the
   * last successful renewal was sent.
   */
  private static final class Instance {
    private final String name;
    private final long registrationRevision;
    private final long ttlNanos;

    private int lastRenewalInvocation;
    private long guaranteedUntilNanos;

    /**
     * The latest time at which the store may have received a renewal. It does not apply while a
     * renewal is pending.
     */
    private long latestRenewalNanos;

    private boolean isRenewalPending;
    private int leaveInvocation = -1;
    private long leaveRevision = Write.UNKNOWN;

    private Instance(String name, long registrationRevision, long ttlNanos) {
      this.name = name;
      this.registrationRevision = registrationRevision;
      this.ttlNanos = ttlNanos;
    }

    private void recordRenewal(int invocation, long sentNanos) {
      if (sentNanos + ttlNanos > guaranteedUntilNanos) {
        lastRenewalInvocation = invocation;
        guaranteedUntilNanos = sentNanos + ttlNanos;
      }
    }
  }

  private final History history;

  /** The names that were registered more than once, so that it is unknown which lease applies. */
  private final Set<String> reusedNames = new HashSet<>();

  private final SortedMap<String, Instance> instancesByName = new TreeMap<>();
  private final List<InvariantViolation> violations = new ArrayList<>();
  private long stableSinceNanos;
  private long lastResponseNanos;
  private int activeFaultCount;
  private boolean sawClockFault;

  private InstanceChecker(RevisionHistory recorded) {
    history = recorded.history;
    Set<String> registered = new HashSet<>();
    recorded.writes.stream()
        .filter(write -> write.isLeased && !write.hasFailed())
        .flatMap(write -> write.changes.keySet().stream())
        .filter(name -> !registered.add(name))
        .forEach(reusedNames::add);
  }

  static List<InvariantViolation> check(RevisionHistory recorded) {
    InstanceChecker checker = new InstanceChecker(recorded);
    for (int i = 0; i < checker.history.size(); i++) {
      if (checker.history.process(i) == Event.NEMESIS) {
        checker.onNemesisEvent(i);
      } else if (checker.history.type(i) == EventType.INVOKE) {
        checker.onInvocation(i);
      } else {
        checker.onCompletion(i);
      }
    }
    return checker.violations;
  }

  private void onNemesisEvent(int event) {
    String f = history.f(event);
    stableSinceNanos = history.timeNanos(event);
    activeFaultCount += f.equals("start") ? 1 : f.equals("stop") ? -1 : 0;
    sawClockFault |=
        RevisionHistory.membersOrEmpty(history.value(event)).get("fault")
                instanceof Json.Text(String fault)
            && fault.startsWith("clock");
  }

  private void onInvocation(int event) {
    Instance instance = instanceNamedBy(event);
    if (instance != null) {
      instance.leaveInvocation =
          history.f(event).equals("leave") ? event : instance.leaveInvocation;
      instance.isRenewalPending |= history.f(event).equals("renew");
    }
  }

  private void onCompletion(int event) {
    String f = history.f(event);
    if (!f.equals("watch")) { // Any node can serve a watch without a leader.
      updateStablePeriod(event);
    }
    int invocation = history.counterpart(event);
    Instance instance = instanceNamedBy(invocation);
    if (instance != null && f.equals("renew")) {
      recordRenewal(invocation, event, instance);
    }
    if (history.type(event) != EventType.OK) {
      return;
    }
    if (instance != null && f.equals("leave")) {
      instance.leaveRevision = RevisionHistory.number(history, event, RevisionHistory.REVISION);
    }
    switch (history.value(event)) {
      case Json.Obj(Map<String, Json> members) when f.equals(RevisionHistory.LEASED_WRITE) ->
          members.keySet().stream()
              .filter(name -> !reusedNames.contains(name))
              .forEach(name -> onRegistered(invocation, event, name));
      case Json.Obj(Map<String, Json> listedInstances) when f.equals("read") ->
          checkRead(invocation, event, listedInstances);
      case Json.Array(List<Json> parts) when f.equals("watch") ->
          parts.forEach(batch -> checkWatchedRemovals(event, RevisionBatch.of(batch)));
      default -> {
        // Other operations reveal nothing about current registrations.
      }
    }
  }

  private void updateStablePeriod(int event) {
    long nowNanos = history.timeNanos(event);
    boolean isServed = history.type(event) == EventType.OK || isNotFound(event);
    if (!isServed || nowNanos - lastResponseNanos > MAX_RESPONSE_GAP_NANOS) {
      stableSinceNanos = nowNanos;
    }
    if (isServed) {
      lastResponseNanos = nowNanos;
    }
  }

  private boolean isNotFound(int event) {
    OperationError error = history.error(event);
    return error != null && error.code().equals(NOT_FOUND_ERROR_CODE);
  }

  private @Nullable Instance instanceNamedBy(int invocation) {
    return history.value(invocation) instanceof Json.Text(String name)
        ? instancesByName.get(name)
        : null;
  }

  private void onRegistered(int invocation, int completion, String name) {
    Instance instance =
        new Instance(
            name,
            RevisionHistory.number(history, completion, RevisionHistory.REVISION),
            TimeUnit.SECONDS.toNanos(RevisionHistory.number(history, completion, "ttlSeconds")));
    instance.recordRenewal(invocation, history.timeNanos(invocation));
    instance.latestRenewalNanos = history.timeNanos(completion);
    instancesByName.put(name, instance);
  }

  /**
   * Records the outcome of a renewal, and reports a lease that was gone while it was still
   * guaranteed.
   */
  private void recordRenewal(int invocation, int completion, Instance instance) {
    if (isNotFound(completion) && isLeaseGuaranteed(instance, completion)) {
      addViolation(
          RevisionAnomaly.LOST_LEASE,
          completion,
          () -> "could not renew %s at %s, " + describeLastRenewal(instance),
          instance);
    }
    if (history.type(completion) == EventType.OK) {
      instance.recordRenewal(invocation, history.timeNanos(invocation));
    }
    instance.isRenewalPending = false;
    instance.latestRenewalNanos = history.timeNanos(completion);
  }

  private void checkWatchedRemovals(int watchCompletion, RevisionBatch batch) {
    batch
        .changes()
        .forEach((name, value) -> {
          Instance instance = value.equals(Json.NULL) ? instancesByName.get(name) : null;
          if (instance != null
              && instance.registrationRevision < batch.revision()
              && isLeaseGuaranteed(instance, watchCompletion)) {
            addViolation(
                RevisionAnomaly.LOST_LEASE,
                watchCompletion,
                () -> "saw by %2$s that %1$s was removed, " + describeLastRenewal(instance),
                instance);
            instancesByName.remove(name);
          }
        });
  }

  private void checkRead(int invocation, int completion, Map<String, Json> listedInstances) {
    long revision = RevisionHistory.number(history, completion, RevisionHistory.REVISION);
    for (Instance instance : List.copyOf(instancesByName.values())) {
      RevisionAnomaly kind = RevisionAnomaly.STALE_REGISTRATION;
      Supplier<String> problem = null;
      if (!listedInstances.containsKey(instance.name)) {
        if (instance.registrationRevision <= revision && isLeaseGuaranteed(instance, completion)) {
          kind = RevisionAnomaly.LOST_LEASE;
          problem = () -> "did not find %s at %s, " + describeLastRenewal(instance);
        } else if (!isLeaseGuaranteed(instance, invocation)
            && history.timeNanos(invocation) - instance.latestRenewalNanos
                > 2 * instance.ttlNanos) {
          // No read is required to find it any more. Forget it, so that reads need not examine
          // every past instance.
          instancesByName.remove(instance.name);
        }
      } else if (instance.leaveRevision != Write.UNKNOWN && revision >= instance.leaveRevision) {
        problem =
            () ->
                "found %s at %s, although it had deregistered at revision "
                    + instance.leaveRevision;
      } else if (mustHaveExpired(instance, invocation)) {
        problem =
            () ->
                "found %%s at %%s, although its last renewal was at %s with a time to live of %s"
                    .formatted(
                        Times.instant(instance.latestRenewalNanos),
                        Times.duration(instance.ttlNanos));
      }
      if (problem != null) {
        addViolation(kind, completion, problem, instance);
        instancesByName.remove(instance.name);
      }
    }
  }

  /**
   * Records a violation observed by the process of {@code event}.
   *
   * @param format supplies a format string whose arguments are the name of {@code instance} and the
   *     time
   */
  private void addViolation(
      RevisionAnomaly kind, int event, Supplier<String> format, Instance instance) {

    Supplier<String> claim =
        () ->
            "client "
                + history.process(event)
                + " "
                + format.get().formatted(instance.name, new FindingFactory(history).timeOf(event));
    int other =
        instance.leaveInvocation < 0 ? instance.lastRenewalInvocation : instance.leaveInvocation;
    About about = About.NOTHING.withValue(instance.name, Json.NULL);
    violations.add(new InvariantViolation(kind, claim, about, other, history.counterpart(event)));
  }

  /** Returns whether {@code instance} is guaranteed to be registered until {@code event}. */
  private boolean isLeaseGuaranteed(Instance instance, int event) {
    long marginNanos = (long) (instance.ttlNanos * (1 - TRUSTED_TTL_FRACTION));
    return !sawClockFault
        && instance.leaveInvocation < 0
        && history.timeNanos(event) + marginNanos < instance.guaranteedUntilNanos;
  }

  private boolean mustHaveExpired(Instance instance, int invocation) {
    return !sawClockFault
        && activeFaultCount == 0
        && !instance.isRenewalPending
        && history.timeNanos(invocation) - Math.max(stableSinceNanos, instance.latestRenewalNanos)
            > 2 * instance.ttlNanos + EXPIRY_GRACE_NANOS;
  }

  private String describeLastRenewal(Instance instance) {
    return "although client %d had renewed it at %s for %s"
        .formatted(
            history.process(instance.lastRenewalInvocation),
            new FindingFactory(history).timeOf(instance.lastRenewalInvocation),
            Times.duration(instance.ttlNanos));
  }
}
