package dev.faultline.harness.run.health;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import dev.faultline.checkers.recovery.LivenessJudge;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NotMemberException;
import dev.faultline.harness.loop.Defects;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.run.events.RunEvent.Deposed;
import dev.faultline.harness.run.events.RunEvent.Elected;
import dev.faultline.harness.run.events.RunEvent.Polled;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.nemeses.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls the status of a cluster's nodes in order to wait for a leader, detect leader changes, and
 * wait for recovery. Confined to the scheduler's thread.
 */
public final class ClusterWatch {

  /** Systems without terms report 0 or 1 for every leader. */
  private static final long MAX_PLACEHOLDER_TERM = 1;

  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  static final Duration STATUS_TIMEOUT = Duration.ofMillis(1_500);

  private final Scheduler scheduler;
  private final ManagedCluster cluster;
  private final List<String> clientNodes;
  private final Map<String, NodeStatus> leadershipClaimsByNode = new HashMap<>();
  private Optional<NodeStatus> leader = Optional.empty();

  private Function<String, CompletionStage<NodeStatus>> statusSource;
  private boolean watching;

  private @Nullable String abandonReason;

  public ClusterWatch(Scheduler scheduler, ManagedCluster cluster) {
    this.scheduler = scheduler;
    this.cluster = cluster;
    this.clientNodes = cluster.roles().clientNodes();
    this.statusSource = cluster::status;
  }

  /** Takes all further statuses from {@code sampler}, so that no node is polled twice. */
  public void readFrom(StateSampler sampler) {
    statusSource = sampler::nextStatus;
  }

  /** Queries the status of every client node. Completes when each has responded or timed out. */
  public CompletionStage<ClusterView> pollStatus() {
    return pollStatus(clientNodes);
  }

  /** Like {@link #pollStatus()}, for the given nodes. */
  public CompletionStage<ClusterView> pollStatus(List<String> nodes) {
    return queryAll(nodes, STATUS_TIMEOUT, "status of ", statusSource)
        .thenApply(responses ->
            new ClusterView(
                responses.values().stream()
                    .filter(response -> !response.isCompletedExceptionally())
                    .map(CompletableFuture::resultNow)
                    .toList(),
                responses.values().stream()
                    .filter(response -> response.state() == Future.State.FAILED)
                    .map(response -> StageFailure.cause(response.exceptionNow()))
                    .filter(Defects::isProgrammingError)
                    .findFirst(),
                nonMembers(responses)));
  }

  private static Map<String, String> nonMembers(
      Map<String, CompletableFuture<NodeStatus>> responses) {
    Map<String, String> reasons = new LinkedHashMap<>();
    responses.forEach((node, response) -> {
      if (response.state() == Future.State.FAILED
          && StageFailure.cause(response.exceptionNow()) instanceof NotMemberException e) {
        reasons.put(node, StageFailure.message(e));
      }
    });
    return reasons;
  }

  /**
   * Sends a query to each of {@code nodes}. Completes with the outcome per node when each has
   * responded or timed out.
   *
   * @param description describes the query in timeout messages, where it precedes the node's name
   */
  <A> CompletionStage<Map<String, CompletableFuture<A>>> queryAll(
      List<String> nodes,
      Duration timeout,
      String description,
      Function<String, CompletionStage<A>> query) {
    Map<String, CompletableFuture<A>> responses =
        Maps.toMap(
            nodes,
            node ->
                TimedCall.withTimeout(
                    scheduler, timeout, description + node, () -> query.apply(node)));
    return CompletableFuture.allOf(
            responses.values().stream()
                .map(response -> response.handle((unused, unused2) -> ""))
                .toArray(CompletableFuture[]::new))
        .thenApply(unused -> responses);
  }

  /**
   * Polls with {@code poll} until {@code unmetCondition} returns an empty string for the result,
   * and completes with that result. After {@code timeout} has elapsed, fails with a {@link
   * TimeoutException} whose message is the last unmet condition.
   */
  public <V> CompletionStage<V> until(
      Supplier<CompletionStage<V>> poll, Duration timeout, Function<V, String> unmetCondition) {
    return until(poll, new LivenessJudge(scheduler.nowNanos(), timeout), unmetCondition);
  }

  /** Polls until the condition is met, or {@code judge} ends the wait. */
  <V> CompletionStage<V> until(
      Supplier<CompletionStage<V>> poll, LivenessJudge judge, Function<V, String> unmetCondition) {
    CompletableFuture<V> satisfied = new CompletableFuture<>();
    pollUntil(poll, judge, unmetCondition, satisfied);
    return satisfied;
  }

