package dev.faultline.harness.run.load;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.rules.RuleMonitor;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.interpreter.Interpreter;
import dev.faultline.harness.interpreter.InterpreterSettings;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.health.Trickle;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.coordination.LockOperation;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import dev.faultline.workloads.generator.WithoutOperations;
import dev.faultline.workloads.revisions.PollWatches;
import dev.faultline.workloads.rules.NamedOperation;
import dev.faultline.workloads.rules.RulesWorkload;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the client workload: operations at a steady rate until the cluster has recovered, followed
 * by a final read of every key. Confined to the scheduler's thread.
 *
 * <p>Most clients have a short timeout, so that they soon issue new operations. One in four, spread
 * over nodes and keys, has a timeout that is longer than the system's own, so it receives the
 * system's response to an operation that a fault has delayed.
 */
public final class ClientLoad {

  private static final int LONG_TIMEOUT_ONE_IN = 4;

  /**
   * The margin by which the interpreter's deadline for an operation exceeds the client's timeout.
   */
  private static final Duration DEADLINE_MARGIN = Duration.ofSeconds(1);

  private static final Duration SERVER_REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final RunRequest request;
  private final Scheduler scheduler;
  private final List<String> nodes;
  private final Interpreter interpreter;
  private final Set<String> usedKeys = new LinkedHashSet<>();

  private final RuleMonitor ruleMonitor = new RuleMonitor();
  private final Trickle trickle;
  private final ReadBack readBack;
  private final BooleanSupplier holdsWrites;

  /** Null unless the final reads are in progress or over. */
  private @Nullable FinalReadPhase finalReads;

  /** Whether a client may hold something, such as a lock, that it would lose if it were closed. */
  private boolean mayHaveSessions;

  private boolean usesLongTimeoutsOnly;
  private boolean isInterrupted;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private Supplier<Generator> remainingOperations = () -> Generators.of(List.of());
  private CompletionStage<?> mainPhase = CompletableFuture.completedFuture(null);

  public ClientLoad(
      RunRequest request,
      List<String> nodes,
      Scheduler scheduler,
      ClientSource shortTimeoutSource,
      ClientSource longTimeoutSource,
      Trickle trickle,
      BooleanSupplier holdsWrites,
      Recorder recorder,
      Consumer<FinishedOperation> observer) {
    this.request = request;
    this.scheduler = scheduler;
    this.nodes = nodes;
    this.trickle = trickle;
    this.holdsWrites = holdsWrites;
    this.readBack = new ReadBack(request, nodes, scheduler);
    Scenario scenario = request.scenario();

    this.interpreter =
        new Interpreter(
            new InterpreterSettings(
                nodes, scenario.load().concurrency(), OPEN_TIMEOUT, scenario.load().routing()),
            scheduler,
            thread ->
                usesLongTimeoutsOnly || usesLongTimeout(thread, nodes.size())
                    ? longTimeoutSource
                    : shortTimeoutSource,
            event -> {
              if (event.type() == EventType.INVOKE) {
                trickle.invoked();
              }
              recorder.record(event);
            },
            scenario.seed().fork("clients").random());
    // A driver may keep a hung connection after a read, which would show nothing new. However,
    // leases and watches outlive a failure, and would be lost with their client.
    interpreter.reconnectAfter(finished ->
        usesLongTimeoutsOnly
            && isUnanswered(finished.outcome())
            && !(finished.operation() instanceof LockOperation.Renew)
            && !(finished.operation() instanceof PollWatches));
    interpreter.observe(finished -> {
      mayHaveSessions |=
          !Repetition.supports(finished.operation())
              && !(finished.operation() instanceof NamedOperation);
      trickle.observe(finished);
      if (finalReads != null) {
        finalReads.observe(finished);
      }
      if (finished.operation() instanceof NamedOperation.Change change) {
        switch (finished.outcome()) {
          case Outcome.Ok ok -> ruleMonitor.add(change.f(), EventType.OK, ok.value());
          case Outcome.Fail _ -> ruleMonitor.add(change.f(), EventType.FAIL, change.value());
          case Outcome.Info _ -> ruleMonitor.add(change.f(), EventType.INFO, change.value());
        }
      }
      // A query that another role answers shows nothing about the client's node.
      if (!(finished.operation() instanceof NamedOperation.RuleQuery query)
          || query.role().isEmpty()) {
        observer.accept(finished);
      }
    });
  }

  private static boolean isUnanswered(Outcome outcome) {
    return errorOf(outcome).filter(ClientErrors::isUnanswered).isPresent();
  }

