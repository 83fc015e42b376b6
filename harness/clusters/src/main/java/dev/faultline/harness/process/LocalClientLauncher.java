package dev.faultline.harness.process;

import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.StageFailure;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.harness.system.client.ClientLauncher;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a client program as child processes. */
public final class LocalClientLauncher implements ClientLauncher {

  private static final long KILL_TIMEOUT_SECONDS = 10;
  private static final int READ_BYTES = 1 << 16;

  /** The most chunks of a process's output that may wait for the event loop. */
  private static final int MAX_QUEUED_CHUNKS = 16;

  private final Scheduler scheduler;
  private final Path log;
  private final Optional<TlsFiles> tls;
  private final ProcessMarker marker = ProcessMarker.random();
  private final Set<Child> children = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("faultline-client-program").factory());

  /** Creates a launcher whose listeners run on {@code scheduler}. */
  public LocalClientLauncher(Scheduler scheduler, Path log, Optional<TlsFiles> tls) {
    this.scheduler = scheduler;
    this.log = log;
    this.tls = tls;
  }

  /** Lets a later run kill what the processes leave behind if Faultline crashes. */
  public void registerIn(RunLedger ledger) throws IOException {
    ProcessSweeper.register(ledger, marker, "client program");
  }

  @Override
  public Handle start(Launch launch, Path directory, Listener listener) {
    Child child = new Child(listener);
    children.add(child);
    threads.execute(() -> child.run(launch, directory));
    return child;
  }

  private Process spawn(Launch launch, Path directory) throws IOException {
    Files.createDirectories(log.resolveSibling(""));
    ProcessBuilder builder =
        new ProcessBuilder(marker.mark(ParentDeathSignal.withSigkill(launch.words())))
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(launch.environment());
    return builder.start();
  }

  @Override
  public Path log() {
    return log;
  }

  @Override
  public Optional<TlsFiles> tls() {
    return tls;
  }

  @Override
  public void close() throws IOException {
    List<Child> remaining = List.copyOf(children);
    remaining.forEach(Child::kill);
    try {
      for (Child child : remaining) {
        if (!ProcessTree.exitsWithin(
            child.started.thenCompose(Process::onExit).handle((_, failure) -> true),
            KILL_TIMEOUT_SECONDS)) {
          throw new IOException("a client program is still running after SIGKILL");
        }
      }
      marker.killAll(KILL_TIMEOUT_SECONDS);
    } finally {
      threads.shutdownNow();
    }
  }

  private final class Child implements Handle {
    private final Listener listener;
    private final CompletableFuture<Process> started = new CompletableFuture<>();
    private final Semaphore queueSpace = new Semaphore(MAX_QUEUED_CHUNKS);
    private final AtomicBoolean isKilled = new AtomicBoolean();

    Child(Listener listener) {
      this.listener = listener;
    }

    /** Blocks until the process exits, since the end of this thread would send it SIGKILL. */
    void run(Launch launch, Path directory) {
      try {
        Process process = spawn(launch, directory);
        started.complete(process);
        forwardOutput(process);
        int code = process.waitFor();
        post(() -> listener.onExit(code));
      } catch (IOException | IllegalArgumentException e) {
        started.completeExceptionally(e);
        post(() -> listener.onLaunchFailure(StageFailure.message(e)));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt(); // The launcher was closed.
      } finally {
        children.remove(this);
      }
    }

    private void forwardOutput(Process process) throws InterruptedException {
      byte[] buffer = new byte[READ_BYTES];
      try (InputStream output = process.getInputStream()) {
        for (int count = output.read(buffer);
            count >= 0 && !isKilled.get();
            count = output.read(buffer)) {
          byte[] chunk = Arrays.copyOf(buffer, count);
          queueSpace.acquire();
          post(() -> {
            queueSpace.release();
            listener.onOutput(chunk);
          });
        }
      } catch (IOException _) {
        // The JDK closes the stream when the process exits.
      }
    }

    private void post(Runnable event) {
      if (!isKilled.get()) {
        scheduler.post(event);
      }
    }

    @Override
    public void write(byte[] bytes) {
      var _ =
          started.thenAcceptAsync(
              process -> {
                try {
                  process.getOutputStream().write(bytes);
                  process.getOutputStream().flush();
                } catch (IOException _) {
                  // The request ends with the exit of the process, or with its timeout.
                }
              },
              threads);
    }

    @Override
    public void kill() {
      if (!isKilled.getAndSet(true)) {
        var _ =
            started.thenAcceptAsync(process -> new ProcessTree(process.toHandle()).kill(), threads);
      }
    }
  }
}
