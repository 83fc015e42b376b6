package dev.faultline.junit.generated;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.system.SimulatedConnection;
import dev.faultline.junit.generated.Store.Request;
import dev.faultline.junit.generated.Store.Verb;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.MicroOperation;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.rules.NamedOperation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The clients of a {@link GeneratedSystem}. */
record StoreClients(
    Map<String, SimulatedConnection> connections,
    Duration timeout,
    Map<String, Deque<Store.Connection>> poolsByNode)
    implements ClientFactory {
  @Override
  public Set<Class<? extends Operation>> supports() {
    return new LinkedHashSet<>(
        List.of(
            Operation.Read.class,
            Operation.Write.class,
            Operation.CompareAndSet.class,
            Operation.Transaction.class,
            NamedOperation.Change.class,
            NamedOperation.RuleQuery.class,
            CustomWorkload.Custom.class));
  }

  @Override
  public CompletionStage<Client> open(String node) {
    return CompletableFuture.completedStage(
        new StoreClient(
            Objects.requireNonNull(connections.get(node)),
            timeout,
            poolsByNode.computeIfAbsent(node, _ -> new ArrayDeque<>())));
  }

  @Override
  public void close() {}

  private static final class StoreClient implements Client {
    private final SimulatedConnection connection;
    private final Duration timeout;

    /** The idle connections to the node; empty unless the clients share them. */
    private final Deque<Store.Connection> pool;

    /** Null until a request of this client has reached a node. */
    private GeneratedSystem.@Nullable SharedState shared;

    private Store.Connection socket = new Store.Connection();

    StoreClient(SimulatedConnection connection, Duration timeout, Deque<Store.Connection> pool) {
      this.pool = pool;
      this.connection = connection;
      this.timeout = timeout;
    }

    @Override
    public CompletionStage<Outcome> invoke(Operation operation) {

      List<Request> requests = requests(operation);
      Store.Connection used = pool.isEmpty() ? socket : pool.pop();
      long sent = AnswerLog.now();
      return connection
          .call(
              node -> {
                shared = ((GeneratedSystem.Node) node).shared();
                return ((GeneratedSystem.Node) node).handle(requests, used);
              },
              timeout)
          .handle((replies, failure) -> {
            if (failure == null) {
              used.answers++;
              if (Objects.requireNonNull(shared).build.behavior.connections().trigger()
                  == Behavior.Trigger.USED_SHARED_CONNECTION) {
                pool.push(used);
                socket = new Store.Connection();
              }
            } else if (!used.isHung
                || Objects.requireNonNull(shared).build.behavior.connections().reconnects()) {
              socket = new Store.Connection();
            }
            return failure == null
                ? outcome(operation, requests, sent, replies)
                : error(operation, "timeout", false);
          });
    }

    private Outcome outcome(
        Operation operation, List<Request> requests, long sent, List<Store.Reply> replies) {
      GeneratedSystem.SharedState state = Objects.requireNonNull(shared);
      return switch (replies.getLast().status()) {
        case OK -> {
          boolean isList =
              operation instanceof Operation.Transaction || operation instanceof NamedOperation;
          List<Json> results = new ArrayList<>();
          for (int i = 0; i < requests.size(); i++) {
            state.answers.succeeded(requests.get(i), sent, replies.get(i).values(), isList);
            Json result = result(replies.get(i).values(), isList);
            if (operation instanceof Operation.Transaction transaction) {
              MicroOperation step = transaction.operations().get(i);
              results.add(step.isRead() ? MicroOperation.read(step.key(), result) : step.json());
            } else {
              results.add(operation.isReadOnly() ? result : operation.value());
            }
          }
          yield new Outcome.Ok(
              operation instanceof Operation.Transaction
                  ? new Json.Array(results)
                  : results.getFirst(),
              null);
        }
        case MISMATCH -> error(operation, OperationError.COMPARE_FAILED, true);
        case REFUSED -> error(operation, "http-503", true);
        case NOT_FOUND -> error(operation, "http-404", false);
        case REJECTED -> error(operation, "http-409", true);
        case ERROR, SILENCE, EXIT -> error(operation, "http-500", false);
        case GARBLED -> {
          if (requests.getFirst().isOfWorkload()) {
            state.build.truth.met("a garbled answer");
          }
          yield error(operation, OperationError.GARBLED, false);
        }
        case DRIVER_BUG -> {
          if (requests.getFirst().isOfWorkload()) {
            state.build.truth.met("the driver threw");
          }
          throw new NullPointerException("a bug in the driver");
        }
      };
    }

    @Override
    public CompletionStage<Void> close() {
      return CompletableFuture.completedStage(null);
    }
  }

  private static Json result(List<Long> values, boolean isList) {
    if (isList) {
      return new Json.Array(values.stream().<Json>map(Json::of).toList());
    }
    return values.isEmpty() ? Json.NULL : Json.of(values.getLast());
  }

  private static Outcome error(Operation operation, String code, boolean isDefinite) {
    OperationError error = new OperationError(code, code, isDefinite);
    return isDefinite || operation.isReadOnly() ? new Outcome.Fail(error) : new Outcome.Info(error);
  }

  private static List<Request> requests(Operation operation) {
    return operation instanceof Operation.Transaction transaction
        ? transaction.operations().stream().map(StoreClients::stepRequest).toList()
        : List.of(request(operation));
  }

  private static Request stepRequest(MicroOperation step) {
    return step instanceof MicroOperation.Append append
        ? new Request(Verb.WRITE, step.key(), append.element(), 0)
        : new Request(Verb.READ, step.key(), 0, 0);
  }

  private static Request request(Operation operation) {
    return switch (operation) {
      case Operation.Read read -> new Request(Verb.READ, read.key(), 0, 0);
      case Operation.Write write -> new Request(Verb.WRITE, write.key(), write.newValue(), 0);
      case Operation.CompareAndSet cas ->
          new Request(Verb.CAS, cas.key(), cas.newValue(), cas.expected());
      case Operation.Transaction transaction -> stepRequest(transaction.operations().getFirst());
      case NamedOperation.Change order ->
          new Request(
              Verb.WRITE,
              Store.ORDERS,
              Long.parseLong(order.arguments().getOrDefault("id", "")),
              0);
      case NamedOperation.RuleQuery _ -> new Request(Verb.READ, Store.ORDERS, 0, 0);
      case Operation.Other custom -> request(((CustomWorkload.Custom) custom).inner());
    };
  }
}