  static Optional<OperationError> errorOf(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Ok _ -> Optional.empty();
      case Outcome.Fail(OperationError error) -> Optional.of(error);
      case Outcome.Info(OperationError error) -> Optional.of(error);
    };
  }

  /** Returns a source of {@code clients}, whose own timeout is {@code timeout}. */
  public static ClientSource source(ClientFactory clients, Duration timeout) {
    return new ClientSource(clients, timeout.plus(DEADLINE_MARGIN));
  }

  /**
   * Returns the long timeout that some clients use. It exceeds the request timeout of etcd and of
   * systems modeled on it, which is five seconds plus two election timeouts.
   */
  public static Duration longTimeout(Scenario scenario) {
    Duration aboveServerTimeout =
        SERVER_REQUEST_TIMEOUT
            .plus(scenario.cluster().options().electionTimeout().multipliedBy(2))
            .plusSeconds(1);
    return aboveServerTimeout.compareTo(scenario.load().timeout()) > 0
        ? aboveServerTimeout
        : scenario.load().timeout();
  }

  /**
   * Returns whether a client thread uses the long timeout. Among four threads of one node exactly
   * one does, staggered so that they do not all use the same key.
   */
  static boolean usesLongTimeout(int thread, int nodeCount) {
    return (thread / nodeCount + thread % nodeCount) % LONG_TIMEOUT_ONE_IN
        == LONG_TIMEOUT_ONE_IN - 1;
  }

  /**
   * Sets whether all clients get the long timeout, which distinguishes a late answer from a hang. A
   * client that may have a session keeps its timeout until a request goes unanswered.
   */
  void setLongTimeoutsOnly(boolean isEnabled) {
    usesLongTimeoutsOnly = isEnabled;
    if (mayHaveSessions) {
      return;
    }
    if (concurrency() >= nodes.size()) {
      interpreter.renewClients(); // Roaming clients would avoid a node that hangs.
    } else {
      interpreter.reconnect(); // Pinned, they might all miss the leader.
    }
  }

  public ReadBack readBack() {
    return readBack;
  }

  int concurrency() {
    return request.scenario().load().concurrency();
  }

  /**
   * Starts the main phase. The returned stage completes when all operations have finished after
   * {@link #end}, or exceptionally on an internal error.
   */
  public CompletionStage<?> begin() {
    LoadSettings load = request.scenario().load();
    Generator operations =
        withoutClusterWideOperationsIfExisting(
            request.workload().mainPhase(nodes, load.concurrency()));
    if (!load.skippedOperations().isEmpty()) {
      operations =
          new WithoutOperations(operations, each -> load.skippedOperations().contains(each.f()));
    }
    operations =
        new WithoutOperations(operations, each -> isHeld(each) || readBack.wouldCoverLoss(each));
    Generator paced =
        new SuspendableGenerator(operations.stagger(load.rate()), trickle::delaysNextOperation);
    remainingOperations = () -> readBack.addTo(paced);
    forwardEndOf(resume());
    return ended;
  }

  /** Leases, locks and watches must go on, and overwrite nothing. */
  private boolean isHeld(Operation operation) {
    return holdsWrites.getAsBoolean() && !operation.isReadOnly() && Repetition.supports(operation);
  }

  private void forwardEndOf(CompletionStage<?> operations) {
    var _ =
        operations.whenComplete((result, failure) -> {
          if (failure != null) {
            ended.completeExceptionally(failure);
          } else if (!isInterrupted) {
            ended.complete(true);
          }
        });
  }

  /**
   * Stops the main phase without ending it, and runs {@code task}, which may use the clients. The
   * main phase then continues if the task's result is true, and otherwise ends.
   */
  public CompletionStage<?> interrupt(Supplier<CompletionStage<Boolean>> task) {
    isInterrupted = true;
    return end()
        .thenCompose(_ -> task.get())
        .whenComplete((continues, failure) -> {
          isInterrupted = false;
          finalReads = null;
          interpreter.resumeRoaming();
          forwardEndOf(
              failure != null
                  ? CompletableFuture.failedFuture(failure)
                  : continues ? resume() : mainPhase);
        });
  }

  /** Returns whether the workload has a rule that only the final reads check. */
  public boolean hasFinalRules() {
    return request.workload() instanceof RulesWorkload workload
        && !workload.rules().stream().allMatch(RulesWorkload.Rule::holdsAlways);
  }

  /** Continues the main phase after {@link #end}. The stage completes when it has ended again. */
  CompletionStage<?> resume() {
    mainPhase =
        interpreter
            .run(remainingOperations.get())
            .thenAccept(result -> {
              usedKeys.addAll(result.keys());
              remainingOperations = result.rest();
            });
    return mainPhase;
  }

  /** On an existing cluster, operations such as compaction would affect other applications. */
  private Generator withoutClusterWideOperationsIfExisting(Generator operations) {
    return request.scenario().cluster().kind() == ClusterKind.EXISTING
        ? new WithoutOperations(operations, Operation::isClusterWide)
        : operations;
  }

  /** Stops invoking operations. The stage completes when those in progress have finished. */
  public CompletionStage<?> end() {
    if (finalReads != null) {
      finalReads.cancelRetries();
    }
    interpreter.stop();
    return mainPhase;
  }

  /**
   * Performs the final reads: reads every key through every node, using new connections.
   *
   * @param skippedNodes nodes to skip because they no longer exist
   * @param recovered whether all other nodes are expected to respond
   * @param timeout the time after which the caller gives up
   */
  public CompletionStage<?> runFinalReads(
      Set<String> skippedNodes, boolean recovered, Duration timeout) {
    interpreter.renewClients();
    Generator reads =
        request.workload() instanceof RulesWorkload rules
            ? rules.finalPhase(nodes, ruleMonitor, request.simulator().isPresent())
            : request.workload().finalPhase(nodes, usedKeys);
    finalReads =
        new FinalReadPhase(
            request.scenario(),
            scheduler,
            nodes,
            skippedNodes,
            round -> interpreter.run(round).thenAccept(result -> usedKeys.addAll(result.keys())));
    return finalReads.run(withoutClusterWideOperationsIfExisting(reads), recovered, timeout);
  }

  /** Returns how long the final reads may wait for the system's background work. */
  public static Duration maxBackgroundWait(RunRequest request) {
    return request.workload() instanceof RulesWorkload rules ? rules.maxWait() : Duration.ZERO;
  }

  public CompletionStage<?> close() {
    return interpreter.close(CLOSE_TIMEOUT);
  }
}
