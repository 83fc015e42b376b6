package dev.faultline.harness.cluster;

import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.system.Membership;
import dev.faultline.nemeses.MemberRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes nodes from a cluster's membership and adds them back as new members, one change at a
 * time.
 *
 * <p>Two rules keep the harness itself from destroying acknowledged data. First, a removal that has
 * begun is always completed: a request whose response was lost may still commit later, so the node
 * is definitely removed before it rejoins. Second, a node's data is erased only after its removal
 * has been agreed.
 *
 * <p>This class is thread-safe and never blocks. All waiting is delegated to an executor, so it
 * also works in virtual time.
 */
public final class MemberChanges implements AutoCloseable {

  /** Controls the nodes' processes and data. */
  public interface Hosts {

    /**
     * Sets whether {@code node} is allowed to exit on its own, as it may when it has been removed
     * or finds no cluster to join.
     */
    CompletionStage<Void> setExitAllowed(String node, boolean allowed);

    /** Kills {@code node} and erases its data. */
    CompletionStage<Void> erase(String node);

    /**
     * Starts {@code node} so that it joins {@code members}, which includes the node itself, unless
     * it is already running. A paused node is resumed.
     */
    CompletionStage<Void> startJoining(String node, List<String> members);
  }

  /** A node's progress through removal and rejoining. */
  private enum Stage {
    MEMBER,
    /** Its removal was requested, but has not been confirmed. */
    LEAVING,
    REMOVED,
    ERASED,
    /** It was added again, but is not a voter yet. */
    ADDED
  }

  /** The maximum number of attempts to remove a node before the fault is abandoned. */
  private static final int MAX_REMOVAL_ATTEMPTS = 25;

  private final Membership membership;
  private final Hosts hosts;
  private final Executor retryExecutor;
  private final Map<String, Stage> stages = new LinkedHashMap<>();
  private final Map<String, CompletableFuture<Void>> rejoinsByNode = new LinkedHashMap<>();
  private final Set<String> removalRequested = new HashSet<>();

  /** The latest failed request of each node in its current stage. */
  private final Map<String, String> failuresByNode = new LinkedHashMap<>();

  private CompletableFuture<?> lastChange = CompletableFuture.completedFuture(null);
  private boolean closed;
  private boolean mayAskAffectedNode;
  private boolean retriesImpossibleRemovals;
  private volatile @Nullable BiConsumer<String, MemberRequest> listener;

  /**
   * Creates an instance for a cluster in which all nodes are members.
   *
   * @param membership the membership client, which is closed with this object
   * @param retryExecutor runs a task after a short delay
   */
  public MemberChanges(
      List<String> nodes, Membership membership, Hosts hosts, Executor retryExecutor) {
    this.membership = membership;
    this.hosts = hosts;
    this.retryExecutor = retryExecutor;
    nodes.forEach(node -> stages.put(node, Stage.MEMBER));
  }

  /**
   * Sets whether a change that all other members refuse is sent to the affected node itself. It may
   * be the leader, to which a user's commands need not find their way from a follower.
   */
  public synchronized MemberChanges askingAffectedNode(boolean isAllowed) {
    mayAskAffectedNode = isAllowed;
    return this;
  }

  /**
   * Sets whether a removal that would leave too few members is retried before it fails. The retries
   * cannot succeed, because the rejoins that they wait for are queued behind them. They are part of
   * the simulated schedules that stored runs of earlier releases replay.
   */
  public synchronized MemberChanges retryingImpossibleRemovals(boolean isEnabled) {
    retriesImpossibleRemovals = isEnabled;
    return this;
  }

  /**
   * Sets the listener that is called before each attempt at a change. If there is one, a node gets
   * time to start before its promotion, so that a fault at the first attempt meets the actual
   * change.
   */
  public MemberChanges notifying(@Nullable BiConsumer<String, MemberRequest> newListener) {
    listener = newListener;
    return this;
  }

  private void announce(String node, MemberRequest request) {
    Optional.ofNullable(listener).ifPresent(each -> each.accept(node, request));
  }

  private synchronized boolean mayRetryRemoval(String node) {
    return retriesImpossibleRemovals || !wouldLeaveTooFew(node);
  }

  private boolean wouldLeaveTooFew(String node) {
    return otherFullMembers(node).size() < Math.min(2, nodes().size() - 1);
  }

  private synchronized boolean mayAskAffectedNode() {
    return mayAskAffectedNode;
  }

  /** See {@link dev.faultline.nemeses.Cluster#leave}. */
  public CompletionStage<Void> leave(String node) {
    synchronized (this) {
      removalRequested.add(node);
    }
    return enqueue(() -> removeWithRetries(node, MAX_REMOVAL_ATTEMPTS));
  }

  private CompletionStage<Void> removeWithRetries(String node, int attemptsLeft) {
    if (stage(node).compareTo(Stage.REMOVED) >= 0) {
      return completedStage();
    }
    if (!isRemovalRequested(node)) {
      return failedStage("it is wanted again");
    }
    return attemptRemoval(node)
        .exceptionallyCompose(failure ->
            attemptsLeft > 1 && mayRetryRemoval(node)
                ? retryLater(() -> removeWithRetries(node, attemptsLeft - 1), failure)
                : CompletableFuture.failedFuture(failure));
  }

