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
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.events.NemesisEvents;
import dev.faultline.harness.run.health.CatchUpWait;
import dev.faultline.harness.run.health.ClusterWatch;
import dev.faultline.harness.run.health.MemberListComparison;
import dev.faultline.harness.run.health.Positions;
import dev.faultline.harness.run.health.RecoveryWait;
import dev.faultline.harness.run.health.ReplicaComparison;
import dev.faultline.harness.run.health.StateSampler;
import dev.faultline.harness.run.health.Trickle;
import dev.faultline.harness.run.load.ClientLoad;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.ChaosSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.Replication;
import dev.faultline.nemeses.Cluster;
import dev.faultline.workloads.client.ClientFactory;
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
import org.jspecify.annotations.Nullable;

/**
 * Records the evidence for the check {@code replicas}: the nodes' states throughout a run, which
 * nodes do not catch up, and their data at the end. Confined to the scheduler's thread.
 */
final class ReplicaObserver {

  /** How long the hashes of the idle cluster are sampled. */
  private static final Duration IDLE_SAMPLING = Duration.ofSeconds(2);

  /** The current state of the run. */
  interface RunState {
    boolean hasExited(String node);

    boolean isDamaged(String node);

    /** See {@code Supervisor.supervises}. */
    boolean isSupervised(String node);

    /** Returns why the system is not to blame for a timeout; empty if it is. */
    Optional<Excuse> excuseTimeout(long schedulingDelayNanos);
  }

  private final Scenario scenario;
  private final Scheduler scheduler;
  private final Cluster cluster;
  private final ClusterWatch watch;
  private final RecoveryWait recovery;
  private final ClientFactory clients;
  private final Recorder recorder;
  private final MemberKinds members;
  private final Trickle trickle;
  private final RunState run;
  private final List<ReplicaGroup> groups;
  private final List<ReplicaGroup> sampledGroups;
  private final StateSampler sampler;
  private final Set<String> caughtUpNodes = new LinkedHashSet<>();

  ReplicaObserver(
      RunRequest request,
      Scheduler scheduler,
      Cluster cluster,
      ClusterWatch watch,
      RecoveryWait recovery,
      ClientFactory clients,
      Recorder recorder,
      MemberKinds members,
      Trickle trickle,
      RunState run) {
    this.scenario = request.scenario();
    this.scheduler = scheduler;
    this.cluster = cluster;
    this.watch = watch;
    this.recovery = recovery;
    this.clients = clients;
    this.recorder = recorder;
    this.members = members;
    this.trickle = trickle;
    this.run = run;
    this.groups = ReplicaGroup.allOf(request, cluster.roles(), clients);
    this.sampledGroups =
        groups.stream()
            .filter(group -> group.reportsState() && keepsNodeState(request.scenario()))
            .toList();
    this.sampler =
        new StateSampler(
            scheduler,
            cluster,
            sampledGroups.stream().flatMap(group -> group.nodes().stream()).toList(),
            scenario.cluster().options().electionTimeout(),
            run::isSupervised,
            this::onSample);
    groups.forEach(group -> group.declareTo(members));
    watch.readFrom(sampler);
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
  private static boolean keepsNodeState(Scenario scenario) {
    return !scenario.faults().wipeOnRestart()
        && scenario.chaos().equals(new ChaosSettings(Optional.empty(), Optional.empty()));
  }

  /** Returns whether any node's state is sampled. */
  boolean samplesStates() {
    return !sampledGroups.isEmpty();
  }

  void start() {
    sampledGroups.forEach(group -> record(SampledGroup.FUNCTION, group.toSampledGroup().json()));
    sampler.poll();
  }

  void restarting(String node) {
    sampler.restarting(node);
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
                    watch.until(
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
    if (!cluster.canCompareMembers()
        || !group.role().has(MembershipChanges.class)
        || group.nodes().stream().noneMatch(caughtUpNodes::contains)) {
      return CompletableFuture.completedFuture(null);
    }
    MemberListComparison lists =
        new MemberListComparison(
            scheduler,
            group.nodes(),
            cluster::listMembers,
            scenario.recoveryTimeout(),
            watch::isAbandoned);
    return lists
        .findStale()
        .thenAccept(stale ->
            stale.stream()
                .filter(each -> caughtUpNodes.contains(each.node()))
                .forEach(each -> record(StaleMemberList.FUNCTION, each.json())));
  }

  private CompletionStage<?> compareData() {
    CompletableFuture<@Nullable Void> sampled = new CompletableFuture<>();
    if (sampledGroups.stream().anyMatch(group -> group.checksState(StateCheck.HASHES))) {
      scheduler.after(IDLE_SAMPLING.toNanos(), () -> sampled.complete(null));
    } else {
      sampled.complete(null);
    }
    return inTurn(groups.stream().filter(ReplicaGroup::readsReplicas).toList(), this::compare)
        .thenCompose(unused -> sampled);
  }

  private CompletionStage<?> compare(ReplicaGroup group) {
    return comparison(
            group.nodes().stream()
                .filter(node ->
                    !run.hasExited(node)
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
        || !keepsNodeState(scenario)
        || !recovery.canWrite()
        || report.conflict().isPresent()) {
      return CompletableFuture.completedFuture(null);
    }
    return recordLags(
        group,
        Positions.ofReplicas(
            report.latest().stream().filter(sample -> !run.isDamaged(sample.node())).toList()),
        () -> recovery.write().thenCompose(unused -> replicaPositions(group)));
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
    SchedulingDelayMeter delayMeter = new SchedulingDelayMeter(scheduler);
    trickle.awaitReplica(scheduler.nowNanos(), scenario.recoveryTimeout());
    return new CatchUpWait(scheduler, poll, scenario.recoveryTimeout(), watch::isAbandoned)
        .await(initial)
        .thenAccept(lags -> {
          trickle.endWait();
          Optional<Excuse> excuse = run.excuseTimeout(delayMeter.stop());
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
    return watch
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
        .filter(node -> !run.hasExited(node) && !run.isDamaged(node))
        .toList();
  }

  private ReplicaComparison comparison(List<String> nodes) {
    return new ReplicaComparison(
        scheduler, clients, nodes, ClientLoad.longTimeout(scenario), watch::isAbandoned);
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
    recorder.record(NemesisEvents.event(scheduler.nowNanos(), function, value));
  }
}
