package dev.faultline.harness.run.lifecycle;

import com.google.common.primitives.Longs;
import dev.faultline.checkers.faults.StateSample;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.CatchUp;
import dev.faultline.checkers.recovery.MemberKinds;
import dev.faultline.checkers.recovery.MemberLists;
import dev.faultline.checkers.recovery.Positions;
import dev.faultline.checkers.recovery.StatusPoll;
import dev.faultline.checkers.replicas.ReplicaReport;
import dev.faultline.checkers.replicas.SampledGroup;
import dev.faultline.checkers.replicas.StateCheck;
import dev.faultline.harness.run.events.RunEvent.Observed;
import dev.faultline.harness.run.events.RunEvent.Restarting;
import dev.faultline.harness.run.health.ClusterWatch;
import dev.faultline.harness.run.health.ReplicaComparison;
import dev.faultline.harness.run.health.StateSampler;
import dev.faultline.harness.run.load.ClientLoad;
import dev.faultline.harness.scenario.ChaosSettings;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.Replication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records the evidence for the check {@code replicas}: the nodes' states throughout a run, their
 * positions and member lists after healing, and their data at the end. Confined to the scheduler's
 * thread.
 */
final class ReplicaObserver {

  /** How long the hashes of the idle cluster are sampled. */
  private static final Duration IDLE_SAMPLING = Duration.ofSeconds(2);

  private static final Duration CATCH_UP_INTERVAL = Duration.ofMillis(500);

  private final RunContext run;
  private final MemberKinds members;
  private final List<ReplicaGroup> groups;
  private final List<ReplicaGroup> sampledGroups;
  private final StateSampler sampler;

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

  /** Records whether the nodes' states catch up. The clients must be running. */
  CompletionStage<?> checkCatchUp() {
    return inTurn(
        sampledGroups.stream().filter(group -> group.checksState(StateCheck.CATCH_UP)).toList(),
        group ->
            statusPositions(group)
                .thenCompose(
                    initial -> awaitCatchUp(group, initial, () -> statusPositions(group))));
  }

  /** Records the final state of each replica. The cluster must have recovered, and be idle. */
  CompletionStage<?> compare() {
    return inTurn(groups, this::compareMemberLists).thenCompose(_ -> compareData());
  }

  private CompletionStage<?> compareMemberLists(ReplicaGroup group) {
    if (!run.cluster.canCompareMembers()
        || !group.role().has(MembershipChanges.class)
        || group.nodes().stream().noneMatch(run.log.liveness()::hasCaughtUp)) {
      return CompletableFuture.completedFuture(null);
    }
    long timeoutNanos = run.scenario.recoveryTimeout().toNanos();
    return listMembers(new MemberLists(group.nodes(), timeoutNanos, new ArrayList<>()));
  }

  /** Adds rounds to {@code lists} until they are conclusive, and records them. */
  private CompletionStage<@Nullable Void> listMembers(MemberLists lists) {
    Duration timeout = run.scenario.recoveryTimeout();
    return run.watch
        .pollMembers(lists.nodes(), timeout)
        .thenCompose(round -> {
          lists.rounds().add(round);
          if (lists.isUndecided() && !run.watch.isAbandoned()) {
            return run.scheduler
                .delay(timeout.dividedBy(MemberLists.REPETITIONS))
                .thenCompose(_ -> listMembers(lists));
          }
          run.log.record(lists);
          return CompletableFuture.completedFuture(null);
        });
  }

  private CompletionStage<?> compareData() {
    CompletionStage<Boolean> sampled =
        sampledGroups.stream().anyMatch(group -> group.checksState(StateCheck.HASHES))
            ? run.scheduler.delay(IDLE_SAMPLING)
            : CompletableFuture.completedFuture(true);
    return inTurn(groups.stream().filter(ReplicaGroup::readsReplicas).toList(), this::compare)
        .thenCompose(_ -> sampled);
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
    return awaitCatchUp(
        group,
        positionsOf(
            report.latest().stream()
                .filter(sample -> !run.state.damagedNodes().contains(sample.node()))
                .toList()),
        () -> run.recovery.write().thenCompose(_ -> replicaPositions(group)));
  }

  private CompletionStage<Void> awaitCatchUp(
      ReplicaGroup group, Positions all, Supplier<CompletionStage<Positions>> poll) {
    List<CatchUp.Round> rounds = new ArrayList<>();
    rounds.add(new CatchUp.Round(run.scheduler.nowNanos(), dataNodesIn(group, all)));
    List<String> witnesses =
        all.behind(all.target()).stream()
            .filter(node ->
                members.mayBeWitness(node) && !Replication.of(group.role()).declaresMembers())
            .toList();
    Duration timeout = run.scenario.recoveryTimeout();
    if (!CatchUp.isUndecided(rounds, timeout.toNanos())) {
      run.log.record(new CatchUp(timeout.toNanos(), rounds, witnesses, "", 0, 0));
      return CompletableFuture.completedFuture(null);
    }
    SchedulingDelayMeter delayMeter = new SchedulingDelayMeter(run.scheduler);
    run.trickle.awaitReplica(run.scheduler.nowNanos(), timeout);
    return addRounds(rounds, poll)
        .thenRun(() -> {
          run.trickle.endWait();
          String failed = run.state.failedFaultReason();
          long load = Math.round(run.environment.loadPerProcessor());
          run.log.record(
              new CatchUp(timeout.toNanos(), rounds, witnesses, failed, delayMeter.stop(), load));
        });
  }

  private CompletionStage<@Nullable Void> addRounds(
      List<CatchUp.Round> rounds, Supplier<CompletionStage<Positions>> poll) {
    if (run.watch.isAbandoned()
        || !CatchUp.isUndecided(rounds, run.scenario.recoveryTimeout().toNanos())) {
      return CompletableFuture.completedFuture(null);
    }
    return run.scheduler
        .delay(CATCH_UP_INTERVAL)
        .thenCompose(_ -> poll.get())
        .thenAccept(positions -> rounds.add(new CatchUp.Round(run.scheduler.nowNanos(), positions)))
        .thenCompose(_ -> addRounds(rounds, poll));
  }

  /** Returns the positions among {@code samples} that are non-negative integers. */
  private static Positions positionsOf(List<ReplicaReport.Sample> samples) {
    Map<String, Long> applied = new LinkedHashMap<>();
    for (ReplicaReport.Sample sample : samples) {
      Long position = Longs.tryParse(sample.position());
      if (position != null && position >= 0) {
        applied.put(sample.node(), position);
      }
    }
    return new Positions(applied, 0, 0);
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
        .thenApply(StatusPoll::positions);
  }

  private CompletionStage<Positions> replicaPositions(ReplicaGroup group) {
    return comparison(intactNodes(group)).readRound().thenApply(ReplicaObserver::positionsOf);
  }

  /** Witnesses are a minority. If more nodes have applied nothing, replication is broken. */
  private Positions dataNodesIn(ReplicaGroup group, Positions all) {
    List<String> empty = all.behind(1).stream().filter(members::mayBeWitness).toList();
    if (all.target() > 0 && 2 * empty.size() >= group.nodes().size()) {
      empty.forEach(members::holdsData);
    }
    return all.without(members.witnessesAmong(all));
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
      done = done.thenCompose(_ -> action.apply(group));
    }
    return done;
  }

  private void record(String function, Json value) {
    run.log.append(new Observed(function, value));
  }
}