  private CompletionStage<Void> attemptRemoval(String node) {
    return requireQuorumWithout(node)
        .thenCompose(_ -> hosts.setExitAllowed(node, true))
        .thenCompose(_ ->
            tryMarkLeaving(node)
                ? recordingFailure(node, "remove", requestRemoval(node))
                : hosts
                    .setExitAllowed(node, false)
                    .thenCompose(_ -> failedStage("it is wanted again")))
        .thenRun(() -> setStage(node, Stage.REMOVED));
  }

  private CompletionStage<Void> requestRemoval(String node) {
    announce(node, MemberRequest.REMOVE);
    CompletionStage<Void> viaOthers = viaOtherMembers(node, via -> membership.remove(via, node));
    return mayAskAffectedNode()
        ? viaOthers.exceptionallyCompose(_ -> membership.remove(node, node))
        : viaOthers;
  }

  /**
   * Succeeds if a majority of the remaining members responds, since the cluster would otherwise be
   * unavailable after the removal.
   *
   * <p>It also refuses to shrink a cluster of three or more nodes to one member. After a power
   * failure, that member could forget that the last change was committed, as etcd does, and wait
   * for a member that is gone.
   */
  private CompletionStage<Void> requireQuorumWithout(String node) {
    List<String> others = otherFullMembers(node);
    if (wouldLeaveTooFew(node)) {
      return failedStage("a single member would be left");
    }
    List<CompletableFuture<Boolean>> responses = new ArrayList<>();
    others.forEach(other ->
        responses.add(
            membership
                .members(other)
                .handle((members, _) -> members != null)
                .toCompletableFuture()));
    return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
        .thenCompose(_ ->
            responses.stream().filter(CompletableFuture::join).count() > others.size() / 2
                ? completedStage()
                : failedStage("no majority of the others answers"));
  }

  /** See {@link dev.faultline.nemeses.Cluster#join}. */
  public synchronized CompletionStage<Void> join(String node) {
    removalRequested.remove(node);
    if (stage(node) == Stage.MEMBER) {
      return completedStage();
    }
    if (stage(node) == Stage.LEAVING) { // A quorum may need this node, even for an earlier change.
      var _ = hosts.startJoining(node, nodes());
    }
    CompletableFuture<Void> pending = rejoinsByNode.get(node);
    if (pending == null || pending.isDone()) {
      pending = enqueue(() -> rejoin(node)).copy();
      rejoinsByNode.put(node, pending);
    }
    return pending;
  }

  private CompletionStage<Void> rejoin(String node) {
    return switch (stage(node)) {
      case MEMBER -> completedStage();
      case LEAVING -> retryUntilSuccess(() -> attemptRemoval(node)).thenCompose(_ -> rejoin(node));
      case REMOVED ->
          hosts
              .erase(node)
              .thenRun(() -> setStage(node, Stage.ERASED))
              .thenCompose(_ -> rejoin(node));
      case ERASED ->
          retryUntilSuccess(() -> recordingFailure(node, "add", requestAddition(node)))
              .thenRun(() -> setStage(node, Stage.ADDED))
              .thenCompose(_ -> rejoin(node));
      case ADDED ->
          startAndPromote(node)
              .thenRun(() -> setStage(node, Stage.MEMBER))
              .thenCompose(_ -> hosts.setExitAllowed(node, false));
    };
  }

  private CompletionStage<Void> requestAddition(String node) {
    announce(node, MemberRequest.ADD);
    return viaOtherMembers(node, via -> membership.add(via, node));
  }

  private synchronized CompletionStage<Void> awaitStartup(String node) {
    boolean isRetry = failuresByNode.containsKey(node);
    return listener == null || isRetry
        ? completedStage()
        : CompletableFuture.runAsync(() -> {}, retryExecutor);
  }

  /**
   * Starts the node and retries until it is promoted. A node that finds no member to join exits, so
   * each attempt starts it again.
   */
  private CompletionStage<Void> startAndPromote(String node) {
    return retryUntilSuccess(() ->
            recordingFailure(
                node, "list", viaOtherMembers(node, via -> queryMembersIncluding(node, via))))
        .thenCompose(members -> hosts.startJoining(node, members))
        .thenCompose(_ -> awaitStartup(node))
        .thenCompose(_ ->
            recordingFailure(node, "promote", requestPromotion(node))
                .exceptionallyCompose(failure -> retryLater(() -> startAndPromote(node), failure)));
  }

  /** A node whose promotion was never confirmed may have been elected since. */
  private CompletionStage<Void> requestPromotion(String node) {
    announce(node, MemberRequest.PROMOTE);
    CompletionStage<Void> viaOthers = viaOtherMembers(node, via -> membership.promote(via, node));
    if (!mayAskAffectedNode()) {
      return viaOthers;
    }
    return viaOthers.exceptionallyCompose(failure ->
        isVoter(node)
            .thenCompose(isListed ->
                isListed
                    ? membership.promote(node, node)
                    : CompletableFuture.failedFuture(failure)));
  }

