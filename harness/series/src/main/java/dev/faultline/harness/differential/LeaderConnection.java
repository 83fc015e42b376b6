package dev.faultline.harness.differential;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Message;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.Shortfall;
import dev.faultline.harness.cluster.ManagedCluster;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.harness.run.ClusterSession;
import dev.faultline.harness.run.health.ClusterWatch;
import dev.faultline.nemeses.Capability;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.etcd.CallFailure;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdOperation;
import dev.faultline.workloads.etcd.EtcdTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the leader of a cluster, which it can also restart. A follower would not do: it
 * forwards lease queries to a leader that may not have applied the last write yet. Confined to the
 * cluster's event loop.
 */
final class LeaderConnection {

  private static final Duration ACTION_TIMEOUT = Duration.ofMinutes(1);
  private static final Message READ = EtcdCall.RANGE.request("key:'/faultline'");

  private final ClusterSession.Running running;
  private final ManagedCluster cluster;
  private final ClusterWatch watch;
  private final Duration probeTimeout;
  private final List<String> liveNodes;
  private String leader;
  private @Nullable EtcdTransport transport;

  LeaderConnection(ClusterSession.Running running, Duration probeTimeout) {
    this.probeTimeout = probeTimeout;
    this.running = running;
    this.cluster = running.cluster();
    this.watch = new ClusterWatch(running.loop(), cluster);
    this.liveNodes = new ArrayList<>(cluster.roles().clientNodes());
    this.leader = liveNodes.getFirst();
  }

  Scheduler loop() {
    return running.loop();
  }

  EtcdTransport transport() {
    return requireNonNull(transport);
  }

  boolean supports(Step.Action action) {
    return switch (action) {
      case PAUSE, HALF_CLOSE, RENEW_TWICE, AWAIT_EXPIRY -> true;
      case RESTART -> cluster.capabilities().contains(Capability.KILL);
      case CHANGE_LEADER ->
          supports(Step.Action.RESTART)
              && liveNodes.size() >= 3
              && cluster.capabilities().contains(Capability.LEADER);
    };
  }

  /** Sends a unary request. The stage completes on the event loop. */
  CompletionStage<Message> send(Message request, Duration timeout) {
    return awaitResponse(() -> transport().send(request), timeout);
  }

  /** See {@link EtcdTransport#sendTwice}. */
  CompletionStage<Message> sendTwice(Message renewal, Duration timeout) {
    return awaitResponse(() -> transport().sendTwice(renewal), timeout);
  }

  private CompletionStage<Message> awaitResponse(
      Supplier<CompletionStage<Message>> call, Duration timeout) {
    return TimedCall.withTimeout(loop(), timeout, "a request", call)
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                failure instanceof TimedCall.OverdueException
                    ? new CallFailure("DEADLINE_EXCEEDED", "", /* sent= */ true)
                    : failure));
  }

  /** Finds the leader, connects to it, and waits until it answers. */
  CompletionStage<?> connect() {
    return watch.until(
        () ->
            findLeader()
                .thenCompose(_ -> open())
                .thenCompose(_ ->
                    send(READ, probeTimeout)
                        .handle((_, failure) ->
                            failure == null || !Normalizer.isTransient(CallFailure.of(failure)))),
        running.start().readyTimeout(),
        answers -> answers ? "" : leader + " does not answer");
  }

  private CompletionStage<?> findLeader() {
    if (liveNodes.size() == 1 || !cluster.capabilities().contains(Capability.LEADER)) {
      return completedFuture(leader);
    }
    return watch
        .until(
            () -> watch.pollStatus(liveNodes),
            running.start().readyTimeout(),
            view -> Shortfall.describe(view.shortfall(0)))
        .thenAccept(view -> leader = view.leader().orElseThrow().node());
  }

  /** A client exposes its transport only to an operation. */
  private CompletionStage<?> open() {
    close();
    return onLoop("connecting", () -> running.clients().open(leader))
        .thenCompose(client ->
            onLoop(
                "connecting",
                () ->
                    client.invoke(
                        EtcdOperation.reading(
                            "connect",
                            null,
                            Json.NULL,
                            etcd -> {
                              transport = etcd;
                              return completedFuture(new Outcome.Ok(Json.NULL, null));
                            }))));
  }

  /** Kills the leader, which stays down until {@link #startKilledNodes}. */
  CompletionStage<?> changeLeader() {
    liveNodes.remove(leader);
    return onEach(List.of(leader), cluster::kill).thenCompose(_ -> connect());
  }

  CompletionStage<?> restart() {
    return killAll().thenCompose(_ -> startKilledNodes());
  }

  CompletionStage<?> killAll() {
    List<String> victims = List.copyOf(liveNodes);
    liveNodes.clear();
    return onEach(victims, cluster::kill);
  }

  CompletionStage<?> startKilledNodes() {
    List<String> killed =
        cluster.roles().clientNodes().stream().filter(node -> !liveNodes.contains(node)).toList();
    liveNodes.addAll(killed);
    return killed.isEmpty()
        ? completedFuture(killed)
        : onEach(killed, cluster::start)
            .thenCompose(_ -> running.start().awaitReady(cluster, watch))
            .thenCompose(_ -> connect());
  }

  void close() {
    if (transport != null) {
      var _ = transport.close();
    }
  }

  private CompletionStage<?> onEach(
      List<String> nodes, Function<String, CompletionStage<Void>> action) {
    return CompletableFuture.allOf(
        nodes.stream()
            .map(node -> onLoop("killing or starting " + node, () -> action.apply(node)))
            .toArray(CompletableFuture[]::new));
  }

  private <T> CompletableFuture<T> onLoop(String description, Supplier<CompletionStage<T>> call) {
    return TimedCall.withTimeout(loop(), ACTION_TIMEOUT, description, call);
  }
}
