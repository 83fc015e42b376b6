package dev.faultline.harness.series;

import dev.faultline.checkers.Finding;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntedRun;
import dev.faultline.harness.hunt.KeptRuns;
import dev.faultline.harness.hunt.RunIndex;
import dev.faultline.harness.scenario.GivenOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/** Records the runs of a hunt, saves it periodically, and begins the follow-ups in time. */
final class HuntRecorder implements Hunt.Listener {
  private static final long SAVE_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

  private final HuntFile hunt;
  private final Path directory;
  private final RunIndex index;
  private final Duration elapsedBeforeResume;
  private final HuntDisplay display;
  private final HuntNight night;
  private final GivenOptions common;
  private final IntSupplier cores;
  private final CompletableFuture<?> stop;
  private final Duration limit;
  private final long startNanos = System.nanoTime();
  private long lastSaveNanos = startNanos;
  private Duration nextFollowUp;

  HuntRecorder(
      HuntFile hunt,
      Path directory,
      HuntDisplay display,
      HuntNight night,
      GivenOptions common,
      IntSupplier cores,
      Duration limit,
      CompletableFuture<?> stop) {
    this.hunt = hunt;
    this.directory = directory;
    this.index = new RunIndex(directory);
    this.elapsedBeforeResume = Duration.ofMillis(hunt.record().totals().elapsedMillis());
    this.display = display;
    this.night = night;
    this.common = common;
    this.cores = cores;
    this.limit = limit;
    this.stop = stop;
    this.nextFollowUp = limit.dividedBy(3); // A promising experiment must have time to finish.
  }

  @Override
  public void runEnded(HuntedRun run) throws IOException, EnvironmentException {
    night.add(run, common);
    index.add(run);
    for (Finding error : hunt.record().newLoggedErrors(run.run())) {
      display.printLine(HuntSummary.findingLine(run.number(), error.claim()));
    }
    if (new KeptRuns(hunt.record()).add(run)) {
      display.printLine(HuntSummary.findingLine(run.number(), run.summary()));
    }
    recordElapsed();
    display.runEnded(hunt.record());
    display.setReplaying(true);
    night.series.runsAdded();
    if (System.nanoTime() - lastSaveNanos >= SAVE_INTERVAL_NANOS) {
      save();
    }
    night.sampleCoverage(cores.getAsInt(), /* isLast= */ false);
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    if (elapsed.compareTo(nextFollowUp) >= 0) {
      night.series.followUp(stop);
      nextFollowUp = elapsed.plus(limit).dividedBy(2); // For the failures that are still to come.
    }
    display.setReplaying(false);
  }

  @Override
  public void runCutOff(long number, String reproduceCommand) {
    display.printLine("run " + number + " did not finish, and may be hung. To run it to its end:");
    display.printLine(reproduceCommand);
  }

  /** Called after the last run. */
  void end() throws IOException, EnvironmentException {
    night.sampleCoverage(cores.getAsInt(), /* isLast= */ true);
    display.setReplaying(true);
    night.series.followUp(stop);
  }

  void save() throws IOException {
    lastSaveNanos = System.nanoTime();
    recordElapsed();
    index.flush();
    night.save();
    hunt.write(directory);
  }

  private void recordElapsed() {
    hunt.record().recordElapsed(elapsedBeforeResume.plusNanos(System.nanoTime() - startNanos));
  }
}
