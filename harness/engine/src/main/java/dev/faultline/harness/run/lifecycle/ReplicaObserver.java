package dev.faultline.harness.run.lifecycle;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.checkers.recovery.MemberKinds;
import dev.faultline.checkers.replicas.ReplicaLag;
import dev.faultline.checkers.replicas.ReplicaReport;
import dev.faultline.checkers.replicas.SampledGroup;
import dev.faultline.checkers.replicas.StaleMemberList;
import dev.faultline.checkers.replicas.StateCheck;
import dev.faultline.checkers.replicas.StateSample;
import dev.faultline.harness.run.events.RunEvent.Observed;
import dev.faultline.harness.run.events.RunEvent.Restarting;
import dev.faultline.harness.run.health.CatchUpWait;
import dev.faultline.harness.run.health.ClusterWatch;
import dev.faultline.harness.run.health.MemberListComparison;
import dev.faultline.harness.run.health.Positions;
import dev.faultline.harness.run.health.ReplicaComparison;
import dev.faultline.harness.run.health.StateSampler;
import dev.faultline.harness.run.load.ClientLoad;
import dev.faultline.harness.scenario.ChaosSettings;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.Replication;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Records the evidence for the check {@code replicas}: the nodes' states throughout a run, which
 * nodes do not catch up, and their data at the end. Confined to the scheduler's thread.
 */
final class ReplicaObserver {

  /** How long the hashes of the idle cluster are sampled. */
  private static final Duration IDLE_SAMPLING = Duration.ofSeconds(2);

  private final RunContext run;
  private final MemberKinds members;
  private final List<ReplicaGroup> groups;
  private final List<ReplicaGroup> sampledGroups;
  private final StateSampler sampler;
  private final Set<String> caughtUpNodes = new LinkedHashSet<>();

  ReplicaObserver(RunContext run) {
    this.run = run;
    this.members = run.members;
    this.groups = ReplicaGroup.allOf(run.request, run.cluster.roles(), run.longTimeoutClients);
    this.sampledGroups =
        groups.stream().filter(group -> group.reportsState() && keepsNodeState()).toList();
    this.sampler =
        new StateSampler(
            run.scheduler,
            run.cluster,
            sampledGroups.stream().flatMap(group -> group.nodes().stream()).toList(),
            run.scenario.cluster().options().electionTimeout(),
            run.supervisor::supervises,
            this::onSample);
    groups.forEach(group -> group.declareTo(members));
    run.watch.readFrom(sampler);
    run.log.on(Restarting.class, event -> sampler.restarting(event.node()));
    run.log.onCompleted(finished -> {
      if (finished.operation().isReadOnly()
          && finished.wasServed()
          && run.clients.dependsOnNode()) {
        members.holdsData(finished.finalNode());
      }
    });
  }

  private void onSample(StateSample sample) {
    record(StateSample.FUNCTION, sample.json());
    if (sample.isLeader() || sample.isCandidate()) {
      members.votes(sample.node());
    }
    if (sample.applied().orElse(0) > 0) {
      members.holdsData(sample.node());
    }
  }

  /** No protocol keeps its invariants if nodes are wiped, which another tool may also do. */
  private boolean keepsNodeState() {
    return !run.scenario.faults().wipeOnRestart()
        && run.scenario.chaos().equals(new ChaosSettings(Optional.empty(), Optional.empty()));
  }

  /** Returns whether any node's state is sampled. */
  boolean samplesStates() {
    return !sampledGroups.isEmpty();
  }

  void start() {
    sampledGroups.forEach(group -> record(SampledGroup.FUNCTION, group.toSampledGroup().json()));
    sampler.poll();
  }

  void stop() {
    sampler.stop();
  }

  /**
   * Completes when every node has reached the position that its group has now. Fails like {@link
   * ClusterWatch#until}, and records nothing.
   */
  CompletionStage<?> untilCaughtUp(Duration timeout) {
    return inTurn(
        groups.stream().filter(ReplicaGroup::mustCatchUp).toList(),
        group ->
            anyPositions(group)
                .thenCompose(initial ->
                    run.watch.until(
                        () -> anyPositions(group),
                        timeout,
                        now ->
                            dataNodesIn(group, now).behind(initial.target()).stream()
                                .map(node -> node + " has not caught up")
                                .collect(Collectors.joining("; ")))));
  }

  /** Records the nodes whose states show that they do not catch up. The clients must be running. */
  CompletionStage<?> checkCatchUp() {
    return inTurn(
        sampledGroups.stream().filter(group -> group.checksState(StateCheck.CATCH_UP)).toList(),
        group ->
            statusPositions(group)
                .thenCompose(initial -> recordLags(group, initial, () -> statusPositions(group))));
  }

  /** Records the final state of each replica. The cluster must have recovered, and be idle. */
  CompletionStage<?> compare() {
    return inTurn(groups, this::compareMemberLists).thenCompose(unused -> compareData());
  }

  /** A node that has not caught up is excused, since it may not have received the last change. */
  private CompletionStage<?> compareMemberLists(ReplicaGroup group) {
    if (!run.cluster.canCompareMembers()
        || !group.role().has(MembershipChanges.class)
        || group.nodes().stream().noneMatch(caughtUpNodes::contains)) {
      return CompletableFuture.completedFuture(null);
    }
    MemberListComparison lists =
        new MemberListComparison(
            run.scheduler,
            group.nodes(),
            run.cluster::listMembers,
            run.scenario.recoveryTimeout(),
            run.watch::isAbandoned);
    return lists
        .findStale()
        .thenAccept(stale ->
            stale.stream()
                .filter(each -> caughtUpNodes.contains(each.node()))
                .forEach(each -> record(StaleMemberList.FUNCTION, each.json())));
  }

