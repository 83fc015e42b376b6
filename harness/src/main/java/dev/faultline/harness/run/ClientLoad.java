package dev.faultline.harness.run;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.interpreter.Interpreter;
import dev.faultline.harness.interpreter.InterpreterSettings;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.WorldOptions;
import dev.faultline.harness.simulation.WorldFault;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.generator.WithoutClusterWide;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The work of a run's clients: operations at a steady rate from the beginning until the cluster has
 * recovered, then a last look at every key. Owned by the scheduler's thread.
 *
 * <p>Most clients give up soon and so come back soon. One in four, spread over nodes and keys,
 * waits longer than the system itself does, and so hears what the system makes of an operation that
 * a fault has held up.
 */
final class ClientLoad {

  private static final int PATIENT_SHARE = 4;

  /** How many election timeouts a silence lasts. */
  private static final int SILENT_TIMEOUTS = 10;

  private static final long NOT_BEGUN = Long.MIN_VALUE;

  /** How much longer than its client an operation is waited for. */
  private static final Duration BEYOND_THE_CLIENT = Duration.ofSeconds(1);

  private static final Duration SYSTEM_TRIES = Duration.ofSeconds(5);
  private static final Duration OPEN_CLIENT_WITHIN = Duration.ofSeconds(2);
  private static final Duration CLOSE_CLIENTS_WITHIN = Duration.ofSeconds(5);

  /** How long a last look may take where some nodes cannot answer it. */
  private static final Duration LOOK_AT_RUINS = Duration.ofSeconds(10);

  private final RunRequest request;
  private final List<String> nodes;
  private final Interpreter interpreter;
  private final Set<String> keys = new LinkedHashSet<>();
  private final List<String> clientDefects = new ArrayList<>();
  private CompletionStage<?> underway = CompletableFuture.completedFuture(null);

  ClientLoad(
      RunRequest request,
      List<String> nodes,
      Scheduler scheduler,
      ClientFactory clients,
      ClientFactory patient,
      Recorder recorder) {
    this.request = request;
    this.nodes = nodes;
    Scenario scenario = request.scenario();
    ClientSource hasty = new ClientSource(clients, operationDeadline(scenario));
    ClientSource waiting = new ClientSource(patient, patience(scenario).plus(BEYOND_THE_CLIENT));
    this.interpreter =
        new Interpreter(
            new InterpreterSettings(
                nodes,
                scenario.load().concurrency(),
                OPEN_CLIENT_WITHIN,
                scenario.load().routing()),
            scheduler,
            thread -> isPatient(thread, nodes.size()) ? waiting : hasty,
            recorder,
            scenario.seed().fork("clients").random());
  }

  /** Returns after which time an operation is given up if its client has not ended it by then. */
  static Duration operationDeadline(Scenario scenario) {
    return scenario.load().timeout().plus(BEYOND_THE_CLIENT);
  }

  /**
   * Returns how long patient clients wait: longer than etcd, and systems that follow its example,
   * try before they give a request up (five seconds and two election timeouts).
   */
  static Duration patience(Scenario scenario) {
    Duration system =
        SYSTEM_TRIES
            .plus(scenario.cluster().options().electionTimeout().multipliedBy(2))
            .plusSeconds(1);
    return system.compareTo(scenario.load().timeout()) > 0 ? system : scenario.load().timeout();
  }

  /** Where there are four threads for each node, one of them is; and not all on one key. */
  static boolean isPatient(int thread, int nodes) {
    return (thread / nodes + thread % nodes) % PATIENT_SHARE == PATIENT_SHARE - 1;
  }

  /** Begins; the stage completes when everything has ended after {@link #end}, or with a defect. */
  CompletionStage<?> begin() {
    underway =
        interpreter
            .run(
                permitted(
                        request
                            .workload()
                            .mainPhase(nodes, request.scenario().load().concurrency()))
                    .stagger(request.scenario().load().rate()))
            .thenAccept(this::note);
    return underway;
  }

  /** On an existing cluster, operations such as compaction would affect other applications. */
  private Generator permitted(Generator operations) {
    return request.scenario().cluster().kind() == ClusterKind.EXISTING
        ? new WithoutClusterWide(operations)
        : operations;
  }

  CompletionStage<?> end() {
    interpreter.stop();
    return underway;
  }

  /**
   * Reads every key through every node, over fresh connections.
   *
   * @param gone nodes that are not there any more
   * @param recovered whether every other node ought to answer
   */
  CompletionStage<?> look(Set<String> gone, boolean recovered) {
    interpreter.renewClients();
    Generator reads =
        permitted(request.workload().finalPhase(nodes, keys))
            .onThreads(thread -> !gone.contains(nodes.get(thread % nodes.size())));
    Generator bounded = recovered ? reads : reads.timeLimit(LOOK_AT_RUINS);
    return interpreter
        .run(new AfterSilence(bounded, silence(request.scenario()).toNanos(), NOT_BEGUN))
        .thenAccept(this::note);
  }

  private static Duration silence(Scenario scenario) {
    WorldOptions world = scenario.world();
    return world.added().contains(WorldFault.SILENCE)
            && !world.spared().contains(WorldFault.SILENCE)
        ? scenario.cluster().options().electionTimeout().multipliedBy(SILENT_TIMEOUTS)
        : Duration.ZERO;
  }

  /**
   * Nothing for a while: a node that forgot to do something by itself is not reminded by a request.
   */
  private record AfterSilence(Generator inner, long silentNanos, long endNanos)
      implements Generator {

    @Override
    public Step next(Context context) {
      long end = endNanos == NOT_BEGUN ? context.nowNanos() + silentNanos : endNanos;
      return context.nowNanos() < end
          ? new Step.Pending(new AfterSilence(inner, silentNanos, end), end)
          : inner.next(context);
    }
  }

  private void note(Interpreter.Result result) {
    keys.addAll(result.keys());
    if (result.clientDefect() != null) {
      clientDefects.add(result.clientDefect());
    }
  }

  List<String> clientDefects() {
    return List.copyOf(clientDefects);
  }

  CompletionStage<?> close() {
    return interpreter.close(CLOSE_CLIENTS_WITHIN);
  }
}
