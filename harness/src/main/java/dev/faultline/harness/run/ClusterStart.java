package dev.faultline.harness.run;

import com.google.common.base.Throwables;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.system.StartStage;
import dev.faultline.nemeses.Capability;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/**
 * Starts a cluster and waits until it is ready, or determines why it failed to start. A cluster is
 * ready when every node passes the system's health check and, if nodes report their leader, all
 * follow the same one. If a node has already violated an invariant, the run begins anyway so that
 * it reports the violation.
 *
 * <p>A port that was free when it was chosen may be in use by the time a node binds it. In that
 * case the whole cluster is discarded and started again with other ports.
 *
 * @param stages the order in which roles start and are set up; empty to start all nodes at once
 * @param readyWithin the timeout for the election of a leader, and again for the health checks
 * @param interrupted completes exceptionally when the user interrupts the run
 */
record ClusterStart(
    RunEnvironment environment,
    ClusterEvents events,
    List<StartStage> stages,
    Duration readyWithin,
    CompletableFuture<?> interrupted) {

  private static final int TRIES = 4;

  private static final int LOG_LINES_SHOWN = 12;

  /**
   * Starts the cluster. The returned stage completes on the event loop when the cluster is ready.
   * If the cluster does not start, it is closed and the stage fails with an {@link
   * EnvironmentException}.
   */
  CompletionStage<ManagedCluster> start() {
    return attempt(1);
  }

  private CompletionStage<ManagedCluster> attempt(int number) {
    StartEvents starting = new StartEvents(events);
    return environment
        .blocking()
        .call(() -> environment.createCluster(starting))
        .thenCompose(cluster ->
            obstacle(cluster, starting)
                .thenCompose(obstacle -> {
                  if (obstacle.isEmpty()) {
                    starting.handOver();
                    return CompletableFuture.completedFuture(cluster);
                  }
                  return again(cluster, obstacle.get(), number);
                }));
  }

  private CompletionStage<ManagedCluster> again(
      ManagedCluster cluster, Obstacle obstacle, int number) {
    return environment
        .blocking()
        .call(() -> {
          try {
            cluster.close();
          } catch (IOException unused) {
            // The next run removes the leftovers. This error must not hide why the start failed.
          }
          return cluster;
        })
        .thenCompose(unused ->
            obstacle.portTaken && number < TRIES
                ? attempt(number + 1)
                : CompletableFuture.failedFuture(
                    new EnvironmentException(obstacle.what, obstacle.remedy)));
  }

  /** The reason why a cluster failed to start, and whether retrying with other ports may help. */
  private record Obstacle(String what, String remedy, boolean portTaken) {}

  /**
   * Returns the overall timeout for a start that hangs. It covers the wait for a leader and the
   * wait for the health checks.
   */
  private Duration overWithin() {
    return readyWithin.multipliedBy(2).plusSeconds(10);
  }

  /**
   * Starts the nodes. Completes with the reason why they did not become ready, or empty if the run
   * can begin.
   */
  private CompletionStage<Optional<Obstacle>> obstacle(
      ManagedCluster cluster, StartEvents starting) {
    Scheduler scheduler = environment.scheduler();
    ClusterWatch watch = new ClusterWatch(scheduler, cluster);
    StagedStart staged = new StagedStart(scheduler, cluster, watch, readyWithin);
    CompletionStage<?> started =
        stages.isEmpty()
            ? TimedCall.within(scheduler, overWithin(), "starting the nodes", cluster::startAll)
            : staged.run(stages);
    CompletionStage<?> ready = started.thenCompose(unused -> ready(cluster, watch));
    CompletableFuture<?> first =
        CompletableFuture.anyOf(ready.toCompletableFuture(), starting.end, interrupted);
    return TimedCall.within(
            scheduler, overWithin().plus(staged.longest(stages)), "the start", () -> first)
        .handle((unused, failure) -> {
          watch.abandon("the start is over");
          return switch (starting.end.state()) {
            case SUCCESS ->
                Optional.of(starting.end.resultNow())
                    .filter(exit -> !environment.provesSomething(exit))
                    .map(this::exited);
            case FAILED -> Optional.of(notReady(cluster, starting.end.exceptionNow()));
            case RUNNING, CANCELLED ->
                Optional.ofNullable(failure).map(known -> notReady(cluster, known));
          };
        });
  }

  /**
   * Completes when {@code cluster} is ready, or exceptionally with the condition that was still
   * unmet at the timeout.
   */
  CompletionStage<?> ready(ManagedCluster cluster, ClusterWatch watch) {
    CompletionStage<?> leaderSeen =
        cluster.capabilities().contains(Capability.LEADER)
            ? watch.until(
                watch::look, readyWithin, view -> view.missing(1, cluster.roles().clientNodes()))
            : CompletableFuture.completedFuture(null);
    return leaderSeen
        .thenCompose(unused ->
            watch.until(
                () -> watch.unhealthy(cluster.nodes(), failure -> true),
                readyWithin,
                unmet -> unmet))
        .thenCompose(unused -> watch.untilReady(cluster.roles().supporting(), readyWithin));
  }

  private Obstacle notReady(ManagedCluster cluster, Throwable failure) {
    Throwable cause = Throwables.getRootCause(failure);
    if (cause instanceof StagedStart.StageException stage) {
      return new Obstacle(
          String.valueOf(stage.getMessage()),
          logged(stage.nodes)
              + environment.hint()
              + (stage.isTimeout ? " If the role needs more time, raise --start-timeout." : ""),
          false);
    }
    return cause instanceof TimeoutException
        ? new Obstacle(
            "the cluster was not ready after %s s: %s"
                .formatted(readyWithin.toSeconds(), cause.getMessage()),
            logged(cluster.nodes())
                + environment.hint()
                + " If the cluster needs more time to start, raise --start-timeout.",
            false)
        : new Obstacle(
            "the cluster could not be started: " + cause.getMessage(),
            logged(cluster.nodes()) + environment.hint(),
            false);
  }

  /** Returns the error from the first node whose log contains one, or an empty string. */
  private String logged(List<String> nodes) {
    return nodes.stream()
        .flatMap(node ->
            environment.log(node).cause().stream().map(why -> node + " logged: " + why + "\n"))
        .findFirst()
        .orElse("");
  }

  private Obstacle exited(NodeExit exit) {
    LogTail log = environment.log(exit.node());
    List<String> shown = log.last(LOG_LINES_SHOWN);
    String definition =
        stages.stream()
            .filter(stage -> !stage.role().isEmpty() && stage.nodes().contains(exit.node()))
            .map(stage -> stage.where() + ": ")
            .findFirst()
            .orElse("");
    return new Obstacle(
        "%snode %s exited during startup with code %d%s"
            .formatted(
                definition, exit.node(), exit.exitCode(), log.cause().map(": "::concat).orElse("")),
        shown.isEmpty()
            ? "Its log in " + log.place() + " is empty."
            : "Last lines of its log in " + log.place() + ":\n    " + String.join("\n    ", shown),
        log.reportsPortInUse());
  }

  /**
   * Holds back node exits and infrastructure failures while the cluster starts, and forwards them
   * once it is ready.
   */
  private static final class StartEvents implements ClusterEvents {

    private final ClusterEvents later;

    /** Completes with the first exit of a node, or exceptionally on an infrastructure failure. */
    private final CompletableFuture<NodeExit> end = new CompletableFuture<>();

    private boolean handedOver;

    StartEvents(ClusterEvents later) {
      this.later = later;
    }

    @Override
    public synchronized void exited(NodeExit exit) {
      if (handedOver) {
        later.exited(exit);
      } else {
        end.complete(exit);
      }
    }

    @Override
    public void powerFailed(List<String> nodes) {
      later.powerFailed(nodes);
    }

    @Override
    public void progress(String what) {
      later.progress(what);
    }

    @Override
    public void mayNotReproduce(String why) {
      later.mayNotReproduce(why);
    }

    @Override
    public synchronized void lost(String why) {
      if (handedOver) {
        later.lost(why);
      } else {
        end.completeExceptionally(new IOException(why));
      }
    }

    synchronized void handOver() {
      handedOver = true;
      switch (end.state()) {
        case SUCCESS -> later.exited(end.resultNow());
        case FAILED -> later.lost(String.valueOf(end.exceptionNow().getMessage()));
        case RUNNING, CANCELLED -> {}
      }
    }
  }
}