  private CompletionStage<?> compareData() {
    CompletionStage<Boolean> sampled =
        sampledGroups.stream().anyMatch(group -> group.checksState(StateCheck.HASHES))
            ? run.scheduler.delay(IDLE_SAMPLING)
            : CompletableFuture.completedFuture(true);
    return inTurn(groups.stream().filter(ReplicaGroup::readsReplicas).toList(), this::compare)
        .thenCompose(unused -> sampled);
  }

  private CompletionStage<?> compare(ReplicaGroup group) {
    return comparison(
            group.nodes().stream()
                .filter(node ->
                    !run.state.exitedNodes().contains(node)
                        && !Replication.of(group.role()).witnesses().contains(node))
                .toList())
        .compare()
        .thenCompose(report -> {
          // A single node has no peer, so a failure to read it prevents no comparison.
          if (group.nodes().size() > 1 || report.failure().isEmpty()) {
            record(ReplicaReport.FUNCTION, report.json(group.name()));
          }
          return checkCatchUpOfReplicas(group, report);
        });
  }

  /** Follows up on the nodes that lag in {@code report}, if their status has no position. */
  private CompletionStage<Void> checkCatchUpOfReplicas(ReplicaGroup group, ReplicaReport report) {
    boolean isChecked = report.hasRevisions() || group.checksState(StateCheck.CATCH_UP);
    if (isChecked
        || !group.mustCatchUp()
        || !keepsNodeState()
        || !run.recovery.canWrite()
        || report.conflict().isPresent()) {
      return CompletableFuture.completedFuture(null);
    }
    return recordLags(
        group,
        Positions.ofReplicas(
            report.latest().stream()
                .filter(sample -> !run.state.damagedNodes().contains(sample.node()))
                .toList()),
        () -> run.recovery.write().thenCompose(unused -> replicaPositions(group)));
  }

  private CompletionStage<Void> recordLags(
      ReplicaGroup group, Positions all, Supplier<CompletionStage<Positions>> poll) {
    Positions initial = dataNodesIn(group, all);
    for (String node : all.behind(all.target())) {
      if (members.mayBeWitness(node) && !Replication.of(group.role()).declaresMembers()) {
        record(
            ReplicaLag.FUNCTION, new ReplicaLag(node, 0, all.target(), 0, Optional.empty()).json());
      }
    }
    caughtUpNodes.addAll(initial.applied().keySet());
    if (initial.behind(initial.target()).isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    SchedulingDelayMeter delayMeter = new SchedulingDelayMeter(run.scheduler);
    run.trickle.awaitReplica(run.scheduler.nowNanos(), run.scenario.recoveryTimeout());
    return new CatchUpWait(
            run.scheduler, poll, run.scenario.recoveryTimeout(), run.watch::isAbandoned)
        .await(initial)
        .thenAccept(lags -> {
          run.trickle.endWait();
          long delayNanos = delayMeter.stop();
          long load = Math.round(run.environment.loadPerProcessor());
          Optional<Excuse> excuse =
              run.state.failedFaultExcuse().or(() -> Excuse.ofMachine(delayNanos, load));
          lags.forEach(lag -> caughtUpNodes.remove(lag.node()));
          lags.forEach(
              lag -> record(ReplicaLag.FUNCTION, excuse.map(lag::excusedBy).orElse(lag).json()));
        });
  }

  private CompletionStage<Positions> anyPositions(ReplicaGroup group) {
    return statusPositions(group)
        .thenCompose(positions ->
            positions.applied().isEmpty() && group.readsReplicas()
                ? replicaPositions(group)
                : CompletableFuture.completedFuture(positions));
  }

  private CompletionStage<Positions> statusPositions(ReplicaGroup group) {
    return run.watch
        .pollStatus(group.role().hasStatusProbe() ? intactNodes(group) : List.of())
        .thenApply(view -> Positions.of(view.statuses()));
  }

  private CompletionStage<Positions> replicaPositions(ReplicaGroup group) {
    return comparison(intactNodes(group)).readRound().thenApply(Positions::ofReplicas);
  }

  /** Witnesses are a minority. If more nodes have applied nothing, replication is broken. */
  private Positions dataNodesIn(ReplicaGroup group, Positions all) {
    List<String> empty = all.behind(1).stream().filter(members::mayBeWitness).toList();
    if (all.target() > 0 && 2 * empty.size() >= group.nodes().size()) {
      empty.forEach(members::holdsData);
    }
    return all.withoutWitnesses(members);
  }

  private List<String> intactNodes(ReplicaGroup group) {
    return group.nodes().stream()
        .filter(node ->
            !run.state.exitedNodes().contains(node) && !run.state.damagedNodes().contains(node))
        .toList();
  }

  private ReplicaComparison comparison(List<String> nodes) {
    return new ReplicaComparison(
        run.scheduler,
        run.longTimeoutClients,
        nodes,
        ClientLoad.longTimeout(run.scenario),
        run.watch::isAbandoned);
  }

  private static CompletionStage<?> inTurn(
      List<ReplicaGroup> groups, Function<ReplicaGroup, CompletionStage<?>> action) {
    CompletionStage<?> done = CompletableFuture.completedFuture(null);
    for (ReplicaGroup group : groups) {
      done = done.thenCompose(unused -> action.apply(group));
    }
    return done;
  }

  private void record(String function, Json value) {
    run.log.append(new Observed(function, value));
  }
}
