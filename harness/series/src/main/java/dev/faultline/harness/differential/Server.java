package dev.faultline.harness.differential;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.Defects;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.run.ClusterSession;
import dev.faultline.harness.run.RunSeries;
import dev.faultline.harness.run.lifecycle.Interruptions;
import dev.faultline.harness.run.setup.RunRequest;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One compared system. A real cluster executes sequences in the background, so that the systems
 * wait at the same time.
 */
final class Server implements Closeable {

  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(5);

  /** A correct server on a busy machine can need many seconds for megabytes of data. */
  private static final int BULK_TIMEOUT_FACTOR = 6;

  private static final Duration EXIT_REPORT_DELAY = Duration.ofMillis(500);

  /**
   * etcd answers some requests differently until its first compaction, so every cluster begins with
   * one.
   */
  static final List<Step> PREPARATION = List.of(Step.parse("Compact revision:1"));

  private final String name;
  private final RunRequest request;
  private final Interruptions interruptions;
  private final Duration answerTimeout;
  private final ClusterSession session;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("compared-server").factory());
  private final Set<Step.Action> supportedActions = EnumSet.noneOf(Step.Action.class);
  private Optional<String> version = Optional.empty();
  private @Nullable LeaderConnection connection;
  private Future<Boolean> closing = completedFuture(true);
  private int executions;
  private int handledExits;
  private boolean isDisturbed;
  private boolean needsReconnect;
  private volatile boolean hasStopped;

  Server(String name, RunRequest request, Interruptions interruptions) {
    this.name = name;
    this.request = request;
    this.interruptions = interruptions;
    this.answerTimeout = Collections.max(List.of(MIN_TIMEOUT, request.scenario().load().timeout()));
    this.session =
        new ClusterSession(request, answerTimeout.multipliedBy(BULK_TIMEOUT_FACTOR), interruptions);
  }

  /** Returns the system's label in the comparison. */
  String name() {
    return name;
  }

  /** Returns the name that the system has in any comparison. */
  String systemName() {
    return request.system().name();
  }

  boolean isEtcd() {
    return systemName().equals("etcd");
  }

  /** Returns the version that the nodes report, once a sequence has finished. */
  Optional<String> version() {
    return version;
  }

  /** Returns whether the cluster can execute {@code step}, once a sequence has finished. */
  boolean supports(Step step) {
    return !(step instanceof Step.Action action) || supportedActions.contains(action);
  }

  /**
   * Returns whether each call of {@link #submit} has to start programs, and should therefore get
   * many sequences.
   */
  boolean prefersBatches() {
    return request.simulatesPrograms();
  }

  List<NodeExit> exits() {
    // The signal that interrupted Faultline may have reached the nodes too.
    return interruptions.isInterrupted() ? List.of() : session.exits();
  }

  /**
   * Executes {@code sequences} in order. A result fails with an {@link EnvironmentException} if the
   * cluster does not start or recover.
   *
   * @param references for each sequence, the reference's transcript, or an empty one
   */
  List<Future<Transcript>> submit(
      List<List<Step>> sequences, List<Future<Transcript>> references, WatchTimeouts timeouts)
      throws EnvironmentException, IOException {
    List<Future<Transcript>> results = new ArrayList<>();
    while (results.size() < sequences.size()) {
      int from = results.size();
      if (session.isSimulated()) {
        execute(
                sequences.subList(from, sequences.size()),
                references.subList(from, sequences.size()),
                WatchTimeouts.SIMULATED)
            .forEach(each -> results.add(completedFuture(each)));
      } else {
        results.add(
            thread.submit(() ->
                execute(List.of(sequences.get(from)), List.of(references.get(from)), timeouts)
                    .getFirst()));
      }
    }
    return results;
  }

  /** Executes at least one sequence, and stops after one that has lost an answer. */
  private List<Transcript> execute(
      List<List<Step>> sequences, List<Future<Transcript>> references, WatchTimeouts timeouts)
      throws EnvironmentException, IOException {
    List<Transcript> expected = new ArrayList<>();
    for (Future<Transcript> reference : references) {
      expected.add(RunSeries.result(reference));
    }
    if (hasStopped || interruptions.isInterrupted()) {
      throw new EnvironmentException("it was interrupted.", "Run it again.");
    }
    if (exits().size() > handledExits) {
      closeCluster();
      handledExits = exits().size();
    }
    List<Transcript> transcripts = new ArrayList<>();
    try {
      return session.execute(running -> {
        CompletionStage<?> done = connect(running);
        for (List<Step> steps : sequences) {
          done =
              done.thenCompose(_ ->
                  needsReconnect
                      ? completedFuture(false)
                      : execute(steps, expected.get(transcripts.size()), timeouts)
                          .thenApply(transcripts::add));
        }
        return done.thenApply(_ -> transcripts)
            .exceptionallyCompose(failure ->
                CompletableFuture.failedFuture(
                    Defects.isProgrammingError(StageFailure.cause(failure))
                        ? failure
                        : new EnvironmentException(
                            name + " did not become ready: " + StageFailure.message(failure),
                            running.start().environment().startupAdvice())));
      });
    } catch (EnvironmentException e) {
      hasStopped = true;
      throw e;
    }
  }

  private CompletionStage<Transcript> execute(
      List<Step> steps, Transcript reference, WatchTimeouts timeouts) {
    LeaderConnection current = requireNonNull(connection);
    CompletableFuture<Transcript> result = new CompletableFuture<>();
    SequenceExecution execution =
        new SequenceExecution(
            current,
            new Normalizer(++executions),
            answerTimeout.multipliedBy(
                steps.stream().anyMatch(Sequences::writesBulkData) ? BULK_TIMEOUT_FACTOR : 1),
            timeouts,
            reference);
    return execution
        .execute(steps, isDisturbed)
        .thenCompose(transcript -> {
          needsReconnect = transcript.hasLostAnswer() || execution.hasLostRevocation();
          isDisturbed |= needsReconnect;
          // If the node has crashed, the report of its exit may still be on its way.
          current
              .loop()
              .after(
                  needsReconnect ? EXIT_REPORT_DELAY.toNanos() : 0,
                  () -> result.complete(transcript));
          return result;
        });
  }

  private CompletionStage<?> connect(ClusterSession.Running running) {
    if (connection != null && !session.isSimulated()) {
      return needsReconnect
          ? connection.connect().thenRun(() -> needsReconnect = false)
          : completedFuture(connection);
    }
    LeaderConnection opened = new LeaderConnection(running, answerTimeout);
    connection = opened;
    isDisturbed = false;
    Stream.of(Step.Action.values()).filter(opened::supports).forEach(supportedActions::add);
    return TimedCall.withTimeout(
            running.loop(), MIN_TIMEOUT, "the version", running.cluster()::version)
        .exceptionally(_ -> Optional.empty())
        .thenAccept(reported -> version = reported)
        .thenCompose(_ -> opened.connect())
        .thenCompose(_ -> execute(PREPARATION, Transcript.EMPTY, WatchTimeouts.SHORT))
        .thenRun(() -> needsReconnect = false);
  }

  private void closeCluster() throws IOException {
    if (connection != null && !session.isSimulated()) {
      connection.close();
    }
    connection = null;
    session.close();
  }

  /** Abandons the remaining sequences, and stops the cluster in the background. */
  void beginClosing() {
    hasStopped = true;
    closing =
        thread.submit(() -> {
          try {
            LeaderConnection current = connection;
            if (current != null && !session.isSimulated()) {
              // A graceful shutdown can take seconds, and the data is not needed.
              var _ = session.execute(running -> current.killAll().handle((_, _) -> true));
            }
          } finally {
            closeCluster();
          }
          return true;
        });
  }

  /** Waits for {@link #beginClosing} to finish. */
  @Override
  public void close() throws IOException {
    try (thread) {
      var _ = RunSeries.result(closing);
    } catch (EnvironmentException e) {
      throw new IOException(e);
    }
  }
}
