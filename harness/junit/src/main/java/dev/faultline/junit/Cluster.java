package dev.faultline.junit;

import dev.faultline.checkers.faults.FaultWindow.Effect;
import dev.faultline.harness.Seed;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.nemesis.FaultRecord;
import dev.faultline.harness.run.Preparation;
import dev.faultline.harness.run.RunRequest;
import dev.faultline.harness.run.StandingCluster;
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
 * A running cluster in the hands of a test, whose own clients talk to it.
 *
 * <pre>{@code
 * try (Cluster cluster = Faultline.start(scenario -> scenario.system("etcd").nodes(3))) {
 *   var client = new MyClient(cluster.endpoints().values());
 *   cluster.strike("partition:isolate-leader");
 *   client.put("x", "1");
 *   cluster.heal();
 * }
 * }</pre>
 *
 * <p>A method with {@link ChaosTest} gets one as a parameter, and does not close it. Safe for use
 * by several threads: clients go on while another thread breaks the cluster and heals it.
 */
public final class Cluster implements AutoCloseable {

  private final Preparation preparation;
  private final StandingCluster cluster;
  private final RecordedHistory history;
  private final Seed seed;

  private Cluster(Preparation preparation, StandingCluster cluster, RecordedHistory history) {
    this.preparation = preparation;
    this.cluster = cluster;
    this.history = history;
    this.seed = preparation.request().scenario().seed();
  }

  /** Starts the cluster of {@code scenario}, which the commands {@code again} repeat. */
  static Cluster start(ScenarioBuilder scenario, List<String> again) {
    Preparation preparation;
    try {
      preparation = Preparation.ofCluster(scenario.faults("none").build(), Faultline.runs(), again);
    } catch (UserError e) {
      throw Faultline.unchecked(e);
    }
    try {
      RecordedHistory history = new RecordedHistory();
      StandingCluster cluster = StandingCluster.start(preparation.request(), history::add);
      history.endMessagesWith(
          repeat(preparation.request())
              + "\n"
              + ResultScreen.label("report")
              + cluster.directory().reportHtml());
      return new Cluster(preparation, cluster, history);
    } catch (Exception e) {
      preparation.close();
      throw Faultline.unchecked(e);
    }
  }

  /** What a violation in the cluster's history is shown with. */
  private static String repeat(RunRequest run) {
    return run.again().isEmpty()
        ? ResultScreen.label("seed") + run.scenario().seed()
        : ResultScreen.label("reproduce") + run.again().getFirst();
  }

  /** Returns the names of the nodes: {@code n1}, {@code n2} and so on. */
  public List<String> nodes() {
    return cluster.nodes();
  }

  /** Returns where each node serves clients, by its name. They stay the same when it restarts. */
  public Map<String, InetSocketAddress> endpoints() {
    return cluster.addresses();
  }

  /**
   * Returns the TLS that clients have to speak, their certificate included; empty unless the
   * scenario says {@code tls=true}.
   */
  public Optional<SSLContext> tls() {
    return preparation.request().certificates().map(RunCertificates::client);
  }

  /** Asks the nodes who leads them now; empty if none claims to, or the system does not tell. */
  public Optional<String> leader() {
    return cluster.leader();
  }

  /**
   * Breaks something, and returns once that was seen to have its effect. It stays broken until
   * {@link #heal}.
   *
   * @param fault what a scenario calls it, such as {@code kill:leader}, {@code pause} or {@code
   *     partition:isolate-leader}; {@code ./faultline list faults} has them all. What is left open,
   *     such as which node is killed, is drawn from the seed
   * @return the nodes that it is about, the leader found among them
   * @throws IllegalArgumentException if there is no such fault, or this cluster cannot suffer it
   * @throws IllegalStateException if it had no effect: then nothing is tested
   */
  public List<String> strike(String fault) {
    FaultRecord struck;
    try {
      struck = cluster.strike(FaultSpec.parse(fault));
    } catch (PlanException e) {
      throw new IllegalArgumentException(e.getMessage() + ". " + e.remedy(), e);
    }
    if (struck.effect() != Effect.EFFECTIVE) {
      throw new IllegalStateException(fault + " had no observable effect: " + struck.detail());
    }
    return struck.targets();
  }

  /**
   * Mends everything that was broken, starts nodes that were killed, and returns once the cluster
   * is as ready as it was in the beginning. Does no harm if nothing is broken.
   *
   * @throws AssertionError if the cluster does not recover, or a node has ended by itself; says
   *     what is missing, and where the logs are
   */
  public void heal() {
    List<String> troubles = cluster.heal();
    String exits = exits();
    if (!exits.isEmpty()) {
      throw new AssertionError(exits);
    }
    if (!troubles.isEmpty()) {
      throw new AssertionError(
          "the cluster did not recover: " + String.join("; ", troubles) + logs());
    }
  }

  /**
   * Returns the history of this cluster, for what the test does. It knows the faults too, and shows
   * them beside the operations that prove a violation.
   */
  public RecordedHistory history() {
    return history;
  }

  /**
   * Returns random numbers for the test's own choices, which the run's seed repeats.
   *
   * @param use what they are for; each use has a stream of its own, from its beginning at every
   *     call. A stream belongs to one thread
   */
  public RandomGenerator random(String use) {
    return seed.fork("test " + use).random();
  }

  /** Returns what everything random comes from. */
  public String seed() {
    return seed.toString();
  }

  /** Returns the directory in which the nodes' logs are. */
  public Path directory() {
    return cluster.directory().path();
  }

  /**
   * Ends the cluster. Its logs stay, with what was recorded in its {@link #history} and a page that
   * shows both, {@code report.html}.
   *
   * @throws AssertionError if a node had ended by itself
   */
  @Override
  public void close() {
    String exits = exits();
    boolean interrupted = Thread.interrupted(); // Files cannot be written by a thread that is.
    try (preparation) {
      cluster.close();
      history.write(cluster.directory().historyNdjson());
      new ClusterReport(preparation.request(), cluster.directory(), history, exits).write();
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

  /** Returns which nodes have ended by themselves, in words; empty if none has. */
  private String exits() {
    List<NodeExit> exits = cluster.exits();
    return exits.isEmpty()
        ? ""
        : exits.stream()
                .map(exit -> exit.node() + " exited unexpectedly with code " + exit.exitCode())
                .collect(Collectors.joining("; "))
            + logs();
  }

  private String logs() {
    return "\n  logs     " + cluster.directory().logs();
  }
}
