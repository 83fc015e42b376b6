package dev.faultline.harness.run.load;

import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Sends requests that are not part of the history. It keeps one client for each node, because a
 * node may answer only the first requests on a connection. Confined to the scheduler's thread.
 */
final class NodeClients {
  private final Scheduler scheduler;
  private final ClientSource source;
  private final Map<String, CompletionStage<Client>> clientsByNode = new LinkedHashMap<>();

  NodeClients(Scheduler scheduler, ClientSource source) {
    this.scheduler = scheduler;
    this.source = source;
  }

  /** Sends {@code request}. The outcome is empty if the client threw or missed its deadline. */
  void send(String node, Operation request, Consumer<Optional<Outcome>> onOutcome) {
    TimedCall.start(
        scheduler,
        source.operationDeadline(),
        "no answer within ",
        () ->
            clientsByNode
                .computeIfAbsent(node, source.factory()::open)
                .thenCompose(client -> client.invoke(request)),
        (outcome, unused) -> onOutcome.accept(Optional.ofNullable(outcome)));
  }

  boolean supports(Class<? extends Operation> type) {
    return source.factory().supports().contains(type);
  }

  void disconnect(String node) {
    CompletionStage<Client> client = clientsByNode.remove(node);
    if (client != null) {
      var unused = client.thenCompose(Client::close);
    }
  }

  void disconnectAll() {
    List.copyOf(clientsByNode.keySet()).forEach(this::disconnect);
  }
}
