package dev.faultline.harness.simulation.programs;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.image.ImageConfiguration.HealthCommand;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.system.Launch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HealthMonitorTest {
  private static final int HANGS = -1;

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final List<Launch> executed = new ArrayList<>();
  private int exitCode;

  /** Checks every 2 s with a timeout of 4 s. Two failures make the container unhealthy. */
  private HealthMonitor monitor(int startPeriodSeconds) {
    HealthCommand check =
        new HealthCommand(
            List.of("CMD-SHELL", "ping"),
            ofSeconds(2),
            ofSeconds(4),
            ofSeconds(startPeriodSeconds),
            ofSeconds(5),
            2);
    return new HealthMonitor(check, scheduler, this::execute);
  }

  private ContainerCommand execute(Launch launch) {
    executed.add(launch);
    FakeCommand command = new FakeCommand(new CompletableFuture<>());
    if (exitCode != HANGS) {
      scheduler.post(() -> command.exit(exitCode));
    }
    return command;
  }

  private record FakeCommand(CompletableFuture<Result> onExit) implements ContainerCommand {
    void exit(int code) {
      onExit.complete(new Result(code, "", null));
    }

    @Override
    public void cancel() {
      exit(137);
    }
  }

  private String statusAt(int seconds, HealthMonitor monitor) {
    long timeNanos = ofSeconds(seconds).toNanos();
    scheduler.at(timeNanos, () -> {});
    while (scheduler.nowNanos() < timeNanos) {
      assertThat(scheduler.runNext()).isTrue();
    }
    return monitor.health().status();
  }

  @Test
  void oneSuccessEndsTheStartPeriod() {
    HealthMonitor monitor = monitor(60);
    assertThat(statusAt(1, monitor)).isEqualTo("starting");
    assertThat(statusAt(3, monitor)).isEqualTo("healthy");
    assertThat(executed).containsExactly(Launch.of(List.of("/bin/sh", "-c", "ping")));

    exitCode = 1;
    assertThat(statusAt(5, monitor)).isEqualTo("healthy");
    assertThat(statusAt(7, monitor)).isEqualTo("unhealthy");
  }

  @Test
  void failuresInTheStartPeriodDoNotCount() {
    exitCode = 1;
    HealthMonitor monitor = monitor(7);

    assertThat(statusAt(9, monitor)).isEqualTo("starting");
    assertThat(statusAt(11, monitor)).isEqualTo("unhealthy");
  }

  @Test
  void aTimeoutIsOneFailure() {
    exitCode = HANGS;
    HealthMonitor monitor = monitor(0);

    assertThat(statusAt(11, monitor)).isEqualTo("starting");
    assertThat(statusAt(13, monitor)).isEqualTo("unhealthy");
    assertThat(executed).hasSize(2);
  }

  @Test
  void aPausedContainerIsUnhealthyUntilItsNextCheck() {
    HealthMonitor monitor = monitor(0);
    assertThat(statusAt(3, monitor)).isEqualTo("healthy");

    monitor.suspend();
    assertThat(statusAt(20, monitor)).isEqualTo("unhealthy");
    monitor.resume();
    assertThat(statusAt(23, monitor)).isEqualTo("healthy");
  }

  @Test
  void aServiceInheritsWhatItDoesNotSet() {
    Optional<HealthCommand> image = check(9, "CMD", "ping");

    assertThat(HealthMonitor.combine(check(1), image))
        .contains(
            new HealthCommand(
                List.of("CMD", "ping"), ofSeconds(1), ofSeconds(30), ZERO, ofSeconds(5), 3));
    assertThat(HealthMonitor.combine(check(0, "NONE"), image)).isEmpty();
    assertThat(HealthMonitor.combine(check(1), Optional.empty())).isEmpty();
  }

  private static Optional<HealthCommand> check(int intervalSeconds, String... test) {
    return Optional.of(
        new HealthCommand(List.of(test), ofSeconds(intervalSeconds), ZERO, ZERO, ZERO, 0));
  }

  @Test
  void aRecheckAnswersBeforeARareCheckIsDue() {
    HealthMonitor monitor =
        new HealthMonitor(
            HealthMonitor.combine(check(90, "CMD", "ping"), Optional.empty()).orElseThrow(),
            scheduler,
            this::execute);
    assertThat(monitor.passesRecheck()).isFalse();
    assertThat(statusAt(2, monitor)).isEqualTo("starting");
    assertThat(monitor.passesRecheck()).isTrue();

    monitor.suspend(); // This also discards the check that has just begun.
    monitor.resume();
    exitCode = 1;
    for (int second = 4; second < 8; second++) {
      assertThat(statusAt(second, monitor)).isEqualTo("unhealthy");
      assertThat(monitor.passesRecheck()).isFalse();
    }
  }
}
