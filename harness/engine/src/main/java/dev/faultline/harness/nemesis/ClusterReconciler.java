package dev.faultline.harness.nemesis;

import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.nemesis.Reconciler.ReconcileResult;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.Link;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.ActiveFaults;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.OfferedFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the set of active faults and keeps the cluster in the state that they imply. Each node has
 * one reconciler each for its process, network, clocks and disk, and one more reconciler covers all
 * links.
 */
final class ClusterReconciler {

  private final Cluster cluster;
  private final ClusterAccess access;
  private final List<Node> nodes;
  private final Reconciler<Map<Link, LinkState>> links;

  /**
   * For each custom fault used so far, the reconciler of the set of nodes on which it is active.
   */
  private final Map<CustomFault, Reconciler<Set<String>>> customReconcilers = new LinkedHashMap<>();

  private ActiveFaults faults = ActiveFaults.NONE;

  ClusterReconciler(ClusterAccess access, Function<String, NodeActuator> actuators) {
    this.access = access;
    this.cluster = access.cluster;
    this.nodes =
        cluster.nodes().stream().map(name -> new Node(name, actuators.apply(name))).toList();
    this.links =
        new Reconciler<>(
            Map.of(),
            (states, onDone) ->
                callCluster("links could not be shaped", () -> cluster.shapeLinks(states), onDone));
  }

  /** The reconcilers of one node. */
  private final class Node {
    final String name;
    final NodeActuator actuator;
    final Reconciler<NodeCondition> process;

    /** Reconciles whether the node is connected to the network. */
    final Reconciler<Boolean> network;

    final Reconciler<ClockState> clock;
    final Reconciler<DiskState> disk;

    Node(String name, NodeActuator actuator) {
      this.name = name;
      this.actuator = actuator;
      process = new Reconciler<>(NodeCondition.RUNNING, actuator);
      network =
          new Reconciler<>(
              true,
              (isConnected, onDone) ->
                  callCluster(
                      name + (isConnected ? ": reconnecting failed" : ": disconnecting failed"),
                      () -> isConnected ? cluster.reconnect(name) : cluster.disconnect(name),
                      onDone));
      clock =
          new Reconciler<>(
              ClockState.NORMAL,
              (state, onDone) ->
                  callCluster(
                      name + ": setting its clocks failed",
                      () -> cluster.setClock(name, state),
                      onDone));
      disk =
          new Reconciler<>(
              DiskState.HEALTHY,
              (state, onDone) ->
                  callCluster(
                      name + ": setting its disk failed",
                      () -> cluster.setDisk(name, state),
                      onDone));
    }

    /**
     * Reconciles the node's disk. A node that exited because of a disk fault is restarted once the
     * disk works again.
     */
    void reconcileDisk(Consumer<ReconcileResult> onDone) {
      disk.reconcileTo(
          faults.combinedDiskState(name),
          result -> {
            NodeCondition condition = faults.expectedCondition(name);
            if (condition == NodeCondition.RUNNING
                && faults.combinedDiskState(name).returnsErrors()) {
              onDone.accept(result);
            } else {
              reconcileProcess(next -> onDone.accept(result.merge(next)));
            }
          });
    }

    /**
     * Reconciles the node's process. It is not restarted while a fault that may crash it is active.
     */
    void reconcileProcess(Consumer<ReconcileResult> onDone) {
      NodeCondition condition = faults.expectedCondition(name);
      if (condition == NodeCondition.RUNNING && faults.mayHaveCrashed(name)) {
        onDone.accept(ReconcileResult.OK);
      } else {
        process.reconcileTo(condition, onDone);
      }
    }
  }

  ActiveFaults faults() {
    return faults;
  }

  void add(ActiveFault fault, Consumer<ReconcileResult> onDone) {
    faults = faults.with(fault);
    reconcile(fault, onDone);
  }

  void remove(ActiveFault fault, Consumer<ReconcileResult> onDone) {
    faults = faults.without(fault.id());
    reconcile(fault, onDone);
  }

  /** Removes all faults, and reconciles every node and link without relying on cached state. */
  void clear(Consumer<ReconcileResult> onDone) {
    faults = ActiveFaults.NONE;
    nodes.forEach(node -> node.actuator.invalidateCache());
    // Nodes must be running again before custom faults are ended on them.
    reconcile(
        null,
        result -> {
          List<Consumer<Consumer<ReconcileResult>>> requests = new ArrayList<>();
          customReconcilers
              .keySet()
              .forEach(fault -> requests.add(done -> reconcileCustom(fault, nodes, done)));
          gather(requests, next -> onDone.accept(result.merge(next)));
        });
  }

