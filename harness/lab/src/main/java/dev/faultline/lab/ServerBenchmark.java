package dev.faultline.lab;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.run.InteractiveCluster;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Benchmarks the bundled server against etcd. Each runs as a cluster of local processes that shares
 * the machine's cores with the clients. The two are measured alternately, so that background load
 * affects both.
 */
@Command(
    name = "server",
    description = {
      "Compare the throughput of puts and linearizable gets of the bundled server and etcd.",
      "Both are measured cold and warm, with 1 and 64 clients. etcd must be installed.",
      "The table also shows latencies and the CPU time per operation, of all nodes and of the"
          + " clients."
    })
final class ServerBenchmark extends LabCommand {

  private static final String BUNDLED_SYSTEM = "raft";
  private static final String ETCD = "etcd";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * The measurements of one interval.
   *
   * @param p50Millis the median latency
   * @param p99Millis the 99th percentile latency
   * @param nodesMicros the CPU time of all nodes per operation
   * @param clientsMicros the CPU time of the clients per operation
   */
  record Measurement(
      double operationsPerSecond,
      double p50Millis,
      double p99Millis,
      double nodesMicros,
      double clientsMicros) {

    static final Measurement NONE = new Measurement(0, 0, 0, 0, 0);
  }

  record Comparison(Measurement bundled, Measurement baseline) {}

  private record ColdAndWarm(Measurement cold, Measurement warm) {}

  @Option(names = "--nodes", description = "number of nodes. Default: 3")
  int nodes = 3;

  @Option(names = "--seconds", description = "seconds to measure each load. Default: 5")
  int seconds = 5;

  @Option(
      names = "--warm-up",
      description =
          "seconds between the cold and the warm measurement; 0 measures only cold. Default: 10")
  int warmUp = 10;

  @Option(
      names = "--load",
      paramLabel = "LOAD",
      split = ",",
      description = "puts-1, puts-64, gets-1 or gets-64; may be repeated. Default: all")
  List<String> loads = ServerLoad.ALL.stream().map(ServerLoad::toString).toList();

  @Option(names = "--without-etcd", description = "measure only the bundled server")
  boolean withoutEtcd;

  @Option(names = "--rounds", description = "number of rounds. Default: 1")
  int rounds = 1;

