package dev.faultline.lab;

import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.results.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures the throughput of whole hunts, including the start of their JVMs. */
@Command(
    name = "hunt",
    description = {
      "Measure a hunt's runs per minute, by number of workers and against another checkout.",
      "Times are elapsed, so the machine must be idle."
    })
public final class HuntBenchmark extends LabCommand {
  private static final Duration TIMEOUT = Duration.ofHours(12);

  @Option(
      names = "--baseline",
      paramLabel = "DIR",
      description = "Another checkout to compare with.")
  @Nullable Path baseline;

  @Option(
      names = "--workers",
      split = ",",
      defaultValue = "1,2",
      description = "Numbers of workers. Default: 1,2.")
  List<Integer> workers = List.of();

  @Option(names = "--runs", description = "Runs of each hunt. Default: 40.")
  int runs = 40;

  @Option(names = "--seed", description = "Seed of each hunt. Default: 21.")
  String seed = "21";

  @Parameters(
      paramLabel = "OPTION",
      description = "Options of the hunt, after --, such as --system etcd.")
  List<String> options = List.of();

  private record Measurement(HuntRecord.Totals totals, Duration elapsed, Duration cpuTime) {
    double runsPerMinute() {
      return totals.runs() * 60e9 / elapsed.toNanos();
    }
  }

  @Override
  public Integer call() throws IOException {
    require(
        runs > 0 && workers.stream().allMatch(count -> count > 0),
        "--runs and --workers must be at least 1");
    out()
        .println(
            "build     workers  runs  failed  operations  CPU s/run  runs/min  to first row  to previous row");
    List<Measurement> rows = new ArrayList<>();
    if (baseline != null) {
      addRow("baseline", baseline, Collections.max(workers), rows);
    }
    for (int count : workers) {
      addRow("this", PlantedBug.checkoutDirectory(), count, rows);
    }
    return 0;
  }

  private void addRow(String build, Path checkout, int threads, List<Measurement> rows)
      throws IOException {
    Measurement row = measure(checkout.resolve("faultline").toString(), threads);
    Measurement previous = rows.isEmpty() ? row : rows.getLast();
    rows.add(row);
    out()
        .printf(
            Locale.ROOT,
            "%-9s %7d %5d %7d %11d %10.2f %9.1f %13.2f %16.2f%n",
            build,
            threads,
            row.totals.runs(),
            row.totals.invalidRuns(),
            row.totals.operations(),
            row.cpuTime.toNanos() / 1e9 / row.totals.runs(),
            row.runsPerMinute(),
            row.runsPerMinute() / rows.getFirst().runsPerMinute(),
            row.runsPerMinute() / previous.runsPerMinute());
    out().flush();
  }

  private Measurement measure(String launcher, int threads) throws IOException {
    // The launcher's first use builds the checkout and its startup cache.
    var _ = new ExternalCommand(List.of(launcher, "--version"), TIMEOUT).run();
    Path directory = Files.createTempDirectory("faultline-bench");
    try {
      List<String> command =
          new ArrayList<>(
              List.of(
                  launcher,
                  "hunt",
                  "--runs=" + runs,
                  "--seed=" + seed,
                  "--threads=" + threads,
                  "--out=" + directory,
                  "--regressions=" + directory.resolve("regressions.txt")));
      command.addAll(options);
      Duration cpuBefore = CpuTime.ofExitedChildren(ProcessHandle.current());
      long startNanos = System.nanoTime();
      var result = new ExternalCommand(command, TIMEOUT).run();
      Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
      if (result.exitCode() > ExitCode.UNKNOWN.status()) {
        throw new IOException("the hunt failed: " + result);
      }
      return new Measurement(
          HuntFile.read(directory).record().totals(),
          elapsed,
          CpuTime.ofExitedChildren(ProcessHandle.current()).minus(cpuBefore));
    } finally {
      FileTree.delete(directory);
    }
  }
}
