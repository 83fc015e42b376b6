package dev.faultline.harness.system.driver;

import dev.faultline.harness.YamlNode;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.driver.HttpDriver.Request;
import dev.faultline.nemeses.NodeState;
import dev.faultline.nemeses.NodeStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Asks HTTP nodes for their state, with the requests {@code leads} and {@code status}, of which one
 * may be null. Redirects are not followed, since they lead to another node.
 */
record HttpStateQuery(@Nullable HttpLeadership leadership, @Nullable Status status) {

  private static final JsonMapper JSON = new JsonMapper();

  /** Sends a request over a new connection. */
  interface Transport {
    CompletionStage<HttpReply> send(InetSocketAddress node, Request request, Duration timeout);
  }

  record Status(Request request, StatusDefinition definition) {

    static Status of(StatusDefinition definition) {
      definition.locations().values().forEach(HttpReplica::requireJsonPointer);
      return new Status(
          HttpDriver.parseRequest(definition.query(), List.of(), Optional.empty()), definition);
    }

    NodeState parse(String node, HttpReply response) {
      if (!response.isSuccess()) {
        throw new CompletionException(
            new IOException("'status' returned HTTP " + response.statusCode()));
      }
      try {
        JsonNode body = JSON.readTree(response.body());
        return definition
            .forNode(node)
            .parse(pointer ->
                Optional.of(body.at(pointer))
                    .filter(value -> !value.isMissingNode() && !value.isNull())
                    .map(HttpReplica::canonicalText));
      } catch (JacksonException e) {
        throw new CompletionException(new IOException("'status' did not return JSON", e));
      }
    }
  }

  /** Reads the keys of an {@code http} section. Returns null if it has neither. */
  static @Nullable HttpStateQuery read(YamlNode.Mapping http) {
    HttpLeadership leadership = http.value("leads").map(HttpLeadership::read).orElse(null);
    StatusDefinition status = StatusDefinition.read(http, "request");
    return leadership == null && status == null
        ? null
        : new HttpStateQuery(leadership, status == null ? null : Status.of(status));
  }

  /** Returns the values that {@code status} reports. */
  Set<NodeState.Field> fields() {
    return status == null ? Set.of() : status.definition().locations().keySet();
  }

  boolean identifiesLeader() {
    return leadership != null || fields().contains(NodeState.Field.ROLE);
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
        InetSocketAddress address = Objects.requireNonNull(nodes.get(node), node);
        return query(node, outcomeMapper, request -> transport.send(address, request, timeout))
            .thenApply(state -> NodeStatus.of(node, state));
      }

      @Override
      public void close() {
        onClose.run();
      }
    };
  }

  private CompletionStage<NodeState> query(
      String node,
      HttpOutcomeMapper outcomeMapper,
      Function<Request, CompletionStage<HttpReply>> send) {
    Status values = status;
    HttpLeadership leads = leadership;
    CompletionStage<NodeState> reported =
        values == null
            ? CompletableFuture.completedFuture(NodeState.UNKNOWN)
            : send.apply(values.request()).thenApply(response -> values.parse(node, response));
    return leads == null
        ? reported
        : reported.thenCompose(state ->
            send.apply(leads.request())
                .thenApply(response ->
                    state.withLeadership(leads.isLeader(node, response, outcomeMapper))));
  }
}
