package dev.faultline.harness.simulation;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.SimulatedSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Injects concurrent reconfiguration: simulates several operators who change a cluster's membership
 * at the same time without coordination. Each one repeatedly either removes a random node and adds
 * it back under the same name, or adds a phantom member that never starts, tries to promote it, and
 * removes it. Operators send their requests to random nodes, often to two at once, and retry those
 * that time out.
 *
 * <p>In half of the cases, a random machine is paused just as a node is being removed. An operator
 * who has removed a node continues until it is a voter again, so a healed cluster regains all its
 * members. This class is confined to the scheduler's thread.
 */
final class ConcurrentReconfiguration {

  private static final int MAX_OPERATORS = 3;

  /** One in this many membership changes adds a phantom member. */
  private static final int PHANTOM_MEMBER_ONE_IN = 3;

  private final List<String> nodes;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final long maxDelayNanos;
  private final Runnable pauseRandomNode;
  private final List<Operator> operators = new ArrayList<>();

  /**
   * An operator that starts no random changes. It serves other components, and removes leftover
   * phantom members.
   */
  private final Operator helper;

  private Runnable whenSettled = () -> {};
  private boolean isStopping;

  /**
   * Creates a random number of operators without starting them.
   *
   * @param memberships creates a stateful membership client for each operator; its argument says
   *     whether to add members as learners
   * @param pauseRandomNode pauses a random machine temporarily
   * @param maxDelayNanos the maximum delay between an operator's steps
   */
  ConcurrentReconfiguration(
      List<String> nodes,
      Function<Boolean, Membership> memberships,
      Runnable pauseRandomNode,
      Scheduler scheduler,
      RandomGenerator random,
      long maxDelayNanos) {
    this.nodes = nodes;
    this.pauseRandomNode = pauseRandomNode;
    this.scheduler = scheduler;
    this.random = random;
    this.maxDelayNanos = maxDelayNanos;
    int operatorCount = 1 + random.nextInt(MAX_OPERATORS);
    while (operators.size() < operatorCount) {
      operators.add(new Operator(memberships.apply(random.nextBoolean())));
    }
    helper = new Operator(memberships.apply(false));
  }

  void start() {
    operators.forEach(Operator::startNextChange);
  }

  /**
   * Lets the operators finish their current changes, and start no new ones.
   *
   * @param settled returns whether no other node is waiting to join; a phantom member may be
   *     blocking it
   * @param onSettled run when all nodes that the operators have removed are voters again
   */
  void stop(BooleanSupplier settled, Runnable onSettled) {
    isStopping = true;
    whenSettled = onSettled;
    removePhantomMembers(settled);
  }

  /**
   * Keeps removing phantom members until membership has settled, because a delayed request may
   * still add one.
   */
  private void removePhantomMembers(BooleanSupplier settled) {
    if (!areOperatorsIdle() || !settled.getAsBoolean()) {
      for (String phantom : SimulatedSystem.PHANTOM_MEMBERS) {
        var _ = helper.remove(phantom);
      }
      scheduler.after(maxDelayNanos, () -> removePhantomMembers(settled));
    }
  }

  /** Returns whether an operator is currently removing or re-adding {@code node}. */
  boolean isChanging(String node) {
    return operators.stream().anyMatch(operator -> operator.target.equals(node));
  }

  private boolean areOperatorsIdle() {
    return operators.stream().allMatch(operator -> operator.target.isEmpty());
  }

  /** Removes {@code node} on behalf of another component, retrying until that succeeds. */
  CompletionStage<Void> remove(String node) {
    return helper.retryUntilSuccess(() -> helper.remove(node));
  }

  /**
   * Checks once that the stopped {@code node} is not a member. Completes with false if there is no
   * answer. A change takes effect once it is in the leader's log, but appears in the member list
   * only later. This method therefore first makes a dummy change as a barrier, since changes happen
   * one at a time.
   */
  CompletionStage<Boolean> isRemoved(String node) {
    String viaNode = pickRandom(nodes.stream().filter(other -> !other.equals(node)).toList());
    String phantom = SimulatedSystem.PHANTOM_MEMBERS.getFirst();
    Membership membership = helper.membership;
    return membership
        .members(viaNode)
        .thenCompose(members ->
            members.containsKey(phantom)
                ? membership.remove(viaNode, phantom)
                : membership.add(viaNode, phantom))
        .thenCompose(_ -> membership.members(viaNode))
        .handle((members, _) -> members != null && !members.containsKey(node));
  }

