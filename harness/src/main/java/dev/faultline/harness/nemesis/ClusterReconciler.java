package dev.faultline.harness.nemesis;

import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.nemesis.Reconciler.Settled;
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
  private final Map<CustomFault, Reconciler<Set<String>>> custom = new LinkedHashMap<>();

  private ActiveFaults faults = ActiveFaults.NONE;

  ClusterReconciler(ClusterAccess access, Function<String, NodeActuator> actuators) {
    this.access = access;
    this.cluster = access.cluster;
    this.nodes =
        cluster.nodes().stream().map(name -> new Node(name, actuators.apply(name))).toList();
    this.links =
        new Reconciler<>(
            Map.of(),
            (states, then) ->
                act("links could not be shaped", () -> cluster.shapeLinks(states), then));
  }

  /** The reconcilers of one node. */
  private final class Node {
    final String name;
    final NodeActuator actuator;
    final Reconciler<NodeCondition> process;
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
              (plugged, then) ->
                  act(
                      name + (plugged ? ": plugging in failed" : ": unplugging failed"),
                      () -> plugged ? cluster.plugIn(name) : cluster.unplug(name),
                      then));
      clock =
          new Reconciler<>(
              ClockState.RIGHT,
              (state, then) ->
                  act(
                      name + ": setting its clocks failed",
                      () -> cluster.setClock(name, state),
                      then));
      disk =
          new Reconciler<>(
              DiskState.GOOD,
              (state, then) ->
                  act(
                      name + ": setting its disk failed",
                      () -> cluster.setDisk(name, state),
                      then));
    }

    /**
     * Reconciles the node's disk. A node that exited because of a disk fault is restarted once the
     * disk works again.
     */
    void reconcileDisk(Consumer<Settled> then) {
      disk.reconcileTo(
          faults.disk(name),
          settled -> {
            NodeCondition condition = faults.condition(name);
            if (condition == NodeCondition.RUNNING && faults.disk(name).refuses()) {
              then.accept(settled);
            } else {
              reconcileProcess(also -> then.accept(settled.and(also)));
            }
          });
    }

    /**
     * Reconciles the node's process. It is not restarted while a fault that may crash it is active.
     */
    void reconcileProcess(Consumer<Settled> then) {
      NodeCondition condition = faults.condition(name);
      if (condition == NodeCondition.RUNNING && faults.mayHaveCrashed(name)) {
        then.accept(Settled.OK);
      } else {
        process.reconcileTo(condition, then);
      }
    }
  }

  ActiveFaults faults() {
    return faults;
  }

  void add(ActiveFault fault, Consumer<Settled> then) {
    faults = faults.with(fault);
    reconcile(fault, then);
  }

  void remove(ActiveFault fault, Consumer<Settled> then) {
    faults = faults.without(fault.id());
    reconcile(fault, then);
  }

  /** Removes all faults, and reconciles every node and link without relying on cached state. */
  void clear(Consumer<Settled> then) {
    faults = ActiveFaults.NONE;
    nodes.forEach(node -> node.actuator.forget());
    // Nodes must be running again before custom faults are ended on them.
    reconcile(
        null,
        settled -> {
          List<Consumer<Consumer<Settled>>> requests = new ArrayList<>();
          custom
              .keySet()
              .forEach(fault -> requests.add(done -> reconcileCustom(fault, nodes, done)));
          gather(requests, also -> then.accept(settled.and(also)));
        });
  }

  /**
   * Reconciles a custom fault with the active set, and restarts the nodes that it may have crashed.
   */
  private void reconcileCustom(CustomFault fault, List<Node> touched, Consumer<Settled> then) {
    custom
        .computeIfAbsent(
            fault,
            unused ->
                new Reconciler<>(
                    Set.of(),
                    (where, done) ->
                        act(
                            fault.word(),
                            ClusterAccess.LONG_ACTION_TIMEOUT,
                            () -> access.customFaults.apply(fault, where),
                            done)))
        .reconcileTo(
            faults.nodesOf(fault),
            settled -> {
              boolean mayCrashNodes =
                  access.customFaults.offer(fault).filter(OfferedFault::mayCrashNodes).isPresent();
              gather(
                  touched.stream()
                      .filter(unused -> mayCrashNodes)
                      .<Consumer<Consumer<Settled>>>map(node -> node::reconcileProcess)
                      .toList(),
                  also -> then.accept(settled.and(also)));
            });
  }

  /**
   * Requests the desired state for each part of the cluster that {@code touched} affects. Requests
   * follow the cluster's node order, so that the same plan makes the same calls.
   *
   * @param touched the fault that was added or removed; null for all processes and links, and
   *     everything else that was ever changed
   */
  private void reconcile(@Nullable ActiveFault touched, Consumer<Settled> then) {
    List<Consumer<Consumer<Settled>>> requests = new ArrayList<>();
    for (Node node : nodes) {
      if (touched == null ? node.disk.used() : touched.withDiskFaults().contains(node.name)) {
        requests.add(node::reconcileDisk);
      } else if (touched == null || touched.halted().contains(node.name)) {
        requests.add(node::reconcileProcess);
      }
    }
    if (touched != null && touched.fault().kind() instanceof CustomFault fault) {
      List<Node> hit =
          nodes.stream().filter(node -> touched.targets().contains(node.name)).toList();
      requests.add(done -> reconcileCustom(fault, hit, done));
    }
    for (Node node : nodes) {
      if (touched == null ? node.network.used() : touched.disconnected().contains(node.name)) {
        requests.add(done -> node.network.reconcileTo(!faults.disconnected(node.name), done));
      }
    }
    for (Node node : nodes) {
      if (touched == null ? node.clock.used() : touched.withClockFaults().contains(node.name)) {
        requests.add(done -> node.clock.reconcileTo(faults.clock(node.name), done));
      }
    }
    if (touched == null || !touched.links().isEmpty()) {
      requests.add(done -> links.reconcileTo(faults.links(), done));
    }
    gather(requests, then);
  }

  /**
   * Issues all requests, and passes their combined outcome to {@code then} once all have completed.
   */
  private static void gather(List<Consumer<Consumer<Settled>>> requests, Consumer<Settled> then) {
    if (requests.isEmpty()) {
      then.accept(Settled.OK);
      return;
    }
    List<Settled> answers = new ArrayList<>();
    requests.forEach(request ->
        request.accept(answer -> {
          answers.add(answer);
          if (answers.size() == requests.size()) {
            then.accept(answers.stream().reduce(Settled.OK, Settled::and));
          }
        }));
  }

  private <T> void act(String failure, Supplier<CompletionStage<T>> call, Consumer<Settled> then) {
    act(failure, ClusterAccess.ACTION_TIMEOUT, call, then);
  }

  private <T> void act(
      String failure,
      Duration deadline,
      Supplier<CompletionStage<T>> call,
      Consumer<Settled> then) {
    access.call(
        call,
        deadline,
        (value, error) ->
            then.accept(
                error == null
                    ? new Settled(List.of(), value instanceof Long skew ? skew : 0)
                    : Settled.failed(failure + ": " + StageFailure.words(error))));
  }
}
