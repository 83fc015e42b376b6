package dev.faultline.harness.cluster;

import dev.faultline.harness.system.Membership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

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
    CompletionStage<Void> mayEnd(String node, boolean may);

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
    GONE,
    ERASED,
    /** It was added again, but is not a voter yet. */
    ADDED
  }

  /** The maximum number of attempts to remove a node before the fault is abandoned. */
  private static final int MAX_TRIES = 25;

  private final Membership membership;
  private final Hosts hosts;
  private final Executor later;
  private final Map<String, Stage> stages = new LinkedHashMap<>();
  private final Map<String, CompletableFuture<Void>> joining = new LinkedHashMap<>();
  private final Set<String> unwanted = new HashSet<>();
  private CompletableFuture<?> turn = CompletableFuture.completedFuture(null);
  private boolean closed;

  /**
   * Creates an instance for a cluster in which all nodes are members.
   *
   * @param membership the membership client, which is closed with this object
   * @param later runs a task after a short delay
   */
  public MemberChanges(List<String> nodes, Membership membership, Hosts hosts, Executor later) {
    this.membership = membership;
    this.hosts = hosts;
    this.later = later;
    nodes.forEach(node -> stages.put(node, Stage.MEMBER));
  }

  /** See {@link dev.faultline.nemeses.Cluster#leave}. */
  public CompletionStage<Void> leave(String node) {
    synchronized (this) {
      unwanted.add(node);
    }
    return inTurn(() -> letGo(node, MAX_TRIES));
  }

  private CompletionStage<Void> letGo(String node, int tries) {
    if (stage(node).compareTo(Stage.GONE) >= 0) {
      return done();
    }
    if (!isUnwanted(node)) {
      return failed("it is wanted again");
    }
    return remove(node)
        .exceptionallyCompose(failure ->
            tries > 1
                ? again(() -> letGo(node, tries - 1), failure)
                : CompletableFuture.failedFuture(failure));
  }

  private CompletionStage<Void> remove(String node) {
    return enoughWithout(node)
        .thenCompose(unused -> hosts.mayEnd(node, true))
        .thenCompose(unused ->
            beginsToLeave(node)
                ? throughOthers(node, through -> membership.remove(through, node))
                : hosts.mayEnd(node, false).thenCompose(unused2 -> failed("it is wanted again")))
        .thenRun(() -> become(node, Stage.GONE));
  }

  /**
   * Succeeds if a majority of the remaining members responds, since the cluster would otherwise be
   * unavailable after the removal.
   *
   * <p>It also refuses to shrink a cluster of three or more nodes to one member. After a power
   * failure, that member could forget that the last change was committed, as etcd does, and wait
   * for a member that is gone.
   */
  private CompletionStage<Void> enoughWithout(String node) {
    List<String> others = others(node);
    if (others.size() < Math.min(2, nodes().size() - 1)) {
      return failed("a single member would be left");
    }
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    others.forEach(other ->
        answers.add(
            membership
                .members(other)
                .handle((members, unused) -> members != null)
                .toCompletableFuture()));
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenCompose(unused ->
            answers.stream().filter(CompletableFuture::join).count() > others.size() / 2
                ? done()
                : failed("no majority of the others answers"));
  }

  /** See {@link dev.faultline.nemeses.Cluster#join}. */
  public synchronized CompletionStage<Void> join(String node) {
    unwanted.remove(node);
    if (stage(node) == Stage.MEMBER) {
      return done();
    }
    if (stage(node) == Stage.LEAVING) { // A quorum may need this node, even for an earlier change.
      var unused = hosts.startJoining(node, nodes());
    }
    CompletableFuture<Void> under = joining.get(node);
    if (under == null || under.isDone()) {
      under = inTurn(() -> comeBack(node)).copy();
      joining.put(node, under);
    }
    return under;
  }

  private CompletionStage<Void> comeBack(String node) {
    return switch (stage(node)) {
      case MEMBER -> done();
      case LEAVING -> untilDone(() -> remove(node)).thenCompose(unused -> comeBack(node));
      case GONE ->
          hosts
              .erase(node)
              .thenRun(() -> become(node, Stage.ERASED))
              .thenCompose(unused -> comeBack(node));
      case ERASED ->
          untilDone(() -> throughOthers(node, through -> membership.add(through, node)))
              .thenRun(() -> become(node, Stage.ADDED))
              .thenCompose(unused -> comeBack(node));
      case ADDED ->
          startUntilItVotes(node)
              .thenRun(() -> become(node, Stage.MEMBER))
              .thenCompose(unused -> hosts.mayEnd(node, false));
    };
  }

  /**
   * Starts the node and retries until it is promoted. A node that finds no member to join exits, so
   * each attempt starts it again.
   */
  private CompletionStage<Void> startUntilItVotes(String node) {
    return untilDone(() -> throughOthers(node, through -> membersWith(node, through)))
        .thenCompose(members -> hosts.startJoining(node, members))
        .thenCompose(unused ->
            throughOthers(node, through -> membership.promote(through, node))
                .exceptionallyCompose(failure -> again(() -> startUntilItVotes(node), failure)));
  }

  private CompletionStage<List<String>> membersWith(String node, String through) {
    return membership
        .members(through)
        .thenCompose(members ->
            members.containsKey(node)
                ? CompletableFuture.completedFuture(List.copyOf(members.keySet()))
                : failed(through + " does not know yet that " + node + " may join"));
  }

  private <T> CompletionStage<T> untilDone(Supplier<CompletionStage<T>> attempt) {
    return attempt.get().exceptionallyCompose(failure -> again(() -> untilDone(attempt), failure));
  }

  /** Sends the request through each other member in turn until one succeeds. */
  private <T> CompletionStage<T> throughOthers(
      String node, Function<String, CompletionStage<T>> request) {
    CompletionStage<T> asked = failed("there is no other member");
    for (String other : others(node)) {
      asked = asked.exceptionallyCompose(unused -> request.apply(other));
    }
    return asked;
  }

  private synchronized List<String> nodes() {
    return List.copyOf(stages.keySet());
  }

  private synchronized List<String> others(String node) {
    return stages.entrySet().stream()
        .filter(other -> other.getValue() == Stage.MEMBER && !other.getKey().equals(node))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Returns whether {@code node} is a full member: its removal has not begun, or it has rejoined as
   * a voter.
   */
  public boolean isSettled(String node) {
    return stage(node) == Stage.MEMBER;
  }

  /** Returns whether all nodes are full members and no removal is pending. */
  public synchronized boolean areOver() {
    return unwanted.isEmpty() && stages.keySet().stream().allMatch(this::isSettled);
  }

  /**
   * Asks the other members whether {@code node} is a voter. If none responds, a node whose removal
   * was confirmed counts as a non-voter; otherwise the stage fails.
   */
  public CompletionStage<Boolean> hasVote(String node) {
    return throughOthers(node, membership::members)
        .thenApply(members -> members.getOrDefault(node, false))
        .exceptionallyCompose(failure ->
            stage(node).compareTo(Stage.GONE) >= 0
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.failedFuture(failure));
  }

  private synchronized Stage stage(String node) {
    return stages.getOrDefault(node, Stage.MEMBER);
  }

  private synchronized void become(String node, Stage stage) {
    stages.put(node, stage);
  }

  /**
   * Marks the node as leaving, unless its removal was cancelled while the other members were being
   * queried.
   */
  private synchronized boolean beginsToLeave(String node) {
    if (stage(node) == Stage.MEMBER && !isUnwanted(node)) {
      return false;
    }
    become(node, Stage.LEAVING);
    return true;
  }

  private synchronized boolean isUnwanted(String node) {
    return unwanted.contains(node);
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  /** Runs a change after all previously requested changes have finished. */
  private synchronized CompletableFuture<Void> inTurn(Supplier<CompletionStage<Void>> change) {
    CompletableFuture<Void> over =
        turn.handle((unused, unused2) -> null)
            .thenCompose(unused -> isClosed() ? failed("the cluster is closed") : change.get());
    turn = over;
    return over;
  }

  /** Retries {@code attempt} after a short delay, unless the cluster has been closed. */
  private <T> CompletionStage<T> again(Supplier<CompletionStage<T>> attempt, Throwable failure) {
    return isClosed()
        ? CompletableFuture.failedFuture(failure)
        : CompletableFuture.supplyAsync(attempt, later).thenCompose(stage -> stage);
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }

  private static <T> CompletionStage<T> failed(String why) {
    return CompletableFuture.failedFuture(new IOException(why));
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
