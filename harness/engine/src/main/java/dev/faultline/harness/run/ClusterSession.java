package dev.faultline.harness.run;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.faultline.checkers.Cause;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.lifecycle.ClusterStart;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.lifecycle.RunEnvironment;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.results.MaskedEvidence;
import dev.faultline.results.RunDirectory;
import dev.faultline.workloads.client.ClientFactory;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A real or simulated cluster without a workload or a fault plan, on whose event loop the caller
 * executes its own tasks. Not thread-safe.
 *
 * <p>A real cluster starts with the first task, and stays up until {@link #close}. A simulated one
 * lasts for one task, because a JVM can simulate only one cluster of programs at a time.
 */
public final class ClusterSession implements Closeable {

  private final RunRequest request;
  private final Duration clientTimeout;
  private final Interruptions interruptions;
  private final RunFiles files;
  private final List<NodeExit> exits = new CopyOnWriteArrayList<>();
  private @Nullable RunDirectory directory;
  private @Nullable RunEnvironment environment;
  private @Nullable Running running;

  /** A cluster that has become ready. Confined to {@code loop}. */
  public record Running(
      Scheduler loop, ManagedCluster cluster, ClientFactory clients, ClusterStart start) {}

  public ClusterSession(RunRequest request, Duration clientTimeout, Interruptions interruptions) {
    this.request = request;
    this.clientTimeout = clientTimeout;
    this.interruptions = interruptions;
    this.files = new RunFiles(request, RunListener.SILENT);
  }

  public boolean isSimulated() {
    return request.simulator().isPresent();
  }

  /**
   * Returns the exits of nodes that no task asked for, since this session was created. Safe from
   * any thread.
   */
  public List<NodeExit> exits() {
    return List.copyOf(exits);
  }

  /**
   * Starts the cluster if necessary, calls {@code task} on its event loop, and blocks until the
   * returned stage completes.
   *
   * @throws EnvironmentException if the cluster does not start
   */
  public <T> T execute(Function<Running, CompletionStage<T>> task)
      throws EnvironmentException, IOException {
    RunEnvironment current = environment == null ? openEnvironment() : environment;
    environment = current;
    CompletionStage<T> result =
        completedFuture(task)
            .thenComposeAsync(
                _ -> running == null ? start(current).thenCompose(task) : task.apply(running),
                current.scheduler()::post);
    if (!isSimulated()) {
      return current.await(result);
    }
    try {
      return current.await(
          result
              .handle((_, _) ->
                  current
                      .blocking()
                      .call(() -> {
                        stop();
                        return result;
                      }))
              .thenCompose(stopped -> stopped)
              .thenCompose(ended -> ended));
    } finally {
      environment = null;
      running = null;
    }
  }

  private RunEnvironment openEnvironment() throws EnvironmentException {
    if (directory == null) {
      directory = files.createDirectory(Instant.now());
    }
    if (isSimulated()) {
      return new SimulatedEnvironment(request, directory.logs());
    }
    synchronized (
        ClusterSession.class) { // Sessions start in parallel, and would remove the same leftovers.
      files.cleanUpAfterKilledRuns();
      return new LocalEnvironment(request, directory, interruptions);
    }
  }

  private final class ExitListener extends ClusterStart.StartEvents {
    @Override
    protected void onExit(NodeExit exit) {
      exits.add(exit);
    }

    @Override
    protected void onLost(String reason) {
      interruptions.abort(Cause.MACHINE, reason);
    }
  }

  private CompletionStage<Running> start(RunEnvironment current) {
    ClusterStart start =
        new ClusterStart(
            current,
            ExitListener::new,
            request.startStages(),
            request.scenario().startTimeout(),
            interruptions.interrupted());
    return start
        .start()
        .thenCompose(cluster ->
            current
                .blocking()
                .call(() -> {
                  try {
                    running =
                        new Running(
                            current.scheduler(),
                            cluster,
                            cluster.clients(request.system(), clientTimeout),
                            start);
                    return running;
                  } catch (RuntimeException e) {
                    cluster.close();
                    throw e;
                  }
                }));
  }

  private void stop() throws IOException {
    Running stopping = running;
    running = null;
    if (stopping != null) {
      stopping.clients().close();
      stopping.cluster().close();
    }
  }

  /**
   * Stops the cluster and deletes its data, but keeps its logs. A further task gets a new cluster.
   */
  @Override
  public void close() throws IOException {
    try (var _ = environment) {
      stop();
    } finally {
      environment = null;
      if (directory != null) {
        files.deleteData(directory);
        new MaskedEvidence(directory).finish();
      }
      directory = null;
    }
  }
}
