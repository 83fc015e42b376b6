package dev.faultline.lab;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import dev.faultline.lab.ObjectHistories.Settings;
import dev.faultline.lab.Transactions.Isolation;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Benchmarks reading a transactional history from a file and checking it for strict
 * serializability. It measures the CPU time of the whole process, including JIT compilation and
 * garbage collection. The baseline is the time to merely read the file's lines.
 */
@Command(
    name = "elle",
    mixinStandardHelpOptions = true,
    description =
        "Benchmark the transaction checker: transactions read and checked per CPU second.")
final class ElleBenchmark extends LabCommand {

  private static final long SEED = 0x656c6c65L;
  private static final int PROCESSES = 20;
  private static final double LOST_ANSWERS = 0.005;
  private static final int ROUNDS = 3;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double BYTES_PER_MB = 1 << 20;

  @Option(names = "--workload", description = "append or wr. Default: append")
  Workload workload = Workload.APPEND;

  @Option(
      names = "--isolation",
      description = "valid, si, or huge (one large strongly connected component). Default: valid")
  Isolation isolation = Isolation.VALID;

  @Option(names = "--transactions", description = "number of transactions. Default: 100000")
  int transactions = 100_000;

  /** Prints the results of three rounds, the first of which is a warm-up. */
  @Override
  public Integer call() throws IOException {
    Settings settings =
        new Settings(
            () -> new Transactions(workload, isolation),
            transactions,
            PROCESSES,
            LOST_ANSWERS,
            -1,
            SEED);
    Path file = Files.createTempFile("faultline-transactions", ".ndjson");
    try {
      var unused = ObjectHistories.write(settings, file);
      out()
          .printf(
              Locale.ROOT,
              "%s, %s: %,d transactions, %.0f MB%n",
              workload.word(),
              isolation.name().toLowerCase(Locale.ROOT),
              transactions,
              Files.size(file) / BYTES_PER_MB);
      for (int round = 0; round < ROUNDS; round++) {
        round(file);
      }
    } finally {
      Files.deleteIfExists(file);
    }
    return 0;
  }

  private void round(Path file) throws IOException {
    long lines = CheckBenchmark.cpuNanos();
    readLines(file);
    long baseline = CheckBenchmark.cpuNanos() - lines;
    heapPools().forEach(MemoryPoolMXBean::resetPeakUsage);
    long wall = System.nanoTime();
    long cpu = CheckBenchmark.cpuNanos();
    CheckResult result =
        new TransactionChecker(workload, TransactionOptions.standard())
            .check(file, new Budget(Duration.ofMinutes(10), Budget.standard().memoryBytes()));
    double cpuSeconds = (CheckBenchmark.cpuNanos() - cpu) / NANOS_PER_SECOND;
    double wallSeconds = (System.nanoTime() - wall) / NANOS_PER_SECOND;
    out()
        .printf(
            Locale.ROOT,
            "  %-7s  %,9.0f transactions a CPU second  CPU %.2f s  wall %.2f s%n"
                + "           columns %,.0f MB  heap peak %,.0f MB  %.1f × reading the lines%n",
            result.verdict().word(),
            transactions / cpuSeconds,
            cpuSeconds,
            wallSeconds,
            result.peakBytes() / BYTES_PER_MB,
            heapPools().mapToLong(pool -> pool.getPeakUsage().getUsed()).sum() / BYTES_PER_MB,
            cpuSeconds * NANOS_PER_SECOND / Math.max(1, baseline));
  }

  private static void readLines(Path file) throws IOException {
    try (Stream<String> lines = Files.lines(file)) {
      if (lines.mapToLong(String::length).sum() == 0) {
        throw new IOException(file + " is empty");
      }
    }
  }

  private static Stream<MemoryPoolMXBean> heapPools() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP);
  }
}
