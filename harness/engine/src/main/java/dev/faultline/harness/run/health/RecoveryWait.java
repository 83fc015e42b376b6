package dev.faultline.harness.run.health;

import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.recovery.Excuse;
import dev.faultline.checkers.recovery.LivenessJudge;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Defects;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.events.RunEvent.FaultStarted;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.run.health.ClusterWatch.ClusterView;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Cluster;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.log.LogOperation;
import dev.faultline.workloads.objects.QueueOperation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the cluster has observably recovered after all faults were healed: there is one
 * leader, and every node has applied the highest index known to be committed at the time of
 * healing. If nodes do not report their applied index, the leader must accept a write over a new
 * connection.
 *
 * <p>If nodes report no status at all, as many of them as {@linkplain ServiceBaseline before the
 * faults} must accept a write, serve a read, and respond.
 *
 * <p>All this applies to the nodes that get clients. Any other role must first be as ready as it
 * was at the start. The {@link LivenessJudge} decides when to give up. Confined to the scheduler's
 * thread.
 */
public final class RecoveryWait {

  /**
   * The key for probe operations. No workload uses it, so the probes need not appear in the
   * history.
   */
  static final String PROBE_KEY = "faultline-recovery";

  private static final Duration MAX_PROBE_PAUSE = Duration.ofSeconds(3);

  /** Pauses are shortened so that this many fit into the timeout. */
  private static final int MIN_PAUSES = 10;

  /** One outage delays many concurrent operations, so only those that do not overlap count. */
  private static final int MIN_SLOW_SUCCESSES = 3;

  private static final Operation READ = new Operation.Read(PROBE_KEY);

  private final Cluster cluster;

  /** The nodes that get clients. */
  private final List<String> nodes;

  /** The nodes whose data was corrupted, which need not recover. */
  private final Set<String> damaged;

  private final ClientSource shortSource;
  private final ClientSource longSource;
  private final Duration shortTimeout;
  private final ClusterWatch watch;
  private final Operation fallbackProbe;
  private final ServiceBaseline baseline;
  private final Scheduler scheduler;
  private final Trickle trickle;
  private final DriverStalls driverStalls = new DriverStalls();
  private final DriverDiagnosis diagnosis;

  /** The nodes that the last unmet condition concerns. */
  private final Set<String> unrecovered = new LinkedHashSet<>();

  /** Judges the wait for a write through the leader; null until that begins. */
  private @Nullable LivenessJudge leaderJudge;

  /** The nodes on which the probe succeeded when the run began. */
  private final Set<String> probeWorksOn = new LinkedHashSet<>();

  /** The best service that each node has given to the workload's clients since healing. */
  private final Map<String, ServiceLevel> levelsSinceHealing = new LinkedHashMap<>();

  private long healedNanos = Long.MAX_VALUE;
  private int slowSuccesses;
  private long lastSlowSuccessNanos;
  private long probeValue;
  private boolean allowsLag;
  private boolean wasLastProbeUnanswered;
  private boolean wasLastWriteUnanswered;

  private Optional<Excuse> excuse = Optional.empty();
  private List<String> notServing = List.of();

  /**
   * The result of a probe on one node.
   *
   * @param error empty if the probe succeeded
   * @param isDefect whether the error is a bug in the client
   */
  private record ProbeResult(Operation probe, ServiceLevel level, String error, boolean isDefect) {}

  /**
   * Creates a recovery check.
   *
   * @param fallbackProbe the probe operation for a system that supports neither writes nor
   *     messages; a read if empty
   */
  public RecoveryWait(
      RunLog log,
      Trickle trickle,
      Cluster cluster,
      ClientSource shortSource,
      ClientSource longSource,
      Duration shortTimeout,
      ClusterWatch watch,
      Optional<Operation> fallbackProbe) {
    this.fallbackProbe = fallbackProbe.orElse(READ);
    this.scheduler = log.scheduler();
    this.damaged = log.state().damagedNodes();
    this.trickle = trickle;
    this.diagnosis = new DriverDiagnosis(scheduler);
    this.cluster = cluster;
    this.nodes = cluster.roles().clientNodes();
    this.shortSource = shortSource;
    this.longSource = longSource;
    this.shortTimeout = shortTimeout;
    this.watch = watch;
    this.baseline = new ServiceBaseline(nodes.size());
    log.onCompleted(this::observe);
    log.on(
        FaultStarted.class,
        fault -> {
          if (fault.isInjected()) {
            baseline.faultsBegin();
          }
        });
  }

