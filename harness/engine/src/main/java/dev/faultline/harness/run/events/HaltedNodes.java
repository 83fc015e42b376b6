package dev.faultline.harness.run.events;

import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.FaultAction;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks kills and pauses against the clients' operations. If a node both receives and answers an
 * operation while it is supposedly down or paused, the signal missed the server, for example
 * because a service manager runs it. Confined to the event loop.
 */
final class HaltedNodes {

  /** A fault that stops or restarts the processes of its targets. */
  private static final class Halt {
    final List<String> targets;
    final boolean isKillOrPause;
    final Map<String, Integer> responsesWhileHaltedByNode = new TreeMap<>();

    /** Whether its targets must be silent. Not while it is being injected or removed. */
    boolean expectsSilence;

    Halt(List<String> targets, boolean isKillOrPause) {
      this.targets = targets;
      this.isKillOrPause = isKillOrPause;
    }
  }

  private final Map<String, Halt> activeHaltsByFaultId = new LinkedHashMap<>();

  /**
   * When a fault was last injected or removed on each node. The node may have run just before: a
   * killed node that is also paused is started, and then paused again.
   */
  private final Map<String, Long> changedNanos = new HashMap<>();

  void onFaultStarted(FaultRecord fault) {
    FaultAction action = fault.fault().action();
    boolean halts =
        action instanceof FaultAction.Halt && action.condition() != NodeCondition.ABSENT;
    if (fault.effect() == Effect.PENDING && (halts || action.mayRestartTargets())) {
      activeHaltsByFaultId.put(fault.id(), new Halt(fault.targets(), halts));
    }
  }

  /** Starts counting the operations that are invoked after {@code nowNanos}. */
  void applied(String id, long nowNanos) {
    Halt halt = activeHaltsByFaultId.get(id);
    if (halt != null) {
      halt.expectsSilence = halt.isKillOrPause;
      halt.targets.forEach(node -> changedNanos.put(node, nowNanos));
    }
  }

  /** Stops counting, because the nodes are about to be restarted or resumed. */
  void removing(String id) {
    Halt halt = activeHaltsByFaultId.get(id);
    if (halt != null) {
      halt.expectsSilence = false;
    }
  }

  void countResponseFromHaltedNode(FinishedOperation finished) {
    if (activeHaltsByFaultId.isEmpty()
        || !finished.wasServed()
        || !needsServer(finished.operation())) {
      return;
    }
    for (String node : new TreeSet<>(List.of(finished.node(), finished.finalNode()))) {
      List<Halt> halts =
          activeHaltsByFaultId.values().stream()
              .filter(halt -> halt.targets.contains(node))
              .toList();
      if (halts.stream().allMatch(halt -> halt.expectsSilence)
          && finished.invokedNanos() > changedNanos.getOrDefault(node, Long.MAX_VALUE)) {
        halts.forEach(halt -> halt.responsesWhileHaltedByNode.merge(node, 1, Integer::sum));
      }
    }
  }

  /** Excludes operations that a client may complete from its own state, such as polling a watch. */
  private static boolean needsServer(Operation operation) {
    return !(operation instanceof Operation.Other)
        || operation instanceof NamedOperation
        || operation instanceof StoredOperation;
  }

  /** Returns {@code fault}, marked as ineffective if one of its targets kept answering. */
  FaultRecord stopped(FaultRecord fault, long nowNanos) {
    Halt halt = activeHaltsByFaultId.remove(fault.id());
    if (halt == null) {
      return fault;
    }
    halt.targets.forEach(node -> changedNanos.put(node, nowNanos));
    if (halt.responsesWhileHaltedByNode.isEmpty()) {
      return fault;
    }
    return fault.with(
        Effect.INEFFECTIVE,
        "%s while %s; the server probably runs outside the node's process tree"
            .formatted(
                halt.responsesWhileHaltedByNode.entrySet().stream()
                    .map(node ->
                        node.getKey() + " answered " + Plurals.of(node.getValue(), "operation"))
                    .collect(Collectors.joining(" and ")),
                fault.fault().action().killsTargets() ? "killed" : "paused"));
  }
}
