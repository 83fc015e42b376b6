package dev.faultline.harness.simulation.programs;

import com.google.common.collect.Comparators;
import dev.faultline.harness.compose.ContainerState.Health;
import dev.faultline.harness.compose.HealthRecheck;
import dev.faultline.harness.image.ImageConfiguration.HealthCommand;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the health check of a simulated container as Docker does. The first check comes one interval
 * after the start, and each other one an interval after the end of the last. Confined to the run's
 * event loop.
 */
final class HealthMonitor {
  // Docker's defaults.
  private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(30);
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration DEFAULT_START_INTERVAL = Duration.ofSeconds(5);
  private static final int DEFAULT_RETRIES = 3;

  /** Starts a command in the container. */
  interface Container {
    ContainerCommand execute(Launch command) throws IOException;
  }

  private final HealthCommand check;
  private final Scheduler scheduler;
  private final Container container;
  private final long startedNanos;
  private final HealthRecheck recheck;
  private Health health = new Health(Health.STARTING, "");
  private int consecutiveFailures;

  /** The next check, or the timeout of the running one. */
  private Scheduler.Timer timer;

  private @Nullable ContainerCommand running;

  /** Begins to monitor a container that has just started, with a check from {@link #combine}. */
  HealthMonitor(HealthCommand check, Scheduler scheduler, Container container) {
    this.check = check;
    this.scheduler = scheduler;
    this.container = container;
    this.recheck = new HealthRecheck(scheduler::nowNanos);
    this.startedNanos = scheduler.nowNanos();
    this.timer = scheduleCheck();
  }

  /**
   * Takes each setting from the service, the image or Docker's defaults, in that order. Empty if
   * there is no check.
   */
  static Optional<HealthCommand> combine(
      Optional<HealthCommand> service, Optional<HealthCommand> image) {
    List<HealthCommand> sources = Stream.concat(service.stream(), image.stream()).toList();
    return sources.stream()
        .map(HealthCommand::test)
        .filter(test -> !test.isEmpty())
        .findFirst()
        .filter(test -> test.size() > 1 && !test.getFirst().equals("NONE"))
        .map(test ->
            new HealthCommand(
                test,
                firstSet(sources, HealthCommand::interval, DEFAULT_INTERVAL),
                firstSet(sources, HealthCommand::timeout, DEFAULT_TIMEOUT),
                firstSet(sources, HealthCommand::startPeriod, Duration.ZERO),
                firstSet(sources, HealthCommand::startInterval, DEFAULT_START_INTERVAL),
                sources.stream()
                    .map(HealthCommand::retries)
                    .filter(retries -> retries > 0)
                    .findFirst()
                    .orElse(DEFAULT_RETRIES)));
  }

  private static Duration firstSet(
      List<HealthCommand> sources, Function<HealthCommand, Duration> setting, Duration fallback) {
    return sources.stream().map(setting).filter(Duration::isPositive).findFirst().orElse(fallback);
  }

  Health health() {
    return health;
  }

  /** Stops the checks. Docker reports a stopped or paused container as unhealthy. */
  void suspend() {
    recheck.reset();
    cancelCheck();
    health = new Health(Health.UNHEALTHY, health.output());
  }

  /** Continues the checks after a pause. */
  void resume() {
    timer = scheduleCheck();
  }

  private boolean isInStartPeriod() {
    return health.status().equals(Health.STARTING)
        && scheduler.nowNanos() - startedNanos < check.startPeriod().toNanos();
  }

  /**
   * Engines before version 25 have no start interval, so the shorter of the two is never later than
   * Docker.
   */
  private Scheduler.Timer scheduleCheck() {
    Duration delay =
        isInStartPeriod()
            ? Comparators.min(check.interval(), check.startInterval())
            : check.interval();
    return scheduler.after(delay.toNanos(), this::runCheck);
  }

  private ContainerCommand execute() throws IOException {
    return container.execute(Launch.of(HealthRecheck.commandLine(check.test())));
  }

  /** See {@link HealthRecheck#poll}. The result does not change {@link #health}. */
  boolean passesRecheck() {
    return recheck.poll(check.interval(), this::runRecheck);
  }

  private CompletionStage<Boolean> runRecheck() {
    try {
      ContainerCommand command = execute();
      Scheduler.Timer timeout = scheduler.after(check.timeout().toNanos(), command::cancel);
      return command
          .onExit()
          .thenApply(result -> {
            timeout.cancel();
            return result.exitCode() == 0;
          });
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void runCheck() {
    boolean countsFailure = !isInStartPeriod();

    try {
      ContainerCommand command = execute();
      running = command;
      timer =
          scheduler.after(
              check.timeout().toNanos(),
              () -> finishCheck(false, "the check timed out", countsFailure));
      var _ =
          command
              .onExit()
              .thenAccept(result -> {
                if (command.equals(running)) {
                  finishCheck(result.exitCode() == 0, result.output(), countsFailure);
                }
              });
    } catch (IOException e) {
      finishCheck(false, String.valueOf(e.getMessage()), countsFailure);
    }
  }

  private void finishCheck(boolean hasPassed, String output, boolean countsFailure) {
    cancelCheck();
    String status = health.status();
    if (hasPassed) {
      consecutiveFailures = 0;
      status = Health.HEALTHY;
    } else if (countsFailure && ++consecutiveFailures >= check.retries()) {
      status = Health.UNHEALTHY;
    }
    health = new Health(status, output);
    timer = scheduleCheck();
  }

  private void cancelCheck() {
    timer.cancel();
    ContainerCommand command = running;
    running = null;
    if (command != null) {
      command.cancel();
    }
  }
}
