package dev.faultline.harness.run;

import dev.faultline.checkers.Counted;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.BlockingTasks;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.results.RunResults;
import dev.faultline.results.RunSummary.HarnessHealth;
import dev.faultline.results.WallReading;
import dev.faultline.results.compare.MetricsCollector;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.jetcd.JetcdClientFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The part of a run in which there is a cluster: from its start to its end, with the {@linkplain
 * RunLife life} of the run in between. However it ends, nothing of the cluster is left.
 *
 * <p>It waits for nothing: time and threads are the {@linkplain RunEnvironment environment's}, and
 * everything here happens on its loop.
 *
 * @param history opens the history when the clients are about to begin; may block
 */
record ClusterPhase(
    RunRequest request,
    RunEnvironment environment,
    Callable<Recorder> history,
    RunListener listener,
    Interruptions interruptions,
    @Nullable MetricsCollector metrics) {

  private static final Duration VERSION_WITHIN = Duration.ofSeconds(3);

  private static final Duration MARGIN = Duration.ofMinutes(5);
  private static final Duration METRICS_EVERY = Duration.ofSeconds(1);

  /** Less than the time between two questions, so that a node is never asked twice at once. */
  private static final Duration METRICS_WITHIN = Duration.ofMillis(900);

  /**
   * What is known once the cluster has gone.
   *
   * @param clientDefects what clients did that their contract forbids
   * @param errorTable by which rules its clients judged errors
   * @param systemVersion the version of the system, as a node of it told; empty if none did
   * @param health how well the harness ran while there were clients
   */
  record Result(
      List<String> clientDefects,
      List<RunResults.ErrorRow> errorTable,
      Optional<String> systemVersion,
      HarnessHealth health) {}

  /**
   * Starts the cluster, lets clients and faults at it, and stops it. Fails with an {@link
   * EnvironmentException} if it does not come up. Call it from any thread.
   */
  CompletionStage<Result> carryOut() {
    return CompletableFuture.completedFuture(null)
        .thenComposeAsync(unused -> start(), environment.scheduler()::post)
        .thenCompose(
            cluster -> environment.blocking().using(() -> cluster, this::withCluster, this::close));
  }

  private CompletionStage<ManagedCluster> start() {
    listener.phase(
        "starting %s of %s"
            .formatted(
                Counted.of(request.scenario().cluster().nodes(), "node"), request.system().name()));
    return new ClusterStart(
            environment,
            new Events(),
            request.scenario().startTimeout(),
            interruptions.interrupted())
        .start();
  }

  private CompletionStage<Result> withCluster(ManagedCluster cluster) {
    BlockingTasks blocking = environment.blocking();
    Scenario scenario = request.scenario();
    return versionOf(cluster)
        .thenCompose(version ->
            blocking.using(
                () -> clientsOf(cluster, scenario.load().timeout()),
                clients ->
                    blocking.using(
                        () -> clientsOf(cluster, ClientLoad.patience(scenario)),
                        patient ->
                            blocking.using(
                                this::openHistory,
                                recorder -> live(cluster, version, clients, patient, recorder),
                                this::close),
                        ClientFactory::close),
                ClientFactory::close));
  }

  private Recorder openHistory() throws Exception {
    Recorder opened = history.call();
    environment.begins();
    return opened;
  }

  private void close(Recorder opened) {
    try {
      opened.close();
    } catch (IOException e) {
      interruptions.loseHistory(e);
    }
  }

  private ClientFactory clientsOf(ManagedCluster cluster, Duration timeout)
      throws EnvironmentException {
    if (request.workload().needs().isEmpty()) {
      return new HealthClients(cluster); // It takes no client to see whether a node serves.
    }
    try {
      return cluster.clients(request.system(), timeout);
    } catch (UnsupportedOperationException e) { // Such as a system that only a test speaks to.
      throw new EnvironmentException(
          "Faultline has no client for " + request.system().name(),
          String.valueOf(e.getMessage()),
          e);
    }
  }

  /** Only for people; a system that does not tell in time is run all the same. */
  private CompletionStage<Optional<String>> versionOf(ManagedCluster cluster) {
    return TimedCall.within(
            environment.scheduler(), VERSION_WITHIN, "the version", cluster::version)
        .exceptionally(unused -> Optional.empty());
  }

  private CompletionStage<Result> live(
      ManagedCluster cluster,
      Optional<String> version,
      ClientFactory clients,
      ClientFactory patient,
      Recorder recorder) {
    Scheduler clock = new RunClock(environment.scheduler(), environment.scheduler().nowNanos());
    recorder.record(
        NemesisEvents.clock(new WallReading(environment.wallClock().instant(), clock.nowNanos())));
    RunLife life =
        new RunLife(
            request,
            clock,
            cluster,
            request.ownFaults(clock, cluster, environment::note),
            clients,
            patient,
            recorder,
            environment,
            listener,
            environment.commandPlaces(cluster));
    interruptions.living(life);
    AssertionWatch asserted =
        new AssertionWatch(
            environment.assertions(cluster), clock, environment.blocking(), recorder, listener);
    asserted.begin();
    CompletableFuture<List<String>> led = TimedCall.within(clock, longest(), "the run", life::lead);
    if (metrics != null && request.system().servesMetrics()) {
      collect(metrics, cluster, clock, led);
    }
    return led.thenCombine(
        led.handle((unused, unused2) -> asserted.end()).thenCompose(ended -> ended),
        (defects, unused) ->
            // The rules of a user's own clients are not known.
            new Result(
                defects,
                clients instanceof JetcdClientFactory ? RunReport.etcdErrors() : List.of(),
                version,
                environment.health()));
  }

  /** Every part of a run has a deadline of its own; this one is for defects. */
  private Duration longest() {
    Scenario scenario = request.scenario();
    return scenario.load().duration().plus(scenario.recovery().multipliedBy(3)).plus(MARGIN);
  }

  /** What cannot be ended is left to the next run's sweep; it must not hide the verdict. */
  private void close(ManagedCluster cluster) {
    listener.phase("stopping");
    try {
      cluster.close();
    } catch (IOException e) {
      listener.phase(e.getMessage() + ": " + e.getCause());
    }
  }

  private final class Events implements ClusterEvents {

    @Override
    public void exited(NodeExit exit) {
      if (interruptions.isInterrupted()) {
        return; // The signal that interrupted the harness may have reached its children too.
      }
      LogTail log = environment.log(exit.node());
      if (request.system().blamesTheMachine(exit.exitCode())
          || (log.tellsOfAFullDisk() && !request.plan().kinds().contains(StandardFault.DISK))
          || log.tellsOfATakenPort()) {
        interruptions.lose("the machine failed node " + exit.node() + ": " + log.lastLine());
      } else {
        interruptions.tell(life -> life.nodeExited(exit));
      }
    }

    @Override
    public void powerFailed(List<String> nodes) {
      interruptions.tell(life -> life.powerFailed(nodes));
    }

    @Override
    public void progress(String what) {
      listener.phase(what);
    }

    @Override
    public void lost(String why) {
      interruptions.lose(why);
    }
  }

  /** Asks every node for its metrics once a second until {@code led} is complete. */
  private static void collect(
      MetricsCollector into, ManagedCluster cluster, Scheduler clock, Future<?> led) {
    if (!led.isDone()) {
      for (String node : cluster.nodes()) {
        var unused =
            cluster
                .metrics(node, METRICS_WITHIN)
                .thenAccept(text -> into.answered(clock.nowNanos(), node, text));
      }
      clock.after(METRICS_EVERY.toNanos(), () -> collect(into, cluster, clock, led));
    }
  }

  /**
   * A scheduler whose time begins when it is made, which is when the clients begin: what a history
   * tells of, and what people are told meanwhile, counts from there, however long the cluster took
   * to start.
   */
  private record RunClock(Scheduler scheduler, long beginNanos) implements Scheduler {

    @Override
    public long nowNanos() {
      return scheduler.nowNanos() - beginNanos;
    }

    @Override
    public Timer at(long timeNanos, Runnable task) {
      return scheduler.at(timeNanos + beginNanos, task);
    }

    @Override
    public void post(Runnable task) {
      scheduler.post(task);
    }
  }
}
