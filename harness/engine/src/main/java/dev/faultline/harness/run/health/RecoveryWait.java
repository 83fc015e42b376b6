package dev.faultline.harness.run.health;

import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.faults.Fact;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.recovery.Liveness;
import dev.faultline.checkers.recovery.RecoveryView;
import dev.faultline.checkers.recovery.Reply;
import dev.faultline.checkers.recovery.ServiceLevel;
import dev.faultline.checkers.recovery.StatusPoll;
import dev.faultline.checkers.recovery.WaitFact;
import dev.faultline.checkers.recovery.WaitFact.Probes;
import dev.faultline.checkers.recovery.WaitFact.Stage;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Defects;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Cluster;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.client.StoredOperation;
import dev.faultline.workloads.log.LogOperation;
import dev.faultline.workloads.objects.QueueOperation;
import dev.faultline.workloads.rules.NamedOperation;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Polls and probes a healed cluster, and records the answers, until the {@link RecoveryView} finds
 * it recovered or gives up. Confined to the scheduler's thread.
 */
public final class RecoveryWait {

  private static final Duration MAX_PROBE_PAUSE = Duration.ofSeconds(3);

  /** Pauses are shortened so that this many fit into the timeout. */
  private static final int MIN_PAUSES = 10;

  /** One outage delays many concurrent operations, so only those that do not overlap count. */
  private static final int MIN_SLOW_SUCCESSES = 3;

  private static final Operation READ = new Operation.Read(Liveness.PROBE_KEY);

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
  private final RunLog log;
  private final RecoveryView view;
  private final Scheduler scheduler;
  private final Trickle trickle;

  private long healedNanos = Long.MAX_VALUE;
  private int slowSuccesses;
  private long lastSlowSuccessNanos;
  private long probeValue;
  private boolean allowsLag;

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
    this.log = log;
    this.view = log.liveness().recovery();
    this.cluster = cluster;
    this.nodes = cluster.roles().clientNodes();
    this.shortSource = shortSource;
    this.longSource = longSource;
    this.shortTimeout = shortTimeout;
    this.watch = watch;