  private <V> void pollUntil(
      Supplier<CompletionStage<V>> poll,
      LivenessJudge judge,
      Function<V, String> unmetCondition,
      CompletableFuture<V> satisfied) {
    poll.get()
        .thenAccept(view -> {
          String unmet = unmetCondition.apply(view);
          if (unmet.isEmpty()) {
            satisfied.complete(view);
          } else if (abandonReason != null) {
            satisfied.completeExceptionally(new CancellationException(abandonReason));
          } else if (!judge.judgeService(scheduler.nowNanos()).isConverging()) {
            satisfied.completeExceptionally(new TimeoutException(unmet));
          } else {
            scheduler.after(
                POLL_INTERVAL.toNanos(), () -> pollUntil(poll, judge, unmetCondition, satisfied));
          }
        })
        .exceptionally(defect -> {
          satisfied.completeExceptionally(defect);
          return null;
        });
  }

  /**
   * Runs the health check of {@code nodes} once, and describes the failures for which {@code
   * isRelevant} is true. Completes with an empty string if there are none.
   */
  public CompletionStage<String> describeUnhealthy(
      List<String> nodes, Predicate<Throwable> isRelevant) {
    return describeUnhealthy(nodes, isRelevant, new LinkedHashSet<>());
  }

  private CompletionStage<String> describeUnhealthy(
      List<String> nodes, Predicate<Throwable> isRelevant, Set<String> unhealthy) {
    return queryAll(nodes, HEALTH_TIMEOUT, "health of ", cluster::checkHealth)
        .thenApply(responses -> {
          List<String> failures = new ArrayList<>();
          responses.forEach((node, response) -> {
            if (response.isCompletedExceptionally() && isRelevant.test(response.exceptionNow())) {
              unhealthy.add(node);
              failures.add(
                  node
                      + " is not healthy: "
                      + Throwables.getRootCause(response.exceptionNow()).getMessage());
            }
          });
          return String.join("; ", failures);
        });
  }

  /**
   * Completes when all nodes of {@code roles} are healthy, and those of each role that reports its
   * leader follow the same one. Fails like {@link #until}.
   */
  public CompletionStage<?> untilReady(List<Role> roles, Duration timeout) {
    return untilReady(roles, timeout, ImmutableSet.of());
  }

  /** Like {@link #untilReady(List, Duration)}, but does not wait for {@code damaged} nodes. */
  public CompletionStage<?> untilReady(List<Role> roles, Duration timeout, Set<String> damaged) {
    return until(
        () -> describeUnready(roles, damaged, new LinkedHashSet<>()), timeout, unmet -> unmet);
  }

  /**
   * Polls {@code roles} once, and replaces the contents of {@code unready} with the nodes
   * concerned.
   */
  CompletionStage<String> describeUnready(
      List<Role> roles, Set<String> damaged, Set<String> unready) {
    unready.clear();
    CompletionStage<String> unmet = CompletableFuture.completedFuture("");
    for (Role role : roles) {
      List<String> expected =
          role.nodes().stream().filter(node -> !damaged.contains(node)).toList();
      CompletionStage<String> roleUnmet =
          describeUnhealthy(expected, failure -> true, unready)
              .thenCompose(unhealthy ->
                  unhealthy.isEmpty() && role.reportsLeader()
                      ? pollStatus(role.nodes())
                          .thenApply(
                              view -> view.without(damaged).unmetCondition(1, expected, unready))
                          .thenApply(missing ->
                              missing.isEmpty() ? "" : "in " + role.name() + ", " + missing)
                      : CompletableFuture.completedFuture(unhealthy));
      unmet = unmet.thenCombine(roleUnmet, (first, next) -> first.isEmpty() ? next : first);
    }
    return unmet;
  }

  public boolean isAbandoned() {
    return abandonReason != null;
  }

  /** Cancels every pending {@link #until} after its next poll. */
  public void abandon(String reason) {
    abandonReason = reason;
  }

  /** Starts polling for leader changes, and appends the polls and the changes to {@code log}. */
  public void watchLeader(RunLog log) {
    watching = true;
    pollLeaderAndReschedule(log);
  }

  private void pollLeaderAndReschedule(RunLog log) {
    if (!watching) {
      return;
    }
    pollStatus()
        .whenComplete((view, unused) -> {
          if (watching) {
            log.append(new Polled(view.statuses(), !view.nonMembers().isEmpty()));
            view.statuses().forEach(status -> detectStepDown(status, log));
            view.leader()
                .ifPresent(observedLeader -> detectLeaderChange(observedLeader, view, log));
          }
          scheduler.after(POLL_INTERVAL.toNanos(), () -> pollLeaderAndReschedule(log));
        });
  }

  private void detectStepDown(NodeStatus status, RunLog log) {
    NodeStatus earlierClaim = leadershipClaimsByNode.get(status.node());
    if (earlierClaim != null
        && !(status.claimsLeadership() && status.term() == earlierClaim.term())) {
      leadershipClaimsByNode.remove(status.node());
      log.append(new Deposed(earlierClaim));
    }
  }

