package dev.faultline.harness.system.driver;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.blocking.StringStoreExecutor;
import dev.faultline.harness.system.driver.HttpDriver.Request;
import dev.faultline.nemeses.NodeStatus;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * The request that asks an HTTP node whether it is the leader. Redirects are not followed.
 *
 * @param leaderValue the value that the leader responds with, in which <code>{node}</code> stands
 *     for its name; empty if the leader responds with 2xx and the others with any other status
 */
record HttpLeadership(Request request, String leaderValue) {

  /** Sends a request over a new connection. */
  interface Transport {
    CompletionStage<HttpReply> send(InetSocketAddress node, Request request, Duration timeout);
  }

  /**
   * Reads the key {@code leads}: a request, or a mapping with {@code ask}, {@code value} and {@code
   * is}.
   */
  static HttpLeadership read(YamlNode leads) {
    if (leads instanceof YamlNode.Text text) {
      return new HttpLeadership(HttpDriver.parseRequest(text, List.of(), Optional.empty()), "");
    }
    YamlNode.Mapping keys = leads.mapping("'leads'", List.of("ask", "value", "is"));
    return new HttpLeadership(
        HttpDriver.parseRequest(
            keys.required("ask", "add the request, for example  GET /status"),
            List.of(),
            keys.text("value").map(YamlNode.Text::value)),
        keys.required("is", "add the value that the leader responds with").value());
  }

  /** Returns a probe that queries {@code nodes}, and calls {@code onClose} when it is closed. */
  SystemUnderTest.StatusProbe probe(
      HttpOutcomeMapper outcomeMapper,
      Map<String, InetSocketAddress> nodes,
      Transport transport,
      Runnable onClose) {
    return new SystemUnderTest.StatusProbe() {
      @Override
      public CompletionStage<NodeStatus> status(String node, Duration timeout) {
        return transport
            .send(Objects.requireNonNull(nodes.get(node), node), request, timeout)
            .thenApply(response -> NodeStatus.of(node, isLeader(node, response, outcomeMapper)));
      }

      @Override
      public void close() {
        onClose.run();
      }
    };
  }

  private boolean isLeader(String node, HttpReply response, HttpOutcomeMapper outcomeMapper) {
    if (leaderValue.isEmpty() || !response.isSuccess()) {
      return response.isSuccess();
    }
    return switch (outcomeMapper
        .withValuePointer(request.value().orElse(""))
        .outcome(new Operation.Read(""), response)) {
      case Outcome.Ok ok ->
          ok.value().equals(StringStoreExecutor.parseNumber(leaderValue.replace("{node}", node)));
      case Outcome.Fail(OperationError error) ->
          throw new CompletionException(new IOException(error.message()));
      case Outcome.Info(OperationError error) ->
          throw new CompletionException(new IOException(error.message()));
    };
  }
}
