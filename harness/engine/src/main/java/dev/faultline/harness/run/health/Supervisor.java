package dev.faultline.harness.run.health;

import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.run.events.RunEvent.Restarting;
import dev.faultline.harness.run.events.RunLog;
import dev.faultline.harness.system.StartStage;
import dev.faultline.nemeses.NodeCondition;
import dev.faultline.nemeses.fault.ActiveFaults;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Starts a node again if it exits during its own restart, as a service manager would. This applies
 * only to roles that start {@code after} others, and Compose services with {@code depends_on}. Such
 * a program may rightly exit if a dependency is unavailable when it starts, but faults restart
 * nodes in any order.
 *
 * <p>An exit is tolerated until the node has been healthy for a few checks. If it keeps exiting
 * although its dependencies are healthy and no fault is active, its next exit is a finding.
 * Confined to the scheduler's thread.
 */
public final class Supervisor {

  private static final String ALLOWED_EXIT_REASON = "dependencies";
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);
  private static final int REQUIRED_HEALTHY_CHECKS = 4;

  /** A dependency may pass its health check some seconds before it accepts requests. */
  private static final int MAX_UNEXPLAINED_EXITS = 5;

  private final RunLog log;
  private final ManagedCluster cluster;
  private final ClusterWatch watch;
  private final Supplier<ActiveFaults> faults;

  /** The nodes that each supervised node depends on. */
  private final Map<String, List<String>> dependencies = new LinkedHashMap<>();

  private final Map<String, Startup> startupsByNode = new LinkedHashMap<>();

  /**
   * Creates a supervisor for the roles that {@code stages} start.
   *
   * @param faults supplies the faults that are active
   */
  public Supervisor(
      List<StartStage> stages,
      RunLog log,
      ManagedCluster cluster,
      ClusterWatch watch,
      Supplier<ActiveFaults> faults) {
    this.log = log;
    this.cluster = cluster;
    this.watch = watch;
    this.faults = faults;
    log.on(Restarting.class, event -> restarting(event.node()));
    for (StartStage stage : stages) {
      List<String> requiredNodes =
          stages.stream()
              .filter(other -> stage.after().contains(other.role()))
              .flatMap(other -> other.nodes().stream())
              .toList();
      if (!requiredNodes.isEmpty()) {
        stage.nodes().forEach(node -> dependencies.put(node, requiredNodes));
      }
    }
  }

  private void restarting(String node) {
    List<String> requiredNodes = dependencies.get(node);
    if (requiredNodes != null) {
      Startup startup = new Startup(node, requiredNodes);
      startupsByNode.put(node, startup);
      startup.setExitAllowed(true);
      startup.scheduleNextPoll();
    }
  }

  /** Returns whether {@code node} is or has been supervised, and so may have been started again. */
  public boolean supervises(String node) {
    return startupsByNode.containsKey(node);
  }

  /** One restart of a node, until the node is healthy or a fault restarts it again. */
  private final class Startup {

    private final String node;
    private final List<String> requiredNodes;
    private int consecutiveHealthyChecks;
    private int unexplainedExits;
    private boolean isExitAllowed;

    Startup(String node, List<String> requiredNodes) {
      this.node = node;
      this.requiredNodes = requiredNodes;
    }

    void setExitAllowed(boolean allowed) {
      isExitAllowed = allowed;
      var _ = cluster.setExitAllowed(node, ALLOWED_EXIT_REASON, allowed);
    }

    private boolean isLatestRestartAndStillWatched() {
      return equals(startupsByNode.get(node)) && !watch.isAbandoned();
    }

    void scheduleNextPoll() {
      log.scheduler().after(CHECK_INTERVAL.toNanos(), this::pollNodeCondition);
    }

    private void pollNodeCondition() {
      if (!isLatestRestartAndStillWatched()) {
        return;
      }
      var _ =
          TimedCall.withTimeout(
                  log.scheduler(),
                  QUERY_TIMEOUT,
                  "the state of " + node,
                  () -> cluster.condition(node))
              .thenCompose(this::onCondition)
              .whenComplete((isDone, failure) -> {
                if (failure != null || !isDone) {
                  scheduleNextPoll();
                }
              });
    }

    /** Completes with whether the supervision is over. */
    private CompletionStage<Boolean> onCondition(NodeCondition condition) {
      if (condition == NodeCondition.DOWN) {
        consecutiveHealthyChecks = 0;
        return watch
            .describeUnhealthy(requiredNodes, failure -> true)
            .thenApply(this::restartIfReady);
      }
      if (!isExitAllowed || condition != NodeCondition.RUNNING) {
        return CompletableFuture.completedFuture(!isExitAllowed);
      }
      return watch
          .describeUnhealthy(List.of(node), failure -> true)
          .thenApply(unhealthy -> {
            consecutiveHealthyChecks = unhealthy.isEmpty() ? consecutiveHealthyChecks + 1 : 0;
            if (consecutiveHealthyChecks == REQUIRED_HEALTHY_CHECKS
                && isLatestRestartAndStillWatched()) {
              setExitAllowed(
                  false); // One more check finds a node that has exited just before this.
            }
            return false;
          });
    }

    /**
     * Starts the node if its dependencies are healthy and no fault holds it. Always returns false,
     * since the supervision continues.
     */
    private boolean restartIfReady(String unhealthyDependencies) {
      ActiveFaults active = faults.get();
      if (isLatestRestartAndStillWatched()
          && unhealthyDependencies.isEmpty()
          && active.shouldRespond(node)) {
        unexplainedExits += active.byId().isEmpty() ? 1 : 0;
        setExitAllowed(unexplainedExits < MAX_UNEXPLAINED_EXITS);
        log.announce(node + " exited while it was starting, and is started again");
        var _ = cluster.start(node);
      }
      return false;
    }
  }
}
