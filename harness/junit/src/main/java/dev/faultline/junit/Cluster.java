package dev.faultline.junit;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.harness.run.InteractiveCluster;
import dev.faultline.harness.run.setup.RunRequest;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.system.machine.RunCertificates;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.results.text.ResultScreen;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/**
 * A running cluster that a test accesses with its own clients and injects faults into.
 *
 * <pre>{@code
 * try (Cluster cluster = Faultline.start(scenario -> scenario.system("etcd").nodes(3))) {
 *   var client = new MyClient(cluster.endpoints().values());
 *   cluster.inject("partition:isolate-leader");
 *   client.put("x", "1");
 *   cluster.heal();
 * }
 * }</pre>
 *
 * <p>A {@link ChaosTest} method receives one as a parameter, and does not need to close it. This
 * class is thread-safe: clients can keep running while another thread injects and heals faults.
 */
public final class Cluster implements AutoCloseable {

  private final RunSetup setup;
  private final InteractiveCluster cluster;
  private final RecordedHistory history;
  private final Seed seed;

  private Cluster(RunSetup setup, InteractiveCluster cluster, RecordedHistory history) {
    this.setup = setup;
    this.cluster = cluster;
    this.history = history;
    this.seed = setup.request().scenario().seed();
  }

  /**
   * Starts the cluster that {@code scenario} describes; {@code reproduceCommands} holds the
   * commands that reproduce it.
   */
  static Cluster start(ScenarioBuilder scenario, List<String> reproduceCommands) {
    RunSetup setup;
    try {
      setup =
          RunSetup.ofCluster(scenario.faults("none").build(), Faultline.runs(), reproduceCommands);
    } catch (UserError e) {
      throw Faultline.unchecked(e);
    }
    try {
      RecordedHistory history = new RecordedHistory();
      InteractiveCluster cluster = InteractiveCluster.start(setup.request(), history::add);
      history.setFailureFooter(
          reproduceLine(setup.request())
              + "\n"
              + ResultScreen.label("report")
              + cluster.directory().reportHtml());
      return new Cluster(setup, cluster, history);
    } catch (Exception e) {
      setup.close();
      throw Faultline.unchecked(e);
    }
  }

  /**
   * Returns the line with the reproduction command or seed that is appended to assertion failures.
   */
  private static String reproduceLine(RunRequest run) {
    return run.reproduceCommands().isEmpty()
        ? ResultScreen.label("seed") + run.scenario().seed()
        : ResultScreen.label("reproduce") + run.reproduceCommands().getFirst();
  }

  /** Returns the names of the nodes: {@code n1}, {@code n2} and so on. */
  public List<String> nodes() {
    return cluster.nodes();
  }

  /**
   * Returns each node's client address, by node name. Addresses do not change when a node restarts.
   */
  public Map<String, InetSocketAddress> endpoints() {
    return cluster.addresses();
  }

  /**
   * Returns the TLS context that clients must use, including their client certificate; empty unless
   * the scenario sets {@code tls=true}.
   */
  public Optional<SSLContext> tls() {
    return setup.request().certificates().map(RunCertificates::client);
  }

  /**
   * Queries the nodes for the current leader; empty if no node claims leadership or the system does
   * not report it.
   */
  public Optional<String> leader() {
    return cluster.leader();
  }

  /**
   * Injects a fault, and returns once its effect has been verified. The fault stays active until
   * {@link #heal} is called.
   *
   * @param fault the fault as written in a scenario, such as {@code kill:leader}, {@code pause} or
   *     {@code partition:isolate-leader}; {@code ./faultline list faults} lists them all.
   *     Unspecified details, such as which node to kill, are chosen at random from the seed
   * @return the targeted nodes, with the leader resolved to its node name
   * @throws IllegalArgumentException if the fault is unknown, this cluster does not support it, or
   *     it is {@code corrupt} or {@code upgrade}, which need a whole run
   * @throws IllegalStateException if the fault had no observable effect, so nothing would be tested
   */
  public List<String> inject(String fault) {
    FaultRecord injected;
    try {
      injected = cluster.inject(FaultSpec.parse(fault));
    } catch (PlanException e) {
      throw new IllegalArgumentException(e.getMessage() + ". " + e.remedy(), e);
    }
    if (injected.effect() != Effect.EFFECTIVE) {
      throw new IllegalStateException(fault + " had no observable effect: " + injected.detail());
    }
    return injected.targets();
  }

  /**
   * Heals all active faults, restarts killed nodes, and waits until the cluster is as ready as it
   * was at startup. Safe to call when no fault is active.
   *
   * @throws AssertionError if the cluster does not recover, or a node has exited unexpectedly; the
   *     message describes the problem and where the logs are
   */
  public void heal() {
    List<String> problems = cluster.heal();
    String exits = describeExits();
    if (!exits.isEmpty()) {
      throw new AssertionError(exits);
    }
    if (!problems.isEmpty()) {
      throw new AssertionError(
          "the cluster did not recover: " + String.join("; ", problems) + logDirectoryLine());
    }
  }

  /**
   * Returns the history in which the test can record its operations on this cluster. Injected
   * faults are recorded in it too, and are shown next to the operations that prove a violation.
   */
  public RecordedHistory history() {
    return history;
  }

  /**
   * Returns a random generator for the test's own choices, derived from the run's seed.
   *
   * @param streamName the name of the random stream. Each name has an independent stream, and every
   *     call returns a generator at the start of that stream. A generator is not thread-safe
   */
  public RandomGenerator random(String streamName) {
    return seed.fork("test " + streamName).random();
  }

  /** Returns the seed from which all random choices derive. */
  public String seed() {
    return seed.toString();
  }

  /** Returns the run directory, which contains the nodes' logs. */
  public Path directory() {
    return cluster.directory().path();
  }

  /**
   * Stops the cluster. The run directory keeps the logs, the recorded {@link #history}, and a
   * {@code report.html} that shows both.
   *
   * @throws AssertionError if a node exited unexpectedly
   */
  @Override
  public void close() {
    String exits = describeExits();
    boolean interrupted = Thread.interrupted(); // An interrupted thread cannot write files.
    try (setup) {
      cluster.close();
      history.write(cluster.directory().historyNdjson());
      new ClusterReport(setup.request(), cluster.directory(), history, exits).write();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    if (!exits.isEmpty()) {
      throw new AssertionError(exits);
    }
  }

  /** Describes the nodes that exited unexpectedly; empty if none did. */
  private String describeExits() {
    List<NodeExit> exits = cluster.exits();
    return exits.isEmpty()
        ? ""
        : exits.stream()
                .map(exit -> exit.node() + " exited unexpectedly with code " + exit.exitCode())
                .collect(Collectors.joining("; "))
            + logDirectoryLine();
  }

  private String logDirectoryLine() {
    return "\n  logs     " + cluster.directory().logs();
  }
}