  /** Probes every node before any fault. Completes when all have responded or timed out. */
  public CompletionStage<?> measureBaseline() {
    if (reportsStatus()) {
      return CompletableFuture.completedFuture(null);
    }
    if (probesByHealthCheckOnly()) { // Every node has passed its health check during startup.
      baseline.observe(nodes, ServiceLevel.READS);
    }
    Operation probe = nextProbe();
    return probe(nodes, probe)
        .thenAccept(results -> {
          ServiceLevel level = ServiceLevel.requiredBy(probe);
          probeWorksOn.addAll(nodesServingAtLeast(level, results));
          baseline.observe(probeWorksOn, level);
          baseline.observe(
              nodesServingAtLeast(ServiceLevel.RESPONDS, results), ServiceLevel.RESPONDS);
        });
  }

  private void observe(FinishedOperation finished) {
    if (finished.invokedNanos() >= healedNanos) {
      if (finished.wasServed()
          && finished.invokedNanos() >= lastSlowSuccessNanos
          && finished.completedNanos() - finished.invokedNanos() > shortTimeout.toNanos()) {
        slowSuccesses++;
        lastSlowSuccessNanos = finished.completedNanos();
      }
      diagnosis.observe(finished.node(), finished.outcome());
      driverStalls.observe(finished.node(), finished.operation().isReadOnly(), finished.outcome());
      if (!finished.operation().isReadOnly() && !(finished.outcome() instanceof Outcome.Fail)) {
        wasLastWriteUnanswered = finished.outcome() instanceof Outcome.Info;
        if (wasLastWriteUnanswered && leaderJudge != null) {
          leaderJudge.writeUnanswered();
        }
      }
    }
    if (reportsStatus()) {
      return;
    }
    if (healedNanos == Long.MAX_VALUE) {
      baseline.observe(finished);
    } else if (finished.invokedNanos() >= healedNanos) {
      levelsSinceHealing.merge(
          finished.node(),
          ServiceLevel.shownBy(finished.operation(), finished.outcome()),
          Comparators::max);
    }
  }

  /**
   * Returns the clients for probes. A short timeout notices a recovery soon, but a cluster that has
   * become slow would fail every probe. Probes therefore get the long timeout once the workload's
   * operations keep succeeding late.
   */
  private ClientSource clients() {
    return slowSuccesses < MIN_SLOW_SUCCESSES ? shortSource : longSource;
  }

  private boolean reportsStatus() {
    return cluster.capabilities().contains(Capability.LEADER);
  }

  private boolean probesByHealthCheckOnly() {
    return clients().factory().supports().isEmpty();
  }

  /**
   * Completes when the cluster has recovered, or after {@code timeout} with a {@link
   * TimeoutException} that describes the unmet condition.
   *
   * @param healthInterval how long a container may remain marked unhealthy without being checked
   */
  public CompletionStage<?> await(Duration timeout, Duration healthInterval) {
    healedNanos = scheduler.nowNanos();
    return watch
        .until(
            () -> watch.describeUnready(cluster.roles().supporting(), damaged, unrecovered),
            timeout.plus(healthInterval),
            unmet -> unmet)
        .thenCompose(unused -> {
          CompletionStage<?> recovered =
              reportsStatus()
                  ? untilCaughtUp(timeout)
                  : watch.until(
                      () -> pauseProbes(timeout).thenCompose(paused -> probeAllNodes()),
                      probesByHealthCheckOnly() ? timeout.plus(healthInterval) : timeout,
                      this::shortfall);
          return recovered.thenRun(() -> {}).exceptionallyCompose(this::diagnoseAndFail);
        });
  }