  private <T> T pickRandom(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private final class Operator {

    private final Membership membership;

    /** The node that this operator is replacing, or the empty string if none. */
    private String target = "";

    /** The node to which this operator sends requests until one fails. */
    private String contact = pickRandom(nodes);

    Operator(Membership membership) {
      this.membership = membership;
    }

    void startNextChange() {
      target = "";
      if (isStopping) {
        if (areOperatorsIdle()) {
          whenSettled.run();
        }
        return;
      }
      boolean isPhantom = random.nextInt(PHANTOM_MEMBER_ONE_IN) == 0;
      target = pickRandom(isPhantom ? SimulatedSystem.PHANTOM_MEMBERS : nodes);
      var _ =
          (isPhantom ? addAndRemovePhantom(target) : removeAndReAdd(target))
              .thenCompose(_ -> randomDelay())
              .thenRun(this::startNextChange);
    }

    private CompletionStage<Void> addAndRemovePhantom(String phantom) {
      return add(phantom)
          .handle((_, _) -> null)
          .thenCompose(_ -> randomDelay())
          .thenCompose(_ -> promote(phantom))
          .handle((_, _) -> null)
          .thenCompose(_ -> retryUntilSuccess(() -> remove(phantom)));
    }

    private CompletionStage<Void> removeAndReAdd(String node) {
      return retryUntilSuccess(() -> remove(node))
          .thenCompose(_ -> retryUntilSuccess(() -> add(node)))
          .thenCompose(_ -> retryUntilSuccess(() -> promote(node)));
    }

    private CompletionStage<Void> remove(String node) {
      return requestChange(
          node,
          isMember -> isMember,
          viaNode -> {
            if (!isStopping
                && target.equals(node)
                && nodes.contains(node)
                && random.nextBoolean()) {
              pauseRandomNode.run();
            }
            return membership.remove(viaNode, node);
          });
    }

    private CompletionStage<Void> add(String node) {
      return requestChange(node, isMember -> !isMember, viaNode -> membership.add(viaNode, node));
    }

    private CompletionStage<Void> promote(String node) {
      return requestChange(node, _ -> true, viaNode -> membership.promote(viaNode, node));
    }

    /**
     * Sends a request unless it is unnecessary. First looks up the current member for {@code node},
     * so that a delayed request cannot affect a member that was added later.
     */
    private CompletionStage<Void> requestChange(
        String node,
        Predicate<Boolean> isNeededGivenMembership,
        Function<String, CompletionStage<Void>> request) {
      String first = contact;
      return membership
          .members(first)
          .thenCompose(members ->
              isNeededGivenMembership.test(members.containsKey(node))
                  ? requestViaAny(first, request)
                  : CompletableFuture.completedFuture(null))
          .whenComplete((_, failure) -> contact = failure == null ? contact : pickRandom(nodes));
    }

    /**
     * Sends a request to {@code node}, and in half of the cases also to a random node. Completes as
     * soon as one succeeds.
     */
    private CompletionStage<Void> requestViaAny(
        String node, Function<String, CompletionStage<Void>> request) {
      CompletionStage<Void> first = request.apply(node);
      if (random.nextBoolean()) {
        return first;
      }
      CompletionStage<Void> second = request.apply(pickRandom(nodes));
      return first
          .exceptionallyCompose(_ -> second)
          .acceptEither(second.exceptionallyCompose(_ -> first), _ -> {});
    }

    CompletionStage<Void> retryUntilSuccess(Supplier<CompletionStage<Void>> attempt) {
      return attempt
          .get()
          .exceptionallyCompose(_ -> randomDelay().thenCompose(_ -> retryUntilSuccess(attempt)));
    }

    private CompletionStage<Void> randomDelay() {
      CompletableFuture<Void> elapsed = new CompletableFuture<>();
      scheduler.after(random.nextLong(maxDelayNanos), () -> elapsed.complete(null));
      return elapsed;
    }
  }
}
