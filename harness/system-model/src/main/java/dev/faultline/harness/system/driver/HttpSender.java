package dev.faultline.harness.system.driver;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.blocking.BlockingClients;
import dev.faultline.harness.system.driver.HttpDriver.Request;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of an {@link HttpDriver} over the pooled connections of the JDK's HTTP client.
 */
final class HttpSender implements BlockingClients.Adapter<HttpSession> {
  private final HttpDriver driver;
  private final Map<String, InetSocketAddress> endpoints;
  private final Map<String, NodeLogins> loginsByOrigin = new ConcurrentSkipListMap<>();
  private final HttpClient.Builder builder;
  private final Duration timeout;

  /**
   * Created on first use: a caller that only asks for the supported operations may be unable to
   * open sockets.
   */
  private @Nullable HttpClient http;

  /** Whether any read has returned a number, which shows that values are located correctly. */
  private final AtomicBoolean hasReadNumber = new AtomicBoolean();

  HttpSender(HttpDriver driver, Map<String, InetSocketAddress> endpoints, Duration timeout) {
    this.driver = driver;
    this.endpoints = endpoints;
    // Shorter than the operation timeout, so that a request that was never sent fails definitely.
    Duration connectTimeout = timeout.multipliedBy(9).dividedBy(10);
    HttpClient.Builder plain =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(connectTimeout);
    this.builder = driver.tls() == null ? plain : plain.sslContext(driver.tls());
    this.timeout = timeout;
  }

  private synchronized HttpClient http() {
    if (http == null) {
      http = builder.build();
    }
    return http;
  }

  @Override
  public HttpSession connect(InetSocketAddress node) {
    return new HttpSession(
        origin(node),
        endpoints,
        loginsByOrigin.computeIfAbsent(origin(node), _ -> new NodeLogins()));
  }

  /** Returns the scheme, host and port of the node's URLs. */
  private String origin(InetSocketAddress node) {
    return (driver.tls() == null ? "http://" : "https://") + NodeAddresses.text(node);
  }

  @Override
  public Outcome perform(HttpSession session, Operation operation, BlockingClients.Gate gate)
      throws IOException, InterruptedException {
    HttpOperation call = new HttpOperation(driver, session, operation, hasReadNumber);
    try {
      return sendAll(call, operation, gate);
    } catch (IOException | IllegalArgumentException e) {
      if (!call.keepsState()) {
        throw e;
      }
      // The exception concerns only the last request, and the session remains usable.
      return call.failure(HttpOperation.error(e, true));
    }
  }

  private Outcome sendAll(HttpOperation call, Operation operation, BlockingClients.Gate gate)
      throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    while (true) {
      Optional<Outcome> unsent = call.beforeRequest();
      if (unsent.isPresent()) {
        return unsent.get();
      }
      if (!call.isPreliminary()) {
        gate.pass();
      }
      String method = call.method();
      HttpRequest.Builder request =
          HttpRequest.newBuilder(call.uri())
              .timeout(Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())));
      call.headers().forEach(request::header);
      HttpResponse<String> response;
      try {
        response =
            operation.isReadOnly() || call.isPreliminary()
                ? send(request.method(method, HttpRequest.BodyPublishers.ofString(call.body())))
                : sendWithoutRetry(request, method, call.body());
      } catch (IOException e) {
        throw call.wrapFailure(e);
      }
      Optional<Outcome> outcome = call.onResponse(HttpReply.of(response));
      if (outcome.isPresent()) {
        return outcome.get();
      }
      if (call.wasRedirected()) {
        gate.redirect(RedirectTargets.nodeAt(call.uri(), endpoints));
      }
    }
  }

  /** Builds a request that belongs to no operation. */
  HttpRequest.Builder build(InetSocketAddress node, Request request, Duration requestTimeout) {
    HttpRequest.Builder built =
        HttpRequest.newBuilder(URI.create(origin(node) + driver.fixedValues().path(request.path())))
            .timeout(requestTimeout);
    driver.headersOf(request).forEach(built::header);
    String body = driver.fixedValues().body(request.body());
    return built.method(request.method(), HttpRequest.BodyPublishers.ofString(body));
  }

  HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
    return http().send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private HttpResponse<String> sendWithoutRetry(
      HttpRequest.Builder request, String method, String body)
      throws IOException, InterruptedException {
    SingleUseBody single = new SingleUseBody(HttpRequest.BodyPublishers.ofString(body));
    try {
      return send(request.method(method, single));
    } catch (ConnectException | HttpConnectTimeoutException e) {
      throw single.isSent()
          ? new IOException(
              "the request was sent but got no response; reconnecting failed: " + e, e)
          : e;
    }
  }

  @Override
  public boolean dependsOnNode() {
    return true;
  }

  @Override
  public OperationError error(Exception error, boolean gatePassed) {
    return HttpOperation.error(error, gatePassed);
  }

  @Override
  public void disconnect(HttpSession session) {
    session.close();
  }

  @Override
  public synchronized void close() {
    if (http != null) {
      http.shutdownNow();
    }
  }

  /**
   * A request body that allows only one transmission. The JDK's client retries a GET when the
   * connection closes without a response, which would apply a write twice.
   */
  private static final class SingleUseBody implements HttpRequest.BodyPublisher {
    private final HttpRequest.BodyPublisher body;
    private final AtomicBoolean sent = new AtomicBoolean();

    SingleUseBody(HttpRequest.BodyPublisher body) {
      this.body = body;
    }

    boolean isSent() {
      return sent.get();
    }

    /**
     * Throws on a second call. The client calls this on each attempt, after connecting and just
     * before writing the request.
     */
    @Override
    public long contentLength() {
      if (sent.getAndSet(true)) {
        throw new IllegalStateException("the connection closed without a response");
      }
      return body.contentLength();
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
      body.subscribe(subscriber);
    }
  }
}
