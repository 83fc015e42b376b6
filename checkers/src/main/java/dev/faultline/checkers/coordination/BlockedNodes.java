package dev.faultline.checkers.coordination;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Times;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Finds nodes through which a free lock or leadership cannot be acquired after the cluster has
 * recovered.
 *
 * <p>A long wait alone proves nothing, because a lease may outlive its TTL. So another node must
 * first have granted the resource in the final phase, which shows that the earlier leases are gone.
 * After that, every attempt must have been refused by one node, which was responding, for longer
 * than a lease that was left behind can last.
 */
final class BlockedNodes {

  /**
   * The time allowed for an acquisition beyond the lease. Systems check for expired leases only
   * periodically.
   */
  static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int MIN_REFUSALS = 3;

  /** A client that gave up sooner may not have left the node enough time. */
  private static final long MIN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

  /** The final attempts on one resource. */
  private static final class Attempts {
    /** The completion of the last successful attempt, or -1. */
    int lastSuccess = -1;

    /** The refusals since the resource was last, or may last have been, in use; by node. */
    final Map<String, List<Integer>> refusals = new LinkedHashMap<>();

    final List<String> grantingNodes = new ArrayList<>();
  }

  private BlockedNodes() {}

  static List<Finding> find(History history, LockFunctions functions) {
    List<Phase> phases = FaultWindows.of(history).phases();
    if (!history.hasTimes()
        || phases.stream().noneMatch(each -> each.name().equals(Phase.RECOVERED))) {
      return List.of();
    }
    int finalPhaseEvent = history.size();
    int lastElection = 0; // A new leader of the cluster restarts all leases.
    for (Phase phase : phases) {
      finalPhaseEvent = phase.name().equals(Phase.FINAL) ? phase.event() : finalPhaseEvent;
      lastElection = phase.name().equals("leader") ? phase.event() : lastElection;
    }
    FindingFactory findingFactory = new FindingFactory(history);
    Map<String, Attempts> resources = new LinkedHashMap<>();
    long leaseNanos = 0;
    for (int i = 0; i < history.size(); i++) {
      if (history.f(i).equals(LockFunctions.GRANT)
          && history.value(i) instanceof Json.Int(long seconds)) {
        leaseNanos = Math.max(leaseNanos, TimeUnit.SECONDS.toNanos(seconds));
      }
      String node = history.node(i);
      if (i > finalPhaseEvent
          && node != null
          && history.type(i) != EventType.INVOKE
          && history.process(i) >= 0) {
        Attempts attempts = resources.computeIfAbsent(findingFactory.key(i), _ -> new Attempts());
        boolean acquires =
            history.f(i).equals(functions.acquire())
                || history.f(i).equals(LockFunctions.TAKE_OVER);
        boolean uses =
            history.f(i).equals(functions.write()) || history.f(i).equals(functions.release());
        if (acquires && history.type(i) == EventType.OK) {
          attempts.lastSuccess = i;
          attempts.grantingNodes.add(node);
        }
        if (uses || (acquires && history.type(i) != EventType.FAIL)) {
          attempts.refusals.clear();
        } else if (acquires && i > lastElection && wasRefusedOrWaitedInVain(history, i)) {
          attempts.refusals.computeIfAbsent(node, _ -> new ArrayList<>()).add(i);
        }
      }
    }
    List<Finding> findings = new ArrayList<>();
    long limitNanos = leaseNanos + GRACE_NANOS;
    resources.forEach((key, attempts) -> {
      attempts.refusals.forEach((node, refusals) -> {
        long nanos = history.timeNanos(refusals.getLast()) - history.timeNanos(refusals.getFirst());
        if (attempts.lastSuccess >= 0
            && !attempts.grantingNodes.contains(node)
            && refusals.size() >= MIN_REFUSALS
            && nanos > limitNanos) {
          Supplier<String> claim =
              () ->
                  "%s through %s failed in %s after the cluster had recovered, although %s had granted it at %s and no client held it"
                      .formatted(
                          Plurals.of(refusals.size(), "attempt"),
                          node,
                          Times.duration(nanos),
                          attempts.grantingNodes.getLast(),
                          Times.instant(history.timeNanos(attempts.lastSuccess)));
          findings.add(
              findingFactory
                  .violation(
                      CoordinationAnomaly.BLOCKED_NODE,
                      key,
                      claim,
                      attempts.lastSuccess,
                      refusals.getFirst(),
                      refusals.getLast())
                  .with(About.NOTHING.withNodes(node)));
        }
      });
    });
    return Collections.unmodifiableList(findings);
  }

  private static boolean wasRefusedOrWaitedInVain(History history, int event) {
    OperationError error = history.error(event);
    long waitedNanos = history.timeNanos(event) - history.timeNanos(history.counterpart(event));
    return error != null
        && (error.code().equals(LockFunctions.TAKEN)
            || (error.code().equals(LockFunctions.GAVE_UP) && waitedNanos >= MIN_WAIT_NANOS));
  }
}
