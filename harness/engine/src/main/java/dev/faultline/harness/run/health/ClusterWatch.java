package dev.faultline.harness.run.health;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Ordering;
import dev.faultline.checkers.recovery.LivenessJudge;
import dev.faultline.checkers.recovery.RoleHealth;
import dev.faultline.checkers.recovery.Shortfall;
import dev.faultline.checkers.recovery.StatusPoll;
import dev.faultline.checkers.recovery.StatusPoll.Status;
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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
  private final Map<String, Status> leadershipClaimsByNode = new HashMap<>();
  private Optional<Status> leader = Optional.empty();

  private Function<String, CompletionStage<NodeStatus>> statusSource;
  private boolean watching = true;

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
  public CompletionStage<StatusPoll> pollStatus() {
    return pollStatus(clientNodes);
  }

  /** Like {@link #pollStatus()}, for the given nodes. */
  public CompletionStage<StatusPoll> pollStatus(List<String> nodes) {
    return queryAll(nodes, STATUS_TIMEOUT, "status of ", statusSource)
        .thenApply(responses -> {
          Map<String, Throwable> causes =
              Maps.transformValues(responses.errors, StageFailure::cause);
          return new StatusPoll(
              nodes,
              responses.values.values().stream().map(ClusterWatch::toAnswer).toList(),
              Maps.transformValues(
                  Maps.filterValues(causes, NotMemberException.class::isInstance),
                  StageFailure::message),
              causes.values().stream()
                  .filter(Defects::isProgrammingError)
                  .map(String::valueOf)
                  .findFirst());
        });
  }

  private static Status toAnswer(NodeStatus status) {
    return new Status(
        status.node(),
        Objects.requireNonNullElse(status.leader(), ""),
        status.state().role().map(role -> role.name().toLowerCase(Locale.ROOT)).orElse(""),
        status.term(),
        status.commitIndex(),
        Optional.of(status.appliedIndex()).filter(_ -> status.reportsAppliedIndex()),
        status.state().applied().isPresent());
  }

  /**
   * Asks each of {@code nodes} for the members. Completes with the lists of those that answered.
   */
  public CompletionStage<Map<String, List<String>>> pollMembers(
      List<String> nodes, Duration timeout) {
    return queryAll(nodes, timeout, "listing the members on ", cluster::listMembers)
        .thenApply(lists -> Maps.transformValues(lists.values, Ordering.natural()::sortedCopy));
  }

  /** The result or else the failure of a query to each node. */
  record Responses<A>(Map<String, A> values, Map<String, Throwable> errors) {}

  /**
   * Sends a query to each of {@code nodes}. Completes with the outcome per node when each has
   * responded or timed out.
   *
   * @param description describes the query in timeout messages, where it precedes the node's name
   */
  <A> CompletionStage<Responses<A>> queryAll(
      List<String> nodes,
      Duration timeout,
      String description,
      Function<String, CompletionStage<A>> query) {
    // The answers must be in the order of the nodes, not of their arrival.
    Responses<A> all = new Responses<>(new LinkedHashMap<>(), new LinkedHashMap<>());
    CompletionStage<?> done = CompletableFuture.completedFuture(null);
    for (String node : nodes) {
      CompletionStage<A> response =
          TimedCall.withTimeout(scheduler, timeout, description + node, () -> query.apply(node));
      done =
          done.thenCompose(_ ->
              response.handle((value, error) ->
                  error == null ? all.values.put(node, value) : all.errors.put(node, error)));
    }
    return done.thenApply(_ -> all);
  }

  /**
   * Polls with {@code poll} until {@code unmetCondition} returns an empty string for the result,
   * and completes with that result. After {@code timeout} has elapsed, fails with a {@link
   * TimeoutException} whose message is the last unmet condition.
   */
  public <V> CompletionStage<V> until(
      Supplier<CompletionStage<V>> poll, Duration timeout, Function<V, String> unmetCondition) {
    LivenessJudge judge = new LivenessJudge(scheduler.nowNanos(), timeout);
    return until(
        poll, () -> !judge.judgeService(scheduler.nowNanos()).isConverging(), unmetCondition);
  }

  /** Polls until the condition is met, or the wait {@code isOverdue}. */
  <V> CompletionStage<V> until(
      Supplier<CompletionStage<V>> poll,
      BooleanSupplier isOverdue,
      Function<V, String> unmetCondition) {
    return poll.get()
        .thenCompose(answer -> {
          String unmet = unmetCondition.apply(answer);
          if (unmet.isEmpty()) {
            return CompletableFuture.completedFuture(answer);
          } else if (abandonReason != null) {
            throw new CancellationException(abandonReason);
          } else if (isOverdue.getAsBoolean()) {
            return CompletableFuture.failedFuture(new TimeoutException(unmet));
          }
          return scheduler
              .delay(POLL_INTERVAL)
              .thenCompose(_ -> until(poll, isOverdue, unmetCondition));
        });
  }

  /**
   * Runs the health check of {@code nodes} once, and describes the failures for which {@code
   * isRelevant} is true. Completes with an empty string if there are none.
   */
  public CompletionStage<String> describeUnhealthy(
      List<String> nodes, Predicate<Throwable> isRelevant) {
    return pollHealth(nodes, isRelevant)
        .thenApply(errors -> new RoleHealth("", errors, Optional.empty()))
        .thenApply(health -> Shortfall.describe(health.shortfall(ImmutableSet.of())));
  }

  private CompletionStage<Map<String, String>> pollHealth(
      List<String> nodes, Predicate<Throwable> isRelevant) {
    return queryAll(nodes, HEALTH_TIMEOUT, "health of ", cluster::checkHealth)
        .thenApply(responses ->
            Maps.transformValues(
                Maps.filterValues(responses.errors, isRelevant::test),
                error -> String.valueOf(Throwables.getRootCause(error).getMessage())));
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
        () -> pollRoles(roles, damaged),
        timeout,
        health -> Shortfall.describe(RoleHealth.shortfall(health, damaged)));
  }

  /** Polls {@code roles} once, without checking the health of {@code damaged} nodes. */
  CompletionStage<List<RoleHealth>> pollRoles(List<Role> roles, Set<String> damaged) {
    CompletionStage<List<RoleHealth>> all = CompletableFuture.completedFuture(List.of());
    for (Role role : roles) {
      List<String> expected =
          role.nodes().stream().filter(node -> !damaged.contains(node)).toList();
      CompletionStage<RoleHealth> health =
          pollHealth(expected, failure -> true)
              .thenCompose(errors ->
                  errors.isEmpty() && role.reportsLeader()
                      ? pollStatus(role.nodes())
                          .thenApply(poll -> new RoleHealth(role.name(), errors, Optional.of(poll)))
                      : CompletableFuture.completedFuture(
                          new RoleHealth(role.name(), errors, Optional.empty())));
      all =
          all.thenCombine(
              health, (earlier, next) -> Stream.concat(earlier.stream(), Stream.of(next)).toList());
    }
    return all;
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

    if (!watching) {
      return;
    }
    pollStatus()
        .whenComplete((view, _) -> {
          if (watching) {
            log.append(new Polled(view));
            view.answers().forEach(status -> detectStepDown(status, log));
            view.leader()
                .ifPresent(observedLeader -> detectLeaderChange(observedLeader, view, log));
          }
          scheduler.after(POLL_INTERVAL.toNanos(), () -> watchLeader(log));
        });
  }

  private void detectStepDown(Status status, RunLog log) {
    Status earlierClaim = leadershipClaimsByNode.get(status.node());
    if (earlierClaim != null && !(status.leads() && status.term() == earlierClaim.term())) {
      leadershipClaimsByNode.remove(status.node());
      log.append(new Deposed(earlierClaim));
    }
  }

  private void detectLeaderChange(Status observedLeader, StatusPoll view, RunLog log) {
    if (leader.isPresent() && !supersedes(observedLeader, leader.get(), view)) {
      return; // The same leader, or a stale one that does not yet know that it was replaced.
    }
    boolean lacksTerm =
        observedLeader.term() == 0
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
  private static boolean supersedes(Status observedLeader, Status last, StatusPoll view) {
    return observedLeader.term() > last.term()
        || (observedLeader.term() == last.term()
            && observedLeader.term() <= MAX_PLACEHOLDER_TERM
            && view.answers().stream()
                .filter(Status::leads)
                .noneMatch(status -> status.node().equals(last.node())));
  }

  public void stopWatching() {
    watching = false;
  }

  public Optional<Status> leader() {
    return leader;
  }
}