  @Override
  public Integer call() throws IOException, EnvironmentException, InterruptedException {
    require(
        nodes > 0 && seconds > 0 && warmUp >= 0 && rounds > 0,
        "at least one node, one second and one round are required");
    List<ServerLoad> selected =
        ServerLoad.ALL.stream().filter(load -> loads.contains(load.toString())).toList();
    require(selected.size() >= loads.size(), "the loads are " + ServerLoad.ALL);
    out()
        .printf(
            Locale.ROOT,
            "%d nodes; rounds: %d, of %d s each; warm: after %d s more%n%n",
            nodes,
            rounds,
            seconds,
            warmUp);
    var table = new ServerTable(out());
    table.printHeader(BUNDLED_SYSTEM, ETCD);
    Path runs = Files.createTempDirectory("faultline-bench");
    try {
      for (ServerLoad load : ServerLoad.ALL) {
        measureCluster(
            withoutEtcd ? BUNDLED_SYSTEM : ETCD, load, runs); // Warms up the shared client code.
      }
      for (ServerLoad load : selected) {
        List<Comparison> cold = new ArrayList<>();
        List<Comparison> warm = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
          ColdAndWarm bundled = measureCluster(BUNDLED_SYSTEM, load, runs);
          ColdAndWarm baseline =
              withoutEtcd
                  ? new ColdAndWarm(Measurement.NONE, Measurement.NONE)
                  : measureCluster(ETCD, load, runs);
          cold.add(new Comparison(bundled.cold(), baseline.cold()));
          warm.add(new Comparison(bundled.warm(), baseline.warm()));
        }
        table.printRow(load.label() + ", cold", cold);
        if (warmUp > 0) {
          table.printRow(load.label() + ", warm", warm);
        }
      }
    } finally {
      FileTree.delete(runs);
    }
    return 0;
  }

  /**
   * Starts a cluster without faults and measures it under one load, cold and then warm, using the
   * same clients as a run.
   */
  private ColdAndWarm measureCluster(String system, ServerLoad load, Path runsDirectory)
      throws IOException, EnvironmentException, InterruptedException {
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.NONE
                .with(ClusterSettings.SYSTEM, system)
                .with(ClusterSettings.NODES, Integer.toString(nodes))
                .with(ClusterSettings.LINKS, "direct")
                .with(FaultSettings.FAULTS, "none"));
    try (RunSetup setup = RunSetup.ofCluster(scenario, runsDirectory, List.of());
        InteractiveCluster cluster = InteractiveCluster.start(setup.request(), _ -> {});
        ClientFactory clients = setup.request().system().clients(cluster.addresses(), TIMEOUT);
        ServerTrial trial = new ServerTrial(load, cluster.nodes(), clients)) {
      Measurement cold = trial.measure(Duration.ofSeconds(seconds));
      Thread.sleep(Duration.ofSeconds(warmUp));
      ColdAndWarm result =
          new ColdAndWarm(
              cold, warmUp > 0 ? trial.measure(Duration.ofSeconds(seconds)) : Measurement.NONE);
      if (!cluster.exits().isEmpty()) {
        throw new IllegalStateException("nodes exited unexpectedly: " + cluster.exits());
      }
      return result;
    }
  }

  /**
   * A closed-loop load: each client sends its next operation as soon as the previous one completes.
   */
  record ServerLoad(boolean writes, int clients) {

    /** The measured loads: one client for latency, and many for throughput. */
    static final List<ServerLoad> ALL =
        List.of(
            new ServerLoad(true, 1),
            new ServerLoad(true, 64),
            new ServerLoad(false, 1),
            new ServerLoad(false, 64));

    private static final int KEYS = 1_000;

    Operation operation(long number) {
      String key = "k" + number % KEYS;
      return writes ? new Operation.Write(key, number) : new Operation.Read(key);
    }

    String label() {
      return (writes ? "puts, " : "gets, ") + clients + (clients == 1 ? " client" : " clients");
    }

    /** Returns the name on the command line, such as puts-64. */
    @Override
    public String toString() {
      return (writes ? "puts-" : "gets-") + clients;
    }
  }

  private static final class ServerTrial implements AutoCloseable {

    private static final int HISTOGRAM_SIGNIFICANT_DIGITS = 3;

    private final ServerLoad load;
    private final List<Client> clients = new ArrayList<>();
    private final List<CompletableFuture<Void>> loopCompletions = new ArrayList<>();
    private final AtomicLong operations = new AtomicLong();
    private final Recorder latencies = new Recorder(HISTOGRAM_SIGNIFICANT_DIGITS);
    private volatile boolean stopped;

    ServerTrial(ServerLoad load, List<String> nodes, ClientFactory factory) {
      this.load = load;
      for (int i = 0; i < Math.max(nodes.size(), load.clients()); i++) {
        clients.add(factory.open(nodes.get(i % nodes.size())).toCompletableFuture().join());
      }
      for (int i = 0; i < load.clients(); i++) {
        var loop = new CompletableFuture<Void>();
        loopCompletions.add(loop);
        sendNext(i, loop);
      }
    }

    /** Sends the next operation of a client loop. A single client rotates through the nodes. */
    private void sendNext(int clientIndex, CompletableFuture<Void> loopFinished) {
      if (stopped) {
        loopFinished.complete(null);
        return;
      }
      long start = System.nanoTime();
      clients
          .get(clientIndex)
          .invoke(load.operation(operations.incrementAndGet()))
          .whenComplete((outcome, _) -> {
            if (outcome instanceof Outcome.Ok) {
              latencies.recordValue(System.nanoTime() - start);
            }
            sendNext(
                load.clients() == 1 ? (clientIndex + 1) % clients.size() : clientIndex,
                loopFinished);
          });
    }

    Measurement measure(Duration time) throws InterruptedException {
      long start = System.nanoTime();
      ProcessHandle self = ProcessHandle.current();
      double nodesMicros = -cpuMicros(self.descendants());
      double clientsMicros = -cpuMicros(Stream.of(self));
      latencies.reset();
      Thread.sleep(time);
      Histogram histogram = latencies.getIntervalHistogram();
      double seconds = (System.nanoTime() - start) / 1e9;
      nodesMicros += cpuMicros(self.descendants());
      clientsMicros += cpuMicros(Stream.of(self));
      long count = histogram.getTotalCount();
      return new Measurement(
          count / seconds,
          histogram.getValueAtPercentile(50) / 1e6,
          histogram.getValueAtPercentile(99) / 1e6,
          nodesMicros / count,
          clientsMicros / count);
    }

    /** Returns the total CPU time that {@code processes} have used so far, in microseconds. */
    private static double cpuMicros(Stream<ProcessHandle> processes) {
      return processes
          .mapToDouble(
              process -> process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e3)
          .sum();
    }

    @Override
    public void close() {
      stopped = true;
      loopCompletions.forEach(CompletableFuture::join);
      clients.forEach(client -> client.close().toCompletableFuture().join());
    }
  }

  /**
   * Prints a comparison of two servers line by line: the medians over all rounds, and the median of
   * the per-round throughput ratios, which depends less on the machine than the rates do.
   */
  record ServerTable(PrintWriter out) {

    void printHeader(String bundledName, String baselineName) {
      out.printf(Locale.ROOT, "%-22s %32s %32s%n", "", bundledName, baselineName);
      String figures = "   per s  p50 ms  p99 ms  cpu µs";
      out.printf(Locale.ROOT, "%-22s %s %s  ratio  clients' µs%n", "", figures, figures);
      out.flush();
    }

    void printRow(String label, List<Comparison> rounds) {
      out.printf(
          Locale.ROOT,
          "%-22s %s %s %6.2f %12.0f%n",
          label,
          formatMedians(rounds.stream().map(Comparison::bundled).toList()),
          formatMedians(rounds.stream().map(Comparison::baseline).toList()),
          median(
              rounds,
              pair -> pair.bundled().operationsPerSecond() / pair.baseline().operationsPerSecond()),
          median(rounds, pair -> pair.bundled().clientsMicros()));
      out.flush();
    }

    private static String formatMedians(List<Measurement> measurements) {
      return String.format(
          Locale.ROOT,
          "%8.0f %7.2f %7.2f %7.0f",
          median(measurements, Measurement::operationsPerSecond),
          median(measurements, Measurement::p50Millis),
          median(measurements, Measurement::p99Millis),
          median(measurements, Measurement::nodesMicros));
    }

    /** Returns the median; for an even count, the lower of the two middle values. */
    private static <T> double median(List<T> rounds, ToDoubleFunction<T> metric) {
      double[] figures = rounds.stream().mapToDouble(metric).sorted().toArray();
      return figures[(figures.length - 1) / 2];
    }
  }
}
