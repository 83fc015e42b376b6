package dev.faultline.harness.system.client;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableMap;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.TlsFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * The processes of a run's client program. Confined to the event loop.
 *
 * <p>A run replaces a client after each indeterminate operation, and opens one for each probe. The
 * new client takes over an idle process of the same node. That saves its start, and keeps the state
 * of the library, whose behavior after an error is part of the test. Only the final reads get
 * {@linkplain #restart new processes}.
 */
public final class ProgramPool {

  /**
   * The pause after a failed start. A program that connects at once fails while its node is down.
   */
  private static final long RESTART_DELAY_NANOS = Duration.ofMillis(500).toNanos();

  private static final Duration MIN_RESTART_TIMEOUT = Duration.ofSeconds(5);

  /** How many times as long as the first processes a later one may take to start. */
  private static final int RESTART_TIMEOUT_FACTOR = 3;

  private record FailedStart(long retryNanos, String reason) {}

  private final ClientProgram program;
  private final ProgramWorkload workload;
  private final Map<String, Launch> launches;
  private final ClientLauncher launcher;
  private final Scheduler scheduler;
  private final List<ProgramConnection> all = new ArrayList<>();
  private final Deque<ProgramConnection> idle = new ArrayDeque<>();
  private final Map<String, FailedStart> failedStarts = new LinkedHashMap<>();
  private final CompletableFuture<String> fatalError = new CompletableFuture<>();
  private Duration restartTimeout = MIN_RESTART_TIMEOUT;
  private int startedCount;
  private boolean isClosed;

  /** Creates an empty pool. {@code launches} has the command for each node that gets clients. */
  public ProgramPool(
      ClientProgram program,
      ProgramWorkload workload,
      Map<String, Launch> launches,
      ClientLauncher launcher,
      Scheduler scheduler) {
    this.program = program;
    this.workload = workload;
    this.launches = launches;
    this.launcher = launcher;
    this.scheduler = scheduler;
  }

  ClientProgram program() {
    return program;
  }

  ProgramWorkload workload() {
    return workload;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  /** Completes with the first error that must end the run, such as malformed output. */
  public CompletionStage<String> fatalError() {
    return fatalError;
  }

  /**
   * Starts {@code count} processes, for the nodes in turn, and completes when all are ready. The
   * first starts alone, so that a broken program logs its error once.
   */
  public CompletionStage<Void> start(int count, Duration timeout) {
    List<String> nodes = List.copyOf(launches.keySet());
    long beginNanos = scheduler.nowNanos();
    return startIdle(nodes.getFirst(), timeout)
        .thenCompose(_ ->
            CompletableFuture.allOf(
                IntStream.range(1, count)
                    .mapToObj(i -> startIdle(nodes.get(i % nodes.size()), timeout))
                    .toArray(CompletableFuture<?>[]::new)))
        .thenRun(() -> {
          long seconds =
              Duration.ofNanos(RESTART_TIMEOUT_FACTOR * (scheduler.nowNanos() - beginNanos))
                  .toSeconds();
          restartTimeout = Comparators.max(MIN_RESTART_TIMEOUT, Duration.ofSeconds(seconds));
        });
  }

  /**
   * Replaces all processes with {@code count} new ones, and completes when each is ready or has
   * ended. A library may stay connected to a deposed primary, and read data there that the cluster
   * has lost.
   */
  CompletionStage<Void> restart(int count) {
    List.copyOf(all).forEach(ProgramConnection::close);
    failedStarts.clear();
    List<String> nodes = List.copyOf(launches.keySet());
    return CompletableFuture.allOf(
        IntStream.range(0, count)
            .mapToObj(i ->
                startIdle(nodes.get(i % nodes.size()), restartTimeout).exceptionally(_ -> false))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Boolean> startIdle(String node, Duration timeout) {
    ProgramConnection connection = launch(node, timeout);
    idle.add(connection);
    return connection.ready().toCompletableFuture();
  }

  /**
   * Returns a process for the exclusive use of one client. It may still be starting.
   *
   * @throws IOException if none is idle, and none may be started now
   */
  ProgramConnection acquire(String node) throws IOException {
    if (isClosed || fatalError.isDone()) {
      throw new IOException("the client program was stopped");
    }
    idle.removeIf(each -> !each.isAlive());
    Optional<ProgramConnection> reused =
        idle.stream()
            .filter(each -> each.node().equals(node))
            .max(Comparator.comparing(ProgramConnection::isReady));
    if (reused.isPresent()) {
      idle.remove(reused.get());
      return reused.get();
    }
    FailedStart failed = failedStarts.get(node);
    if (failed != null && scheduler.nowNanos() < failed.retryNanos()) {
      throw new IOException(failed.reason());
    }
    return launch(node, restartTimeout);
  }

  /** Takes a process back. It is killed if an operation is still in progress. */
  void release(ProgramConnection connection) {
    if (connection.isBusy()) {
      connection.close();
    } else {
      idle.push(connection);
    }
  }

  private ProgramConnection launch(String node, Duration timeout) {
    Launch launch = Objects.requireNonNull(launches.get(node), node);
    startedCount++;
    ProgramConnection connection =
        new ProgramConnection(scheduler, "c" + startedCount, node, fatalError::complete);
    all.removeIf(each -> !each.isAlive());
    all.add(connection);
    connection.start(
        listener -> launcher.start(launch, program.directory(), listener), init(node), timeout);
    var _ =
        connection
            .ready()
            .exceptionally(failure -> {
              failedStarts.put(
                  node,
                  new FailedStart(
                      scheduler.nowNanos() + RESTART_DELAY_NANOS, StageFailure.message(failure)));
              return false;
            });
    return connection;
  }

  private Request init(String node) {
    Request init =
        new Request("init")
            .with("node_id", Json.of(node))
            .with("node_ids", new Json.Array(launches.keySet().stream().map(Json::of).toList()))
            .with("workload", Json.of(workload.label()));
    return launcher.tls().map(files -> init.with("tls", toJson(files))).orElse(init);
  }

  private static Json toJson(TlsFiles files) {
    return new Json.Obj(
        ImmutableMap.of(
            "certificate",
            Json.of(files.certificate()),
            "key",
            Json.of(files.key()),
            "authority",
            Json.of(files.authority())));
  }

  /** Asks a new process for {@code node} to delete the keys that start with {@code prefix}. */
  public CompletionStage<Void> removeKeys(String node, String prefix, Duration timeout) {
    ProgramConnection connection = launch(node, timeout);
    return connection
        .ready()
        .thenCompose(_ ->
            connection.call(
                new Request("remove").with("prefix", Json.of(prefix)), timeout, reply -> reply))
        .thenAccept(reply -> {
          if (reply.isError() && !reply.hasCode(ErrorCode.KEY_DOES_NOT_EXIST)) {
            throw new CompletionException(new IOException(reply.error().message()));
          }
        });
  }

  /** Kills all processes. */
  public void close() {
    isClosed = true;
    List.copyOf(all).forEach(ProgramConnection::close);
  }
}