  private void detectLeaderChange(NodeStatus observedLeader, ClusterView view, RunLog log) {
    if (leader.isPresent() && !supersedes(observedLeader, leader.get(), view)) {
      return; // The same leader, or a stale one that does not yet know that it was replaced.
    }
    boolean lacksTerm =
        !observedLeader.reportsTerm()
            || (leader.isPresent() && leader.get().term() == observedLeader.term());
    leader = Optional.of(observedLeader);
    leadershipClaimsByNode.put(observedLeader.node(), observedLeader);
    log.append(new Elected(observedLeader, lacksTerm));
  }

  /**
   * Returns whether {@code observedLeader} replaces {@code last} as leader. In a system without
   * terms, it does so once {@code last} no longer claims leadership.
   *
   * <p>In a system with terms, a second leader of the same term is ignored until it reports a later
   * one. etcd reports the term of the last entry that it applied, so a new leader shows its
   * predecessor's term until its own first entry is committed.
   */
  private static boolean supersedes(NodeStatus observedLeader, NodeStatus last, ClusterView view) {
    return observedLeader.term() > last.term()
        || (observedLeader.term() == last.term()
            && observedLeader.term() <= MAX_PLACEHOLDER_TERM
            && view.statuses().stream()
                .filter(NodeStatus::claimsLeadership)
                .noneMatch(status -> status.node().equals(last.node())));
  }

  public void stopWatching() {
    watching = false;
  }

  public Optional<NodeStatus> leader() {
    return leader;
  }

  /**
   * The statuses of a cluster's nodes from one poll.
   *
   * @param statuses one status for each node that responded
   * @param defect a programming error that one of the queries threw
   * @param nonMembers the nodes that were not queried because they are being replaced, each with a
   *     sentence that says so
   */
  public record ClusterView(
      List<NodeStatus> statuses, Optional<Throwable> defect, Map<String, String> nonMembers) {

    public ClusterView {
      statuses = List.copyOf(statuses);
    }

    public Optional<NodeStatus> leader() {
      return statuses.stream()
          .filter(NodeStatus::claimsLeadership)
          .max(Comparator.comparingLong(NodeStatus::term));
    }

    /** Leaves out the statuses of {@code damaged} nodes, unless one of them is the only leader. */
    ClusterView without(Set<String> damaged) {
      boolean hasOtherLeader =
          statuses.stream()
              .anyMatch(status -> status.claimsLeadership() && !damaged.contains(status.node()));
      return new ClusterView(
          statuses.stream()
              .filter(status ->
                  !damaged.contains(status.node())
                      || (status.claimsLeadership() && !hasOtherLeader))
              .toList(),
          defect,
          nonMembers);
    }

    long highestCommit() {
      return statuses.stream().mapToLong(NodeStatus::commitIndex).max().orElse(0);
    }

    private List<NodeStatus> statusesNotFollowingLeader() {
      String leaderName = leader().map(NodeStatus::node).orElse("");
      return statuses.stream()
          .filter(status ->
              !leaderName.equals(status.leader()) && !NodeStatus.UNNAMED.equals(status.leader()))
          .toList();
    }

    /**
     * Describes what is still missing before all {@code nodes} follow one leader and have applied
     * {@code index}. Returns an empty string if nothing is missing. The position in a {@linkplain
     * NodeStatus#state state} is not awaited, because it may start at 0 and skip entries.
     */
    public String unmetCondition(long index, List<String> nodes) {
      return unmetCondition(index, nodes, new LinkedHashSet<>());
    }

    /** Also adds the nodes that the description names to {@code named}. */
    String unmetCondition(long index, List<String> nodes, Set<String> named) {
      List<String> silent =
          nodes.stream()
              .filter(node -> !nonMembers.containsKey(node))
              .filter(node -> statuses.stream().noneMatch(status -> status.node().equals(node)))
              .toList();
      List<String> missing = new ArrayList<>(Maps.filterKeys(nonMembers, nodes::contains).values());
      named.addAll(silent);
      nodes.stream().filter(nonMembers::containsKey).forEach(named::add);
      if (!silent.isEmpty()) {
        missing.add("no answer from " + String.join(", ", silent));
      }
      if (leader().isEmpty()) {
        missing.add("no node leads");
      } else if (!statusesNotFollowingLeader().isEmpty()) {
        named.add(leader().get().node());
        statusesNotFollowingLeader().forEach(status -> named.add(status.node()));
        missing.add(
            leader().get().node()
                + " leads, but not for "
                + String.join(
                    ", ", statusesNotFollowingLeader().stream().map(NodeStatus::node).toList()));
      }
      for (NodeStatus status : statuses) {
        if (status.state().applied().isEmpty() && status.appliedIndex() < index) {
          named.add(status.node());
          missing.add(
              String.format(
                  Locale.ROOT,
                  "%s has applied %,d of %,d entries",
                  status.node(),
                  status.appliedIndex(),
                  index));
        }
      }
      return String.join("; ", missing);
    }
  }
}
