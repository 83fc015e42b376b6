package dev.faultline.harness.nemesis;

import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.fault.ActiveFault;
import dev.faultline.nemeses.fault.CustomFault;
import dev.faultline.nemeses.fault.FaultScope;
import dev.faultline.nemeses.fault.OfferedFault;
import dev.faultline.nemeses.fault.Reach;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.nemeses.plan.Trigger;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the nodes that a fault will affect. It finds the leader if the fault refers to it,
 * restricts kills and pauses to nodes that are alive, and restricts removals to current members.
 */
final class TargetLookup {

  /**
   * How long a fault waits for a leader. Starting nodes and electing a leader takes up to five
   * seconds; after a longer wait, the fault would no longer meet the planned situation.
   */
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The longer wait for the first fault of a kind, without which the run would not test what was
   * requested.
   */
  private static final Duration FIRST_FAULT_LEADER_TIMEOUT = Duration.ofSeconds(15);

  private final Step step;
  private final FaultStep definition;
  private final StepContext context;
  private final BiConsumer<ActiveFault, String> onResolved;
  private boolean hasAwaitedReachability;

  /** Creates a lookup that starts or skips {@code step}, unless that ends first. */
  TargetLookup(Step step) {
    this(step, step::start);
  }

  /**
   * Creates a lookup that leaves the start of the step to {@code onResolved}.
   *
   * @param onResolved receives the fault with its targets, and a description of the leader if one
   *     was needed
   */
  TargetLookup(Step step, BiConsumer<ActiveFault, String> onResolved) {
    this.step = step;
    this.definition = step.definition();
    this.context = step.context();
    this.onResolved = onResolved;
  }

  void startLookup() {
    if (definition.fault().needsLeader()) {
      Duration timeout = isFirstTimedOfKind() ? FIRST_FAULT_LEADER_TIMEOUT : LEADER_TIMEOUT;
      awaitLeaderThenResolve(context.access.loop.nowNanos() + timeout.toNanos());
    } else {
      resolveTargets(null);
    }
  }

  /**
   * Returns whether the step starts at a fixed time, and no fault of its kind has been confirmed
   * yet.
   */
  private boolean isFirstTimedOfKind() {
    return definition.trigger() instanceof Trigger.At && !step.isKindConfirmed();
  }

  private void awaitLeaderThenResolve(long deadlineNanos) {
    context.leaderFinder.find(
        FaultScope.of(definition.fault().spec(), context.access.roles).leaderCandidates(),
        leader -> {
          if (step.ended()) {
            return;
          }
          if (leader != null) {
            resolveTargets(leader);
          } else if (context.access.loop.nowNanos() < deadlineNanos) {
            context.access.loop.after(
                ClusterAccess.POLL_INTERVAL.toNanos(), () -> awaitLeaderThenResolve(deadlineNanos));
          } else {
            step.skip(List.of(), "no leader was found");
          }
        });
  }

  /**
   * Resolves the targets. For a kill, a pause or a custom fault, first checks which of them are in
   * a suitable state.
   */
  private void resolveTargets(@Nullable NodeStatus leader) {
    if (step.ended()) {
      return;
    }
    Optional<OfferedFault> offer =
        definition.fault().kind() instanceof CustomFault custom
            ? context.access.customFaults.offer(custom)
            : Optional.empty();
    ActiveFault fault =
        step.selectedFault()
            .resolve(definition.id(), context.access.roles, leader == null ? null : leader.node())
            .withMayCrashTargets(offer.filter(OfferedFault::mayCrashNodes).isPresent());
    String leaderDetail =
        leader == null
            ? ""
            : "leader " + leader.node() + (leader.reportsTerm() ? " of term " + leader.term() : "");
    // A fault on a node needs that node to be running; a cluster-wide fault finds a running node
    // itself.
    List<String> nodesToCheck =
        offer.filter(offered -> offered.reach() != Reach.CLUSTER).isPresent()
            ? fault.targets()
            : fault.halted();
    if (nodesToCheck.isEmpty()) {
      awaitReachable(fault, leaderDetail);
      return;
    }
    Map<String, NodeCondition> conditions = new HashMap<>();
    int[] pending = {nodesToCheck.size()};
    for (String node : nodesToCheck) {
      context.access.call(
          () -> context.access.cluster.condition(node),
          ClusterAccess.QUERY_TIMEOUT,
          (condition, _) -> {
            if (condition != null) {
              conditions.put(node, condition);
            }
            if (--pending[0] == 0) {
              resolveToLiveTargetsOrSkip(fault, conditions, leaderDetail);
            }
          });
    }
  }

  /**
   * Delays the first fault of a kind until the links and nodes that it affects answer probes. Nodes
   * that another fault killed may still be starting, which would make its effect unobservable. The
   * wait lasts at most the fault's duration. Later faults do not wait, and neither do faults
   * triggered by an event, for which milliseconds matter.
   */
  private void awaitReachable(ActiveFault fault, String leaderDetail) {
    if (hasAwaitedReachability || !isFirstTimedOfKind()) {
      onResolved.accept(fault, leaderDetail);
      return;
    }
    hasAwaitedReachability = true;
    new HealCheck(
            context,
            fault.observedLinks(context.access.cluster.nodes()),
            Set.of(),
            fault.disconnectedNodes(),
            definition.duration(),
            _ -> {
              if (!step.ended()) {
                startLookup(); // The leader may have changed meanwhile.
              }
            })
        .poll();
  }

  private void resolveToLiveTargetsOrSkip(
      ActiveFault fault, Map<String, NodeCondition> conditions, String leaderDetail) {
    if (step.ended()) {
      return;
    }
    List<String> alive =
        fault.targets().stream().filter(node -> canTarget(node, conditions.get(node))).toList();
    if (alive.isEmpty()) {
      step.skip(fault.targets(), "every target was down or stopped already");
    } else {
      onResolved.accept(fault.withTargets(alive), leaderDetail);
    }
  }

  /** Returns whether the fault applies to a node in this state. Also records an exited node. */
  private boolean canTarget(String node, @Nullable NodeCondition condition) {
    NodeCondition desired = definition.fault().action().condition();
    return switch (condition) {
      case EXITED -> {
        context.nodes.recordExit(node);
        yield false;
      }
      case ABSENT -> false;
      case DOWN -> desired == NodeCondition.ABSENT; // A dead node is replaced.
      case PAUSED ->
          desired != NodeCondition.PAUSED
              && !(definition.fault().kind()
                  instanceof CustomFault); // A paused node cannot respond.
      // A node that is shutting down for its upgrade would exit under the fault.
      case RUNNING -> !context.reconciler.faults().isShuttingDown(node);
      // If the state is unknown, targeting a dead node is better than skipping a running one.
      case null -> true;
    };
  }
}
