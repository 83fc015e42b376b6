package dev.faultline.checkers.revisions;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.revisions.Recorded.Part;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks service discovery against the leases of registered instances: a live instance must not be
 * missing, and one that left long ago must not be listed.
 *
 * <p>The history's clock is compared with the store's, which is assumed to run no faster than
 * {@link #PACE} allows. Once the history records a clock fault, the time-based checks are disabled.
 *
 * <p>A lease may outlast its time to live, because the store does not expire leases while it has no
 * leader, and a new leader restarts them. An instance is therefore reported as stale only after a
 * stable period of twice the time to live plus {@link #PATIENCE_NANOS}, which allows for a leader
 * change that no client noticed. The cluster is stable while no fault is active, no request fails,
 * and responses that require a leader keep arriving.
 */
final class InstanceChecker {

  /**
   * The fraction of a time to live that is relied on, to allow for a store clock that runs slightly
   * fast.
   */
  private static final double PACE = 0.95;

  private static final String GONE = "not-found";

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(4);

  /** The longest gap between responses that still counts as stable. Elections take longer. */
  private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * An instance that registered a key under a lease, as known from its own operations.
   *
   * <p>A renewal extends the lease by its time to live from when the store processes it, which is
   * after it was sent. The lease is therefore guaranteed to exist for the time to live after the
   * last successful renewal was sent.
   */
  private static final class Instance {
    private final String name;
    private final long revision;
    private final long ttlNanos;

    private int lastRenewal;
    private long safeUntilNanos;

    /**
     * The latest time at which the store may have received a renewal. It does not apply while a
     * renewal is pending.
     */
    private long lastWordNanos;

    private boolean isSpeaking;
    private int leave = -1;
    private long leftRevision = Write.UNKNOWN;

    private Instance(String name, long revision, long ttlNanos) {
      this.name = name;
      this.revision = revision;
      this.ttlNanos = ttlNanos;
    }

    private void renewed(int invocation, long sentNanos) {
      if (sentNanos + ttlNanos > safeUntilNanos) {
        lastRenewal = invocation;
        safeUntilNanos = sentNanos + ttlNanos;
      }
    }
  }

  private final History history;

  /** The names that were registered more than once, so that it is unknown which lease applies. */
  private final Set<String> shared = new HashSet<>();

  private final SortedMap<String, Instance> instances = new TreeMap<>();
  private final List<InvariantViolation> violations = new ArrayList<>();
  private long calmSinceNanos;
  private long lastAnswerNanos;
  private int faults;
  private boolean clocksAreWrong;

  private InstanceChecker(Recorded recorded) {
    history = recorded.history;
    Set<String> registered = new HashSet<>();
    recorded.writes.stream()
        .filter(write -> write.isLeased && !write.hasFailed())
        .flatMap(write -> write.changes.keySet().stream())
        .filter(name -> !registered.add(name))
        .forEach(shared::add);
  }

  static List<InvariantViolation> judge(Recorded recorded) {
    InstanceChecker judge = new InstanceChecker(recorded);
    for (int i = 0; i < judge.history.size(); i++) {
      if (judge.history.process(i) == Event.NEMESIS) {
        judge.disturbed(i);
      } else if (judge.history.type(i) == EventType.INVOKE) {
        judge.invoked(i);
      } else {
        judge.completed(i);
      }
    }
    return judge.violations;
  }

  private void disturbed(int event) {
    String f = history.f(event);
    calmSinceNanos = history.timeNanos(event);
    faults += f.equals("start") ? 1 : f.equals("stop") ? -1 : 0;
    clocksAreWrong |=
        Recorded.members(history.value(event)).get("fault") instanceof Json.Text(String fault)
            && fault.startsWith("clock");
  }

  private void invoked(int event) {
    Instance instance = named(event);
    if (instance != null) {
      instance.leave = history.f(event).equals("leave") ? event : instance.leave;
      instance.isSpeaking |= history.f(event).equals("renew");
    }
  }

  private void completed(int event) {
    String f = history.f(event);
    if (!f.equals("watch")) { // Any node can serve a watch without a leader.
      answered(event);
    }
    int sent = history.counterpart(event);
    Instance instance = named(sent);
    if (instance != null && f.equals("renew")) {
      renewed(sent, event, instance);
    }
    if (history.type(event) != EventType.OK) {
      return;
    }
    if (instance != null && f.equals("leave")) {
      instance.leftRevision = Recorded.number(history, event, Recorded.REVISION);
    }
    switch (history.value(event)) {
      case Json.Obj(Map<String, Json> members) when f.equals(Recorded.LEASED_WRITE) ->
          members.keySet().stream()
              .filter(name -> !shared.contains(name))
              .forEach(name -> registered(sent, event, name));
      case Json.Obj(Map<String, Json> found) when f.equals("read") -> read(sent, event, found);
      case Json.Array(List<Json> parts) when f.equals("watch") ->
          parts.forEach(part -> recordChanges(event, Part.of(part)));
      default -> {
        // Other operations reveal nothing about current registrations.
      }
    }
  }

  private void answered(int event) {
    long nowNanos = history.timeNanos(event);
    boolean isServed = history.type(event) == EventType.OK || saysGone(event);
    if (!isServed || nowNanos - lastAnswerNanos > SILENCE_NANOS) {
      calmSinceNanos = nowNanos;
    }
    if (isServed) {
      lastAnswerNanos = nowNanos;
    }
  }

  private boolean saysGone(int event) {
    OperationError error = history.error(event);
    return error != null && error.code().equals(GONE);
  }

  private @Nullable Instance named(int invocation) {
    return history.value(invocation) instanceof Json.Text(String name) ? instances.get(name) : null;
  }

  private void registered(int sent, int event, String name) {
    Instance instance =
        new Instance(
            name,
            Recorded.number(history, event, Recorded.REVISION),
            TimeUnit.SECONDS.toNanos(Recorded.number(history, event, "ttlSeconds")));
    instance.renewed(sent, history.timeNanos(sent));
    instance.lastWordNanos = history.timeNanos(event);
    instances.put(name, instance);
  }

  private void renewed(int sent, int event, Instance instance) {
    if (saysGone(event) && isSafe(instance, event)) {
      violated(
          RevisionAnomaly.LOST_LEASE,
          event,
          "could not renew %s at %s, " + renewal(instance),
          instance);
    }
    if (history.type(event) == EventType.OK) {
      instance.renewed(sent, history.timeNanos(sent));
    }
    instance.isSpeaking = false;
    instance.lastWordNanos = history.timeNanos(event);
  }

  private void recordChanges(int event, Part part) {
    part.changes()
        .forEach((name, value) -> {
          Instance instance = value.equals(Json.NULL) ? instances.get(name) : null;
          if (instance != null && instance.revision < part.revision() && isSafe(instance, event)) {
            violated(
                RevisionAnomaly.LOST_LEASE,
                event,
                "saw by %2$s that %1$s was removed, " + renewal(instance),
                instance);
            instances.remove(name);
          }
        });
  }

  private void read(int sent, int event, Map<String, Json> found) {
    long revision = Recorded.number(history, event, Recorded.REVISION);
    for (Instance instance : List.copyOf(instances.values())) {
      RevisionAnomaly kind = RevisionAnomaly.LINGERING_INSTANCE;
      String problem = null;
      if (!found.containsKey(instance.name)) {
        if (instance.revision <= revision && isSafe(instance, event)) {
          kind = RevisionAnomaly.LOST_LEASE;
          problem = "did not find %s at %s, " + renewal(instance);
        } else if (!isSafe(instance, sent)
            && history.timeNanos(sent) - instance.lastWordNanos > 2 * instance.ttlNanos) {
          // No read is required to find it any more. Forget it, so that reads need not examine
          // every past instance.
          instances.remove(instance.name);
        }
      } else if (instance.leftRevision != Write.UNKNOWN && revision >= instance.leftRevision) {
        problem =
            "found %s at %s, although it had deregistered at revision " + instance.leftRevision;
      } else if (isLongGone(instance, sent)) {
        problem =
            "found %%s at %%s, although its last renewal was at %s with a time to live of %s"
                .formatted(Times.moment(instance.lastWordNanos), Times.span(instance.ttlNanos));
      }
      if (problem != null) {
        violated(kind, event, problem, instance);
        instances.remove(instance.name);
      }
    }
  }

  /**
   * Records a violation observed by the process of {@code event}.
   *
   * @param what a format string whose arguments are the name of {@code instance} and the time
   */
  private void violated(RevisionAnomaly kind, int event, String what, Instance instance) {
    String moment = Times.moment(history.timeNanos(event));
    String claim = "client " + history.process(event) + " " + what.formatted(instance.name, moment);
    int other = instance.leave < 0 ? instance.lastRenewal : instance.leave;
    About about = About.NOTHING.withValue(instance.name, Json.NULL);
    violations.add(new InvariantViolation(kind, claim, about, other, history.counterpart(event)));
  }

  /** Returns whether {@code instance} is guaranteed to be registered until {@code event}. */
  private boolean isSafe(Instance instance, int event) {
    long slowNanos = (long) (instance.ttlNanos * (1 - PACE));
    return !clocksAreWrong
        && instance.leave < 0
        && history.timeNanos(event) + slowNanos < instance.safeUntilNanos;
  }

  private boolean isLongGone(Instance instance, int sent) {
    return !clocksAreWrong
        && faults == 0
        && !instance.isSpeaking
        && history.timeNanos(sent) - Math.max(calmSinceNanos, instance.lastWordNanos)
            > 2 * instance.ttlNanos + PATIENCE_NANOS;
  }

  private String renewal(Instance instance) {
    return "although client %d had renewed it at %s for %s"
        .formatted(
            history.process(instance.lastRenewal),
            Times.moment(history.timeNanos(instance.lastRenewal)),
            Times.span(instance.ttlNanos));
  }
}
