package dev.faultline.lab;

import com.google.common.collect.Comparators;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.results.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A finished hunt that ran as a separate process, with a limit on its CPU time.
 *
 * @param cpuTime the CPU time of the hunt and of the programs that it ran
 */
record MeteredHunt(HuntRecord record, Duration cpuTime) {

  private static final long POLL_INTERVAL_MILLIS = 100;

  /** Reading the CPU time lists all processes, so most polls reuse the last value. */
  private static final int POLLS_PER_CPU_SAMPLE = 3;

  /** Follows a hunt from outside. */
  interface Observer {
    /**
     * Called periodically, and once after the hunt has ended.
     *
     * @param saved what the hunt has saved so far
     * @return whether the hunt should continue
     */
    boolean observe(HuntRecord saved, Duration cpuTime) throws IOException;
  }

  /**
   * Runs {@code faultline hunt} with {@code options} on one thread, until it ends or has used
   * {@code maxCpuTime}. Its results go to {@code directory}, and replace those of an earlier hunt.
   */
  static MeteredHunt run(
      Launcher launcher,
      Path directory,
      Duration maxCpuTime,
      List<String> options,
      Observer observer)
      throws IOException, InterruptedException {
    Path huntFile = directory.resolve("hunt.json");
    Path regressions = directory.resolve("regressions.txt").toAbsolutePath();
    Files.deleteIfExists(huntFile);
    Files.deleteIfExists(regressions); // Replaying earlier findings would defeat the measurement.
    List<String> arguments = new ArrayList<>(List.of("hunt", "--threads=1"));
    arguments.add("--regressions=" + regressions);
    arguments.addAll(options);

    Process hunt = launcher.start(directory, arguments);
    Thread stopOnExit = new Thread(hunt::destroy);
    Runtime.getRuntime().addShutdownHook(stopOnExit);
    HuntRecord saved = new HuntRecord();
    Duration cpuUsed = Duration.ZERO;
    long lastModifiedMillis = 0;
    boolean wasStopped = false;
    try {
      for (long poll = 0; !hunt.waitFor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS); poll++) {
        if (poll % POLLS_PER_CPU_SAMPLE == 0) {
          cpuUsed = Comparators.max(cpuUsed, CpuTime.ofTree(hunt.toHandle()));
        }
        long modifiedMillis = huntFile.toFile().lastModified();
        if (modifiedMillis > lastModifiedMillis) {
          lastModifiedMillis = modifiedMillis;
          saved = HuntFile.read(directory).record();
        }
        if (!observer.observe(saved, cpuUsed) || cpuUsed.compareTo(maxCpuTime) >= 0) {
          wasStopped = true;
          break;
        }
      }
    } finally {
      hunt.destroy(); // On SIGTERM it saves its results so far.
      hunt.waitFor();
      Runtime.getRuntime().removeShutdownHook(stopOnExit);
    }
    if (!wasStopped && (hunt.exitValue() > ExitCode.UNKNOWN.status() || !Files.exists(huntFile))) {
      throw new IOException(
          "the hunt failed: " + Files.readString(Launcher.output(directory, arguments)));
    }
    if (Files.exists(huntFile)) {
      saved = HuntFile.read(directory).record();
    }
    var _ = observer.observe(saved, cpuUsed);
    return new MeteredHunt(saved, cpuUsed);
  }

  /** Returns the findings that are violations, in the order in which they first occurred. */
  List<HuntFinding> violations() {
    return record.findings().stream().filter(HuntFinding::isViolation).toList();
  }
}