  /** Asks one member for the member list, and fails if that does not include {@code node} yet. */
  private CompletionStage<List<String>> queryMembersIncluding(String node, String queriedMember) {
    return membership
        .members(queriedMember)
        .thenCompose(members ->
            members.containsKey(node)
                ? CompletableFuture.completedFuture(List.copyOf(members.keySet()))
                : failedStage(queriedMember + " does not know yet that " + node + " may join"));
  }

  private <T> CompletionStage<T> retryUntilSuccess(Supplier<CompletionStage<T>> attempt) {
    return attempt
        .get()
        .exceptionallyCompose(failure -> retryLater(() -> retryUntilSuccess(attempt), failure));
  }

  /** Sends the request through each other member in turn until one succeeds. */
  private <T> CompletionStage<T> viaOtherMembers(
      String node, Function<String, CompletionStage<T>> request) {
    CompletionStage<T> result = failedStage("there is no other member");
    for (String other : otherFullMembers(node)) {
      result = result.exceptionallyCompose(_ -> request.apply(other));
    }
    return result;
  }

  private synchronized List<String> nodes() {
    return List.copyOf(stages.keySet());
  }

  private synchronized List<String> otherFullMembers(String node) {
    return stages.entrySet().stream()
        .filter(other -> other.getValue() == Stage.MEMBER && !other.getKey().equals(node))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Returns whether {@code node} is a full member: its removal has not begun, or it has rejoined as
   * a voter.
   */
  public boolean isFullMember(String node) {
    return stage(node) == Stage.MEMBER;
  }

  /** Returns an exception that says why {@code node} is not a {@linkplain #isFullMember member}. */
  public synchronized NotMemberException notMember(String node) {
    return new NotMemberException(
        "%s has not rejoined the cluster (%s)"
            .formatted(
                node,
                failuresByNode.getOrDefault(node, "a membership change is still in progress")));
  }

  private <T> CompletionStage<T> recordingFailure(
      String node, String request, CompletionStage<T> response) {
    return response.whenComplete((_, failure) -> {
      if (failure != null) {
        synchronized (this) {
          failuresByNode.put(node, "'" + request + "' failed: " + StageFailure.message(failure));
        }
      }
    });
  }

  /** Returns whether all nodes are full members and no removal is pending. */
  public synchronized boolean isIdle() {
    return removalRequested.isEmpty() && stages.keySet().stream().allMatch(this::isFullMember);
  }

  /**
   * Asks the other members whether {@code node} is a voter. If none responds, a node whose removal
   * was confirmed counts as a non-voter; otherwise the stage fails.
   */
  public CompletionStage<Boolean> isVoter(String node) {
    return viaOtherMembers(node, membership::members)
        .thenApply(members -> members.getOrDefault(node, false))
        .exceptionallyCompose(failure ->
            stage(node).compareTo(Stage.REMOVED) >= 0
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.failedFuture(failure));
  }

  /** See {@link dev.faultline.nemeses.Cluster#listMembers}. */
  public CompletionStage<Set<String>> list(String viaNode) {
    return membership.members(viaNode).thenApply(Map::keySet);
  }

  private synchronized Stage stage(String node) {
    return stages.getOrDefault(node, Stage.MEMBER);
  }

  private synchronized void setStage(String node, Stage stage) {
    if (stages.put(node, stage) != stage) {
      failuresByNode.remove(node);
    }
  }

  /**
   * Marks the node as leaving, unless its removal was cancelled while the other members were being
   * queried.
   */
  private synchronized boolean tryMarkLeaving(String node) {
    if (stage(node) == Stage.MEMBER && !isRemovalRequested(node)) {
      return false;
    }
    setStage(node, Stage.LEAVING);
    return true;
  }

  private synchronized boolean isRemovalRequested(String node) {
    return removalRequested.contains(node);
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  /** Runs a change after all previously requested changes have finished. */
  private synchronized CompletableFuture<Void> enqueue(Supplier<CompletionStage<Void>> change) {
    CompletableFuture<Void> completion =
        lastChange
            .handle((_, _) -> null)
            .thenCompose(_ -> isClosed() ? failedStage("the cluster is closed") : change.get());
    lastChange = completion;
    return completion;
  }

  /** Retries {@code attempt} after a short delay, unless the cluster has been closed. */
  private <T> CompletionStage<T> retryLater(
      Supplier<CompletionStage<T>> attempt, Throwable lastFailure) {
    return isClosed()
        ? CompletableFuture.failedFuture(lastFailure)
        : CompletableFuture.supplyAsync(attempt, retryExecutor).thenCompose(stage -> stage);
  }

  private static CompletionStage<Void> completedStage() {
    return CompletableFuture.completedFuture(null);
  }

  private static <T> CompletionStage<T> failedStage(String reason) {
    return CompletableFuture.failedFuture(new IOException(reason));
  }

  /** Abandons the changes in progress. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    membership.close();
  }
}
