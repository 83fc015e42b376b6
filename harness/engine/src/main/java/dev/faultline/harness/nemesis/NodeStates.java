package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.NodeCondition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a plan has done to each node: which have exited, which have the new version, and whose data
 * is damaged. Confined to the event loop.
 *
 * <p>Two kinds of exit are not crashes. A node may refuse to run on damaged data, and then stays
 * down. It may also refuse a rollback once every node has had the new version, as etcd does. It is
 * then upgraded again, and no other node is rolled back. A crash is no way to refuse a rollback.
 */
final class NodeStates {

  /** The nodes that were found to have exited unexpectedly. */
  final Set<String> exited = new HashSet<>();

  /** The state in which each node was last observed before an action changed it. */
  final Map<String, NodeCondition> lastObserved = new HashMap<>();

  /** When each node was last known to be out of the cluster. Later faults do not clear this. */
  final Map<String, Long> lastAbsentNanos = new HashMap<>();

  private final Set<String> upgraded = new LinkedHashSet<>();

  private final Set<String> damaged = new LinkedHashSet<>();

  /** The nodes that have refused a rollback, and have not been started since. */
  private final Set<String> refusedRollback = new LinkedHashSet<>();

  private boolean wereAllUpgraded;

  private Optional<String> firstToRefuseRollback = Optional.empty();

  private Optional<String> firstCrashed = Optional.empty();

  private final RestartSettings settings;
  private final FaultLog log;

  NodeStates(RestartSettings settings, FaultLog log) {
    this.settings = settings;
    this.log = log;
  }

  boolean isUpgraded(String node) {
    return upgraded.contains(node);
  }

  boolean areAllUpgraded() {
    return upgraded.containsAll(settings.upgradable());
  }

  boolean wereAllUpgraded() {
    return wereAllUpgraded;
  }

  /** Returns whether a node has crashed during an upgrade. */
  boolean hasCrashed() {
    return firstCrashed.isPresent();
  }

  /** Returns why {@code node} must keep its version; empty if it may change. */
  Optional<String> versionChangeBlocker(String node, boolean isUpgrade) {
    if (upgraded.contains(node) == isUpgrade) {
      return Optional.of(node + " already has that version");
    }
    return firstCrashed
        .filter(_ -> !refusedRollback.contains(node))
        .map(other -> other + " has crashed")
        .or(() ->
            firstToRefuseRollback
                .filter(_ -> !isUpgrade)
                .map(other -> other + " refused its rollback"));
  }

  void recordInstalledVersion(String node, boolean isUpgraded) {
    var _ = isUpgraded ? upgraded.add(node) : upgraded.remove(node);
    wereAllUpgraded |= areAllUpgraded();
    log.version(node, isUpgraded, Optional.empty());
  }

  void recordDamage(String node, Damage damage) {
    damaged.add(node);
    log.corrupted(node, damage);
  }

  /** Returns whether an exit of {@code node} would be a refusal rather than a crash. */
  boolean mayRefuseToRun(String node) {
    return damaged.contains(node)
        || refusedRollback.contains(node)
        || (wereAllUpgraded && settings.upgradable().contains(node) && !upgraded.contains(node));
  }

  /** Returns whether {@code node} is to be started again although it has exited. */
  boolean mayRestart(String node) {
    return refusedRollback.contains(node) && upgraded.contains(node);
  }

  boolean hasRefusedRollback(String node) {
    return refusedRollback.contains(node);
  }

  void recordRestart(String node) {
    if (upgraded.contains(node)) {
      refusedRollback.remove(node);
    }
  }

  /** Records an exit that a query of the node has revealed. */
  void recordExit(String node) {
    // The cluster reports a refusal itself, with its exit code.
    if (!mayRefuseToRun(node) && exited.add(node)) {
      log.nodeExited(node);
    }
  }

  /** Records an exit that the cluster has reported, and returns whether it is a refusal. */
  boolean exitReported(String node, boolean isOrderly) {
    if (damaged.contains(node)) {
      exited.add(node);
      return true;
    }
    if (!mayRefuseToRun(node) || !isOrderly) {
      if (!settings.upgradable().isEmpty()) {
        exited.add(node);
        firstCrashed = firstCrashed.or(() -> Optional.of(node));
      }
      return false;
    }
    firstToRefuseRollback = firstToRefuseRollback.or(() -> Optional.of(node));
    refusedRollback.add(node);
    return true;
  }
}
