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
 * Several people who change the members of a cluster by hand, at once, and know nothing of each
 * other. Each one removes a node, whichever it is, and adds it again under the same name; or adds a
 * stranger that never starts, tries to give it a vote, and removes it. They ask any node, often two
 * at a time, and repeat what was not answered soon.
 *
 * <p>Half of the times a machine stands still just as a node is to be removed, whichever it is.
 * Whoever has removed a node goes on until it votes again: a cluster whose faults are healed gets
 * all its members back. Owned by the scheduler's thread.
 */
final class Operators {

  private static final int MOST = 3;

  /** One deployment in so many is a stranger's. */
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
   * Prepares them.
   *
   * @param memberships makes one for each of them, which remembers what it has seen; is told
   *     whether that is to add learners
   * @param accident lets a machine stand still for a while
   * @param pauseNanos for how long one waits at most before he goes on
   */
  Operators(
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
   * Lets them finish what they are at, and begin nothing more.
   *
   * @param settled tells whether nobody else waits for a place among the members, which a stranger
   *     may have taken
   * @param then run when all nodes that they have removed vote again
   */
  void end(BooleanSupplier settled, Runnable then) {
    over = true;
    whenSettled = then;
    sendStrangersAway(settled);
  }

  /** A request to add one may have been late. */
  private void sendStrangersAway(BooleanSupplier settled) {
    if (!areIdle() || !settled.getAsBoolean()) {
      for (String stranger : SimulatedSystem.STRANGERS) {
        var unused = helper.remove(stranger);
      }
      scheduler.after(pauseNanos, () -> sendStrangersAway(settled));
    }
  }

  /** Tells whether one of them is still bringing {@code node} back. */
  boolean areAt(String node) {
    return all.stream().anyMatch(operator -> operator.at.equals(node));
  }

  private boolean areIdle() {
    return all.stream().allMatch(operator -> operator.at.isEmpty());
  }

  /** Removes {@code node} for somebody else, however long that takes. */
  CompletionStage<Void> remove(String node) {
    return helper.untilDone(() -> helper.remove(node));
  }

  /**
   * Asks once whether {@code node}, which has been stopped, is no member; without an answer it may
   * be one. A change counts from the moment when it is in the leader's log, and is listed later. So
   * another one is made first: members change one at a time.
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

    /** The node that this one deploys, empty if none. */
    private String at = "";

    /** The node that this one asks, as long as it answers. */
    private String asked = one(nodes);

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
      return ask(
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
      return ask(node, isMember -> !isMember, through -> membership.add(through, node));
    }

    private CompletionStage<Void> promote(String node) {
      return ask(node, unused -> true, through -> membership.promote(through, node));
    }

    /**
     * Asks for something unless there is no need. What member {@code node} is now is looked up
     * first, so that no late request is about one that was added since.
     */
    private CompletionStage<Void> ask(
        String node, Predicate<Boolean> isNeeded, Function<String, CompletionStage<Void>> request) {
      String first = asked;
      return membership
          .members(first)
          .thenCompose(members ->
              isNeeded.test(members.containsKey(node))
                  ? askSome(first, request)
                  : CompletableFuture.completedFuture(null))
          .whenComplete((unused, failure) -> asked = failure == null ? asked : one(nodes));
    }

    /** Asks {@code node}, and perhaps another one at once; completes as soon as one has done it. */
    private CompletionStage<Void> askSome(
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
