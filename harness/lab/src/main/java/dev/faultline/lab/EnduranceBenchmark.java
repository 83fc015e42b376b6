package dev.faultline.lab;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.ExternalCommand;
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
import dev.faultline.workloads.revisions.RevisionOperation;
import dev.faultline.workloads.revisions.RevisionOperation.TimedWatch;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * A soak test that tracks the resource usage of the bundled server's nodes while clients connect
 * and disconnect for hours: memory, file descriptors, and the number and size of files. All should
 * stay flat once the first snapshots have been written.
 */
@Command(
    name = "endurance",
    description = {
      "Track the memory, file descriptors and files of the bundled server under sustained load.",
      "All of them should stay flat after the first minutes."
    })
final class EnduranceBenchmark extends LabCommand {

  private static final int NODES = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The pause between clients, which leaves most of a core free for other work. */
  private static final Duration PAUSE = Duration.ofMillis(500);

  private static final int KEYS = 1_000;
  private static final int WRITES_PER_SESSION = 20;
  private static final long LEASE_TTL_SECONDS = 5;

  @Option(names = "--minutes", description = "duration in minutes. Default: 60")
  int minutes = 60;

  @Option(
      names = "--every",
      paramLabel = "SECONDS",
      description = "seconds between lines of output. Default: 60")
  int intervalSeconds = 60;

