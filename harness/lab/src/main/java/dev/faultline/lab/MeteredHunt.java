package dev.faultline.lab;

import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntFinding;
import dev.faultline.harness.hunt.HuntRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A finished hunt that ran as a separate process, with a limit on its CPU time.
 *
 * @param cpuTime the CPU time of the hunt and of the programs that it ran
 * @param cpuTimeToFinding for each kind of finding, the CPU time at which the hunt first saved it
 */
record MeteredHunt(HuntRecord record, Duration cpuTime, Map<String, Duration> cpuTimeToFinding) {

  private static final long POLL_INTERVAL_MILLIS = 250;

  /**
   * Runs {@code faultline hunt} with {@code options} on one thread, until it ends or has used
   * {@code maxCpuTime}. Its results go to {@code directory}, and replace those of an earlier hunt.
   */
  static MeteredHunt run(
      Path directory, Map<String, String> environment, Duration maxCpuTime, List<String> options)
      throws IOException, InterruptedException {
    Path huntFile = directory.resolve("hunt.json");
    Path regressions = directory.resolve("regressions.txt");
    Files.deleteIfExists(huntFile);
    Files.deleteIfExists(regressions); // Replaying earlier findings would defeat the measurement.
    List<String> arguments = new ArrayList<>(List.of("hunt", "--threads=1"));
    arguments.add("--regressions=" + regressions);
    arguments.addAll(options);
    Process hunt = start(directory, environment, arguments);
    Duration cpuUsed = Duration.ZERO;
    Map<String, Duration> cpuTimeToFinding = new LinkedHashMap<>();
    long lastModifiedMillis = 0;
    for (boolean hasEnded = false; !hasEnded; ) {
      hasEnded = hunt.waitFor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
      Duration sample = CpuTime.ofTree(hunt.toHandle());
      cpuUsed = sample.compareTo(cpuUsed) > 0 ? sample : cpuUsed;
      if (!hasEnded && cpuUsed.compareTo(maxCpuTime) >= 0) {
        hunt.destroy(); // On SIGTERM it saves its results so far.
        hunt.waitFor();
      }
      if (Files.exists(huntFile)
          && Files.getLastModifiedTime(huntFile).toMillis() != lastModifiedMillis) {
        lastModifiedMillis = Files.getLastModifiedTime(huntFile).toMillis();
        for (HuntFinding finding : HuntFile.read(directory).record().findings()) {
          cpuTimeToFinding.putIfAbsent(finding.kind(), cpuUsed);
        }
      }
    }
    if (!Files.exists(huntFile)) {
      throw new IOException(
          "the hunt did not start: " + Files.readString(output(directory, arguments)));
    }
    return new MeteredHunt(HuntFile.read(directory).record(), cpuUsed, cpuTimeToFinding);
  }

  /** Returns the findings that are violations, in the order in which they first occurred. */
  List<HuntFinding> violations() {
    return record.findings().stream().filter(HuntFinding::isViolation).toList();
  }

  /**
   * Starts a Faultline command through the launcher script. Its runs and a file with its output go
   * to {@code directory}.
   */
  static Process start(Path directory, Map<String, String> environment, List<String> arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(PlantedBug.checkoutDirectory().resolve("faultline").toString());
    command.addAll(arguments);
    command.add("--out=" + directory);
    ProcessBuilder launcher = new ProcessBuilder(command);
    launcher.environment().putAll(environment);
    return launcher
        .redirectErrorStream(true)
        .redirectOutput(output(directory, arguments).toFile())
        .start();
  }

  /**
   * Returns the file to which {@link #start} redirects the output of the command {@code arguments}.
   */
  static Path output(Path directory, List<String> arguments) {
    return directory.resolve(arguments.getFirst() + ".txt");
  }
}