    log.onCompleted(this::observe);
  }

  /** Probes every node before any fault. Completes when all have responded or timed out. */
  public CompletionStage<?> measureBaseline() {
    if (reportsStatus()) {
      return CompletableFuture.completedFuture(null);
    }
    // Every node has passed its health check during startup.
    log.record(new WaitFact.BaselineBegan(nodes, probesByHealthCheckOnly()));
    return probe(nodes, nextProbe())
        .thenApply(WaitFact.BaselineProbes::new)
        .thenAccept(log::record);
  }

  private void observe(FinishedOperation finished) {
    Operation operation = finished.operation();
    String kind = OutcomeCounts.kindOf(operation.f(), operation.value());
    if (log.liveness().lacksDeclaration(kind)) {
      log.record(declare(kind, operation));
    }
    if (finished.wasServed()
        && finished.invokedNanos() >= Math.max(healedNanos, lastSlowSuccessNanos)
        && finished.completedNanos() - finished.invokedNanos() > shortTimeout.toNanos()) {
      slowSuccesses++;
      lastSlowSuccessNanos = finished.completedNanos();
    }
  }

  private static WaitFact.Declared declare(String name, Operation operation) {
    boolean writes =
        !(operation instanceof Operation.Other)
            || operation instanceof StoredOperation
            || operation instanceof NamedOperation
            || operation instanceof LogOperation.Send
            || operation instanceof QueueOperation.Enqueue;
    boolean isReadOnly = operation.isReadOnly();
    return new WaitFact.Declared(
        name, isReadOnly, writes && !isReadOnly ? ServiceLevel.WRITES : ServiceLevel.READS);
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
    return until(
            Stage.READY,
            timeout.plus(healthInterval),
            () -> watch.pollRoles(cluster.roles().supporting(), damaged),
            WaitFact.Readiness::new)
        .thenCompose(_ -> {
          CompletionStage<?> recovered =
              reportsStatus()
                  ? untilCaughtUp(timeout)
                  : until(
                      Stage.SERVING,
                      probesByHealthCheckOnly() ? timeout.plus(healthInterval) : timeout,
                      () -> pauseProbes(timeout).thenCompose(paused -> probeAllNodes()),
                      probes -> probes);
          return recovered.thenRun(() -> {}).exceptionallyCompose(this::diagnoseAndFail);
        });
  }

  /** Records the answers to {@code ask} until the view finds {@code stage} reached, or gives up. */
  private <A> CompletionStage<A> until(
      Stage stage, Duration timeout, Supplier<CompletionStage<A>> ask, Function<A, Fact> toFact) {
    log.record(new WaitFact.WaitBegan(stage, nodes, timeout.toNanos()));
    return watch.until(
        ask,
        view::isOverdue,
        answers -> {
          log.record(toFact.apply(answers));
          return view.unmetCondition();
        });
  }

  private CompletionStage<Void> diagnoseAndFail(Throwable failure) {
    if (!(Throwables.getRootCause(failure) instanceof TimeoutException)
        || !isSupported(probeOperation())) {
      return CompletableFuture.failedFuture(failure);
    }
    List<String> suspects = view.driverSuspects(scheduler.nowNanos());
    return Probe.diagnose(scheduler, clients().factory(), suspects, nextProbe())
        .thenAccept(error -> error.map(WaitFact.ClientError::new).ifPresent(log::record))
        .thenCompose(_ -> CompletableFuture.failedFuture(failure));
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

  private CompletionStage<?> untilCaughtUp(Duration timeout) {
    return watch
        .pollStatus()
        .thenCompose(atHeal -> {
          long index = allowsLag ? 0 : Math.max(atHeal.without(damaged).positions().committed(), 1);
          return until(
              Stage.SERVING,
              timeout,
              watch::pollStatus,
              poll -> new WaitFact.RecoveryPoll(poll, index));
        })
        .thenCompose(poll -> {
          StatusPoll.Status leader = poll.without(damaged).leader().orElseThrow();
          // Unless it is part of a state, the leader's applied index has shown progress.
          return (leader.applied().isPresent() && !leader.isState())
                  || !(probesByHealthCheckOnly() || isSupported(probeOperation()))
              ? CompletableFuture.<Probes>completedFuture(null)
              : until(Stage.WRITING, timeout, this::probeLeader, WaitFact.LeaderProbes::new);
        });
  }

  /** The leader is looked up on every attempt, because a replaced leader may reject writes. */
  private CompletionStage<Probes> probeLeader() {
    return watch
        .pollStatus()
        .thenApply(poll -> poll.without(damaged))
        .thenCompose(poll -> {
          log.record(new WaitFact.LeaderPoll(poll.positions()));
          return probe(poll.leader().map(each -> List.of(each.node())).orElse(nodes), nextProbe());
        });
  }

  /** Unanswered probes of every node would outweigh the trickle, and keep queues from draining. */
  private CompletionStage<?> pauseProbes(Duration timeout) {
    if (!trickle.isActive() || !view.wasLastProbeUnanswered()) {
      return CompletableFuture.completedFuture(null);
    }
    return scheduler.delay(Comparators.min(MAX_PROBE_PAUSE, timeout.dividedBy(MIN_PAUSES)));
  }

  /** Attempts a write on every node. If enough accept it, attempts a read on the others. */
  private CompletionStage<Fact> probeAllNodes() {
    long sentNanos = scheduler.nowNanos();
    return probe(nodes, nextProbe())
        .thenCompose(first -> {
          List<String> others = view.nodesToRead(sentNanos, first);
          return others.isEmpty() || !isSupported(READ)
              ? CompletableFuture.completedFuture(List.of(first))
              : probe(others, READ).thenApply(reads -> List.of(first, reads));
        })
        .thenApply(rounds -> new WaitFact.NodeProbes(sentNanos, rounds));
  }

  /** Sends {@code operation} to each of {@code nodes}, and completes with their answers. */
  private CompletionStage<Probes> probe(List<String> nodes, Operation operation) {
    return watch
        .queryAll(
            nodes,
            clients().operationDeadline(),
            "an operation through ",
            node -> Probe.invoke(clients().factory(), node, operation))
        .thenApply(
            responses -> nodes.stream().map(node -> toReply(node, operation, responses)).toList())
        .thenApply(replies -> new Probes(declare(operation.f(), operation), replies));
  }

  private Reply toReply(String node, Operation probe, ClusterWatch.Responses<Outcome> responses) {
    Throwable error = responses.errors().get(node);
    if (error == null) {
      Outcome outcome = Objects.requireNonNull(responses.values().get(node));
      return outcome instanceof Outcome.Ok || isSupported(probe) || probesByHealthCheckOnly()
          ? Probe.reply(node, outcome)
          : Probe.unanswered(node, "nor did any operation of the workload");
    }
    Throwable cause = Throwables.getRootCause(error);
    if (cause instanceof TimeoutException) {
      return Probe.unanswered(node, "no answer in time");
    }
    // Only a health check may fail with an exception; see the contract of Client.
    return probesByHealthCheckOnly() && !Defects.isProgrammingError(cause)
        ? Probe.unanswered(node, cause.toString())
        : new Reply(node, EventType.INFO, ClientErrors.DEFECT, cause.toString());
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
            new Operation.Write(Liveness.PROBE_KEY, probeValue),
            new LogOperation.Send(Liveness.PROBE_KEY, probeValue),
            new QueueOperation.Enqueue(Liveness.PROBE_KEY, probeValue))
        .filter(this::isSupported)
        .findFirst()
        .orElse(fallbackProbe);
  }

  private boolean isSupported(Operation operation) {
    return clients().factory().supports().stream().anyMatch(type -> type.isInstance(operation));
  }
}