  @Override
  public Integer call() throws IOException, EnvironmentException, InterruptedException {
    require(
        minutes > 0 && intervalSeconds > 0,
        "the duration must be at least one minute, and the interval at least one second");
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.NONE
                .with(ClusterSettings.SYSTEM, "raft")
                .with(ClusterSettings.NODES, Integer.toString(NODES))
                // Without compaction, old revisions would use unbounded memory.
                .with(ClusterSettings.ARGUMENTS, "--auto-compaction-retention 1m")
                .with(ClusterSettings.LINKS, "direct")
                .with(FaultSettings.FAULTS, "none"));
    Path runs = Files.createTempDirectory("faultline-bench");
    try (RunSetup setup = RunSetup.ofCluster(scenario, runs, List.of());
        InteractiveCluster cluster = InteractiveCluster.start(setup.request(), _ -> {});
        ClientFactory clients = setup.request().system().clients(cluster.addresses(), TIMEOUT)) {
      out().printf("%d nodes; each column shows the maximum over all nodes%n%n", NODES);
      out().println("minutes  answers/s  heap in use  memory  descriptors  files     data");
      int sessions = 0;
      for (int sample = 1; sample <= Math.ceilDiv(minutes * 60, intervalSeconds); sample++) {
        long start = System.nanoTime();
        int successes = 0;
        while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(intervalSeconds)) {
          successes += runClientSession(clients, cluster.nodes().get(sessions % NODES), sessions++);
          Thread.sleep(PAUSE);
        }
        ResourceUsage usage = peakUsage(cluster);
        out()
            .printf(
                Locale.ROOT,
                "%7.1f %10.0f %9.1f MB %4.0f MB %12d %6d %5.1f MB%n",
                sample * intervalSeconds / 60.0,
                successes * 1e9 / (System.nanoTime() - start),
                usage.heapBytes() / 1e6,
                usage.residentBytes() / 1e6,
                usage.descriptors(),
                usage.files(),
                usage.dataBytes() / 1e6);
        if (!cluster.exits().isEmpty()) {
          throw new IllegalStateException("nodes exited unexpectedly: " + cluster.exits());
        }
      }
    } finally {
      FileTree.delete(runs);
    }
    return 0;
  }

  /**
   * Opens a new client that writes, reads, watches, and registers a key under a lease. Every second
   * client lets its lease expire instead of releasing it.
   *
   * @return the number of operations that succeeded
   */
  private static int runClientSession(ClientFactory clients, String node, int sessionNumber) {
    Client client = clients.open(node).toCompletableFuture().join();
    try {
      int successes = 0;
      long revision = 0;
      for (int i = 0; i < WRITES_PER_SESSION; i++) {
        String key = "k" + (sessionNumber * WRITES_PER_SESSION + i) % KEYS;
        Outcome written = invoke(client, new Operation.Write(key, sessionNumber));
        revision = Math.max(revision, RevisionOperation.revision(written));
        successes += oneIfOk(written) + oneIfOk(invoke(client, new Operation.Read(key)));
      }
      String instance = "instance" + sessionNumber;
      Outcome registered =
          invoke(
              client, new RevisionOperation.Register(instance, sessionNumber, LEASE_TTL_SECONDS));
      successes += oneIfOk(registered);
      if (revision > 0) {
        successes += oneIfOk(invoke(client, new TimedWatch("k", revision, true, 1, TIMEOUT, true)));
      }
      long lease = RevisionOperation.metaLong(registered, RevisionOperation.LEASE);
      if (sessionNumber % 2 == 0 && lease != 0) {
        successes += oneIfOk(invoke(client, new RevisionOperation.Leave(instance, lease)));
      }
      return successes;
    } finally {
      client.close().toCompletableFuture().join();
    }
  }

  private static Outcome invoke(Client client, Operation operation) {
    return client.invoke(operation).toCompletableFuture().join();
  }

  private static int oneIfOk(Outcome outcome) {
    return outcome instanceof Outcome.Ok ? 1 : 0;
  }

  /**
   * Returns the maximum resource usage over all nodes. A node is identified as the child process
   * whose command line contains its data directory.
   */
  private static ResourceUsage peakUsage(InteractiveCluster cluster) throws IOException {
    ResourceUsage peak = new ResourceUsage(0, 0, 0, 0, 0);
    for (ProcessHandle child : ProcessHandle.current().children().toList()) {
      String command = Files.readString(ResourceUsage.files(child).resolve("cmdline"));
      for (String node : cluster.nodes()) {
        Path data = cluster.directory().path().resolve("data").resolve(node);
        if (command.contains(data + "\0")) {
          peak = peak.max(ResourceUsage.of(child, data));
        }
      }
    }
    return peak;
  }

  /** The resource usage of one node, or the maximum over several. */
  private record ResourceUsage(
      long heapBytes, long residentBytes, long descriptors, long files, long dataBytes) {

    static ResourceUsage of(ProcessHandle node, Path dataDirectory) throws IOException {
      long descriptors = Objects.requireNonNull(files(node).resolve("fd").toFile().list()).length;
      long heapBytes = heapBytes(node);
      long memoryKib =
          Files.readAllLines(files(node).resolve("status")).stream()
              .filter(line -> line.startsWith("VmRSS:"))
              .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
              .sum();
      List<File> files =
          FileTree.walk(dataDirectory).stream().map(Path::toFile).filter(File::isFile).toList();
      long dataBytes = files.stream().mapToLong(File::length).sum();
      return new ResourceUsage(heapBytes, memoryKib * 1024, descriptors, files.size(), dataBytes);
    }

    /** Returns the node's directory in {@code /proc}. */
    private static Path files(ProcessHandle node) {
      return Path.of("/proc", Long.toString(node.pid()));
    }

    /**
     * Returns the node's live heap size from a {@code jcmd} class histogram, which forces a full
     * garbage collection.
     */
    private static long heapBytes(ProcessHandle node) throws IOException {
      Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
      List<String> command =
          List.of(jcmd.toString(), Long.toString(node.pid()), "GC.class_histogram");
      return new ExternalCommand(command, Duration.ofMinutes(5))
          .run()
          .output()
          .lines()
          .filter(line -> line.startsWith("Total"))
          .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
          .sum();
    }

    ResourceUsage max(ResourceUsage other) {
      return new ResourceUsage(
          Math.max(heapBytes, other.heapBytes),
          Math.max(residentBytes, other.residentBytes),
          Math.max(descriptors, other.descriptors),
          Math.max(files, other.files),
          Math.max(dataBytes, other.dataBytes));
    }
  }
}
