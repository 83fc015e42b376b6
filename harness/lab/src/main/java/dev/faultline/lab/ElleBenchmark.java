package dev.faultline.lab;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import dev.faultline.harness.UserError;
import dev.faultline.lab.ObjectHistories.Settings;
import dev.faultline.lab.Transactions.Isolation;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Benchmarks reading a transactional history from a file and checking it. It measures the CPU time
 * of the whole process, including JIT compilation and garbage collection. The baselines are the
 * time to merely read the file's lines, and the time of the fast pass alone.
 */
@Command(
    name = "elle",
    description =
        "Benchmark the transaction checker: transactions read and checked per CPU second.")
final class ElleBenchmark extends LabCommand {

  private static final long SEED = 0x656c6c65L;
  private static final int PROCESSES = 20;
  private static final double LOST_RESPONSE_FRACTION = 0.005;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double BYTES_PER_MB = 1 << 20;

  @Option(names = "--workload", description = "append or wr. Default: append")
  Workload workload = Workload.APPEND;

  @Option(
      names = "--isolation",
      description =
          "valid, si, huge (one large strongly connected component), or torn (one fractured read, for wr). Default: valid")
  Isolation isolation = Isolation.VALID;

  @Option(names = "--transactions", description = "number of transactions. Default: 100000")
  int transactions = 100_000;

  @Option(
      names = "--consistency-model",
      split = ",",
      description = "models to check, one after another. Default: strict-serializable")
  List<String> models = List.of(ConsistencyModel.STRICT_SERIALIZABLE.word());

  @Option(
      names = "--blind-writes",
      description = "share of the writes before which no read of the key is inserted. Default: 1")
  double blindWrites = 1;

  @Option(names = "--skip-fast-pass", description = "do not measure the fast pass for comparison")
  boolean skipsFastPass;

  @Option(names = "--rounds", description = "rounds for each model. Default: 3")
  int rounds = 3;

  /** Prints the results of several rounds, the first of which is a warm-up. */
  @Override
  public Integer call() throws IOException {
    List<ConsistencyModel> chosen = models.stream().map(ElleBenchmark::parseModel).toList();
    if (isolation == Isolation.TORN && workload != Workload.WR) {
      throw new UserError("--isolation", "torn requires --workload wr");
    }
    Settings settings =
        new Settings(
            () -> new Transactions(workload, isolation, blindWrites, transactions / 2),
            transactions,
            PROCESSES,
            LOST_RESPONSE_FRACTION,
            -1,
            SEED);
    Path file = Files.createTempFile("faultline-transactions", ".ndjson");
    try {
      var _ = ObjectHistories.write(settings, file);
      out()
          .printf(
              Locale.ROOT,
              "%s, %s: %,d transactions, %.0f MB%n",
              workload.word(),
              isolation.name().toLowerCase(Locale.ROOT),
              transactions,
              Files.size(file) / BYTES_PER_MB);
      for (ConsistencyModel model : chosen) {
        out().println(model.word());
        for (int round = 0; round < rounds; round++) {
          measureRound(file, new TransactionChecker(workload, TransactionOptions.of(model)));
        }
      }
    } finally {
      Files.deleteIfExists(file);
    }
    return 0;
  }

  private static ConsistencyModel parseModel(String name) {
    return ConsistencyModel.named(name)
        .orElseThrow(() -> new UserError("--consistency-model", "there is no model " + name));
  }

  private void measureRound(Path file, TransactionChecker checker) throws IOException {
    Budget budget = new Budget(Duration.ofMinutes(10), Budget.standard().memoryBytes());
    long readStartNanos = CheckBenchmark.cpuNanos();
    readAndDiscardLines(file);
    long baseline = CheckBenchmark.cpuNanos() - readStartNanos;
    heapPools().forEach(MemoryPoolMXBean::resetPeakUsage);
    long wallStartNanos = System.nanoTime();
    long cpuStartNanos = CheckBenchmark.cpuNanos();
    CheckResult result = checker.check(file, budget);
    double cpuSeconds = (CheckBenchmark.cpuNanos() - cpuStartNanos) / NANOS_PER_SECOND;
    double wallSeconds = (System.nanoTime() - wallStartNanos) / NANOS_PER_SECOND;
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
    if (!skipsFastPass) {
      long start = CheckBenchmark.cpuNanos();
      CheckResult fast = checker.fastPassOnly().check(file, budget);
      double fastSeconds = (CheckBenchmark.cpuNanos() - start) / NANOS_PER_SECOND;
      out()
          .printf(
              Locale.ROOT,
              "           %.2f × the fast pass (%s, CPU %.2f s)%n",
              cpuSeconds / fastSeconds,
              fast.verdict().word(),
              fastSeconds);
    }
  }

  private static void readAndDiscardLines(Path file) throws IOException {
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
