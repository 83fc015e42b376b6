package dev.faultline.harness.run.lifecycle;

import com.google.common.base.Throwables;
import dev.faultline.checkers.recovery.Shortfall;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.run.health.ClusterWatch;
import dev.faultline.harness.run.health.LogTail;
import dev.faultline.harness.run.health.StagedStart;
import dev.faultline.harness.system.StartStage;
import dev.faultline.nemeses.Capability;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Starts a cluster and waits until it is ready, or determines why it failed to start. A cluster is
 * ready when every node passes the system's health check and, if nodes report their leader, all
 * follow the same one. If a node has already violated an invariant, the run begins anyway so that
 * it reports the violation.
 *
 * <p>A port that was free when it was chosen may be in use by the time a node binds it. In that
 * case the whole cluster is discarded and started again with other ports.
 *
 * @param events creates the listener of each attempt
 * @param stages the order in which roles start and are set up; empty to start all nodes at once
 * @param readyTimeout the timeout for the election of a leader, and again for the health checks
 * @param interrupted completes exceptionally when the user interrupts the run
 */
public record ClusterStart(
    RunEnvironment environment,
    Supplier<StartEvents> events,
    List<StartStage> stages,
    Duration readyTimeout,
    CompletableFuture<?> interrupted) {

  private static final int MAX_ATTEMPTS = 4;

  private static final int LOG_LINES_SHOWN = 12;

  /**
   * Starts the cluster. The returned stage completes on the event loop when the cluster is ready.
   * If the cluster does not start, it is closed and the stage fails with an {@link
   * EnvironmentException}.
   */
  public CompletionStage<ManagedCluster> start() {
    return createAndStartCluster(1);
  }

  private CompletionStage<ManagedCluster> createAndStartCluster(int attemptNumber) {
    StartEvents startEvents = events.get();
    return environment
        .blocking()
        .call(() -> environment.createCluster(startEvents))
        .thenCompose(cluster ->
            tryStart(cluster, startEvents)
                .thenCompose(failure -> {
                  if (failure.isEmpty()) {
                    startEvents.startForwarding();
                    return CompletableFuture.completedFuture(cluster);
                  }
                  return closeAndRetryIfPortTaken(cluster, failure.get(), attemptNumber);
                }));
  }

  private CompletionStage<ManagedCluster> closeAndRetryIfPortTaken(
      ManagedCluster cluster, StartFailure failure, int attemptNumber) {
    return environment
        .blocking()
        .call(() -> {
          try {
            cluster.close();
          } catch (IOException _) {
            // The next run removes the leftovers. This error must not hide why the start failed.
          }
          return cluster;
        })
        .thenCompose(_ ->
            failure.portTaken && attemptNumber < MAX_ATTEMPTS
                ? createAndStartCluster(attemptNumber + 1)
                : CompletableFuture.failedFuture(
                    new EnvironmentException(failure.message, failure.remedy)));
  }

  /** The reason why a cluster failed to start, and whether retrying with other ports may help. */
  private record StartFailure(String message, String remedy, boolean portTaken) {}

  /**
   * Returns the overall timeout for a start that hangs. It covers the wait for a leader and the
   * wait for the health checks.
   */
  private Duration overallTimeout() {
    return readyTimeout.multipliedBy(2).plusSeconds(10);
  }

  /**
   * Starts the nodes. Completes with the reason why they did not become ready, or empty if the run
   * can begin.
   */
  private CompletionStage<Optional<StartFailure>> tryStart(
      ManagedCluster cluster, StartEvents startEvents) {
    Scheduler scheduler = environment.scheduler();
    ClusterWatch watch = new ClusterWatch(scheduler, cluster);
    StagedStart staged = new StagedStart(scheduler, cluster, watch, readyTimeout);
    CompletionStage<?> started =
        stages.isEmpty()
            ? TimedCall.withTimeout(
                scheduler, overallTimeout(), "starting the nodes", cluster::startAll)
            : staged.run(stages);
    CompletionStage<?> ready = started.thenCompose(_ -> awaitReady(cluster, watch));
    CompletableFuture<?> first =
        CompletableFuture.anyOf(ready.toCompletableFuture(), startEvents.firstExit, interrupted);
    return TimedCall.withTimeout(
            scheduler, overallTimeout().plus(staged.maxDuration(stages)), "the start", () -> first)
        .handle((_, failure) -> {
          watch.abandon("the start is over");
          return switch (startEvents.firstExit.state()) {
            case SUCCESS ->
                Optional.of(startEvents.firstExit.resultNow())
                    .filter(exit -> !environment.isEvidenceOfBug(exit))
                    .map(this::exited);
            case FAILED ->
                Optional.of(notReadyFailure(cluster, startEvents.firstExit.exceptionNow()));
            case RUNNING, CANCELLED ->
                Optional.ofNullable(failure).map(error -> notReadyFailure(cluster, error));
          };
        });
  }

  /**
   * Completes when {@code cluster} is ready, or exceptionally with the condition that was still
   * unmet at the timeout.
   */
  public CompletionStage<?> awaitReady(ManagedCluster cluster, ClusterWatch watch) {
    CompletionStage<?> leaderSeen =
        cluster.capabilities().contains(Capability.LEADER)
            ? watch.until(
                watch::pollStatus, readyTimeout, poll -> Shortfall.describe(poll.shortfall(1)))
            : CompletableFuture.completedFuture(null);
    return leaderSeen
        .thenCompose(_ ->
            watch.until(
                () -> watch.describeUnhealthy(cluster.nodes(), failure -> true),
                readyTimeout,
                unmet -> unmet))
        .thenCompose(_ -> watch.untilReady(cluster.roles().supporting(), readyTimeout));
  }

  private StartFailure notReadyFailure(ManagedCluster cluster, Throwable failure) {
    Throwable cause = Throwables.getRootCause(failure);
    if (cause instanceof StagedStart.StageException stage) {
      return new StartFailure(
          String.valueOf(stage.getMessage()),
          firstLoggedError(stage.nodes)
              + environment.startupAdvice()
              + (stage.isTimeout ? " If the role needs more time, raise --start-timeout." : ""),
          false);
    }
    return cause instanceof TimeoutException
        ? new StartFailure(
            "the cluster was not ready after %s s: %s"
                .formatted(readyTimeout.toSeconds(), cause.getMessage()),
            firstLoggedError(cluster.nodes())
                + environment.startupAdvice()
                + " If the cluster needs more time to start, raise --start-timeout.",
            false)
        : new StartFailure(
            "the cluster could not be started: " + cause.getMessage(),
            firstLoggedError(cluster.nodes()) + environment.startupAdvice(),
            false);
  }

  /** Returns the error from the first node whose log contains one, or an empty string. */
  private String firstLoggedError(List<String> nodes) {
    return nodes.stream()
        .flatMap(node ->
            environment.log(node).cause().stream()
                .map(reason -> node + " logged: " + reason + "\n"))
        .findFirst()
        .orElse("");
  }

  /** Describes a node's exit during startup, with the end of its log. */
  private StartFailure exited(NodeExit exit) {
    LogTail log = environment.log(exit.node());
    List<String> shown = log.last(LOG_LINES_SHOWN);
    String definition =
        stages.stream()
            .filter(stage -> !stage.role().isEmpty() && stage.nodes().contains(exit.node()))
            .map(stage -> stage.where() + ": ")
            .findFirst()
            .orElse("");
    return new StartFailure(
        "%snode %s exited during startup with code %d%s"
            .formatted(
                definition, exit.node(), exit.exitCode(), log.cause().map(": "::concat).orElse("")),
        shown.isEmpty()
            ? "Its log in " + log.location() + " is empty."
            : "Last lines of its log in "
                + log.location()
                + ":\n    "
                + String.join("\n    ", shown),
        log.reportsPortInUse());
  }

  /**
   * Holds back node exits and infrastructure failures while the cluster starts, and forwards them
   * once it is ready.
   */
  public abstract static class StartEvents implements ClusterEvents {
    /** Completes with the first exit of a node, or exceptionally on an infrastructure failure. */
    private final CompletableFuture<NodeExit> firstExit = new CompletableFuture<>();

    private boolean isForwarding;

    /** Receives what {@link #exited} reports about a cluster that has become ready. */
    protected abstract void onExit(NodeExit exit);

    /** Receives what {@link #lost} reports about a cluster that has become ready. */
    protected abstract void onLost(String reason);

    @Override
    public final synchronized void exited(NodeExit exit) {
      if (isForwarding) {
        onExit(exit);
      } else {
        firstExit.complete(exit);
      }
    }

    @Override
    public final synchronized void lost(String reason) {
      if (isForwarding) {
        onLost(reason);
      } else {
        firstExit.completeExceptionally(new IOException(reason));
      }
    }

    private synchronized void startForwarding() {
      isForwarding = true;
      switch (firstExit.state()) {
        case SUCCESS -> onExit(firstExit.resultNow());
        case FAILED -> onLost(String.valueOf(firstExit.exceptionNow().getMessage()));
        case RUNNING, CANCELLED -> {}
      }
    }
  }
}