  /**
   * Reconciles a custom fault with the active set, and restarts the nodes that it may have crashed.
   */
  private void reconcileCustom(
      CustomFault fault, List<Node> affected, Consumer<ReconcileResult> onDone) {
    customReconcilers
        .computeIfAbsent(
            fault,
            _ ->
                new Reconciler<>(
                    Set.of(),
                    (targets, done) ->
                        callCluster(
                            fault.label(),
                            ClusterAccess.LONG_ACTION_TIMEOUT,
                            () -> access.customFaults.apply(fault, targets),
                            done)))
        .reconcileTo(
            faults.nodesOf(fault),
            result -> {
              boolean mayCrashNodes =
                  access.customFaults.offer(fault).filter(OfferedFault::mayCrashNodes).isPresent();
              gather(
                  affected.stream()
                      .filter(_ -> mayCrashNodes)
                      .<Consumer<Consumer<ReconcileResult>>>map(node -> node::reconcileProcess)
                      .toList(),
                  next -> onDone.accept(result.merge(next)));
            });
  }

  /**
   * Requests the desired state for each part of the cluster that {@code changedFault} affects.
   * Requests follow the cluster's node order, so that the same plan makes the same calls.
   *
   * @param changedFault the fault that was added or removed; null for all processes and links, and
   *     everything else that was ever changed
   */
  private void reconcile(@Nullable ActiveFault changedFault, Consumer<ReconcileResult> onDone) {
    List<Consumer<Consumer<ReconcileResult>>> requests = new ArrayList<>();
    for (Node node : nodes) {
      if (changedFault == null
          ? node.disk.wasRequested()
          : changedFault.diskFaultNodes().contains(node.name)) {
        requests.add(node::reconcileDisk);
      } else if (changedFault == null || changedFault.halted().contains(node.name)) {
        requests.add(node::reconcileProcess);
      }
    }
    if (changedFault != null && changedFault.fault().kind() instanceof CustomFault fault) {
      List<Node> affected =
          nodes.stream().filter(node -> changedFault.targets().contains(node.name)).toList();
      requests.add(done -> reconcileCustom(fault, affected, done));
    }
    for (Node node : nodes) {
      if (changedFault == null
          ? node.network.wasRequested()
          : changedFault.disconnectedNodes().contains(node.name)) {
        requests.add(done -> node.network.reconcileTo(!faults.disconnected(node.name), done));
      }
    }
    for (Node node : nodes) {
      if (changedFault == null
          ? node.clock.wasRequested()
          : changedFault.clockFaultNodes().contains(node.name)) {
        requests.add(done -> node.clock.reconcileTo(faults.combinedClockState(node.name), done));
      }
    }
    if (changedFault == null || !changedFault.links().isEmpty()) {
      requests.add(done -> links.reconcileTo(faults.links(), done));
    }
    gather(requests, onDone);
  }

  /**
   * Issues all requests, and passes their combined outcome to {@code onDone} once all have
   * completed.
   */
  private static void gather(
      List<Consumer<Consumer<ReconcileResult>>> requests, Consumer<ReconcileResult> onDone) {
    if (requests.isEmpty()) {
      onDone.accept(ReconcileResult.OK);
      return;
    }
    List<ReconcileResult> results = new ArrayList<>();
    requests.forEach(request ->
        request.accept(result -> {
          results.add(result);
          if (results.size() == requests.size()) {
            onDone.accept(results.stream().reduce(ReconcileResult.OK, ReconcileResult::merge));
          }
        }));
  }

  private <T> void callCluster(
      String errorPrefix, Supplier<CompletionStage<T>> call, Consumer<ReconcileResult> onDone) {
    callCluster(errorPrefix, ClusterAccess.ACTION_TIMEOUT, call, onDone);
  }

  private <T> void callCluster(
      String errorPrefix,
      Duration deadline,
      Supplier<CompletionStage<T>> call,
      Consumer<ReconcileResult> onDone) {
    access.call(
        call,
        deadline,
        (value, error) ->
            onDone.accept(
                error == null
                    ? new ReconcileResult(List.of(), value instanceof Long skew ? skew : 0)
                    : ReconcileResult.harnessFailure(
                        errorPrefix + ": " + StageFailure.message(error))));
  }
}
