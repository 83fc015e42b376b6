package dev.faultline.harness.run;

import dev.faultline.checkers.logs.LogLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Applies the {@link LogLimit} while a run executes, in real time even if the run is simulated. */
final class LogLimiter implements AutoCloseable {

  private static final Duration INTERVAL = Duration.ofMillis(200);

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("log-limit").factory());

  /** Starts watching the logs in {@code directory}, if there is one. */
  LogLimiter(Optional<Path> directory) {
    if (directory.isPresent()) {
      var _ =
          timer.scheduleWithFixedDelay(
              () -> apply(directory.get()),
              INTERVAL.toMillis(),
              INTERVAL.toMillis(),
              TimeUnit.MILLISECONDS);
    }
  }

  private static void apply(Path directory) {
    try {
      LogLimit.apply(directory);
    } catch (IOException _) {
      // A log was deleted before another attempt to start the cluster.
    }
  }

  @Override
  public void close() {
    timer.close();
  }
}
