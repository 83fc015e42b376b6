package dev.faultline.harness.run.worker;

import com.google.common.collect.EvictingQueue;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.scenario.SecretReferences;
import dev.faultline.harness.simulation.programs.ScratchFolder;
import dev.faultline.results.migration.FormerNames;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The coordinator's handle of one worker process. It executes one job at a time. */
public final class WorkerProcess implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerProcess.class);

  /** How long a worker may take to abandon a run or to exit, before it is killed. */
  static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  /** Ctrl-C reaches the workers too, and one may exit before the coordinator has handled it. */
  private static final Duration INTERRUPT_DELAY = Duration.ofSeconds(2);

  /** Exit codes from this one on denote a signal. */
  private static final int FIRST_SIGNAL_EXIT_CODE = 129;

  private static final int MAX_OUTPUT_LINES = 20;

  private final Process process;
  private final Path directory;
  private final BufferedReader output;
  private final PrintWriter input;
  private final Queue<String> lastOutput = EvictingQueue.create(MAX_OUTPUT_LINES);
  private boolean isReady;
  private boolean isRetired;

  /** Decides whether the worker stores a run that has a finding. */
  public interface StoreDecision {
    boolean shouldStore() throws IOException;
  }

  /** Starts {@code command}, with the shared directory as its last argument. */
  WorkerProcess(List<String> command) throws IOException, EnvironmentException {
    directory = Files.createTempDirectory("faultline-worker");
    List<String> arguments = new ArrayList<>(command);
    arguments.add(directory.toString());
    try {
      process = new ProcessBuilder(arguments).redirectErrorStream(true).start();
    } catch (IOException e) {
      Files.delete(directory);
      throw new EnvironmentException(
          "cannot start a worker process: " + e.getMessage(),
          "Check ulimit -u and ulimit -n, or lower " + WorkerCount.VARIABLE + ".",
          e);
    }
    output = process.inputReader(StandardCharsets.UTF_8);
    input = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
  }

  /**
   * Starts a shell that becomes a worker only if this JVM dies. That worker then cleans up and
   * exits, like any other.
   */
  static WorkerProcess standby(List<String> command) throws IOException, EnvironmentException {
    List<String> shell =
        new ArrayList<>(List.of("/bin/sh", "-c", "read -r line || exec \"$@\"", "sh"));
    shell.addAll(command);
    return new WorkerProcess(shell);
  }

  /** Ends a {@link #standby} without starting its JVM. */
  void dismiss() throws IOException {
    send(WorkerSignal.CANCEL);
    close();
  }

  /** Returns the directory through which jobs and replies are exchanged. */
  public Path directory() {
    return directory;
  }

  boolean isUsable() {
    return process.isAlive() && !isRetired;
  }

  /**
   * Has the worker execute the job in its directory, and blocks until it is done.
   *
   * @return whether there is a reply; false if the worker ended after {@code cancellation}
   * @throws WorkerLostException if the worker ended otherwise
   * @throws EnvironmentException if its JVM cannot start, so that another would fail too
   */
  public boolean execute(StoreDecision decision, CompletableFuture<?> cancellation)
      throws IOException, EnvironmentException {
    CompletableFuture<Boolean> finished = new CompletableFuture<>();
    WorkerSignal.SECRET.lines(SecretReferences.variables()).forEach(input::println);
    send(WorkerSignal.RUN);
    var _ =
        CompletableFuture.anyOf(cancellation, finished)
            .whenComplete((result, error) -> cancelUnless(finished));
    try {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        switch (WorkerSignal.in(line).orElse(null)) {
          case DONE -> {
            return true;
          }
          case FOUND -> send(decision.shouldStore() ? WorkerSignal.STORE : WorkerSignal.DISCARD);
          case FORMER_NAME -> WorkerSignal.readPair(line, FormerNames::add);
          case READY -> isReady = true;
          case RETIRED -> isRetired = true;
          case null, default -> {
            LOG.warn("worker {}: {}", process.pid(), line);
            lastOutput.add(line);
          }
        }
      }
    } finally {
      synchronized (this) { // A late CANCEL must not reach the next job.
        finished.complete(true);
      }
    }
    requireExpectedExit(cancellation);
    return false;
  }

  private void requireExpectedExit(CompletableFuture<?> cancellation) throws EnvironmentException {
    int exitCode = awaitExit();
    String text = String.join("\n", lastOutput);
    CompletableFuture.anyOf(cancellation)
        .handle((result, error) -> true)
        .completeOnTimeout(true, INTERRUPT_DELAY.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    if (!cancellation.isDone()) {
      throw isReady || exitCode >= FIRST_SIGNAL_EXIT_CODE
          ? new WorkerLostException(exitCode, text)
          : new EnvironmentException(
              "the simulator's JVM exited unexpectedly with code " + exitCode,
              "Check FAULTLINE_HEAP and JAVA_TOOL_OPTIONS. Its output: " + text);
    }
  }

  private synchronized void cancelUnless(CompletableFuture<?> finished) {
    if (!finished.isDone()) {
      send(WorkerSignal.CANCEL);
      killUnlessSoon(finished);
    }
  }

  private void killUnlessSoon(CompletableFuture<?> event) {
    var _ =
        event
            .thenApply(result -> true)
            .orTimeout(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(timeout -> process.toHandle().destroyForcibly());
  }

  /** A write to a dead worker is ignored, since the end of its output reveals its death. */
  private void send(WorkerSignal signal) {
    input.println(signal.line());
  }

  /** Asks the worker to exit, without waiting for it. */
  void requestExit() {
    input.close();
  }

  private int awaitExit() {
    requestExit();
    killUnlessSoon(process.onExit());
    return process.onExit().join().exitValue();
  }

  /** Ends the worker and deletes its files. Idempotent. */
  @Override
  public void close() throws IOException {
    if (awaitExit() != 0 || isRetired) {
      ScratchFolder.sweepAbandoned();
    }
    output.close();
    FileTree.delete(directory);
  }
}
