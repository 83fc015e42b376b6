package dev.faultline.harness.run.load;

import com.google.common.collect.Maps;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.stats.Rejections;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks which kinds of operation, and which keys, are failing. Confined to the scheduler's thread.
 */
public final class ServiceTracker {
  /** A kind with at least one in this many successes can be expected to occur again soon. */
  private static final int FREQUENT_ONE_IN = 20;

  /** A key is broken if it fails this often in a row while its node serves other keys. */
  private static final int MIN_ISOLATED_FAILURES = 5;

  private static final Duration KEY_IDLE_TIME = Duration.ofSeconds(2);
  private static final Duration SLOW_REQUEST_TIME = Duration.ofMillis(250);

  /** A node that sheds load is unlikely to begin with this many successes in a row. */
  private static final int MIN_SUCCESSES_OF_RELIABLE_NODE = 15;

  private record KindAndKey(String kind, String key) {}

  private record NodeAndAccess(String node, boolean isReadOnly) {}

  private final Map<String, ServiceRecord> byKind = new LinkedHashMap<>();
  private final Map<KindAndKey, ServiceRecord> byKey = new LinkedHashMap<>();

  private final Set<NodeAndAccess> servedBeforeFaults = new LinkedHashSet<>();

  /** The successes of each node before the faults, unless it failed soon after its first one. */
  private final Map<String, Integer> successesBeforeFaults = new LinkedHashMap<>();

  private final Set<String> unreliableNodes = new LinkedHashSet<>();

  private long recoveredNanos = Long.MAX_VALUE;
  private boolean haveFaultsBegun;
  private final Map<Integer, Long> pendingSinceNanosByProcess = new LinkedHashMap<>();

  public void recovered(long nanos) {
    recoveredNanos = nanos;
  }

  public void faultsBegin() {
    haveFaultsBegun = true;
  }

  public void restarting(String node) {
    byKind.values().forEach(kind -> kind.restarting(node));
  }

  /** Notes the start or the end of an operation. */
  public void observe(Event event) {
    if (event.type() == EventType.INVOKE) {
      pendingSinceNanosByProcess.put(event.process(), event.timeNanos());
    } else {
      pendingSinceNanosByProcess.remove(event.process());
    }
  }

  private boolean isIsolatedTimeout(FinishedOperation finished) {
    return errorOf(finished.outcome()).filter(ServiceTracker::isTimeout).isPresent()
        && successesBeforeFaults.getOrDefault(finished.node(), 0) >= MIN_SUCCESSES_OF_RELIABLE_NODE
        && byKind.values().stream()
            .anyMatch(
                kind -> kind.nodesServingSince(finished.invokedNanos()).contains(finished.node()));
  }

  private static boolean isTimeout(OperationError error) {
    return error.code().equals("timeout");
  }

  /** Takes an operation of the workload into account. */
  public void observe(FinishedOperation finished) {
    Operation operation = finished.operation();
    Optional<OperationError> error = errorOf(finished.outcome());
    if (isFailedComparison(finished)) {
      return;
    }
    String kind = kindOf(finished);
    ServiceRecord record = kind(kind);
    List<KindAndKey> keys =
        trackedKeys(operation).stream().map(key -> new KindAndKey(kind, key)).toList();
    if (isFailure(finished)) {
      for (KindAndKey key : keys) {
        ServiceRecord ofKey = byKey.computeIfAbsent(key, unused -> new ServiceRecord(kind));
        ofKey.failed(finished);
        // Transactions on a popular key can all conflict.
        if (record.isServedBy(finished.node())
            && !(operation instanceof Operation.Transaction)
            && !error.orElseThrow().code().equals("conflict")) {
          ofKey.countIsolatedFailure();
        }
      }
      record.failed(finished);
      // The load after the recovery may be too short to meet an intermittent hang again.
      if (haveFaultsBegun && RepeatedRequest.supports(operation) && isIsolatedTimeout(finished)) {
        record.countIsolatedTimeout();
      }
      if (!haveFaultsBegun
          && successesBeforeFaults.getOrDefault(finished.node(), 0) < MIN_SUCCESSES_OF_RELIABLE_NODE
          && successesBeforeFaults.remove(finished.node()) != null) {
        unreliableNodes.add(finished.node());
      }
      if (finished.invokedNanos() >= recoveredNanos
          && !isContended(finished)
          && successesBeforeFaults.values().stream()
              .anyMatch(count -> count >= MIN_SUCCESSES_OF_RELIABLE_NODE)) {
        record.requireReliability();
      }
      return;
    }
    record.succeeded(finished);
    keys.stream().map(byKey::get).filter(Objects::nonNull).forEach(key -> key.succeeded(finished));
    NodeAndAccess access = new NodeAndAccess(finished.node(), operation.isReadOnly());
    if (!haveFaultsBegun) {
      servedBeforeFaults.add(access);
      if (!unreliableNodes.contains(finished.node())) {
        successesBeforeFaults.merge(finished.node(), 1, Integer::sum);
      }
    }
    record.countServingNode(
        finished,
        node ->
            servedBeforeFaults.contains(new NodeAndAccess(node, operation.isReadOnly()))
                || servedBeforeFaults.contains(new NodeAndAccess(node, false)));
  }

