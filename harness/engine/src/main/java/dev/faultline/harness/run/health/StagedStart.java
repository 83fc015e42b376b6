package dev.faultline.harness.run.health;

import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.system.SetupStep;
import dev.faultline.harness.system.StartStage;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Role;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Starts a cluster in {@linkplain StartStage stages}: each role as soon as those that it depends on
 * are set up and ready. Confined to the scheduler's thread.
 *
 * @param readyTimeout the time that a role has to come up, and again to become ready after its
 *     setup
 */
public record StagedStart(
    Scheduler scheduler, ManagedCluster cluster, ClusterWatch watch, Duration readyTimeout) {

  /** Thrown if a stage fails. The message begins with the file and line of the role or step. */
  public static final class StageException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The nodes whose logs may give the reason. */
    public final transient List<String> nodes;

    /** Whether a longer start timeout could have helped. */
    public final boolean isTimeout;

    StageException(String message, List<String> nodes, boolean isTimeout) {
      super(message);
      this.nodes = nodes;
      this.isTimeout = isTimeout;
    }
  }

  /**
   * Checks that the roles and setup steps of {@code system} work with the kind of cluster.
   *
   * @throws UserError if they do not
   */
  public static void validate(SystemDescription system, ClusterSettings cluster) {
    for (StartStage stage : system.startPlan().stages(cluster.nodeNames())) {
      if (!stage.role().isEmpty()) {
        validateRole(system, stage, cluster);
      }
      for (SetupStep step :
          cluster.kind() == ClusterKind.EXISTING ? List.<SetupStep>of() : stage.setup()) {
        if (step.action() instanceof SetupStep.Command command) {
          Optional<String> refusal = command.refusal(cluster.kind().label());
          if (refusal.isPresent()) {
            throw new UserError(step.where(), "this setup step cannot run: " + refusal.get());
          }
        }
      }
    }
  }

  private static void validateRole(
      SystemDescription system, StartStage stage, ClusterSettings cluster) {
    if (cluster.kind() == ClusterKind.EXISTING) {
      throw new UserError(
          "cluster",
          "--cluster existing starts no nodes, so it has no use for roles; describe only the role that gets the clients");
    }
    int hosts = cluster.hosts().hosts().size();
    if (cluster.kind() == ClusterKind.SSH && hosts > 0 && hosts != cluster.nodes()) {
      throw new UserError(
          "hosts",
          "%s needs %d hosts, one for each of %s, but got %d"
              .formatted(
                  system.name(), cluster.nodes(), String.join(", ", cluster.nodeNames()), hosts));
    }
    if (cluster.kind() == ClusterKind.DOCKER
        && system.imageOf(stage.nodes().getFirst(), cluster.options()).isEmpty()) {
      throw new UserError(
          stage.where(),
          "the role '%s' has no container image; add 'image' to it, or use another --cluster"
              .formatted(stage.role()));
    }
  }

  /** Returns the longest time that {@code stages} can take without reporting a failure. */
  public Duration maxDuration(List<StartStage> stages) {
    return stages.stream()
        .flatMap(stage -> stage.setup().stream())
        .map(SetupRunner::maxDuration)
        .reduce(readyTimeout.multipliedBy(4L * stages.size()), Duration::plus);
  }

  /** Runs all stages. Fails with a {@link StageException} as soon as one of them does. */
  public CompletionStage<?> run(List<StartStage> stages) {
    Map<String, CompletableFuture<?>> byRole = new LinkedHashMap<>();
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    for (StartStage stage : stages) {
      CompletableFuture<?> ready =
          allOf(stage.after().stream().map(role -> Objects.requireNonNull(byRole.get(role))))
              .thenCompose(_ -> run(stage));
      var _ =
          ready.exceptionally(failure -> {
            result.completeExceptionally(failure);
            return null;
          });
      byRole.put(stage.role(), ready);
    }
    var _ = allOf(byRole.values().stream()).thenRun(() -> result.complete(true));
    return result;
  }

  private static CompletableFuture<?> allOf(Stream<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
  }

  private CompletionStage<?> run(StartStage stage) {
    SetupRunner setup = new SetupRunner(scheduler, cluster, watch);
    CompletionStage<?> done =
        start(stage)
            .thenCompose(
                _ -> mapFailureToStageTimeout(stage, setup.untilUp(stage.nodes(), readyTimeout)));
    for (SetupStep step : stage.setup()) {
      for (String node : step.nodes()) {
        done = done.thenCompose(_ -> setup.run(step, node, () -> false));
      }
    }
    List<Role> roles =
        cluster.roles().named().stream().filter(role -> role.name().equals(stage.role())).toList();
    return done.thenCompose(
        _ -> mapFailureToStageTimeout(stage, watch.untilReady(roles, readyTimeout)));
  }

  /** Without roles, the cluster starts everything itself, including services that are not nodes. */
  private CompletableFuture<?> start(StartStage stage) {
    return stage.role().isEmpty() && !stage.nodes().isEmpty()
        ? TimedCall.withTimeout(
            scheduler, readyTimeout.multipliedBy(2), "starting the nodes", cluster::startAll)
        : allOf(stage.nodes().stream().map(this::start));
  }

  private CompletableFuture<?> start(String node) {
    return watch.isAbandoned()
        ? CompletableFuture.failedFuture(new CancellationException("the start is over"))
        : TimedCall.withTimeout(
            scheduler, readyTimeout, "starting " + node, () -> cluster.start(node));
  }

  private CompletionStage<?> mapFailureToStageTimeout(
      StartStage stage, CompletionStage<?> readinessWait) {
    return readinessWait.exceptionally(failure -> {
      throw new StageException(
          "%s: %s was not ready after %d s: %s"
              .formatted(
                  stage.where(),
                  stage.role().isEmpty() ? "the cluster" : "the role '" + stage.role() + "'",
                  readyTimeout.toSeconds(),
                  StageFailure.message(failure)),
          stage.nodes(),
          true);
    });
  }
}
