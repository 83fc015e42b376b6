package dev.faultline.harness.run;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.interpreter.FinishedOperation;
import dev.faultline.harness.interpreter.Interpreter;
import dev.faultline.harness.interpreter.InterpreterSettings;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.interpreter.Recorder;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.generator.WithoutOperations;
import dev.faultline.workloads.rules.NamedOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Runs the client workload: operations at a steady rate until the cluster has recovered, followed
 * by a final read of every key. Confined to the scheduler's thread.
 *
 * <p>Most clients have a short timeout, so that they soon issue new operations. One in four, spread
 * over nodes and keys, is <em>patient</em>: its timeout is longer than the system's own, so it
 * receives the system's response to an operation that a fault has delayed.
 */
final class ClientLoad {

  private static final int PATIENT_SHARE = 4;

  /** The length of the idle period before the final reads, in election timeouts. */
  private static final int SILENT_TIMEOUTS = 10;

  private static final long NOT_BEGUN = Long.MIN_VALUE;

  /**
   * The margin by which the interpreter's deadline for an operation exceeds the client's timeout.
   */
  private static final Duration BEYOND_THE_CLIENT = Duration.ofSeconds(1);

  private static final Duration SYSTEM_TRIES = Duration.ofSeconds(5);
  private static final Duration OPEN_CLIENT_WITHIN = Duration.ofSeconds(2);
  private static final Duration CLOSE_CLIENTS_WITHIN = Duration.ofSeconds(5);

  /** The time limit for the final reads if the cluster did not recover. */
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
      Recorder recorder,
      Consumer<FinishedOperation> observer) {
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
    interpreter.observe(finished -> {
      // A query that another role answers shows nothing about the client's node.
      if (!(finished.operation() instanceof NamedOperation.Question query)
          || query.role().isEmpty()) {
        observer.accept(finished);
      }
    });
  }

  /**
   * Returns the time after which the interpreter abandons an operation that its client has not
   * completed.
   */
  static Duration operationDeadline(Scenario scenario) {
    return scenario.load().timeout().plus(BEYOND_THE_CLIENT);
  }

  /**
   * Returns the timeout of patient clients. It exceeds the request timeout of etcd and of systems
   * modeled on it, which is five seconds plus two election timeouts.
   */
  static Duration patience(Scenario scenario) {
    Duration system =
        SYSTEM_TRIES
            .plus(scenario.cluster().options().electionTimeout().multipliedBy(2))
            .plusSeconds(1);
    return system.compareTo(scenario.load().timeout()) > 0 ? system : scenario.load().timeout();
  }

  /**
   * Returns whether a client thread uses the long timeout. Among four threads of one node exactly
   * one does, staggered so that they do not all use the same key.
   */
  static boolean isPatient(int thread, int nodes) {
    return (thread / nodes + thread % nodes) % PATIENT_SHARE == PATIENT_SHARE - 1;
  }

  /**
   * Starts the main phase. The returned stage completes when all operations have finished after
   * {@link #end}, or exceptionally on an internal error.
   */
  CompletionStage<?> begin() {
    LoadSettings load = request.scenario().load();
    Generator operations = permitted(request.workload().mainPhase(nodes, load.concurrency()));
    if (!load.skipped().isEmpty()) {
      operations = new WithoutOperations(operations, each -> load.skipped().contains(each.f()));
    }
    underway = interpreter.run(operations.stagger(load.rate())).thenAccept(this::note);
    return underway;
  }

  /** On an existing cluster, operations such as compaction would affect other applications. */
  private Generator permitted(Generator operations) {
    return request.scenario().cluster().kind() == ClusterKind.EXISTING
        ? new WithoutOperations(operations, Operation::isClusterWide)
        : operations;
  }

  CompletionStage<?> end() {
    interpreter.stop();
    return underway;
  }

  /**
   * Performs the final reads: reads every key through every node, using new connections.
   *
   * @param gone nodes to skip because they no longer exist
   * @param recovered whether all other nodes are expected to respond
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
    SimulatorFaultOptions world = scenario.world();
    return world.added().contains(SimulatorFault.IDLE_CLIENTS)
            && !world.spared().contains(SimulatorFault.IDLE_CLIENTS)
        ? scenario.cluster().options().electionTimeout().multipliedBy(SILENT_TIMEOUTS)
        : Duration.ZERO;
  }

  /**
   * Delays a generator by an idle period. Without it, client requests could mask a bug in which a
   * node fails to make progress on its own.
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
