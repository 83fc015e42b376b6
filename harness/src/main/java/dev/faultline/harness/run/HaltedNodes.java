package dev.faultline.harness.run;

import dev.faultline.checkers.Counted;
import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultKind;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks kills and pauses against the clients' operations. If a node both receives and answers an
 * operation while it is supposedly down or paused, the signal missed the server, for example
 * because a service manager runs it. Confined to the event loop.
 */
final class HaltedNodes {

  private static final long NOT_IN_PLACE = Long.MAX_VALUE;

  /** A fault that stops or restarts the processes of its targets. */
  private static final class Halt {
    final List<String> targets;

    /** The targets that no other such fault shares. The other fault may briefly start a node. */
    final Set<String> watched = new LinkedHashSet<>();

    final Map<String, Integer> answers = new TreeMap<>();
    long sinceNanos = NOT_IN_PLACE;

    Halt(List<String> targets) {
      this.targets = targets;
    }
  }

  private final Map<String, Halt> active = new LinkedHashMap<>();

  void started(FaultRecord fault) {
    FaultKind kind = fault.fault().kind();
    boolean halts = kind == StandardFault.KILL || kind == StandardFault.PAUSE;
    boolean restarts = kind == StandardFault.MEMBER || kind instanceof CustomFault;
    if (fault.effect() != Effect.PENDING || !(halts || restarts)) {
      return;
    }
    Halt halt = new Halt(fault.targets());
    if (halts) {
      halt.watched.addAll(halt.targets);
    }
    for (Halt other : active.values()) {
      halt.targets.forEach(other.watched::remove);
      other.targets.forEach(halt.watched::remove);
    }
    active.put(fault.id(), halt);
  }

  /** Starts counting the operations that are invoked after {@code nowNanos}. */
  void placed(String id, long nowNanos) {
    Halt halt = active.get(id);
    if (halt != null) {
      halt.sinceNanos = nowNanos;
    }
  }

  /** Stops counting, because the nodes are about to be restarted or resumed. */
  void removing(String id) {
    Halt halt = active.get(id);
    if (halt != null) {
      halt.watched.clear();
    }
  }

  void observe(FinishedOperation finished) {
    if (active.isEmpty() || !finished.wasServed() || !needsServer(finished.operation())) {
      return;
    }
    for (Halt halt : active.values()) {
      if (finished.invokedNanos() > halt.sinceNanos) {
        halt.watched.stream()
            .filter(node -> node.equals(finished.node()) || node.equals(finished.finalNode()))
            .forEach(node -> halt.answers.merge(node, 1, Integer::sum));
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
  FaultRecord stopped(FaultRecord fault) {
    Halt halt = active.remove(fault.id());
    if (halt == null || halt.answers.isEmpty()) {
      return fault;
    }
    return fault.with(
        Effect.INEFFECTIVE,
        "%s while %s; the server probably runs outside the node's process tree"
            .formatted(
                halt.answers.entrySet().stream()
                    .map(node ->
                        node.getKey() + " answered " + Counted.of(node.getValue(), "operation"))
                    .collect(Collectors.joining(" and ")),
                fault.fault().kind() == StandardFault.KILL ? "killed" : "paused"));
  }
}
