package dev.faultline.harness.system.driver;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.workloads.client.Client;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.grpc.ClientLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The clients of an {@link HttpDriver} that run on an event loop, and need no threads. */
final class EventLoopHttpClients implements ClientFactory {

  private static final OperationError TIMEOUT =
      new OperationError("timeout", "no answer in time", false);

  private final HttpDriver driver;
  private final ClientLoop loop;
  private final Map<String, InetSocketAddress> endpoints;
  private final Duration timeout;
  private final EventLoopHttp http;
  private final Map<String, NodeLogins> loginsByOrigin = new LinkedHashMap<>();

  /** Whether any read has returned a number, which shows that values are located correctly. */
  private final AtomicBoolean hasReadNumber = new AtomicBoolean();

  EventLoopHttpClients(
      HttpDriver driver,
      ClientLoop loop,
      Map<String, InetSocketAddress> endpoints,
      Duration timeout) {
    this.driver = driver;
    this.loop = loop;
    this.endpoints = endpoints;
    this.timeout = timeout;
    this.http = new EventLoopHttp(loop);
  }

  @Override
  public Set<Class<? extends Operation>> supports() {
    return driver.operations();
  }

  @Override
  public CompletionStage<Client> open(String node) {
    InetSocketAddress address = Objects.requireNonNull(endpoints.get(node), node);
    return CompletableFuture.completedStage(
        new NodeClient(loop.scheme() + "://" + NodeAddresses.text(address)));
  }

  @Override
  public void close() {
    http.close();
  }

  /** Sends the operations of one process to one node, one after the other. */
  private final class NodeClient implements Client {

    private final HttpSession session;
    private @Nullable Attempt latestAttempt;

    NodeClient(String origin) {
      this.session =
          new HttpSession(
              origin, endpoints, loginsByOrigin.computeIfAbsent(origin, _ -> new NodeLogins()));
    }

    @Override
    public CompletionStage<Outcome> invoke(Operation operation) {
      latestAttempt = null;
      try {
        latestAttempt = new Attempt(new HttpOperation(driver, session, operation, hasReadNumber));
      } catch (IllegalArgumentException e) { // The arguments make an invalid URI.
        return CompletableFuture.completedStage(new Outcome.Fail(HttpOperation.error(e, false)));
      } catch (RuntimeException e) {
        return CompletableFuture.completedStage(
            new Outcome.Fail(
                new OperationError(ClientErrors.DEFECT, "the driver threw " + e, true)));
      }
      return latestAttempt.start();
    }

    @Override
    public Optional<String> redirectedTo() {
      return Optional.ofNullable(latestAttempt).map(attempt -> attempt.redirectedTo);
    }

    @Override
    public CompletionStage<Void> close() {
      session.close();
      return CompletableFuture.completedStage(null);
    }
  }

  /** The execution of one operation. */
  private final class Attempt {

    private final HttpOperation call;
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private CompletableFuture<HttpReply> pendingResponse = new CompletableFuture<>();
    private @Nullable String redirectedTo;

    Attempt(HttpOperation call) {
      this.call = call;
    }

    CompletionStage<Outcome> start() {
      // The first request's timer expires before this one, and knows whether the request was sent.
      send();
      Runnable cancelTimer = loop.schedule(timeout, () -> fail(TIMEOUT));
      return outcome.whenComplete((_, failure) -> {
        cancelTimer.run();
        pendingResponse.cancel(false);
      });
    }

    private void send() {
      Optional<Outcome> unsent = call.beforeRequest();
      if (unsent.isPresent()) {
        outcome.complete(unsent.get());
        return;
      }
      pendingResponse = http.send(call.method(), call.uri(), call.headers(), call.body(), timeout);
      var _ =
          pendingResponse.whenComplete((response, failure) -> {
            if (failure == null) {
              onResponse(response);
            } else if (failure instanceof HttpTimeoutException) {
              fail(TIMEOUT);
            } else if (failure instanceof IOException e) {
              fail(HttpOperation.error(call.wrapFailure(e), true));
            }
          });
    }

    private void onResponse(HttpReply response) {
      try {
        Optional<Outcome> result = call.onResponse(response);
        if (result.isPresent()) {
          outcome.complete(result.get());
        } else {
          if (call.wasRedirected()) {
            redirectedTo = RedirectTargets.nodeAt(call.uri(), endpoints);
          }
          send();
        }
      } catch (IllegalArgumentException e) { // A redirect or a captured value is invalid.
        fail(HttpOperation.error(e, true));
      } catch (RuntimeException e) {
        fail(new OperationError(ClientErrors.DEFECT, "the driver threw " + e, false));
      }
    }

    private void fail(OperationError error) {
      outcome.complete(call.failure(error));
    }
  }
}
