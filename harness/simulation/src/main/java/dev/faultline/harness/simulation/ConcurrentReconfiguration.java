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
 * it back under the same name, or adds a phantom member (a "stranger") that never starts, tries to
 * promote it, and removes it. Operators send their requests to random nodes, often to two at once,
 * and retry those that time out.
 *
 * <p>In half of the cases, a random machine is paused just as a node is being removed. An operator
 * who has removed a node continues until it is a voter again, so a healed cluster regains all its
 * members. This class is confined to the scheduler's thread.
 */
final class ConcurrentReconfiguration {

  private static final int MOST = 3;

  /** One in this many membership changes adds a phantom member. */
  private static final int STRANGER_ONE_IN = 3;

  private final List<String> nodes;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final long pauseNanos;
  private final Runnable accident;
  private final List<Operator> all = new ArrayList<>();
  private final Operator helper;
  private Runnable whenSettled = () -> {};
  private boolean over;

  /**
   * Creates a random number of operators without starting them.
   *
   * @param memberships creates a stateful membership client for each operator; its argument says
   *     whether to add members as learners
   * @param accident pauses a random machine temporarily
   * @param pauseNanos the maximum delay between an operator's steps
   */
  ConcurrentReconfiguration(
      List<String> nodes,
      Function<Boolean, Membership> memberships,
      Runnable accident,
      Scheduler scheduler,
      RandomGenerator random,
      long pauseNanos) {
    this.nodes = nodes;
    this.accident = accident;
    this.scheduler = scheduler;
    this.random = random;
    this.pauseNanos = pauseNanos;
    int several = 1 + random.nextInt(MOST);
    while (all.size() < several) {
      all.add(new Operator(memberships.apply(random.nextBoolean())));
    }
    helper = new Operator(memberships.apply(false));
  }

  void begin() {
    all.forEach(Operator::deploy);
  }

  /**
   * Lets the operators finish their current changes, and start no new ones.
   *
   * @param settled returns whether no other node is waiting to join; a phantom member may be
   *     blocking it
   * @param then run when all nodes that the operators have removed are voters again
   */
  void end(BooleanSupplier settled, Runnable then) {
    over = true;
    whenSettled = then;
    sendStrangersAway(settled);
  }

  /**
   * Keeps removing phantom members until membership has settled, because a delayed request may
   * still add one.
   */
  private void sendStrangersAway(BooleanSupplier settled) {
    if (!areIdle() || !settled.getAsBoolean()) {
      for (String stranger : SimulatedSystem.STRANGERS) {
        var unused = helper.remove(stranger);
      }
      scheduler.after(pauseNanos, () -> sendStrangersAway(settled));
    }
  }

  /** Returns whether an operator is currently removing or re-adding {@code node}. */
  boolean areAt(String node) {
    return all.stream().anyMatch(operator -> operator.at.equals(node));
  }

  private boolean areIdle() {
    return all.stream().allMatch(operator -> operator.at.isEmpty());
  }

  /** Removes {@code node} on behalf of another component, retrying until that succeeds. */
  CompletionStage<Void> remove(String node) {
    return helper.untilDone(() -> helper.remove(node));
  }

  /**
   * Checks once that the stopped {@code node} is not a member. Completes with false if there is no
   * answer. A change takes effect once it is in the leader's log, but appears in the member list
   * only later. This method therefore first makes a dummy change as a barrier, since changes happen
   * one at a time.
   */
  CompletionStage<Boolean> isGone(String node) {
    String through = one(nodes.stream().filter(other -> !other.equals(node)).toList());
    String stranger = SimulatedSystem.STRANGERS.getFirst();
    Membership membership = helper.membership;
    return membership
        .members(through)
        .thenCompose(members ->
            members.containsKey(stranger)
                ? membership.remove(through, stranger)
                : membership.add(through, stranger))
        .thenCompose(unused -> membership.members(through))
        .handle((members, unused) -> members != null && !members.containsKey(node));
  }

  private <T> T one(List<T> of) {
    return of.get(random.nextInt(of.size()));
  }

  private final class Operator {

    private final Membership membership;

    /** The node that this operator is replacing, or the empty string if none. */
    private String at = "";

    /** The node to which this operator sends requests until one fails. */
    private String contact = one(nodes);

    Operator(Membership membership) {
      this.membership = membership;
    }

    void deploy() {
      at = "";
      if (over) {
        if (areIdle()) {
          whenSettled.run();
        }
        return;
      }
      boolean isStranger = random.nextInt(STRANGER_ONE_IN) == 0;
      at = one(isStranger ? SimulatedSystem.STRANGERS : nodes);
      var unused =
          (isStranger ? visit(at) : replace(at))
              .thenCompose(unused2 -> pause())
              .thenRun(this::deploy);
    }

    private CompletionStage<Void> visit(String stranger) {
      return add(stranger)
          .handle((unused, unused2) -> null)
          .thenCompose(unused -> pause())
          .thenCompose(unused -> promote(stranger))
          .handle((unused, unused2) -> null)
          .thenCompose(unused -> untilDone(() -> remove(stranger)));
    }

    private CompletionStage<Void> replace(String node) {
      return untilDone(() -> remove(node))
          .thenCompose(unused -> untilDone(() -> add(node)))
          .thenCompose(unused -> untilDone(() -> promote(node)));
    }

    private CompletionStage<Void> remove(String node) {
      return requestChange(
          node,
          isMember -> isMember,
          through -> {
            if (!over && at.equals(node) && nodes.contains(node) && random.nextBoolean()) {
              accident.run();
            }
            return membership.remove(through, node);
          });
    }

    private CompletionStage<Void> add(String node) {
      return requestChange(node, isMember -> !isMember, through -> membership.add(through, node));
    }

    private CompletionStage<Void> promote(String node) {
      return requestChange(node, unused -> true, through -> membership.promote(through, node));
    }

    /**
     * Sends a request unless it is unnecessary. First looks up the current member for {@code node},
     * so that a delayed request cannot affect a member that was added later.
     */
    private CompletionStage<Void> requestChange(
        String node, Predicate<Boolean> isNeeded, Function<String, CompletionStage<Void>> request) {
      String first = contact;
      return membership
          .members(first)
          .thenCompose(members ->
              isNeeded.test(members.containsKey(node))
                  ? requestViaAny(first, request)
                  : CompletableFuture.completedFuture(null))
          .whenComplete((unused, failure) -> contact = failure == null ? contact : one(nodes));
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
      CompletionStage<Void> second = request.apply(one(nodes));
      return first
          .exceptionallyCompose(unused -> second)
          .acceptEither(second.exceptionallyCompose(unused -> first), unused -> {});
    }

    CompletionStage<Void> untilDone(Supplier<CompletionStage<Void>> attempt) {
      return attempt
          .get()
          .exceptionallyCompose(unused -> pause().thenCompose(unused2 -> untilDone(attempt)));
    }

    private CompletionStage<Void> pause() {
      CompletableFuture<Void> passed = new CompletableFuture<>();
      scheduler.after(random.nextLong(pauseNanos), () -> passed.complete(null));
      return passed;
    }
  }
}
