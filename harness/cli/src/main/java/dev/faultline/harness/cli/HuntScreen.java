package dev.faultline.harness.cli;

import dev.faultline.checkers.Times;
import dev.faultline.harness.cli.FaultlineCommand.GracefulExit;
import dev.faultline.harness.cli.RunOutput.ProgressMode;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.series.HuntDisplay;
import dev.faultline.harness.series.HuntSummary;
import dev.faultline.results.text.ScreenStyle;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shows the progress of a hunt and each new kind of finding. On a terminal the progress is one line
 * that is redrawn; elsewhere a line is printed every 10 s.
 */
final class HuntScreen implements HuntDisplay, AutoCloseable {

  private static final long REDRAW_INTERVAL_NANOS = Duration.ofMillis(200).toNanos();
  private static final long LINE_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  private final RunOutput output;
  private final LiveLines liveLines;
  private long lastReportNanos = System.nanoTime();
  private final SilenceTimer silence =
      new SilenceTimer(Duration.ofNanos(LINE_INTERVAL_NANOS), this::showSlowRun);
  private volatile String activity = "waiting for the first run, which also loads the programs";
  private @Nullable GracefulExit exit;

  HuntScreen(RunOutput output) {
    this.output = output;
    this.liveLines = output.liveLines();
  }

  @Override
  public void note(String remark) {
    output.note(remark);
  }

  @Override
  public ScreenStyle style() {
    return output.style();
  }

  @Override
  public int columns() {
    return RunOutput.columns();
  }

  @Override
  public void runsStarted(Runnable interrupt) {
    exit = new GracefulExit(interrupt);
    silence.reset();
    var _ = silence.start();
  }

  private void showSlowRun(Duration waited) {
    showProgress("%s (%s)".formatted(activity, Times.duration(waited.toNanos())));
  }

  private synchronized void showProgress(String line) {
    if (output.mode() == ProgressMode.live) {
      liveLines.draw(List.of(line));
    } else {
      printLine(line);
    }
  }

  @Override
  public synchronized void printLine(String text) {
    liveLines.erase();
    output.progress(text);
  }

  @Override
  public void runEnded(HuntRecord record) {
    silence.reset();
    long now = System.nanoTime();
    boolean redraws = output.mode() == ProgressMode.live;
    if (now - lastReportNanos >= (redraws ? REDRAW_INTERVAL_NANOS : LINE_INTERVAL_NANOS)) {
      lastReportNanos = now;
      showProgress(HuntSummary.progressLine(record));
    }
  }

  @Override
  public void setReplaying(boolean isReplaying) {
    activity =
        isReplaying
            ? "replaying failures, to identify findings and test fixes"
            : "waiting for the next run to finish";
  }

  @Override
  public void runsEnded() {
    silence.close();
    liveLines.erase();
  }

  /** Lets the JVM exit. Call it once the result is printed. */
  @Override
  public void close() {
    silence.close();
    if (exit != null) {
      exit.close();
    }
  }
}
