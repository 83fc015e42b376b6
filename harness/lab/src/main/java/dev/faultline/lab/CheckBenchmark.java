package dev.faultline.lab;

import com.sun.management.OperatingSystemMXBean;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryImport;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.lab.ObjectHistories.Settings;
import dev.faultline.lab.SimulatedObject.GrowingSet;
import dev.faultline.lab.SimulatedObject.Queue;
import dev.faultline.lab.SimulatedObject.Registers;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Benchmarks the linearizability checker on generated histories and prints a table.
 *
 * <p>Each history is written to a file, read back and checked. Small ones are checked after a
 * warm-up run, and those of a million operations or more only once. The table shows the CPU time of
 * the whole JVM next to wall-clock time, because a busy machine does not inflate it. Check time
 * includes explaining a violation, but not reading. The last two columns are the checker's peak
 * memory, and the heap bytes per operation that the history retains after garbage collection.
 */
@Command(
    name = "check",
    description = {
      "Benchmark the linearizability checker on generated histories or on files.",
      "Generated histories have known verdicts. Files are checked repeatedly to warm up the JVM."
    })
final class CheckBenchmark extends LabCommand {

  private static final String HEADER =
      "  ops procs object                    info made  verdict read ms   check  CPU ms    MB B/op";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int MAX_WARM_UP_OPERATIONS = 200_000;

  /** This and the next constant are positions of a wrong response, as a fraction of the history. */
  private static final double NO_VIOLATION = -1;

  private static final double VIOLATION_IN_MIDDLE = 0.5;

