package dev.faultline.harness.run.health;

import dev.faultline.checkers.replicas.StaleMemberList;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Compares the member lists of a healed cluster, in which every node is a member.
 *
 * <p>A list is stale only if it lacks the same members in every round, while a majority of the
 * nodes list all. That majority includes a follower, which rules out a system in which only the
 * leader has the list, or each node omits itself. Confined to the scheduler's thread.
 *
 * @param list asks one node for the members
 * @param timeout how long a node may take to update its list
 */
public record MemberListComparison(
    Scheduler scheduler,
    List<String> nodes,
    Function<String, CompletionStage<Set<String>>> list,
    Duration timeout,
    BooleanSupplier isStopped) {
  /** The rounds after the first, which are spread over the timeout. */
  private static final int REPETITIONS = 10;

  /** Completes with the stale lists. If there are none, one round usually suffices. */
  public CompletionStage<List<StaleMemberList>> findStale() {
    return incompleteLists().thenCompose(suspects -> confirm(suspects, REPETITIONS));
  }

  private CompletionStage<List<StaleMemberList>> confirm(
      List<StaleMemberList> suspects, int roundsLeft) {
    if (suspects.isEmpty() || roundsLeft == 0) {
      return CompletableFuture.completedFuture(suspects);
    }
    if (isStopped.getAsBoolean()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return scheduler
        .delay(timeout.dividedBy(REPETITIONS))
        .thenCompose(unused -> incompleteLists())
        .thenCompose(current ->
            confirm(suspects.stream().filter(current::contains).toList(), roundsLeft - 1));
  }

  /** Asks every node once. The result is empty unless a majority lists all nodes. */
  private CompletionStage<List<StaleMemberList>> incompleteLists() {
    List<String> complete = new ArrayList<>();
    List<StaleMemberList> incomplete = new ArrayList<>();
    CompletableFuture<?>[] answers =
        nodes.stream()
            .map(node ->
                missingFromListOf(node)
                    .thenAccept(missing -> {
                      if (missing.isEmpty()) {
                        complete.add(node);
                      } else {
                        incomplete.add(new StaleMemberList(node, missing, timeout.toNanos()));
                      }
                    }))
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(answers)
        .handle((unused, ignoredFailure) ->
            complete.size() > nodes.size() / 2 ? incomplete : List.of());
  }

  private CompletableFuture<List<String>> missingFromListOf(String node) {
    return TimedCall.withTimeout(scheduler, timeout, "listing the members", () -> list.apply(node))
        .thenApply(members -> nodes.stream().filter(each -> !members.contains(each)).toList());
  }
}
