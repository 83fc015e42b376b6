package dev.faultline.harness.run.worker;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.scenario.SecretReferences;
import dev.faultline.harness.simulation.programs.ScratchFolder;
import dev.faultline.results.migration.FormerNames;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** A worker's end of the connection to its coordinator. It also ends the worker's JVM. */
public final class CoordinatorConnection {
  // A patched JVM replaces System.in and System.out.
  private final BufferedReader input =
      new BufferedReader(
          new InputStreamReader(new FileInputStream(FileDescriptor.in), StandardCharsets.UTF_8));
  private final PrintStream output =
      new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
  private final Path directory;
  private final BlockingQueue<Job> jobs = new LinkedBlockingQueue<>();

  /** Held while a job executes, so that the JVM does not exit before the job has cleaned up. */
  private final Semaphore idle = new Semaphore(1);

  private volatile Job latest = new Job();
  private volatile boolean isExiting;

  /** Executes the job in the shared directory, and writes its reply there. */
  public interface Handler {
    void execute(Job job) throws IOException;
  }

  /** The coordinator's control over one job. */
  public final class Job {
    private final CompletableFuture<Boolean> cancellation = new CompletableFuture<>();
    private final CompletableFuture<Boolean> shouldStore = new CompletableFuture<>();

    /** Returns a future that completes if the run is to be abandoned. */
    public CompletableFuture<?> cancellation() {
      return cancellation;
    }

    /** Reports a finding, and blocks until the coordinator has decided whether to store it. */
    public boolean shouldStore() {
      send(WorkerSignal.FOUND);
      return shouldStore.join();
    }

    private void cancel() {
      cancellation.complete(true);
      shouldStore.complete(false);
    }
  }

  /** Creates the connection. {@code directory} is deleted if the coordinator dies. */
  public CoordinatorConnection(Path directory) {
    this.directory = directory;
  }

  /** Executes jobs on the calling thread until the JVM exits. */
  public void serve(Handler handler) throws IOException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::abandonJob, "worker-interrupted"));
    Thread.ofPlatform().daemon().name("coordinator").start(this::listen);
    send(WorkerSignal.READY);
    while (true) {
      Job job = Uninterruptibles.takeUninterruptibly(jobs);
      idle.acquireUninterruptibly();
      try {
        handler.execute(job);
      } finally {
        idle.release();
      }
      if (WorkerPool.isThisJvmRetired()) {
        send(WorkerSignal.RETIRED);
      }
      send(WorkerSignal.DONE);
    }
  }

  /** An exiting JVM deletes the nodes' files, so its results could be false and are withheld. */
  private void send(WorkerSignal signal) {
    if (!isExiting) {
      Stream.concat(
              WorkerSignal.FORMER_NAME.lines(FormerNames.currentByFormer()),
              Stream.of(signal.line()))
          .forEach(line -> output.writeBytes((line + "\n").getBytes(StandardCharsets.UTF_8)));
    }
  }

  private void listen() {
    try {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        receive(line);
      }
      abandonJob();
      FileTree.delete(directory);
      ScratchFolder.sweepAbandoned(); // A killed coordinator may have been simulating too.
    } catch (IOException e) {
      output.println("the worker could not clean up: " + e);
    } finally {
      System.exit(0); // A system's client may have left threads running.
    }
  }

  private void receive(String line) {
    WorkerSignal signal = WorkerSignal.in(line).orElseThrow();
    switch (signal) {
      case SECRET -> WorkerSignal.readPair(line, SecretReferences::define);
      case RUN -> {
        latest = new Job();
        jobs.add(latest);
      }
      case STORE, DISCARD -> latest.shouldStore.complete(signal == WorkerSignal.STORE);
      case CANCEL -> latest.cancel();
      case READY, FORMER_NAME, FOUND, RETIRED, DONE ->
          throw new IllegalStateException("only workers send " + signal);
    }
  }

  private synchronized void abandonJob() {
    if (!isExiting) {
      isExiting = true;
      latest.cancel();
      var _ = Uninterruptibles.tryAcquireUninterruptibly(idle, WorkerProcess.STOP_TIMEOUT);
    }
  }
}