  /**
   * Returns the keys of an operation that can be sent again; of a transaction, those that it
   * writes.
   */
  private static List<String> trackedKeys(Operation operation) {
    if (!RepeatedRequest.supports(operation)) {
      return List.of();
    }
    return operation instanceof Operation.Transaction transaction
        ? transaction.operations().stream()
            .filter(step -> !step.isRead())
            .map(MicroOperation::key)
            .distinct()
            .toList()
        : operation.keys();
  }

  static Optional<OperationError> errorOf(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Ok unused -> Optional.empty();
      case Outcome.Fail(OperationError error) -> Optional.of(error);
      case Outcome.Info(OperationError error) -> Optional.of(error);
    };
  }

  /** A failed comparison does not show whether a matching one would succeed. */
  static boolean isFailedComparison(FinishedOperation finished) {
    return finished.wasServed() && !(finished.outcome() instanceof Outcome.Ok);
  }

  /** Returns whether the operation ended with an error that is not a legitimate rejection. */
  static boolean isFailure(FinishedOperation finished) {
    boolean isApplication = finished.operation() instanceof NamedOperation.Change;
    return errorOf(finished.outcome())
        .filter(error -> !Rejections.includes(error, isApplication))
        .isPresent();
  }

  static boolean isContended(FinishedOperation finished) {
    return errorOf(finished.outcome())
        .filter(error -> error.code().equals(LockOperation.LOCK_HELD))
        .isPresent();
  }

  static String kindOf(FinishedOperation finished) {
    return OutcomeCounts.kindOf(finished.operation().f(), finished.operation().value());
  }

  ServiceRecord kind(String kind) {
    return byKind.computeIfAbsent(kind, ServiceRecord::new);
  }

  Collection<ServiceRecord> kinds() {
    return byKind.values();
  }

  /**
   * Returns the kinds that are {@linkplain ServiceRecord#isFailing failing}, and then the keys,
   * those with the most and the latest failures first.
   */
  List<ServiceRecord> failing(long sinceNanos) {
    Comparator<ServiceRecord> bySuspicion =
        Comparator.comparingLong(ServiceRecord::consecutiveFailures)
            .thenComparingLong(key -> key.lastFailure().invokedNanos());
    return Stream.concat(
            byKind.values().stream()
                .filter(kind -> kind.isFailing(sinceNanos) || kind.isUnreliable()),
            byKey.values().stream()
                // The final reads have covered every key.
                .filter(
                    key -> key.isFailing(sinceNanos) && !key.lastFailure().operation().isReadOnly())
                .sorted(bySuspicion.reversed()))
        .toList();
  }

  /**
   * Returns whether everything that the workload often does has worked since {@code sinceNanos}.
   */
  public boolean hasServedSince(long sinceNanos) {
    Map<String, Long> isolatedFailuresByKey = new LinkedHashMap<>();
    keysFailingSince(sinceNanos)
        .forEach(
            (id, key) -> isolatedFailuresByKey.merge(id.key(), key.isolatedFailures(), Long::sum));
    long successes = byKind.values().stream().mapToLong(ServiceRecord::successes).sum();
    return byKind.values().stream()
            .noneMatch(kind ->
                (kind.successes() * FREQUENT_ONE_IN > successes
                        && kind.nodesServingSince(sinceNanos).isEmpty())
                    || kind.hasFailedSince(sinceNanos))
        && isolatedFailuresByKey.values().stream().allMatch(count -> count < MIN_ISOLATED_FAILURES);
  }

  /** Returns whether a slow request or a key that has just failed may yet turn out to be broken. */
  public boolean isUndecided(long sinceNanos, long nowNanos) {
    return pendingSinceNanosByProcess.values().stream()
            .anyMatch(invoked -> nowNanos - invoked > SLOW_REQUEST_TIME.toNanos())
        || keysFailingSince(sinceNanos).values().stream()
            .anyMatch(
                key -> nowNanos - key.lastFailure().completedNanos() < KEY_IDLE_TIME.toNanos());
  }

  private Map<KindAndKey, ServiceRecord> keysFailingSince(long nanos) {
    return Maps.filterValues(byKey, key -> key.hasFailedSince(nanos));
  }
}
