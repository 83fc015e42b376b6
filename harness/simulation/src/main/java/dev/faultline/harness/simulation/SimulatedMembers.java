package dev.faultline.harness.simulation;

import dev.faultline.harness.cluster.MemberChanges;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.SimulatedSystem;
import dev.faultline.nemeses.NodeCondition;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Manages the membership changes of a simulated cluster. They come from the planned fault that
 * replaces nodes, and concurrently from {@link ConcurrentReconfiguration}. Neither exists for a
 * system with fixed membership.
 */
final class SimulatedMembers implements MemberChanges.Hosts {

  /** The timeout of a membership change. */
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private final SimulatedCluster cluster;
  private final @Nullable MemberChanges plannedChanges;
  private final @Nullable ConcurrentReconfiguration reconfiguration;

  /** Nodes whose disks are about to be wiped, and that must not start in the meantime. */
  private final Set<String> beingErased = new HashSet<>(); // Never iterated.

  SimulatedMembers(
      SimulatedCluster cluster,
      SimulatedSystem system,
      SimulatorFaultRates faultRates,
      Duration electionTimeout) {
    this.cluster = cluster;
    Function<Boolean, Optional<Membership>> operatorClient =
        learners -> system.simulatedOperator(cluster.connections(), learners, CHANGE_TIMEOUT);
    boolean hasOperators =
        faultRates.rate(SimulatorFault.CONCURRENT_RECONFIGURATION) > 0
            && cluster.nodes().size() > 1 // The only member cannot be removed.
            && operatorClient.apply(true).isPresent();
    this.reconfiguration =
        hasOperators
            ? new ConcurrentReconfiguration(
                cluster.nodes(),
                operatorClient.andThen(Optional::orElseThrow),
                cluster.targetedFaults::pauseRandomNode,
                cluster.scheduler,
                cluster.random,
                2 * electionTimeout.toNanos())
            : null;
    // With operators, the client must allow for their concurrent changes. It also adds voters
    // directly, because a phantom member may occupy the only learner slot.
    this.plannedChanges =
        (hasOperators
                ? operatorClient.apply(false)
                : system.simulatedMembership(cluster.connections(), CHANGE_TIMEOUT))
            .map(membership ->
                new MemberChanges(
                        cluster.nodes(),
                        membership,
                        this,
                        task -> cluster.scheduler.after(RETRY_DELAY.toNanos(), task))
                    .retryingImpossibleRemovals(true))
            .orElse(null);
  }

  /** Starts the operators, if there are any. */
  void startBackgroundFaults() {
    if (reconfiguration != null) {
      reconfiguration.start();
    }
  }

  /**
   * Tells the operators to finish their current changes, and runs {@code onStopped} when they have.
   */
  void stopOperators(Runnable onStopped) {
    if (reconfiguration == null) {
      onStopped.run();
    } else {
      reconfiguration.stop(this::areSettled, onStopped);
    }
  }

  /** Returns whether the planned fault has no membership change in progress or pending. */
  boolean areSettled() {
    return plannedChanges == null || plannedChanges.isIdle();
  }

  /** Returns whether the planned fault or an operator is removing or re-adding {@code node}. */
  boolean isChanging(String node) {
    return (plannedChanges != null && !plannedChanges.isFullMember(node))
        || (reconfiguration != null && reconfiguration.isChanging(node));
  }

  /** Returns whether {@code node} is a voter, as far as the planned fault is concerned. */
  CompletionStage<Boolean> isVoter(String node) {
    return plannedChanges == null || plannedChanges.isFullMember(node)
        ? CompletableFuture.completedFuture(true)
        : plannedChanges.isVoter(node);
  }

  /** Removes {@code node} from the cluster. Returns empty if the membership is fixed. */
  Optional<CompletionStage<Void>> leave(String node) {
    return Optional.ofNullable(plannedChanges).map(memberChanges -> memberChanges.leave(node));
  }

  /** Adds {@code node} back as a new member. Returns empty if the membership is fixed. */
  Optional<CompletionStage<Void>> join(String node) {
    if (reconfiguration != null) {
      startAndResume(node); // Operators may have re-added it, so the quorum may need it.
    }
    return Optional.ofNullable(plannedChanges).map(memberChanges -> memberChanges.join(node));
  }

  /** Starts {@code node}, unless it is running or its disk is about to be wiped. */
  void start(String node) {
    if (!beingErased.contains(node)) {
      cluster.host(node).start();
    }
  }

  private void startAndResume(String node) {
    start(node);
    cluster.host(node).resume();
  }

  @Override
  public CompletionStage<Void> setExitAllowed(String node, boolean allowed) {
    return DONE; // An unexpected exit is a defect even during a membership change.
  }

  @Override
  public CompletionStage<Void> startJoining(String node, List<String> members) {
    startAndResume(node);
    return DONE;
  }

  /**
   * {@inheritDoc}
   *
   * <p>Operators may have re-added the node, and then need it for a quorum. It therefore keeps
   * running until it has been removed, and is stopped before the final membership check.
   */
  @Override
  public CompletionStage<Void> erase(String node) {
    SimulatedHost host = cluster.host(node);
    ConcurrentReconfiguration operators = reconfiguration;
    if (operators == null) {
      host.resetAsNewMember();
      return DONE;
    }
    return operators
        .remove(node)
        .thenCompose(_ -> {
          host.crash(NodeCondition.DOWN);
          beingErased.add(node);
          return operators.isRemoved(node);
        })
        .thenCompose(isRemoved -> {
          beingErased.remove(node);
          if (isRemoved) {
            host.resetAsNewMember();
            return DONE;
          }
          host.start();
          return erase(node);
        });
  }

  /** Abandons any membership change in progress. */
  void close() {
    if (plannedChanges != null) {
      plannedChanges.close();
    }
  }
}
