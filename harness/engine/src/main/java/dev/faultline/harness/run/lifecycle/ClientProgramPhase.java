package dev.faultline.harness.run.lifecycle;

import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import dev.faultline.checkers.Cause;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.health.LogTail;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.system.ClientEndpoint;
import dev.faultline.harness.system.client.ClientLauncher;
import dev.faultline.harness.system.client.ClientProgram;
import dev.faultline.harness.system.client.ProgramDriver;
import dev.faultline.harness.system.client.ProgramPool;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The part of a run during which the processes of its client program exist. */
record ClientProgramPhase(
    RunRequest request,
    RunEnvironment environment,
    RunListener listener,
    Interruptions interruptions) {

  private static final int LOG_LINES = 8;
  private static final int MAX_LOG_BYTES = 4096;

  /**
   * Starts the client program if the run has one, calls {@code body}, and stops the program. Fails
   * with an {@link EnvironmentException} if the program does not start.
   *
   * @param body receives the system from which to open clients
   */
  <T> CompletionStage<T> execute(
      ManagedCluster cluster, Function<SystemDescription, CompletionStage<T>> body) {
    Optional<ClientProgram> program = ClientProgram.of(request.system());
    if (program.isEmpty() || request.workload().needs().isEmpty()) {
      return body.apply(request.system());
    }
    listener.phase("starting the client program");
    return environment
        .blocking()
        .using(
            environment::clientLauncher,
            launcher -> {
              ProgramPool pool = createPool(program.get(), cluster, launcher);
              return start(pool, cluster, launcher.log())
                  .thenCompose(_ -> {
                    var _ =
                        pool.fatalError()
                            .thenAccept(error -> interruptions.abort(Cause.CLIENT, error));
                    return body.apply(request.system().withDriver(new ProgramDriver(pool)));
                  })
                  .whenCompleteAsync((_, failure) -> pool.close(), environment.scheduler()::post);
            },
            ClientLauncher::close);
  }

  /** Gives each client a new process, if {@link #execute} has started any for {@code system}. */
  static CompletionStage<?> restart(RunRequest request, SystemDescription system) {
    return system.driver() instanceof ProgramDriver driver && !request.workload().needs().isEmpty()
        ? driver.restartProcesses(request.scenario().load().concurrency())
        : CompletableFuture.completedFuture(null);
  }

  private ProgramPool createPool(
      ClientProgram program, ManagedCluster cluster, ClientLauncher launcher) {
    Map<String, InetSocketAddress> addresses =
        Maps.transformValues(
            cluster.clientEndpoints(), endpoint -> ((ClientEndpoint.Address) endpoint).address());
    return new ProgramPool(
        program,
        program.require(request.workload()),
        program.launches(cluster.roles().clientNodes(), addresses),
        launcher,
        environment.scheduler());
  }

  /** Starts a process for each client, and one per node for the probes of the recovery check. */
  private CompletionStage<?> start(ProgramPool pool, ManagedCluster cluster, Path log) {
    Scenario scenario = request.scenario();
    CompletionStage<Void> started =
        pool.start(
            scenario.load().concurrency() + cluster.roles().clientNodes().size(),
            scenario.startTimeout());
    return CompletableFuture.anyOf(started.toCompletableFuture(), interruptions.interrupted())
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(startFailure(failure, log)));
  }

  private static EnvironmentException startFailure(Throwable failure, Path log) {
    List<String> lines = lastLines(log);
    return new EnvironmentException(
        StageFailure.message(failure),
        (lines.isEmpty()
                ? ""
                : "Its standard error ends with:\n  " + String.join("\n  ", lines) + "\n  ")
            + "It must answer 'init' with one line of JSON, and flush its output. See docs/how-to/client-program.md.");
  }

  private static List<String> lastLines(Path log) {
    try {
      String tail =
          MoreFiles.asByteSource(log)
              .slice(Math.max(0, Files.size(log) - MAX_LOG_BYTES), MAX_LOG_BYTES)
              .asCharSource(StandardCharsets.UTF_8)
              .read();
      return LogTail.of(log.toString(), tail.lines().filter(line -> !line.isBlank()).toList())
          .last(LOG_LINES);
    } catch (IOException _) {
      return List.of();
    }
  }
}