  private CompletionStage<Void> diagnoseAndFail(Throwable failure) {
    if (!(Throwables.getRootCause(failure) instanceof TimeoutException)
        || !isSupported(probeOperation())
        || excuse().isPresent()) {
      return CompletableFuture.failedFuture(failure);
    }
    List<String> suspects = unrecovered.isEmpty() ? undamaged(nodes) : unrecoveredNodes();
    return diagnosis
        .excuse(clients().factory(), suspects, nextProbe(), healedNanos)
        .thenCompose(found -> {
          excuse = found;
          return CompletableFuture.failedFuture(failure);
        });
  }

  /** Returns why the last failed check is inconclusive, or empty if it is conclusive. */
  public Optional<Excuse> excuse() {
    // If clients with an open connection still get answers, a backlog does not explain the probe.
    return excuse
        .or(() -> driverStalls.excuse(undamaged(nodes)))
        .or(() ->
            leaderJudge != null && wasLastWriteUnanswered && wasLastProbeUnanswered
                ? leaderJudge.judgeService(scheduler.nowNanos()).excuse()
                : Optional.empty());
  }

  /** Returns the nodes that the last failed check concerns. */
  public List<String> unrecoveredNodes() {
    return List.copyOf(unrecovered);
  }

  /** Returns the nodes that served no probe in the last check. */
  public List<String> notServing() {
    return notServing;
  }

  /** Stops requiring that followers apply what was committed. */
  public void allowLag() {
    allowsLag = true;
  }

  /** Returns whether {@link #write} can change the system's data. */
  public boolean canWrite() {
    return !probeOperation().isReadOnly();
  }

  /** Attempts a write through every node, to a key that no workload uses. Never fails. */
  public CompletionStage<?> write() {
    return probe(nodes, nextProbe());
  }

  private List<String> undamaged(List<String> nodes) {
    return nodes.stream().filter(node -> !damaged.contains(node)).toList();
  }

  private CompletionStage<ClusterView> pollUndamagedStatus() {
    return watch.pollStatus().thenApply(view -> view.without(damaged));
  }

  private CompletionStage<?> untilCaughtUp(Duration timeout) {
    return pollUndamagedStatus()
        .thenCompose(atHeal -> {
          long target = allowsLag ? 0 : Math.max(atHeal.highestCommit(), 1);
          return watch.until(
              this::pollUndamagedStatus,
              timeout,
              view -> {
                excuse =
                    view.defect()
                        .map(defect ->
                            Excuse.Kind.CLIENT_BUG.because("the status query threw " + defect));
                unrecovered.clear();
                return view.unmetCondition(target, undamaged(nodes), unrecovered);
              });
        })
        .thenCompose(view ->
            hasShownProgress(view.leader().orElseThrow())
                    || !(probesByHealthCheckOnly() || isSupported(probeOperation()))
                ? CompletableFuture.<Map<String, ProbeResult>>completedFuture(null)
                : untilLeaderServes(timeout));
  }

  /** Returns whether {@link ClusterView#unmetCondition} has awaited the leader's applied index. */
  private static boolean hasShownProgress(NodeStatus leader) {
    return leader.reportsAppliedIndex() && leader.state().applied().isEmpty();
  }

  /**
   * Attempts a write on the leader. The leader is looked up on every attempt, because a replaced
   * leader may reject writes.
   */
  private CompletionStage<Map<String, ProbeResult>> probeLeader(LivenessJudge judge) {
    return pollUndamagedStatus()
        .thenCompose(view -> {
          Positions.of(view.statuses()).reportTo(judge, scheduler.nowNanos());
          return probe(
              view.leader().map(NodeStatus::node).map(List::of).orElse(nodes), nextProbe());
        });
  }

  private CompletionStage<Map<String, ProbeResult>> untilLeaderServes(Duration timeout) {
    LivenessJudge judge = new LivenessJudge(scheduler.nowNanos(), timeout);
    leaderJudge = judge;
    return watch.until(
        () -> probeLeader(judge),
        judge,
        results -> {
          if (wasLastProbeUnanswered) {
            judge.writeUnanswered();
          }
          return describe(nodesWithFailedProbe(results), results);
        });
  }

