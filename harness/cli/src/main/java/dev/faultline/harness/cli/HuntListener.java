package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.hunt.HuntedRun;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.series.FollowUps;
import dev.faultline.harness.series.HuntNight;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/** Passes the runs of a hunt to its screen and its series, and begins the follow-ups in time. */
final class HuntListener implements Hunt.Listener {
  private final HuntScreen screen;
  private final HuntNight night;
  private final GivenOptions common;
  private final IntSupplier cores;
  private final Optional<FollowUps> followUps;
  private final CompletableFuture<?> stop;
  private final Duration limit;
  private final long startNanos = System.nanoTime();
  private Duration nextFollowUp;

  HuntListener(
      HuntScreen screen,
      HuntNight night,
      GivenOptions common,
      IntSupplier cores,
      Optional<FollowUps> followUps,
      Duration limit,
      CompletableFuture<?> stop) {
    this.screen = screen;
    this.night = night;
    this.common = common;
    this.cores = cores;
    this.followUps = followUps;
    this.limit = limit;
    this.stop = stop;
    this.nextFollowUp = FollowUps.latestStart(limit);
  }

  @Override
  public void runEnded(HuntedRun run) throws IOException, EnvironmentException {
    night.add(run, common);
    screen.runEnded(run);
    night.sampleCoverage(cores.getAsInt(), /* isLast= */ false);
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    if (elapsed.compareTo(nextFollowUp) >= 0) {
      followUp();
      nextFollowUp = elapsed.plus(limit).dividedBy(2); // For the failures that are still to come.
    }
  }

  @Override
  public void runCutOff(long number, String reproduceCommand) {
    screen.printLine("run " + number + " did not finish, and may be hung. To run it to its end:");
    screen.printLine(reproduceCommand);
  }

  /** Called after the last run. */
  void end() throws IOException, EnvironmentException {
    night.sampleCoverage(cores.getAsInt(), /* isLast= */ true);
    followUp();
  }

  private void followUp() throws IOException, EnvironmentException {
    if (followUps.isPresent()) {
      night.followUp(followUps.get(), stop);
    }
  }
}
