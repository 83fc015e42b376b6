package dev.faultline.harness.run.load;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.service.Attempt;
import dev.faultline.checkers.stats.Rejections;
import dev.faultline.harness.interpreter.InterpreterSettings.ClientSource;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.loop.TimedCall;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Sends requests that are not part of the history. It keeps one client for each node, because a
 * node may answer only the first requests on a connection. Confined to the scheduler's thread.
 */
final class NodeClients {
  private static final OperationError NO_ANSWER =
      new OperationError("timeout", "no answer from the client", false);

  private final Scheduler scheduler;
  private final ClientSource source;
  private final Map<String, CompletionStage<Client>> clientsByNode = new LinkedHashMap<>();

  NodeClients(Scheduler scheduler, ClientSource source) {
    this.scheduler = scheduler;
    this.source = source;
  }

  /** Sends {@code request}. A failure closes the connection. */
  void attempt(String node, Operation request, Consumer<Attempt> onAnswer) {
    long sentNanos = scheduler.nowNanos();
    TimedCall.start(
        scheduler,
        source.operationDeadline(),
        "no answer within ",
        () ->
            clientsByNode
                .computeIfAbsent(node, source.factory()::open)
                .thenCompose(client -> client.invoke(request)),
        (outcome, _) -> {
          OperationError error =
              outcome == null ? NO_ANSWER : ClientLoad.errorOf(outcome).orElse(null);
          if (error != null && !Rejections.includes(error, false)) {
            disconnect(node);
          }
          onAnswer.accept(
              Attempt.retry(
                  request.f(),
                  request.key(),
                  request.value(),
                  node,
                  sentNanos,
                  error,
                  scheduler.nowNanos()));
        });
  }

  boolean supports(Class<? extends Operation> type) {
    return source.factory().supports().contains(type);
  }

  void disconnect(String node) {
    CompletionStage<Client> client = clientsByNode.remove(node);
    if (client != null) {
      var _ = client.thenCompose(Client::close);
    }
  }

  void disconnectAll() {
    List.copyOf(clientsByNode.keySet()).forEach(this::disconnect);
  }
}
