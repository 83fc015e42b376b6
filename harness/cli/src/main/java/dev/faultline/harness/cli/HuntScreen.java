package dev.faultline.harness.cli;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Times;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.HuntedRun;
import dev.faultline.harness.hunt.RunIndex;
import dev.faultline.harness.series.HuntNight;
import dev.faultline.results.text.NumberText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Shows the progress of a hunt and each new kind of finding, and saves the hunt periodically. On a
 * terminal the progress is one line that is redrawn; elsewhere a line is printed every 10 s.
 */
final class HuntScreen {

  private static final long REDRAW_INTERVAL_NANOS = Duration.ofMillis(200).toNanos();
  private static final long LINE_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long SAVE_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

  private final RunOutput output;
  private final LiveLines liveLines;
  private final HuntFile hunt;
  private final Path directory;
  private final HuntNight night;
  private final RunIndex index;
  private final long elapsedBeforeResumeNanos;
  private final long startNanos = System.nanoTime();
  private long lastReportNanos = startNanos;
  private long lastSaveNanos = startNanos;
  private final SilenceTimer silence =
      new SilenceTimer(Duration.ofNanos(LINE_INTERVAL_NANOS), this::showSlowRun);
  private volatile boolean hasFinishedRun;

  HuntScreen(RunOutput output, HuntFile hunt, HuntNight night, Path directory) {
    this.night = night;
    this.output = output;
    this.liveLines = output.liveLines();
    this.hunt = hunt;
    this.directory = directory;
    this.index = new RunIndex(directory);
    this.elapsedBeforeResumeNanos =
        Duration.ofMillis(hunt.record().totals().elapsedMillis()).toNanos();
  }

  /** Shows progress even while no run ends, until the result is closed or the hunt ends. */
  SilenceTimer showSlowRuns() {
    return silence.start();
  }

  private void showSlowRun(Duration waited) {
    showProgress(
        (hasFinishedRun
                ? "waiting for the next run to finish (%s)"
                : "waiting for the first run, which also loads the programs (%s)")
            .formatted(Times.duration(waited.toNanos())));
  }

  private synchronized void showProgress(String line) {
    if (output.mode() == ProgressMode.live) {
      liveLines.draw(List.of(line));
    } else {
      printLine(line);
    }
  }

  synchronized void printLine(String text) {
    liveLines.erase();
    output.progress(text);
  }

  void runEnded(HuntedRun run) throws IOException {
    index.add(run);
    silence.reset();
    hasFinishedRun = true;
    for (Finding error : hunt.record().newLoggedErrors(run.run())) {
      printLine(findingLine(run.number(), error.claim()));
    }
    if (hunt.record().add(run)) {
      printLine(findingLine(run.number(), run.summary()));
    }
    long now = System.nanoTime();
    hunt.record().recordElapsed(Duration.ofNanos(elapsedBeforeResumeNanos + now - startNanos));
    boolean redraws = output.mode() == ProgressMode.live;
    if (now - lastReportNanos >= (redraws ? REDRAW_INTERVAL_NANOS : LINE_INTERVAL_NANOS)) {
      lastReportNanos = now;
      showProgress(progressLine(hunt.record().totals()));
    }
    if (now - lastSaveNanos >= SAVE_INTERVAL_NANOS) {
      save();
    }
  }

  /**
   * Returns the line that reports the finding of run {@code number}, where 0 denotes a regression
   * run.
   */
  static String findingLine(long number, String summary) {
    return (number == 0 ? "regression run: " : "run " + number + ": ") + summary;
  }

  /** Erases the progress line and saves the finished hunt. */
  void end() throws IOException {
    silence.close();
    liveLines.erase();
    hunt.record()
        .recordElapsed(Duration.ofNanos(elapsedBeforeResumeNanos + System.nanoTime() - startNanos));
    save();
  }

  private void save() throws IOException {
    lastSaveNanos = System.nanoTime();
    index.flush();
    night.save();
    hunt.write(directory);
  }

  /** Returns the line that counts the runs so far and their verdicts. */
  static String progressLine(HuntRecord.Totals totals) {
    return "%s in %s: %s failed, %s inconclusive"
        .formatted(
            NumberText.count(totals.runs(), "run"),
            Times.duration(Duration.ofMillis(totals.elapsedMillis()).toNanos()),
            NumberText.count(totals.invalidRuns()),
            NumberText.count(totals.unknownRuns()));
  }
}