  /**
   * Maximum operations in a set history, whose size is quadratic because reads return the whole
   * set.
   */
  private static final int MAX_SET_OPERATIONS = 1_000_000;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..*",
      description = "history files to check instead of generated ones")
  List<Path> files = List.of();

  @Option(names = "--rounds", description = "number of times to check each FILE. Default: 200")
  int rounds = 200;

  @Option(
      names = "--most",
      description = "skip histories with more operations; at most 10000000. Default: 1000000")
  int maxOperations = 1_000_000;

  @Option(names = "--seed", description = "random seed. Default: 1")
  long seed = 1;

  @Override
  public Integer call() throws IOException {
    require(rounds > 0, "at least one round is required");
    if (files.isEmpty()) {
      benchmarkGenerated();
    } else {
      benchmarkFiles();
    }
    return 0;
  }

  private void benchmarkGenerated() throws IOException {
    out().printf(Locale.ROOT, "seed %d, heap %,d MB%n", seed, maxHeapBytes() >> 20);
    out().println(HEADER);
    for (int operations = 10_000; operations <= 10_000_000; operations *= 10) {
      measureRegisters(operations, 10, 1, 0, 0.01, NO_VIOLATION);
      measureRegisters(operations, 10, Math.max(1, operations / 1_000), 0, 0.01, NO_VIOLATION);
    }
    for (int operations = 10_000; operations <= 1_000_000; operations *= 10) {
      measureRegisters(operations, 10, 1, 0, 0.01, VIOLATION_IN_MIDDLE);
      measureRegisters(operations, 10, 1, 5, 0.01, NO_VIOLATION);
      measureRegisters(operations, 10, 1, 5, 0.01, VIOLATION_IN_MIDDLE);
    }
    for (double infoFraction : new double[] {0, 0.01}) {
      measureRegisters(100_000, 50, 1, 5, infoFraction, NO_VIOLATION);
      measureRegisters(100_000, 50, 1, 5, infoFraction, VIOLATION_IN_MIDDLE);
    }
    for (double violationAt : new double[] {NO_VIOLATION, VIOLATION_IN_MIDDLE}) {
      for (int operations = 100_000; operations <= maxOperations; operations *= 10) {
        measureAndPrintRow(
            "queue", "queue", new Settings(Queue::new, operations, 16, 0.01, violationAt, seed));
      }
    }
    for (double violationAt : new double[] {NO_VIOLATION, VIOLATION_IN_MIDDLE}) {
      for (int operations = 100_000; operations <= MAX_SET_OPERATIONS; operations *= 10) {
        measureAndPrintRow(
            "set", "set", new Settings(GrowingSet::new, operations, 16, 0.01, violationAt, seed));
      }
    }
  }

  /**
   * With 0 distinct values, every written value is unique. A negative stale read position means
   * none.
   */
  private void measureRegisters(
      int operations,
      int processes,
      int keys,
      int distinctValues,
      double unknownOutcomeFraction,
      double staleReadAtFraction)
      throws IOException {
    measureAndPrintRow(
        "cas-register",
        (keys == 1 ? "register" : keys + " registers")
            + (distinctValues == 0 ? "" : " of 0-" + (distinctValues - 1)),
        new Settings(
            () -> new Registers(keys, distinctValues),
            operations,
            processes,
            unknownOutcomeFraction,
            staleReadAtFraction,
            seed));
  }

  private void measureAndPrintRow(String model, String objectLabel, Settings settings)
      throws IOException {
    if (settings.operations() > maxOperations) {
      return;
    }
    Path file = Files.createTempFile("faultline-bench", ".ndjson");
    try {
      int unusedEvents = ObjectHistories.write(settings, file);
      if (settings.operations() < MAX_WARM_UP_OPERATIONS) {
        var _ = check(model, HistoryReader.read(file));
      }
      long bytesBefore = usedBytes();
      long start = System.nanoTime();
      History history = HistoryReader.read(file);
      long readNanos = System.nanoTime() - start;
      long historyBytes = usedBytes() - bytesBefore;
      long cpuBefore = cpuNanos();
      CheckResult result = check(model, history);
      out()
          .printf(
              Locale.ROOT,
              "%5s %5d %-24s %4.1f%% %-5s %-7s %,7d %,7d %,7d %,5d %4d%n",
              abbreviate(settings.operations()),
              settings.processes(),
              objectLabel,
              settings.infoFraction() * 100,
              settings.violationAt() >= 0 ? "wrong" : "valid",
              result.verdict().word(),
              readNanos / 1_000_000,
              result.elapsedNanos() / 1_000_000,
              (cpuNanos() - cpuBefore) / 1_000_000,
              result.peakBytes() >> 20,
              historyBytes / settings.operations());
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private static CheckResult check(String model, History history) {
    return checker(model).check(history, new Budget(TIMEOUT, maxHeapBytes() / 2));
  }

  private static LinearizabilityChecker checker(String model) {
    return new LinearizabilityChecker(Models.named(model).orElseThrow());
  }

  /** Formats {@code count}, which is always a power of ten, in at most four characters. */
  private static String abbreviate(int count) {
    return count >= 1_000_000 ? count / 1_000_000 + "M" : count / 1_000 + "k";
  }

  /** Returns the heap usage after a full garbage collection. */
  private static long usedBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /** Returns the CPU time that this JVM has used so far. */
  static long cpuNanos() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
  }

  private static long maxHeapBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /**
   * Measures the time to check the given files, both cold and with a warm JVM. Every round checks
   * all of them. Explaining violations is included, but reading is not.
   */
  private void benchmarkFiles() throws IOException {
    List<History> histories = new ArrayList<>();
    for (Path file : files) {
      histories.add(HistoryImport.read(file, Optional.empty()));
    }
    long operations =
        histories.stream().mapToLong(history -> OutcomeCounts.of(history).total()).sum();
    out().printf(Locale.ROOT, "%d files, %,d operations%n", files.size(), operations);
    long[][] nanosOfFile = new long[files.size()][rounds];
    long[] totalNanos = new long[rounds];
    for (int round = 0; round < rounds; round++) {
      for (int file = 0; file < nanosOfFile.length; file++) {
        long nanos = check(histories.get(file));
        nanosOfFile[file][round] = nanos;
        totalNanos[round] += nanos;
      }
    }
    out()
        .printf(
            Locale.ROOT,
            "checked in %.1f ms at first, in %.2f ms when warm (median of rounds %d to %d)%n",
            millis(totalNanos[0]),
            millis(warmMedian(totalNanos)),
            rounds / 2 + 1,
            rounds);
    int slowest =
        IntStream.range(0, nanosOfFile.length)
            .reduce((a, b) -> warmMedian(nanosOfFile[a]) >= warmMedian(nanosOfFile[b]) ? a : b)
            .orElseThrow();
    out()
        .printf(
            Locale.ROOT,
            "%.3f ms of it for the slowest, %s%n",
            millis(warmMedian(nanosOfFile[slowest])),
            files.get(slowest));
  }

  /** Checks {@code history}, and returns the elapsed time in nanoseconds. */
  private static long check(History history) {
    return new AutomaticChecker().check(history, Budget.standard()).elapsedNanos();
  }

  /**
   * Returns the median of the second half of the rounds, by which time the hot code is
   * JIT-compiled.
   */
  private static long warmMedian(long[] nanos) {
    long[] secondHalf = Arrays.copyOfRange(nanos, nanos.length / 2, nanos.length);
    Arrays.sort(secondHalf);
    return secondHalf[secondHalf.length / 2];
  }

  private static double millis(long nanos) {
    return nanos / 1e6;
  }
}