  /** Unanswered probes of every node would outweigh the trickle, and keep queues from draining. */
  private CompletionStage<?> pauseProbes(Duration timeout) {
    if (!trickle.isActive() || !wasLastProbeUnanswered) {
      return CompletableFuture.completedFuture(null);
    }
    return scheduler.delay(Comparators.min(MAX_PROBE_PAUSE, timeout.dividedBy(MIN_PAUSES)));
  }

  /** Attempts a write on every node. If enough accept it, attempts a read on the others. */
  private CompletionStage<Map<String, ProbeResult>> probeAllNodes() {
    Map<String, ServiceLevel> seenByClients = new LinkedHashMap<>(levelsSinceHealing);
    Operation probe = nextProbe();
    return probe(nodes, probe)
        .thenCompose(first -> {
          Map<String, ProbeResult> results = new LinkedHashMap<>(first);
          // A probe that never worked on a node proves nothing. The workload's operations do.
          seenByClients.forEach((node, level) -> {
            if (!probeWorksOn.contains(node)) {
              results.computeIfPresent(
                  node, (unused, probeResult) -> withLevelAtLeast(probeResult, level));
            }
          });
          List<String> failed = nodesWithFailedProbe(first);
          if (failed.isEmpty()
              || probe.isReadOnly()
              || !isSupported(READ)
              || tooFewNodesServeAt(ServiceLevel.WRITES, results)) {
            return CompletableFuture.completedFuture(results);
          }
          return probe(failed, READ)
              .thenApply(reads -> {
                reads.forEach((node, read) ->
                    results.merge(
                        node, read, (old, unused) -> withLevelAtLeast(read, old.level())));
                return results;
              });
        });
  }

  private static ProbeResult withLevelAtLeast(ProbeResult probeResult, ServiceLevel level) {
    return new ProbeResult(
        probeResult.probe(),
        Comparators.max(probeResult.level(), level),
        probeResult.error(),
        probeResult.isDefect());
  }

  /** Describes the highest level of service that too few nodes give; empty if there is none. */
  private String shortfall(Map<String, ProbeResult> results) {
    notServing = undamaged(nodesServingBelow(ServiceLevel.READS, results));
    for (ServiceLevel level :
        List.of(ServiceLevel.WRITES, ServiceLevel.READS, ServiceLevel.RESPONDS)) {
      if (tooFewNodesServeAt(level, results)) {
        List<String> lacking = undamaged(nodesServingBelow(level, results));
        List<String> regressed =
            lacking.stream().filter(node -> baseline.servedAt(node, level)).toList();
        String description = describe(regressed.isEmpty() ? lacking : regressed, results);
        if (baseline.count(level) == 0) {
          excuse =
              Optional.of(
                  Excuse.Kind.NEVER_SERVED.because(
                      "no such operation succeeded earlier in the run either"));
        }
        return description;
      }
    }
    return "";
  }

  private boolean tooFewNodesServeAt(ServiceLevel level, Map<String, ProbeResult> results) {
    int required = baseline.count(level);
    int exempt = (int) nodesServingBelow(level, results).stream().filter(damaged::contains).count();
    required = Math.max(Math.min(required, 1), required - exempt);
    if (level == ServiceLevel.WRITES) {
      boolean canProbeWrites = !probeOperation().isReadOnly();
      required = canProbeWrites ? Math.max(required, baseline.writesAttempted() ? 1 : 0) : 0;
    } else {
      required = Math.max(required, 1);
    }
    return nodesServingAtLeast(level, results).size() < required;
  }

  /** Describes the failed probes of {@code nodes}, and notes whether a client bug caused one. */
  private String describe(List<String> nodes, Map<String, ProbeResult> results) {
    List<ProbeResult> failures = nodes.stream().map(results::get).filter(Objects::nonNull).toList();
    excuse =
        failures.stream()
            .filter(ProbeResult::isDefect)
            .findFirst()
            .map(probeResult ->
                Excuse.Kind.CLIENT_BUG.because("the client has a bug: " + probeResult.error()));
    unrecovered.clear();
    unrecovered.addAll(nodes);
    return failures.isEmpty()
        ? ""
        : "no %s succeeded through %s (%s)"
            .formatted(
                failures.getFirst().probe().f(),
                String.join(", ", nodes),
                failures.getFirst().error());
  }

  private static List<String> nodesWithFailedProbe(Map<String, ProbeResult> results) {
    return nodesWhoseResultMatches(
        results,
        probeResult ->
            !probeResult.level().isAtLeast(ServiceLevel.requiredBy(probeResult.probe())));
  }

  private static List<String> nodesServingAtLeast(
      ServiceLevel level, Map<String, ProbeResult> results) {
    return nodesWhoseResultMatches(results, probeResult -> probeResult.level().isAtLeast(level));
  }

  private static List<String> nodesServingBelow(
      ServiceLevel level, Map<String, ProbeResult> results) {
    return nodesWhoseResultMatches(results, probeResult -> !probeResult.level().isAtLeast(level));
  }

  private static List<String> nodesWhoseResultMatches(
      Map<String, ProbeResult> results, Predicate<ProbeResult> test) {
    return List.copyOf(Maps.filterValues(results, test::test).keySet());
  }

  /** Sends {@code operation} to each of {@code nodes}, and completes with their answers. */
  private CompletionStage<Map<String, ProbeResult>> probe(List<String> nodes, Operation operation) {
    return watch
        .queryAll(
            nodes,
            clients().operationDeadline(),
            "an operation through ",
            node -> invokeOnNewClient(node, operation))
        .thenApply(outcomes -> {
          Map<String, ProbeResult> results = new LinkedHashMap<>();
          outcomes.forEach((node, outcome) -> results.put(node, toProbeResult(operation, outcome)));
          outcomes.forEach((node, outcome) -> {
            if (!outcome.isCompletedExceptionally()) {
              driverStalls.observe(node, operation.isReadOnly(), outcome.resultNow());
              diagnosis.observe(node, outcome.resultNow());
            }
          });
          wasLastProbeUnanswered = !nodesServingBelow(ServiceLevel.RESPONDS, results).isEmpty();
          return results;
        });
  }

  private ProbeResult toProbeResult(Operation probe, CompletableFuture<Outcome> result) {
    if (result.isCompletedExceptionally()) {
      Throwable cause = Throwables.getRootCause(result.handle((unused, error) -> error).join());
      boolean timedOut = cause instanceof TimeoutException;
      return new ProbeResult(
          probe,
          ServiceLevel.NONE,
          timedOut ? "no answer in time" : cause.toString(),
          // Only a health check may fail with an exception; see the contract of Client.
          probesByHealthCheckOnly() ? Defects.isProgrammingError(cause) : !timedOut);
    }
    ServiceLevel level = ServiceLevel.shownBy(probe, result.resultNow());
    return switch (result.resultNow()) {
      case Outcome.Ok unused -> new ProbeResult(probe, level, "", false);
      case Outcome.Fail(OperationError error) -> failedProbeResult(probe, level, error);
      case Outcome.Info(OperationError error) -> failedProbeResult(probe, level, error);
    };
  }

  private ProbeResult failedProbeResult(Operation probe, ServiceLevel level, OperationError error) {
    return isSupported(probe) || probesByHealthCheckOnly()
        ? new ProbeResult(probe, level, error.message(), ClientErrors.isDefect(error.code()))
        : new ProbeResult(probe, ServiceLevel.NONE, "nor did any operation of the workload", false);
  }

  private CompletionStage<Outcome> invokeOnNewClient(String node, Operation operation) {
    return clients()
        .factory()
        .open(node)
        .thenCompose(
            client -> client.invoke(operation).whenComplete((unused, unused2) -> client.close()));
  }

  private Operation nextProbe() {
    probeValue++;
    return probeOperation();
  }

  /**
   * Returns a probe operation that the clients support: a write, a log append, an enqueue, or else
   * the fallback.
   */
  private Operation probeOperation() {
    return Stream.<Operation>of(
            new Operation.Write(PROBE_KEY, probeValue),
            new LogOperation.Send(PROBE_KEY, probeValue),
            new QueueOperation.Enqueue(PROBE_KEY, probeValue))
        .filter(this::isSupported)
        .findFirst()
        .orElse(fallbackProbe);
  }

  private boolean isSupported(Operation operation) {
    return clients().factory().supports().stream().anyMatch(type -> type.isInstance(operation));
  }
}
